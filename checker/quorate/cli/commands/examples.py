"""`quorate examples`: lists the gallery, or copies specs out of it."""

import os
import shlex
from itertools import groupby
from pathlib import Path

import click

from quorate.bundle.gallery import (
    PROGRAMS,
    Example,
    examples,
    find,
    module_examples,
    module_texts,
    program_texts,
    starters,
)
from quorate.cli.errors import usage_error
from quorate.cli.exit_codes import Exit
from quorate.cli.output.console import Console
from quorate.cli.output.output_files import create_new_file
from quorate.report.text.style import Cell, Style, table
from quorate.source import did_you_mean


def _complete_example_name(_: click.Context, __: click.Parameter, incomplete: str) -> list[str]:
    names = (*(example.name for example in examples()), *module_examples(), *PROGRAMS)
    return [name for name in names if name.startswith(incomplete)]


@click.command("examples")
@click.argument("names", nargs=-1, metavar="[NAME]...", shell_complete=_complete_example_name)
@click.option("--all", "everything", is_flag=True, help="Copy the whole gallery.")
@click.option(
    "-o", "--out", type=click.Path(path_type=Path), default="specs", metavar="DIR", help="Copy to DIR; default: specs."
)
def command(names: tuple[str, ...], everything: bool, out: Path) -> Exit:
    """List the example specs, or copy each NAME together with the specs that it extends or uses.

    In the directory `specs`, the copies have the paths that the manual uses. No file is overwritten. If you have
    another version of a base, the copies go to a subdirectory with the name of the example. An example of a service
    comes with NAME_bug, which shows its bug. The example `lock` is a program with its spec.
    """
    console = Console()
    spellings = {name.lower(): name for name in module_examples()}
    modules = {name: spellings[key] for name in names if (key := name.lower().removesuffix(".tla")) in spellings}
    programs = {name: key for name in names if (key := name.lower().removesuffix(".py")) in PROGRAMS}
    named = [_require_example(name) for name in names if name not in modules | programs]
    for program in programs.values():
        texts = {out / file: text for file, text in program_texts(program).items()}
        console.print_result(_create_files(texts, console.style))
        spec, script = (shlex.quote(str(path)) for path in texts)
        console.print_result(f"\nNext:\n  quorate test {spec} --preload python -- python3 {script}")
    for module in modules.values():
        console.print_result(
            _create_files({out / file: text for file, text in module_texts(module).items()}, console.style)
        )
        console.print_result(f"\nNext:\n  quorate check {shlex.quote(str(out / f'{module}.tla'))}")
    if everything:
        console.print_result(_copy_examples(examples(), out, console.style))
    elif named:
        bases = [base for example in named for base in example.bases()]
        if (others := _conflicting_files(bases, out)) and not _conflicting_files(named, out):
            out /= Path(named[0].name).name
            console.print_result(
                console.style.fit_to_terminal(f"`{others[0]}` differs from the gallery, so the copies go to `{out}`.\n")
            )
        bugs = [example.bug for example in named if example.bug]
        console.print_result(_copy_examples([*named, *bugs, *bases], out, console.style))
        console.print_result(f"\nNext:\n{_suggested_commands(named[0], out)}")
    elif not names:
        console.print_result(_gallery_overview(examples(), console.style))
    return Exit.OK


def _require_example(name: str) -> Example:
    found = find(name)
    if found is None:
        hint = did_you_mean(name, [example.name for example in examples()]) or "`quorate examples` lists them"
        raise usage_error("Q0723", f"there is no example `{name}`", hint)
    return found


def _gallery_overview(examples: list[Example], style: Style) -> str:
    width = max(len(example.name) for example in examples)

    def section(title: str, rows: list[tuple[str, str]]) -> str:
        cells: list[list[Cell]] = [[(name.ljust(width), "name"), (text, "plain")] for name, text in rows]
        return f"{style.paint(title, 'strong')}\n{table(cells, style)}"

    groups = [
        section(group, [(e.name, e.summary) for e in members])
        for group, members in groupby(examples, key=lambda example: example.group)
    ]
    advice = "`quorate examples NAME` copies a spec. `quorate explain gallery` shows which are proved."
    first = section("Start here", [(example.name, reason) for example, reason in starters()])
    others = section("Programs", [*PROGRAMS.items()]), section("TLA+ and PlusCal", [*module_examples().items()])
    return "\n\n".join([first, *others, *groups, advice])


def _copy_examples(examples: list[Example], directory: Path, style: Style) -> str:
    return _create_files(
        {directory / file: text for example in examples for file, text in example.texts.items()}, style
    )


def _create_files(texts: dict[Path, str], style: Style) -> str:
    """Writes the files that are missing, and returns a table of all. Writes nothing if a name has another content."""
    if others := [path for path, text in texts.items() if _has_other_content(path, text)]:
        hint = "rename your file, or copy to another directory with `--out DIR`"
        raise usage_error("Q0724", f"`{others[0]}` exists and differs from the example, so nothing was copied", hint)
    rows: list[list[Cell]] = [
        [("created", "good") if create_new_file(path, text) else ("unchanged", "plain"), (str(path), "name")]
        for path, text in texts.items()
    ]
    return table(rows, style, indent=0)


def _conflicting_files(examples: list[Example], directory: Path) -> list[Path]:
    """The files that have the name of an example, but another content."""
    texts = ((directory / file, text) for example in examples for file, text in example.texts.items())
    return [path for path, text in texts if _has_other_content(path, text)]


def _has_other_content(path: Path, text: str) -> bool:
    return os.path.lexists(path) and not _has_content(path, text)


def _has_content(path: Path, text: str) -> bool:
    try:
        return path.is_file() and path.read_text(encoding="utf-8") == text
    except OSError, UnicodeDecodeError:
        return False


def _suggested_commands(example: Example, directory: Path) -> str:
    """The commands to try first. Later instances of a spec can take many minutes."""
    from quorate.language.load import load

    path = directory / example.file
    spec, file = load(path).spec, shlex.quote(str(path))
    lines = [f"  quorate check {shlex.quote(str(directory / example.bug.file))}"] if example.bug else []
    lines += [f"  quorate check {file} -i {instance.name}" for instance in spec.instances[:1]]
    if (map_file := path.with_suffix(".toml")).exists():
        lines.append(f"  quorate conform {file} --map {shlex.quote(str(map_file))} *.log")
    if spec.has_proof:
        lines.append(f"  quorate prove {file}")
    return "\n".join(lines)
