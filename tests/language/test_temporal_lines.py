"""A formula can continue on the next line after a temporal word."""

import pytest
from quorate.formatting.formatter import format_source
from quorate.language.canonical import canonical_form
from quorate.source import Source

from tests.language.typed import diagnostics, spec

HEAD = "spec Lines\n\nstate up: Bool = false\n\naction start\n    fair\n    up := true\n\nliveness Up\n    "


@pytest.mark.parametrize(
    "lines",
    [
        "always eventually|up",
        "always|eventually|(up)",
        "eventually always|not up",
        "eventually|always up",
        "eventually|up",
        "up leads|to|up",
        "forall b in Bool: eventually|up or b",
        "initially|up: always|up",
        "assuming|always eventually|up\n    eventually up",
        "assuming slow start requiring|up\n    eventually up",
    ],
)
def test_a_broken_line_means_the_same(lines: str) -> None:
    broken = HEAD + lines.replace("|", "\n        ") + "\n"
    whole = canonical_form(spec(HEAD + lines.replace("|", " ")))
    assert canonical_form(spec(broken)) == whole
    assert format_source(Source("test.spec", broken)) == broken


def test_the_next_line_must_be_indented_further() -> None:
    error = diagnostics(HEAD + "always eventually\n    up")[0]
    assert error.message == "`eventually` needs a formula after it" and "more indentation" in str(error.hint)


def test_a_name_that_is_a_temporal_word_still_ends_its_line() -> None:
    text = HEAD + "up leads to always\n    eventually up\nstate always: Bool = true\n"
    typed = spec(text + "action eventually\n    if always\n        skip\nliveness always_\n    eventually up\n")
    assert len(typed.liveness[0].clauses) == 2 and len(typed.actions) == 2
