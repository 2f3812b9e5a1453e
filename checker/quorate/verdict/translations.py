"""Translations of PlusCal that a verdict is about, although they may not be those of their algorithms."""

from __future__ import annotations

from enum import Enum

from quorate.support.frozen import frozen


class Staleness(Enum):
    DIFFERS = "differs from its algorithm"
    OTHER_FAIRNESS = "has other fairness than its algorithm"
    NOT_COMPARED = "cannot be compared with its algorithm"


@frozen
class StaleTranslation:
    file: str
    kind: Staleness

    @property
    def sentence(self) -> str:
        return f"the translation in {self.file} {self.kind.value}"
