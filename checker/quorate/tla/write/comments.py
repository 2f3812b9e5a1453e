"""The author's comments. Each belongs to the line of code that it ends, or else to the next one, and is used once."""

import re
import textwrap
from collections.abc import Iterable

from quorate.source import Source, Span, printable
from quorate.tla.pluscal.origins import span_in_code
from quorate.tla.read.lexical import Comment, Text
from quorate.tla.write.layout import WIDTH

_GENERATED = re.compile(r"--(fair\s+)?algorithm|(BEGIN|END) TRANSLATION|Modification History|^\W*@type")
_DELIMITERS = re.compile(r"^\s*(\\\*+|\(\*+|\*+(?!\)))|\*+\)\s*$")


class Comments:
    def __init__(self, texts: Iterable[Text]) -> None:
        self._at: dict[tuple[Source, int], list[Comment]] = {}
        for text in texts:
            lines = text.code.split("\n")
            for comment in (candidate for candidate in text.comments if not _GENERATED.search(candidate.text)):
                line = comment.span.line if comment.trailing else comment.span.end_line
                while line < len(lines) and not lines[line - 1].strip():
                    line += 1
                self._at.setdefault((text.source, line), []).append(comment)

    def take(self, span: Span | None, *, whole: bool = False) -> list[str]:
        """Remove and return the comments of a span's first line, or of the `whole` span, as lines of a spec."""
        span = span and span_in_code(span)
        numbers = range(span.line, (span.end_line if whole else span.line) + 1) if span else ()
        comments = [comment for number in numbers for comment in self._at.pop((span.source, number), ())]  # type: ignore[union-attr]
        rows = [_DELIMITERS.sub("", row).rstrip() for comment in comments for row in comment.text.split("\n")]
        text = textwrap.dedent("\n".join(row if re.search(r"[^\W_]", row) else "" for row in rows)).strip("\n")
        parts = (
            part
            for row in re.sub(r"\n{3,}", "\n\n", text).split("\n")
            for part in textwrap.wrap(row, WIDTH - 6) or [""]
        )
        return [f"# {printable(part)}".rstrip() for part in parts] if text else []
