"""The parts of a verdict that only proofs have."""

from typing import Literal

from quorate.support.frozen import frozen
from quorate.verdict.outcome import Status
from quorate.verdict.trace import Clause, Place, Trace
from quorate.verdict.values import RecordValue

UNPROVED_SUGGESTIONS = (
    "suggestions are true in all explored states, but not proved; `quorate infer` proves what it finds"
)

WITHOUT_SOLVER = "search"
"""How an obligation is decided whose counterexample is from the search near reachable states."""


@frozen
class ImpossibleStep:
    """A step that the declared network does not allow. Its `number` counts from 1, and an undefined one is last.

    It `repeats` the receipt of a message, or its message `overtakes` an earlier one, or was `overtaken_by` a later one.
    """

    number: int
    repeats: bool = False
    overtakes: RecordValue | None = None
    overtaken_by: RecordValue | None = None


@frozen
class SpuriousRun:
    """A run on the abstract network in which the `clause` fails. It is not a run of the spec, because of `step`."""

    trace: Trace
    sizes: tuple[tuple[str, str], ...]
    clause: Clause
    step: ImpossibleStep


@frozen
class InductionFailure:
    """A counterexample to induction: a step from a state in which all hypotheses hold to one in which the goal fails.

    `trace` has this step, or no step if the goal fails in the state itself. `relevant` has the relevant parts of the
    state. `reachable` is True if a `run` from an initial state violates the property, False if no run of this size
    does, and None if it is unknown. `larger` are the sizes of the run if it needs more elements, or else the largest
    sizes that were also searched completely. `clause` is explained for `trace`, and `run_clauses` for `run`.

    `suggestions` are clauses that exclude the state and hold in every state of the finite instances. `excluded_by` is a
    property that the state violates, but that is missing in the `from` of the proof. `missing` has the properties with
    which the obligation was proved in a second attempt. With a `spurious` run, a lemma must read messages in transit.
    """

    trace: Trace
    sizes: tuple[tuple[str, str], ...]
    relevant: tuple[str, ...] = ()
    clause: Clause | None = None
    reachable: bool | None = None
    run: Trace | None = None
    suggestions: tuple[str, ...] = ()
    excluded_by: str = ""
    larger: tuple[tuple[str, str], ...] = ()
    missing: tuple[str, ...] = ()
    spurious: SpuriousRun | None = None
    run_clauses: tuple[Clause, ...] = ()
    unconfigured: tuple[str, ...] = ()
    """The settings of the `run` that the configuration of a module does not have."""
    edits: tuple[str, ...] = ()
    """If the first state of `trace` is a reachable one with some changes: the formulas that these have made true. The
    trace can then have earlier steps, which keep all hypotheses."""


@frozen
class Diagnosis:
    """What is known about an obligation that `work` seconds of solver work did not decide.

    `plausible`: some small states satisfy its premises, and a search of these found no counterexample. `cause`: the
    solver ran out of `instances` of quantifiers or out of `work`, the `hints` of the proof hide what it needs, or it
    does not follow from its `premises`. `idle` has the premises that it probably needs and never instantiated, and
    `runaway` those with the most instances, with their numbers. `advice` is the change that is most likely to help.
    """

    work: float
    plausible: bool
    cause: Literal["instances", "work", "hints", "premises"]
    idle: tuple[str, ...]
    runaway: tuple[tuple[str, int], ...]
    advice: str


@frozen
class ObligationResult:
    """The result for one proof obligation.

    `status` is HOLDS if it was proved, VIOLATED with a counterexample to induction, otherwise UNKNOWN with a `message`
    and the strategies `tried`. `how` is the strategy that succeeded, or `frame` or `form` if no solver was needed.
    `used` has the premises of the proof. A failure that is `recalled` is the result of an earlier run.
    """

    name: str
    kind: str
    property: str
    action: str
    status: Status
    how: str = ""
    used: tuple[str, ...] = ()
    seconds: float = 0.0
    place: Place | None = None
    action_place: Place | None = None
    message: str = ""
    tried: tuple[str, ...] = ()
    failure: InductionFailure | None = None
    diagnosis: Diagnosis | None = None
    recalled: bool = False


@frozen
class ProofGraph:
    """The dependencies between properties in a proof, and the lemmas that no other proof uses."""

    needs: tuple[tuple[str, tuple[str, ...]], ...] = ()
    unused: tuple[str, ...] = ()


@frozen
class ProofScope:
    """The systems that a proof is about, in phrases. The `assumptions` restrict the sizes, constants and quorums.

    `uncovered` has what a check of the same configuration can still find wrong.
    """

    sizes: tuple[str, ...]
    networks: tuple[str, ...]
    faults: tuple[str, ...]
    assumptions: tuple[str, ...]
    uncovered: tuple[str, ...] = ()


@frozen
class Validation:
    """What the comparison of a proof's formulas with the interpreter has covered. It found no difference.

    It compared `states`, and `steps` along the `paths` of actions. No step took the `untested` paths. Of the `goals`
    that a solver has to prove, it tested the `refuted` ones: the interpreter found a case against each. `abandoned`
    counts the comparisons that reached their limit of work.
    """

    states: int
    steps: int
    paths: int
    untested: tuple[str, ...]
    goals: int
    refuted: int
    abandoned: int
