"""The verdict about a spec, from a search or a proof."""

from __future__ import annotations

from dataclasses import field

from quorate.support.frozen import frozen
from quorate.verdict.coverage import Coverage
from quorate.verdict.outcome import Assurance, Cut, Outcome, Status
from quorate.verdict.proof import ObligationResult, ProofGraph, Validation
from quorate.verdict.trace import Clause, Place, Trace

ERROR_NAMES = {"undefined": "Undefined", "range": "Range"}
"""For each kind of operation that fails, the name of its result."""

FAILED_ASSERTION = "Q0451"
"""The code of the undefined operation that a false `assert` is."""


@frozen
class PropertyResult:
    """The result for one property: its status, and a trace (a counterexample or a witness).

    `kind` is the kind of declaration, or `deadlock`, or `undefined` for an undefined operation, or `range` for a value
    outside its declared range. `message` is one sentence, and `code` names the page that explains it, if there is
    one. `only_within_bounds`: a liveness property holds, but a run beyond the bounds of the instance may violate it.
    `vacuous`: it holds because no run of the instance satisfies its premises or assumptions.
    """

    name: str
    kind: str
    status: Status
    place: Place | None = None
    trace: Trace | None = None
    clauses: tuple[Clause, ...] = ()
    message: str = ""
    code: str = ""
    only_within_bounds: bool = False
    vacuous: bool = False

    @property
    def is_error(self) -> bool:
        """Whether it is about an operation that fails, and not about a declared property."""
        return self.kind in ERROR_NAMES


@frozen
class ActionCount:
    """How often an action was taken, and how often that led to a new state."""

    name: str
    taken: int
    discovered: int
    place: Place | None = None


@frozen
class Census:
    """Statistics of a search: distinct states, steps, depth, and states not yet expanded (`frontier`).

    The depth is the greatest distance of a state from an initial state. `bounds` has, for the end of each order and
    each limit of the instance, the number of states in which it disabled a step. `vacuous` has implications whose
    premise was never true. `symmetry` has the sorts for which symmetry reduction was used: states that differ only by a
    permutation of their elements count as one.

    In a `reduced` search, each state stands for many. It knows no depth and no deadlocks, its runs may not be shortest,
    and the counts of `actions` and `bounds` are 1 for some and 0 for none.
    """

    states: int = 0
    transitions: int = 0
    depth: int = 0
    frontier: int = 0
    actions: tuple[ActionCount, ...] = ()
    bounds: tuple[tuple[str, int], ...] = ()
    vacuous: tuple[Clause, ...] = ()
    symmetry: tuple[str, ...] = ()
    reduced: bool = False


@frozen
class Expectation:
    """An `expect` line of an instance, and whether it was met (None if unknown).

    `about` is the property whose violation is expected. That violation is not a failure if the expectation is met.
    """

    text: str
    met: bool | None
    found: str = ""
    place: Place | None = None
    about: str | None = None


@frozen
class Contribution:
    """One of several searches that took turns: the properties that it `decided`, and what it covered.

    A random search has a `seed`.
    """

    engine: str
    decided: tuple[str, ...]
    census: Census
    seed: int | None = None


@frozen
class Verdict:
    """The result for one instance of a spec.

    `assurance` is the scope. `reason` explains an inconclusive verdict, and `depth_bound` is the depth of a bounded
    one. `sizes` are the sizes and limits of the instance, as pairs of texts in order of declaration. Proofs have
    `obligations` and a `graph`. `notes` are additional sentences. `cut` is the reason if the engine was stopped
    early. A `steered` search started from a saved run or passed through waypoints, so its runs may not be shortest.
    `size_limit` says how the assumptions of a proof keep a sort or an order tiny, if they do.
    A proof that calls a property proved has a `validation`. A search `checks_assertions` if the spec has some;
    only a false one has a result.

    `view` is the line of the instance by which the search has merged states. With `assumes_view`, it may hide
    behaviour: each claim about all states rests on this `assumption`, and runs may not be shortest.

    If several engines took turns, there are `contributions`. Then `engine`, `census` and `seed` are those of the search
    that covered all states, or else of one that found a violation, or else of the plain search.
    """

    spec: str
    instance: str
    engine: str
    assurance: Assurance
    properties: tuple[PropertyResult, ...]
    sizes: tuple[tuple[str, str], ...] = ()
    census: Census = field(default_factory=Census)
    expectations: tuple[Expectation, ...] = ()
    reason: str = ""
    depth_bound: int | None = None
    seconds: float = 0.0
    seed: int | None = None
    obligations: tuple[ObligationResult, ...] = ()
    graph: ProofGraph | None = None
    notes: tuple[str, ...] = ()
    cut: Cut = ""
    steered: bool = False
    size_limit: str = ""
    validation: Validation | None = None
    contributions: tuple[Contribution, ...] = ()
    view: str = ""
    assumes_view: bool = False
    checks_assertions: bool = False
    coverage: Coverage | None = None

    @property
    def assumption(self) -> str:
        """The words that limit each claim about all states, or an empty text."""
        return f"assuming that `{self.view}` hides nothing" if self.assumes_view else ""

    def source(self, result: PropertyResult) -> Contribution:
        """The search that decided a property. For an open one, it is the search that the verdict describes."""
        own = Contribution(self.engine, (), self.census, self.seed)
        return next((each for each in reversed(self.contributions) if result.name in each.decided), own)

    @property
    def violations(self) -> tuple[PropertyResult, ...]:
        """Violated properties, and `reachable` properties without a witness."""
        return tuple(p for p in self.properties if p.status in (Status.VIOLATED, Status.UNREACHED))

    @property
    def doubts(self) -> tuple[PropertyResult, ...]:
        """Undecided properties with a run that may violate them."""
        return tuple(p for p in self.properties if p.status is Status.UNKNOWN and p.trace is not None)

    @property
    def qualified(self) -> tuple[PropertyResult, ...]:
        """Liveness properties that hold, and proved properties, with a `message` that limits what this means."""
        limited = (p for p in self.properties if p.status is Status.HOLDS and p.message)
        return tuple(p for p in limited if p.kind == "liveness" or self.engine == "prover")

    @property
    def failures(self) -> tuple[PropertyResult, ...]:
        """The violations that the instance does not expect. A property can have the name of an error."""
        expected = {e.about for e in self.expectations if e.met}
        declared = {p.name for p in self.properties if not p.is_error}
        return tuple(p for p in self.violations if p.name not in expected or (p.is_error and p.name in declared))

    @property
    def outcome(self) -> Outcome:
        """The outcome. A verdict about a bound, a sample or some obligations passes, because the user requested it."""
        if self.failures or any(e.met is False for e in self.expectations):
            return Outcome.VIOLATED
        if self.cut == "interrupted":
            return Outcome.INTERRUPTED
        if self.assurance is Assurance.SELECTED:
            return Outcome.PASSED
        if not (self.properties or self.obligations or self.checks_assertions) and self.engine != "prover":
            return Outcome.NOTHING
        undecided = any(p.status is Status.UNKNOWN for p in self.properties)
        # Random walks leave properties that hold undecided.
        open_ = self.assurance is Assurance.INCONCLUSIVE or (undecided and self.assurance is not Assurance.SAMPLED)
        if open_ or any(e.met is None for e in self.expectations):
            return Outcome.BUDGET if self.cut else Outcome.UNKNOWN
        return Outcome.PASSED
