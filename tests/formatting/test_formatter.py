"""The format of specs: it restores disturbed texts, changes nothing twice, and never changes the meaning."""

import re
from pathlib import Path
from random import Random

import pytest
from quorate.formatting import formatter
from quorate.formatting.formatter import format_source
from quorate.language.syntax.logical_lines import Lexeme, LogicalLine, read_lines
from quorate.language.syntax.parser import read_source
from quorate.source import Source, SpecError

from tests.catalogue import SPECS, by_spec

EVERYTHING = Path(__file__).parents[1] / "language" / "everything.spec"


def fmt(text: str) -> str:
    return format_source(Source("test.spec", text))


@pytest.mark.costly(per_commit=7)
@pytest.mark.parametrize("path", [EVERYTHING, *by_spec(SPECS)])
def test_disturbed_spacing_is_restored(path: Path) -> None:
    source = read_source(path)
    for seed in range(2):
        text = fmt(disturbed(source, Random(seed)))
        assert without_columns(text) == without_columns(source.text)
        assert fmt(text) == text


def test_a_step_of_a_scenario_keeps_the_line_with_its_thread() -> None:
    text = "spec S\n\nstate x:0..1 = 0\n\ninstance i\n    scenario A\n        c0 run: 31 put(v:1)\n"
    assert fmt(text) == text.replace("x:0", "x: 0").replace("run: 31 put(v:1)", "run:31 put(v: 1)")


def without_columns(text: str) -> str:
    """The text with one blank before aligned words and comments. Indentation is unchanged."""
    return re.sub(r"(?<=\S) +", " ", text)


def disturbed(source: Source, random: Random) -> str:
    """The text with other blanks between symbols, and other indentation and empty lines."""
    tops, _ = read_lines(source)
    lexemes: dict[int, list[Lexeme]] = {}
    for lexeme in (lexeme for top in tops for line in top.walk() for lexeme in line.lexemes):
        lexemes.setdefault(lexeme.span.line, []).append(lexeme)
    shifts = {number: shift for top in tops for number, shift in _shifts(top, random)}
    rows = []
    for number, text in enumerate(source.lines, 1):
        has_aligned_row_below = _indentation(source.line(number + 1)) % 4
        row = text if has_aligned_row_below else _disturbed_row(text, lexemes.get(number, []), random)
        rows += [" " * shifts.get(number, 0) + row + random.choice(("", "  "))]
        rows += [""] * random.randrange(3) if not text else []
    return "\n".join(rows)


def _indentation(text: str) -> int:
    return len(text) - len(text.lstrip(" "))


def _shifts(top: LogicalLine, random: Random) -> list[tuple[int, int]]:
    """The rows of the block of a declaration, all with the same additional indentation."""
    shift = random.randrange(4)
    return [(n, shift) for n in range(top.lexemes[-1].span.line + 1, top.last.lexemes[-1].span.line + 1)]


SPACE_MATTERS = ("always", "initially", "constraint", "any", "taken", "view", "assert")  # a keyword, or a call


def _disturbed_row(text: str, lexemes: list[Lexeme], random: Random) -> str:
    row, end = "", 0
    for before, lexeme in zip([None, *lexemes], lexemes, strict=False):
        start = lexeme.span.column - 1
        gap = text[end:start]
        if before is not None and len(gap) < 2 and "symbol" in (before.kind, lexeme.kind):
            gap = gap if before.text in SPACE_MATTERS else random.choice(("", " "))
        row += gap + lexeme.text
        end = start + len(lexeme.text)
    return row + text[end:]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("state x:0 .. N - 1=- 1", "state x: 0..N-1 = -1"),
        ("state x: -N .. (N+1) * size( A )=0", "state x: -N..(N + 1)*size(A) = 0"),
        ("define f( a  in A )=a .from [ 1 ]+g (a)", "define f(a in A) = a.from[1] + g(a)"),
        ("define f = not(a)and(b)  or{a}!={ }", "define f = not (a) and (b) or {a} != {}"),
        ("define f={a in A?|log[.. a-1]==[]}", "define f = {a in A? | log[..a-1] == []}"),
    ],
)
def test_blanks_between_symbols(text: str, expected: str) -> None:
    assert fmt(f"spec A\n{text}") == f"spec A\n{expected}\n"


def test_blocks_are_indented_by_four_and_continuations_move_along() -> None:
    text = """
spec A
action f
  # comment
  if x and
       y
    # deeper
    x:=if a then b else
       if c then d else e
      # after the block
# at the margin
  else
    skip
"""
    expected = """\
spec A
action f
    # comment
    if x and
         y
        # deeper
        x := if a then b else
             if c then d else e
        # after the block
# at the margin
    else
        skip
"""
    assert fmt(text) == expected


def test_aligned_columns_move_together() -> None:
    text = """\
spec A
sort   B
quorum C of B
state x:Int   =0      # one
                      # more
state yy: Int = (1+2)  +3  # two
state z: Int=0        # three

state a:  Int = 0 # four
"""
    expected = """\
spec A
sort   B
quorum C of B
state x: Int  = 0     # one
                      # more
state yy: Int = (1 + 2) + 3  # two
state z: Int = 0      # three

state a: Int = 0  # four
"""
    assert fmt(text) == expected


def test_a_spec_with_errors_is_not_formatted() -> None:
    with pytest.raises(SpecError) as raised:
        fmt("spec A\nstate x:\n")
    assert [d.code for d in raised.value.diagnostics] == ["Q0101"]


def test_a_change_of_the_meaning_is_an_internal_error(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(formatter, "format_unchecked", lambda source: source.text.replace("-", "+"))
    with pytest.raises(AssertionError, match=r"meaning of test\.spec"):
        fmt("spec A\ndefine f = 1 - 2\n")
