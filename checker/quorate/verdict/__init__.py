"""Verdicts: the results of all engines, with their scope, traces and statistics. Start at `Verdict`.

These are plain data that can be converted to JSON. Values of the language are represented as `ShownValue`, so that
reports can display and compare them without the spec.
"""

from quorate.verdict.census import ActionCount, Census, Contribution
from quorate.verdict.check import Expectation, PropertyResult, Verdict
from quorate.verdict.conformance import (
    CheckNotDone,
    Conformance,
    Conforms,
    Deviation,
    EarlierEvent,
    EventAtFault,
    Obstacle,
    TextLogCounts,
    UnreadLines,
)
from quorate.verdict.history import Anomaly, Answered, Consistency
from quorate.verdict.outcome import Assurance, Cut, Outcome, Status, cut_text
from quorate.verdict.proof import Diagnosis, InductionFailure, ObligationResult, ProofGraph, ProofScope, Validation
from quorate.verdict.trace import Clause, Edge, Place, Repetition, StateGraph, Step, Trace, Variable
from quorate.verdict.values import (
    BagValue,
    Hexadecimal,
    MapValue,
    RecordValue,
    SeqValue,
    SetValue,
    ShownValue,
    show,
    value_from_json,
    value_to_json,
)

__all__ = [
    "ActionCount",
    "Anomaly",
    "Answered",
    "Assurance",
    "BagValue",
    "Census",
    "CheckNotDone",
    "Clause",
    "Conformance",
    "Conforms",
    "Consistency",
    "Contribution",
    "Cut",
    "Deviation",
    "Diagnosis",
    "EarlierEvent",
    "Edge",
    "EventAtFault",
    "Expectation",
    "Hexadecimal",
    "InductionFailure",
    "MapValue",
    "ObligationResult",
    "Obstacle",
    "Outcome",
    "Place",
    "ProofGraph",
    "ProofScope",
    "PropertyResult",
    "RecordValue",
    "Repetition",
    "SeqValue",
    "SetValue",
    "ShownValue",
    "StateGraph",
    "Status",
    "Step",
    "TextLogCounts",
    "Trace",
    "UnreadLines",
    "Validation",
    "Variable",
    "Verdict",
    "cut_text",
    "show",
    "value_from_json",
    "value_to_json",
]
