"""Translations of PlusCal that may not be those of their algorithms."""

from enum import Enum

from quorate.support.frozen import frozen
from quorate.verdict.outcome import Outcome

UNCHECKED_ALGORITHM = "an algorithm is not checked"
"""The start of the reason why a verdict about a translation does not pass."""
_RESULTS = {Outcome.PASSED: "passes", Outcome.KNOWN: "has only known violations", Outcome.VIOLATED: "fails too"}


class Staleness(Enum):
    DIFFERS = "differs from its algorithm"
    OTHER_FAIRNESS = "has other fairness than its algorithm"
    NOT_COMPARED = "cannot be compared with its algorithm"


@frozen
class StaleTranslation:
    """If both the translation and its algorithm were checked, the verdict is the worse of the two.

    It is the algorithm's if that `is_algorithm_shown`. `other` is the outcome of the one that is not shown.
    """

    file: str
    kind: Staleness
    is_algorithm_shown: bool = False
    other: Outcome | None = None

    @property
    def sentence(self) -> str:
        fact = f"the translation in {self.file} {self.kind.value}"
        if self.other is None:
            return fact
        shown, other = ("algorithm", "translation") if self.is_algorithm_shown else ("translation", "algorithm")
        result = _RESULTS.get(self.other, "is not decided")
        return f"{fact}: this result is about the {shown}, and the {other} {result}"
