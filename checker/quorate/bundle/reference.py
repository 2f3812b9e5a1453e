"""The language in one text, for `quorate explain reference` and for `llms.txt` of the site."""

import posixpath
from collections.abc import Iterator

from quorate.bundle import constructs
from quorate.bundle.manual import ManualPage, render_for_terminal

NAME = "reference"
TITLE = "Each construct of the language, and its traps, in one text for a coding assistant"

CHAPTERS = (ManualPage("docs/language.md"), ManualPage("docs/cheat-sheet.md"), ManualPage("docs/language/traps.md"))

_HEAD = """\
# Quorate

> Quorate is a specification language and model checker for distributed systems. This text introduces the language,
> shows its traps, and then lists each construct. A command such as `quorate explain checking` prints another page of
> the manual.
"""


def text() -> str:
    chapters = (render_for_terminal(page.text, posixpath.dirname(page.path), CHAPTERS) for page in CHAPTERS)
    return "\n".join([_HEAD, *chapters, *_construct_lists()])


def _construct_lists() -> Iterator[str]:
    """Yield the constructs of each other page, each with a line that uses it."""
    pages: dict[ManualPage, dict[str, str]] = {}
    for construct in map(constructs.construct, constructs.forms()):
        example = f" Example: `{construct.line.partition('#')[0].strip()}`"
        for number, paragraph in enumerate(construct.paragraphs if construct.page not in CHAPTERS else ()):
            pages.setdefault(construct.page, {}).setdefault(paragraph, "" if number else example)
    for page, examples in pages.items():
        items = (f"* {paragraph}{example}" for paragraph, example in examples.items())
        yield "\n".join([f"# {page.title}", "", *items, "", f"All rules: `quorate explain {page.name}`", ""])
