"""The verdict about the operations of clients."""

from __future__ import annotations

from typing import Literal

from quorate.support.frozen import frozen


@frozen
class Answered:
    """One operation of a client. `begin` and `end` are numbers of events; `end` is None if there was no response."""

    process: int
    text: str
    begin: int
    end: int | None
    at_fault: bool = False


@frozen
class Anomaly:
    """An example of an anomaly that was found `count` times. The `reasons` call the `transactions` T1, T2 and so on."""

    name: str
    meaning: str
    count: int
    transactions: tuple[str, ...]
    reasons: tuple[str, ...]


@frozen
class Consistency:
    """The result of checking a history for the consistency level `level`.

    If it is inconsistent, `part` is a small inconsistent subset of its operations, one of them marked as at fault, and
    `message` describes the error. Transactions have `anomalies` instead of a part. `reason` explains an inconclusive
    answer, and `notes` say what was skipped or assumed.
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
