"""The code blocks of README and `docs/`, which the tests load, save and run.

* A `spec` block is a complete spec. `spec error Q0104` has that error, and exploring `spec fault Q0601` reports it.
* `<!-- file: NAME -->` before a block saves it under that name for the commands that follow on the page;
  `<!-- added to: NAME -->` appends it to the file.
* An `sh` block that is directly followed by a `text` block shows commands and their output. Output that ends in `...`
  is shown up to there. `<!-- exit code 1 -->` before the commands is the exit code that they must have, 0 if left out.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import zip_longest
from pathlib import Path

from quorate.language.syntax.parser import read_source
from quorate.source import Source

ROOT = Path(__file__).parent.parent
PAGES = (ROOT / "README.md", *sorted((ROOT / "docs").rglob("*.md")))
_BLOCK = re.compile(
    r"^(?:<!-- (?P<mark>[^\n]*) -->\n)?```(?P<language>\w+)(?: (?P<kind>error|fault) (?P<code>Q\d{4}))?\n"
    r"(?P<text>.*?)^```$",
    re.MULTILINE | re.DOTALL,
)


@dataclass(frozen=True)
class Block:
    """A fenced block: `mark` is the comment before it, `end` where it ends in the text of its page."""

    page: Path
    line: int
    start: int
    end: int
    mark: str
    language: str
    kind: str
    code: str
    text: str

    def __str__(self) -> str:
        return f"{self.page.relative_to(ROOT).as_posix()}:{self.line}"

    @property
    def source(self) -> Source:
        return Source(str(self), self.text)

    @property
    def file(self) -> str:
        """Return the file name by which another spec extends this one: `narrow_bridge.spec` for `spec NarrowBridge`."""
        name = self.text.split()[1]
        return re.sub(r"(?<!^)(?=[A-Z])", "_", name).lower() + ".spec"


def blocks(page: Path) -> list[Block]:
    text = page.read_text(encoding="utf-8")
    return [
        Block(
            page,
            text.count("\n", 0, match.start("text")) + 1,
            match.start(),
            match.end(),
            match["mark"] or "",
            match["language"],
            match["kind"] or "good",
            match["code"] or "",
            match["text"],
        )
        for match in _BLOCK.finditer(text)
    ]


def commands(page: Path) -> Iterator[tuple[Block, Block | None]]:
    """The steps of a reader of a page: a file to save (with None), or commands with the output that the page shows."""
    text = page.read_text(encoding="utf-8")
    found = blocks(page)
    for block, following in zip_longest(found, found[1:]):
        if block.mark.startswith(("file: ", "added to: ")):
            yield block, None
        elif (
            following is not None
            and (block.language, following.language) == ("sh", "text")
            and not text[block.end : following.start].strip()
        ):
            yield block, following


_MORE_EXAMPLES = ROOT / "tests" / "language" / "examples.md"
BLOCKS = [
    block for page in (*PAGES, _MORE_EXAMPLES) for block in blocks(page) if block.language == "spec" and not block.mark
]


def read(name: str) -> Source:
    """Return the text that a spec in memory extends: a block of a page, or a spec of this repository."""
    shown = (Source(name, block.text) for block in BLOCKS if block.file == Path(name).name)
    files = (path for path in (ROOT / "specs").rglob("*.spec") if path.name == Path(name).name)
    return next(shown, None) or read_source(next(files, ROOT / "specs" / Path(name).name))
