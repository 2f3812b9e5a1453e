"""`quorate init`: starts a project with the files that the manual shows."""

import json
import os
import re
import shlex
from pathlib import Path

import click

from quorate.bundle.manual import ManualPage
from quorate.ci.digests import file_digest
from quorate.ci.git_changes import main_branch
from quorate.ci.spec_files import files_in, specs_at
from quorate.cli.exit_codes import Exit
from quorate.cli.output.console import Console
from quorate.cli.output.output_files import create_new_file
from quorate.cli.output.progress import SearchProgress
from quorate.report.text.style import Cell, table
from quorate.source import is_module
from quorate.support.cache_directory import work_tree
from quorate.support.digests import digest

_SETTINGS = """\
# The settings of `quorate ci` and of pytest. `quorate explain ci` describes all of them.
paths = ["."]       # where the specs are
time-limit = "10m"  # for each instance, and for each proof
"""
_FIRST_STEPS = {
    "quorate check lock.spec": "find the bug",
    "quorate explain tutorial": "repair the lock, and prove it correct",
    "quorate examples": "list Paxos, Raft and other protocols",
}
_WORKFLOWS = {"github": ".github/workflows/specs.yml", "gitlab": ".gitlab-ci.yml"}
_YAML_WORDS = ("true", "false", "null", "yes", "no", "on", "off")


@click.command("init")
@click.argument("directory", type=click.Path(path_type=Path), default=".", metavar="[DIR]")
@click.option("--ci", "system", type=click.Choice(list(_WORKFLOWS)), help="Add a workflow that runs `quorate ci`.")
def command(directory: Path, system: str | None) -> Exit:
    """Start a project in DIR, by default in this directory, and write its settings.

    A directory without specs and TLA+ modules gets a small spec with a bug. For modules, the settings are proposed from
    the files. A workflow goes to the root of the repository. Files that exist are not changed.
    """
    console = Console()

    def add(name: str, text: str, remark: str, place: Path = directory) -> list[Cell]:
        if create_new_file(place / name, text):
            return [("created", "good"), (str(place / name), "name"), (remark, "plain")]
        return [("kept", "warn"), (str(place / name), "name"), ("it exists already", "plain")]

    in_pyproject = _pyproject_has_settings(directory)  # `quorate.toml` would hide them
    tables, has_scripts = _propose_tables(directory, "tool.quorate.module" if in_pyproject else "module", console)
    others = (each for each in specs_at([directory] * os.path.isdir(directory)) if Path(each).name != "lock.spec")
    is_new = not any(others) and not any(map(is_module, files_in(directory)))
    rows = (
        [add("lock.spec", ManualPage("README.md").file_listing("lock.spec"), "a lock service with a bug")]
        if is_new
        else []
    )
    has_settings = in_pyproject or os.path.lexists(directory / "quorate.toml")
    if in_pyproject:
        rows.append([("kept", "warn"), (str(directory / "pyproject.toml"), "name"), ("it has the settings", "plain")])
    else:
        remark = "the settings of `quorate ci`" + "; the lines with `#` are guesses" * ("\n# " in tables)
        rows.append(add("quorate.toml", _SETTINGS + tables, remark))
    addition = ""
    if system:
        root = work_tree(directory.resolve()) or directory.resolve()
        workflow = _workflow_text(system, directory.resolve().relative_to(root).as_posix(), main_branch(root))
        place = directory if root == directory.resolve() else Path(os.path.relpath(root))
        remark = "put Quorate's repository and commit into the line with COMMIT"
        rows.append(add(_WORKFLOWS[system], workflow, remark, place))
        if not os.path.isfile(file := place / _WORKFLOWS[system]) or file_digest(file) != digest(workflow):
            addition = f"\n\nTo check this project, `{file}` needs:\n\n{workflow.rstrip()}"
    steps = _FIRST_STEPS if is_new else {"quorate ci": "check the project", "quorate explain ci": "adjust the settings"}
    if has_scripts:
        steps = {**steps, "quorate tlc --help": "or keep your scripts, with `quorate tlc` in place of Java"}
    next_rows: list[list[Cell]] = [[(step, "strong"), (f"# {why}", "plain")] for step, why in steps.items()]
    change = "" if directory == Path() else f"  cd {shlex.quote(str(directory))}\n"
    proposal = f"\n\nFor the modules of TLA+, the settings need:\n{tables.rstrip()}" if tables and has_settings else ""
    files = f"{table(rows, console.style, indent=0)}{proposal}{addition}"
    console.print_result(f"{files}\n\nNext:\n{change}{table(next_rows, console.style)}")
    return Exit.OK


def _workflow_text(system: str, folder: str, branch: str) -> str:
    """Return the recipe of the manual for a folder of a repository, and for its main branch."""
    text = ManualPage("docs/ci.md").file_listing(_WORKFLOWS[system])
    text = text.replace("branches: [main]", f"branches: [{_to_yaml(branch)}]")
    if folder == ".":
        return text
    argument = f"./{folder}" if folder.startswith("-") else folder
    if system == "gitlab":
        (command,) = re.findall(r"quorate ci .*", text)
        return text.replace(command, _to_yaml(f"{command} {shlex.quote(argument)}"))
    if re.search(r"\s|\$\{\{", argument):  # the action splits its arguments at blanks, and finds the folder anyway
        return text
    return text.replace("id: quorate\n", f"id: quorate\n        with:\n          arguments: {_to_yaml(argument)}\n")


def _to_yaml(text: str) -> str:
    """Return a string in YAML, with quotes if it could be read as something else."""
    is_plain = re.fullmatch(r"[A-Za-z][\w./ -]*", text) and text.lower() not in _YAML_WORDS
    return text if is_plain else json.dumps(text, ensure_ascii=False)


def _propose_tables(directory: Path, heading: str, console: Console) -> tuple[str, bool]:
    """Return the settings for the configurations of TLC in a directory, and whether a script mentions TLC."""
    if not any(map(is_module, files_in(directory))):
        return "", False
    from quorate.ci.proposal import SettingsProposal

    with SearchProgress(console, "reading the modules"):
        proposal = SettingsProposal(directory, heading)
    if proposal.strays:
        console.note(
            "no module fits these configurations, so `quorate ci` fails until you list them or put them into `skip`: "
            + ", ".join(proposal.strays),
            "warn",
        )
    if proposal.others:
        console.note(
            "these modules fit too, but `quorate ci` checks them only if you list them: " + ", ".join(proposal.others),
            "warn",
        )
    return "".join(f"\n{each}" for each in proposal.tables), bool(proposal.scripts)


def _pyproject_has_settings(directory: Path) -> bool:
    path = directory / "pyproject.toml"
    return os.path.isfile(path) and os.access(path, os.R_OK) and b"tool.quorate" in path.read_bytes()
