"""The verdict about a program that `quorate test` has run."""

from typing import Literal

from quorate.support.frozen import frozen
from quorate.verdict.conformance import Conformance, Conforms
from quorate.verdict.coverage import BranchCoverage
from quorate.verdict.history import Consistency
from quorate.verdict.outcome import Cut, HasOutcome, Outcome

type Misbehaviour = Literal["exit", "exception", "hang", "flood", "output", "no answer"]


@frozen
class NodeFailure:
    """A failure that needs no spec. `line` is the wrong output, the exception, or the input without an answer."""

    kind: Misbehaviour
    node: str
    time: float
    message: str
    line: str = ""


@frozen
class Judgement:
    """The answers about one run. It has a `history` only if clients have used a workload.

    `limit` describes the limit of the harness at which the run was cut short, if it was.
    """

    trace: Conformance
    history: Consistency | None = None
    failure: NodeFailure | None = None
    limit: str = ""

    @property
    def fault(self) -> str:
        """The kind of the first failure, which stays the same when the run is shrunk; empty if there is none."""
        if self.trace.answer is Conforms.NO:
            return " ".join(("deviation", *(f"of {d.action}: {d.cause}" for d in self.trace.deviations[:1])))
        if self.history is not None and self.history.answer == "inconsistent":
            return "inconsistency"
        return "" if self.failure is None else self.failure.kind

    @property
    def doubt(self) -> str:
        """The reason why a check is undecided; empty if all are decided."""
        if self.limit:
            return f"the run was cut short: {self.limit}"
        if self.trace.answer is not Conforms.YES and self.trace.answer is not Conforms.NO:
            return f"the check of the trace is undecided: {self.trace.reason}"
        if self.history is not None and self.history.answer == "inconclusive" and not self.history.is_empty:
            return f"the check of the history is undecided: {self.history.reason}"
        return ""


@frozen
class ProgramRun:
    """A run that has failed, or that is undecided.

    `plan` has a sentence for each of its requests and faults, of which there were `drawn` before it was shrunk.
    `stderr` has some lines of the standard error of the node at fault. `repeats` is None if it was run only once.
    `files` has the name and the text of its plan, trace, history and messages, and of the standard error of its nodes.
    """

    seed: int
    judgement: Judgement
    plan: tuple[str, ...]
    drawn: int
    files: tuple[tuple[str, str], ...]
    stderr: str = ""
    repeats: bool | None = None


@frozen
class ProgramVerdict(HasOutcome):
    """The result of testing a program. A pass is a sample: it covers only the `runs` that were judged.

    `nodes` has the names by sort, and `faults` the kinds that have happened. `operations` counts those of clients that
    have succeeded. `missed_steps` and `branches` say what the runs have covered of the spec, and `not_covered` what
    else they leave out. `run` is the failure, or else the first undecided run. `reason` explains any other outcome
    than a pass or a failure. `shortened` says so if a limit has made runs shorter than their options ask.
    """

    spec: str
    command: tuple[str, ...]
    outcome: Outcome
    nodes: tuple[tuple[str, tuple[str, ...]], ...]
    runs: int = 0
    events: int = 0
    operations: int = 0
    faults: tuple[tuple[str, int], ...] = ()
    level: str = ""
    run: ProgramRun | None = None
    reason: str = ""
    missed_steps: tuple[str, ...] = ()
    branches: tuple[BranchCoverage, ...] = ()
    not_covered: tuple[str, ...] = ()
    warnings: tuple[str, ...] = ()
    seconds: float = 0.0
    cut: Cut = ""
    shortened: str = ""

    @property
    def passed(self) -> bool:
        """Whether each run that was judged conforms. Other runs may still fail."""
        return super().passed
