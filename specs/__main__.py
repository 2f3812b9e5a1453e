"""The gallery of the example specs, generated from their files: `python -m specs > specs/README.md`.

This runs no checks: a spec counts as proved if CI proves it.
"""

from __future__ import annotations

import tomllib
from itertools import groupby
from pathlib import Path

from quorate.bundle.gallery import Example, examples
from quorate.language.load import load

SPECS = Path(__file__).parent

HEAD = """\
# The gallery

<!-- written by: python -m specs > specs/README.md -->

`quorate examples NAME` copies a spec. Its comments name its sources and assumptions, and its instances state the
expected results, which CI checks. Specs in **bold** are proved for every size. Where liveness holds, each fair step is
necessary.

The specs in `bugs/` [model public bug reports](../docs/finding-bugs.md), not the code of these systems. Each has the
instances `bug` and `repaired`.
"""


def gallery() -> str:
    """The whole page, as Markdown."""
    lines = [HEAD]
    for group, members in groupby(examples(), key=lambda example: example.group):
        lines += [f"## {group}", "", "| spec | description |", "|---|---|", *map(_row, members), ""]
    return "\n".join(lines)


def _row(example: Example) -> str:
    name = f"**{example.name}**" if _is_proved(example) else example.name
    return f"| [{name}]({example.file}) | {example.summary} |"


def _is_proved(example: Example) -> bool:
    """Whether `quorate ci` proves the spec. The project's configuration can skip proofs."""
    project = tomllib.loads((SPECS.parent / "pyproject.toml").read_text(encoding="utf-8"))
    if f"specs/{example.file}:proof" in project["tool"]["quorate"].get("skip", ()):
        return False
    return load(SPECS / example.file).spec.has_proof


if __name__ == "__main__":
    print(gallery(), end="")
