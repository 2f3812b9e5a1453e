"""The verdict about the operations of clients."""

from dataclasses import replace
from typing import Literal

from quorate.support.frozen import frozen
from quorate.verdict.outcome import Cut, HasOutcome, Outcome, cut_text


@frozen
class Answered:
    """One operation of a client. `begin` and `end` are numbers of events; `end` is None if there was no response.

    A client with a `name` has a `process` only to distinguish it from the others in the same part.
    """

    process: int
    text: str
    begin: int
    end: int | None
    at_fault: bool = False
    name: str | None = None


@frozen
class Anomaly:
    """An example of an anomaly that was found `count` times. The `reasons` call the `transactions` T1, T2 and so on."""

    name: str
    meaning: str
    count: int
    transactions: tuple[str, ...]
    reasons: tuple[str, ...]


@frozen
class Consistency(HasOutcome):
    """The result of checking a history for the consistency level `level`.

    If it is inconsistent, `part` is a small inconsistent subset of its operations, one of them marked as at fault, and
    `message` describes the error. Transactions have `anomalies` instead of a part. `reason` explains an inconclusive
    answer, and `notes` say what was skipped or assumed. `cut` says what stopped the check, or the search for a small
    part. A history `is_empty` if there is nothing to check, as when no operation succeeded.
    """

    file: str
    model: str
    level: str
    answer: Literal["consistent", "inconsistent", "inconclusive"]
    operations: int
    keys: int
    part: tuple[Answered, ...] = ()
    key: str | None = None
    message: str = ""
    reason: str = ""
    seconds: float = 0.0
    anomalies: tuple[Anomaly, ...] = ()
    notes: tuple[str, ...] = ()
    cut: Cut = ""
    is_empty: bool = False
    has_keys: bool = False
    are_transactions: bool = False

    @property
    def outcome(self) -> Outcome:
        if self.cut == "interrupted":
            return Outcome.INTERRUPTED
        if self.is_empty:
            return Outcome.NOTHING
        return {"consistent": Outcome.PASSED, "inconsistent": Outcome.VIOLATED}.get(self.answer, Outcome.UNKNOWN)

    def cut_by(self, cut: Cut) -> Consistency:
        """This answer, if a limit or an interrupt stopped the check."""
        return replace(self, cut=cut, reason=cut_text(cut) if self.answer == "inconclusive" else "")
