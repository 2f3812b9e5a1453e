"""Report files: one option for each format. All formats are generated from the same `Report`."""

import functools
import os
from collections.abc import Callable, Iterable
from dataclasses import replace
from importlib import import_module
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from quorate.cli.errors import usage_error
from quorate.cli.exit_codes import Exit
from quorate.cli.output.console import Console
from quorate.cli.output.help_layout import GroupedCommand
from quorate.cli.output.output_files import make_directory, save_document, save_report, save_text
from quorate.cli.output.replacing import ANY_REPORT, REPORT_OR_STATES, reserve_report
from quorate.report.results import Report, Result
from quorate.source import Diagnostic
from quorate.support.cache_directory import work_tree
from quorate.support.frozen import frozen
from quorate.support.version import __version__
from quorate.verdict import Trace

if TYPE_CHECKING:
    from quorate.report.formats.json import JsonObject

STDOUT = "-"


_TEXT_FORMATS = {
    "junit": "quorate.report.formats.junit",
    "sarif": "quorate.report.formats.sarif",
    "gitlab": "quorate.report.formats.gitlab",
    "html": "quorate.report.html.page",
}
"""Formats with one text for the whole report: the name of the option, and the module with a function of that name."""

_DIRECTORY_OPTIONS = ("itf",)
"""Options that may name a directory."""


@frozen
class Formats:
    """The requested formats, each with its target: `-` for stdout, or a file. The target of `itf` can be a directory.

    `witnesses` names the `reachable` properties whose witnesses are written as traces too. `brief` selects the
    brief form of JSON.
    """

    targets: tuple[tuple[str, str], ...] = ()
    witnesses: frozenset[str] = frozenset()
    stdout_taken: bool = False
    brief: bool = False

    def with_other_output(self, target: str | None) -> Formats:
        """The formats beside other output to this target. Raises SpecError (Q0714) if they have the same one."""
        for name in (name for name, own in self.targets if own == target):
            raise usage_error(
                "Q0714", f"`--{name}` and another option both write to `{target}`", "name a file for each"
            )
        return replace(self, stdout_taken=target == STDOUT)

    @property
    def uses_stdout(self) -> bool:
        """Whether a format goes to stdout, so that other output must not."""
        return self.stdout_taken or any(target == STDOUT for _, target in self.targets)

    def write(self, console: Console, report: Report, document: JsonObject | None = None) -> None:
        """Writes all files. Raises SpecError (Q0715) if one cannot be written.

        `document` is the JSON of commands whose result is not just a verdict.
        """
        for name, target in self.targets:
            if name == "itf":
                self._write_traces(console, report, Path(target))
            elif name == "json" and self.brief:
                from quorate.report.formats.brief import brief_report

                save_report(brief_report(report, self.witnesses), target, console)
            elif name == "json":
                from quorate.report.formats import json

                save_document(json.report_to_json(report) if document is None else document, target, console)
            else:
                save_report(getattr(import_module(_TEXT_FORMATS[name]), name)(report), target, console)

    def write_trace(self, console: Console, trace: Trace, sequel: str = "") -> None:
        """Writes a trace without a verdict as HTML. Raises SpecError (Q0717) for other formats, which need a
        verdict.
        """
        from quorate.report.html.page import trace_page

        for name, target in self.targets:
            if name != "html":
                hint = "this format needs a verdict, written by `quorate check --json=FILE`"
                raise usage_error("Q0717", f"`--{name}`: the file contains only a trace", hint)
            save_report(trace_page(trace, sequel), target, console)

    def _write_traces(self, console: Console, report: Report, target: Path) -> None:
        """Writes the first trace to a file, or all traces to a directory."""
        from quorate.report.formats.itf import exported_traces, itf_document

        found = exported_traces(report, self.witnesses)
        if not found:
            console.note(f"there is no counterexample, so {target} is not written", "soft")
            return
        if target.suffix == ".json":
            save_text(itf_document(found[0], report), str(target))
            if len(found) > 1:
                console.note(
                    f"{target} contains the first of {len(found)} traces; use `--itf DIRECTORY` to write all", "soft"
                )
            return
        make_directory(target)
        for shown in found:
            save_text(itf_document(shown, report), str(target / shown.file_name))


def report_of(
    results: Iterable[Result], warnings: Iterable[Diagnostic] = (), exit_code: int = 0, started: str = ""
) -> Report:
    """The report of a command, with the version and the directories of this run."""
    root = work_tree(Path.cwd()) or Path.cwd()
    base = Path.cwd().relative_to(root).as_posix()
    return Report(
        tuple(results), tuple(warnings), exit_code, __version__, root.as_posix(), base, started or utc_timestamp()
    )


def utc_timestamp() -> str:
    """The current time in ISO 8601, for reports."""
    from datetime import UTC, datetime

    return datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%SZ")


# --- options ----------------------------------------------------------------------------------------


def combine_options[F: Callable[..., Any]](*options: Callable[[Any], Any]) -> Callable[[F], F]:
    """One decorator for several options. The help lists them in this order."""

    def decorate(body: F) -> F:
        for option in reversed(options):
            body = option(body)
        return body

    return decorate


def check_output_target(context: click.Context, parameter: click.Parameter, value: str | None) -> str | None:
    """Checks a target: `-` for stdout, or an output file."""
    return value if value == STDOUT else check_output_file(context, parameter, value)


def check_output_file(_: click.Context, parameter: click.Parameter, value: str | None) -> str | None:
    """Checks that an output file can be written, and replaces no file of the user."""
    if value is None:
        return value
    reserve_report(value, REPORT_OR_STATES if parameter.name == "dump" else ANY_REPORT)
    path = Path(value)
    if parameter.name in _DIRECTORY_OPTIONS and path.suffix != ".json":
        return value
    there = os.path.exists(path)  # unlike a Path, it takes a name that is too long
    writable = not path.is_dir() and os.access(path, os.W_OK) if there else os.access(path.parent, os.W_OK)
    if not writable:
        raise usage_error("Q0715", f"`{value}` cannot be written", "check that the directory exists and is writable")
    return value


class JsonCommand(GroupedCommand):
    """A command with an option `--json` whose value is optional: `--json`, `--json=FILE` or `--json NAME.json`.

    Other arguments after `--json` are not its value, because they are probably specs.
    """

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        return super().parse_args(ctx, with_json_values(args))


def with_json_values(arguments: Iterable[str]) -> list[str]:
    """The arguments with `--json=TARGET` for each `--json`."""
    joined: list[str] = []
    rest = iter(arguments)
    for argument in rest:
        if argument == "--":
            joined += [argument, *rest]
        elif argument != "--json":
            joined.append(argument)
        else:
            following = next(rest, None)
            if following is not None and following.endswith(".json") and not following.startswith("--"):
                joined.append(f"--json={following}")
            else:
                joined += ["--json=-", *([] if following is None else [following])]
    return joined


json_option = click.option(
    "--json", "json_target", callback=check_output_target, metavar="[=FILE]", help="Print JSON, or write it to a file."
)
brief_option = click.option(
    "--brief", is_flag=True, help="With --json: only the verdict, the failed clause and the changes of each step."
)


def check_brief(brief: bool, json_target: str | None) -> None:
    """Raises SpecError (Q0713) if there is no JSON to shorten."""
    if brief and json_target is None:
        raise usage_error("Q0713", "`--brief` needs `--json`", "add `--json`; for a short text, use `--quiet` instead")


_OPTIONS = combine_options(
    json_option,
    brief_option,
    click.option(
        "--junit",
        callback=check_output_target,
        metavar="FILE",
        help="Write JUnit XML with a test case for each property.",
    ),
    click.option("--sarif", callback=check_output_target, metavar="FILE", help="Write SARIF 2.1.0 for code scanning."),
    click.option("--gitlab", callback=check_output_target, metavar="FILE", help="Write GitLab's code-quality JSON."),
    click.option("--html", callback=check_output_target, metavar="FILE", help="Write an HTML page with the traces."),
    click.option(
        "--itf",
        callback=check_output_target,
        metavar="PATH",
        help="Write counterexamples in the ITF format: FILE.json, or a directory.",
    ),
)


def format_options(body: Callable[..., Exit]) -> Callable[..., Exit]:
    """Adds the options of all formats, which are passed as one argument `formats`. Requires a `JsonCommand`."""

    @functools.wraps(body)
    def command(**given: Any) -> Exit:
        where = {
            "json": given.pop("json_target"),
            **{name: given.pop(name, None) for name in (*_TEXT_FORMATS, *_DIRECTORY_OPTIONS)},
        }
        requested = tuple((name, target) for name, target in where.items() if target is not None)
        if sum(target == STDOUT for _, target in requested) > 1:
            raise usage_error("Q0714", "only one format can be written to stdout", "name a file for each of the others")
        check_brief(brief := given.pop("brief"), where["json"])
        return body(formats=Formats(requested, frozenset(given.get("witness", ())), brief=brief), **given)

    return _OPTIONS(command)
