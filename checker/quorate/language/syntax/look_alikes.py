"""Characters that look like those of the language, such as no-break spaces and full-width punctuation.

Web pages and input methods produce them. The lexer reads each as its ASCII twin, so they cause no further errors.
"""

import re
import unicodedata
from collections.abc import Iterator

from quorate.source import Diagnostic, Edit, Fix, Source, Span, replacing

_SPACES = "\u00a0\u202f\u205f\u3000" + "".join(map(chr, range(0x2000, 0x200B)))
_SYMBOLS = {chr(code): chr(code - 0xFEE0) for code in range(0xFF01, 0xFF5F)} | dict(
    zip("\u3001\u3002\u3010\u3011\u2010\u2011\u2013\u2014", ",.[]----", strict=True)
)
_PLAIN = str.maketrans(_SYMBOLS | dict.fromkeys(_SPACES, " "))
_SPACE, _SYMBOL = re.compile(f"[{_SPACES}]"), re.compile(f"[{''.join(_SYMBOLS)}]+")
_COMMENT = re.compile(r"#|//|$")


def replace_look_alikes(line: str) -> str:
    """The line with the ASCII twins, in the same columns."""
    return line if line.isascii() else line.translate(_PLAIN)


def normalize_spaces(source: Source, tab: int) -> str:
    """The text with ordinary spaces outside of comments. `tab` is the distance between tab stops."""
    lines = [(line[: _code_length(line)], line[_code_length(line) :]) for line in source.text.split("\n")]
    return "\n".join(_SPACE.sub(" ", code).expandtabs(tab) + comment for code, comment in lines)


def look_alike_errors(source: Source) -> Iterator[Diagnostic]:
    """An error for each symbol, and one error for all spaces."""
    for span in _find_outside_comments(_SYMBOL, source):
        message, own = f"`{_raw_text(span)[:30]}` is not a symbol of the language", replace_look_alikes(_raw_text(span))
        yield Diagnostic("Q0103", message, span, f"write `{own}`", fixes=replacing(span, own, safe=True))
    if spaces := list(_find_outside_comments(_SPACE, source)):
        also = f", and {len(spaces) - 1} more in this file" if len(spaces) > 1 else ""
        message = f"there is an invisible character here ({unicodedata.name(_raw_text(spaces[0])).lower()}){also}"
        fix = Fix("Use ordinary spaces", tuple(Edit(span, " ") for span in spaces), safe=True)
        yield Diagnostic("Q0103", message, spaces[0], "use ordinary spaces; `quorate fmt` does this", fixes=(fix,))


def _find_outside_comments(pattern: re.Pattern[str], source: Source) -> Iterator[Span]:
    for number, line in enumerate(() if source.text.isascii() else source.lines, 1):
        for match in pattern.finditer(line, 0, _code_length(line) + 1):  # with the sign that begins the comment
            yield Span(source, number, match.start() + 1, number, match.end() + 1)


def _raw_text(span: Span) -> str:
    return span.source.line(span.line)[span.column - 1 : span.end_column - 1]


def _code_length(line: str) -> int:
    return next(_COMMENT.finditer(replace_look_alikes(line))).start()
