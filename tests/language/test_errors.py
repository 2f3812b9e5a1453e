"""Files with errors, and the expected messages.

Below each line with errors, comments contain the expected diagnostic: carets under the place, with code and message,
then hint and notes. `--update-golden` rewrites them.
"""

from pathlib import Path

import pytest
from quorate.source import Diagnostic

from tests.language.typed import diagnostics

FILES = sorted((Path(__file__).parent / "errors").glob("*.spec"))


def remark(diagnostic: Diagnostic) -> list[str]:
    """Return the comments for a diagnostic. Notes show the line that they refer to; a caret at column 1 is the `#`."""
    span = diagnostic.span
    assert span is not None
    line = span.source.line(span.line)
    width = (span.end_column if span.end_line == span.line else len(line) + 1) - span.column
    carets = "#" + (" " * (span.column - 2) + "^" * width if span.column > 1 else "^" * (width - 1))
    found = [f"{carets} {diagnostic.code}: {diagnostic.message}"]
    if diagnostic.hint:
        found.append(f"#   help: {diagnostic.hint}")
    for text, place in diagnostic.notes:
        found.append(f"#   note: {text} | {place.source.line(place.line).strip()}")
    return found


def is_remark(line: str) -> bool:
    return line.startswith(("#   help: ", "#   note: ")) or (
        line.startswith("#") and line[1:].lstrip().startswith("^") and ": " in line
    )


def annotated(text: str) -> str:
    """Return the text with comments for all its errors, instead of the old ones."""
    plain = "\n".join(line for line in text.split("\n") if not is_remark(line))
    for _ in range(3):  # hints can contain line numbers, which the comments change
        lines = text.split("\n")
        places = {d.span.line: [] for d in diagnostics(text) if d.span is not None}
        for d in diagnostics(text):
            assert d.span is not None
            places[d.span.line] += remark(d)
        found: list[str] = []
        for number, line in enumerate(lines, 1):
            if not is_remark(line):
                found += [line, *places.get(number, [])]
        if "\n".join(found) == text:
            return text
        text = "\n".join(found)
    raise AssertionError(f"no rest is found for\n{plain}")


@pytest.mark.parametrize("path", FILES, ids=lambda path: path.stem)
def test_each_error_is_reported_at_its_place(path: Path, request: pytest.FixtureRequest) -> None:
    text = path.read_text(encoding="utf-8")
    assert diagnostics(text)
    if request.config.getoption("--update-golden"):
        path.write_text(annotated(text), encoding="utf-8")
    else:
        assert annotated(text) == text
