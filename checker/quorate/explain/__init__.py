"""The pages of `quorate explain`: one for each error code, and a few topics.

Each page is a Markdown file in this folder. A new error code needs a page, and tests run the examples in it.

The page of a code has a title, an explanation, a `spec` block with exactly this error, and a `spec ok` block with the
repaired spec. For an error of the command line, it has a command in an `sh` block.

The first two digits are the group: 01 syntax; 02 names; 03 types; 04 roles, networks and ghost state; 05 instances;
06 undefined operations; 07 files, options and settings; 08 likely mistakes; 09 proofs; 10 traces and histories;
11 TLA+.
"""

import re
from functools import cache
from importlib.resources import files

from quorate.support.frozen import frozen


@frozen
class Page:
    """A page: its code or the name of its topic, its title, and its whole text in Markdown."""

    code: str
    title: str
    text: str

    @property
    def examples(self) -> tuple[tuple[str, str], ...]:
        """The fenced blocks in order: the text after the opening fence (`spec`, `spec ok`, `sh`), and the content."""
        found = re.findall(r"^```([^\n]*)\n(.*?)^```\s*$", self.text, re.MULTILINE | re.DOTALL)
        return tuple((info.strip(), body) for info, body in found)


@cache
def names() -> tuple[str, ...]:
    """Return all codes in order, then the topics."""
    found = sorted(entry.name.removesuffix(".md") for entry in files(__name__).iterdir() if entry.name.endswith(".md"))
    return tuple(sorted(found, key=lambda name: (re.fullmatch(r"Q\d{4}", name) is None, name)))


def codes() -> tuple[str, ...]:
    """Return all codes that have a page, in order."""
    return tuple(name for name in names() if re.fullmatch(r"Q\d{4}", name))


def page(name: str) -> Page:
    """Return the page of a code or topic, regardless of case. Raises KeyError if there is none."""
    exact = {known.lower(): known for known in names()}[name.lower()]
    text = files(__name__).joinpath(f"{exact}.md").read_text(encoding="utf-8")
    head = text.split("\n", 1)[0]
    return Page(exact, head.removeprefix("#").strip().removeprefix(f"{exact}:").strip(), text)
