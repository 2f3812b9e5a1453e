"""Times that are written as text."""

import re
from datetime import UTC, datetime
from decimal import Decimal
from typing import NamedTuple

_FRACTION = re.compile(r"(?<=:\d\d)[.,](\d+)")


class Instant(NamedTuple):
    """A time in UTC. The fraction of its second is separate, because `datetime` has only microseconds."""

    second: datetime
    fraction: Decimal

    def __str__(self) -> str:
        return f"{self.second.replace(tzinfo=None).isoformat()}{f'{self.fraction:f}'.rstrip('0').rstrip('.')[1:]}Z"


def parse_instant(text: str) -> Instant | None:
    """The time of a text in ISO 8601, or None. A time without a zone counts as UTC."""
    fraction = _FRACTION.search(text)
    try:
        second = datetime.fromisoformat(_FRACTION.sub("", text))
        second = second.astimezone(UTC) if second.tzinfo else second.replace(tzinfo=UTC)
    except ValueError, OverflowError:
        return None
    return Instant(second, Decimal(f"0.{fraction[1]}" if fraction else 0))
