"""The gallery of the example specs, generated from their files: `python -m specs > specs/README.md`.

This runs no checks: a spec counts as proved if CI proves it.
"""

import tomllib
from itertools import groupby
from pathlib import Path

from quorate.bundle.gallery import Example, examples, starters
from quorate.language.load import load

SPECS = Path(__file__).parent

HEAD = """\
# The gallery

<!-- written by: python -m specs > specs/README.md -->

`quorate examples NAME` copies a spec. Its comments name its sources and assumptions, and its instances state the
expected results, which CI checks. Specs in **bold** are proved for every size. Where liveness holds, each fair step is
necessary.
"""

NOTES = {
    "Services": "Each design has its repair. `NAME_bug` removes the repair, and is copied with it.",
    "Components": "A design uses these specs as [components](../docs/language/components.md), and is copied with them.",
    "Reported bugs of real systems": (
        "These specs [model public bug reports](../docs/finding-bugs.md), not the code of the systems. Each has the\n"
        "instances `bug` and `repaired`."
    ),
}


def gallery() -> str:
    """The whole page, as Markdown."""
    lines = [HEAD, *_section("Start here", starters())]
    for group, members in groupby(examples(), key=lambda example: example.group):
        lines += _section(group, [(example, example.summary) for example in members])
    return "\n".join(lines)


def _section(title: str, rows: list[tuple[Example, str]]) -> list[str]:
    note = [NOTES[title], ""] if title in NOTES else []
    return [f"## {title}", "", *note, "| spec | description |", "|---|---|", *(_row(*row) for row in rows), ""]


def _row(example: Example, description: str) -> str:
    name = f"**{example.name}**" if _is_proved(example) else example.name
    return f"| [{name}]({example.file}) | {description} |"


def _is_proved(example: Example) -> bool:
    """Whether `quorate ci` proves the spec. The project's configuration can skip proofs."""
    project = tomllib.loads((SPECS.parent / "pyproject.toml").read_text(encoding="utf-8"))
    if f"specs/{example.file}:proof" in project["tool"]["quorate"].get("skip", ()):
        return False
    return load(SPECS / example.file).spec.has_proof


if __name__ == "__main__":
    print(gallery(), end="")
