"""The whole language as one text, for `quorate explain reference` and for `llms.txt` of the site."""

import posixpath

from quorate.bundle import constructs
from quorate.bundle.manual import ManualPage, render_for_terminal

NAME = "reference"
TITLE = "The whole language and its traps in one text, for a coding assistant"

_TOPICS = (
    "types",
    "expressions",
    "steps",
    "messages",
    "faults",
    "properties",
    "liveness",
    "instances",
    "extending",
    "components",
)
CHAPTERS = (
    ManualPage("docs/language.md"),
    ManualPage("docs/cheat-sheet.md"),
    ManualPage("docs/language/traps.md"),  # early, because some tools cut a long text
    *(ManualPage(f"docs/language/{topic}.md") for topic in _TOPICS),
    ManualPage("docs/refinement.md"),
)

_HEAD = """\
# Quorate

> Quorate is a specification language and model checker for distributed systems. This text describes the whole language.
> A command in parentheses, such as `quorate explain checking`, prints another page of the manual.
"""


def text() -> str:
    chapters = (render_for_terminal(page.text, posixpath.dirname(page.path), CHAPTERS) for page in CHAPTERS)
    return "\n".join([_HEAD, *chapters, _other_constructs()])


def _other_constructs() -> str:
    """The constructs that the manual explains outside of the chapters, with their examples."""
    others = [found for found in map(constructs.construct, constructs.forms()) if found.page not in CHAPTERS]
    parts = (
        *(paragraph for found in others for paragraph in found.paragraphs),
        *(f"```spec\n{found.spec}```" for found in others),
        *(found.manual_pointer for found in others),
    )
    return "\n\n".join(["# Hints for proofs", *dict.fromkeys(parts)]) + "\n"
