"""The verdict about a spec, from a search or a proof, and the outcome that follows from it.

The outcome is read from a *checklist*, which says how far the results settle each item of the agenda. An item without a
result is open, so no engine can pass by leaving something out. An open item passes only if the user has asked for a
sample or a part, or if it holds under the user's view.
"""

from collections.abc import Collection, Iterator
from dataclasses import field, replace
from typing import assert_never

from quorate.bounds import Bound, Constraint, Limit, parse_bound
from quorate.support.frozen import frozen
from quorate.support.plurals import count
from quorate.verdict.agenda import NO_DEADLOCK, NO_ERRORS, WHOLE_PROOF, Item, Standing, Topic, expect_line
from quorate.verdict.census import Census, Contribution
from quorate.verdict.coverage import Coverage
from quorate.verdict.notes import Note, is_gap_note, note_text
from quorate.verdict.outcome import Assurance, Cut, HasOutcome, Outcome, Status
from quorate.verdict.proof import ObligationResult, ProofGraph, ProofScope, Validation
from quorate.verdict.trace import Clause, Place, Trace
from quorate.verdict.translations import StaleTranslation

ERROR_NAMES = {"undefined": "Undefined", "range": "Range"}
"""For each kind of operation that fails, the name of its result."""

FAILED_ASSERTION = "Q0451"
"""The code of the undefined operation that a false `assert` is."""

UNSUPPORTED = "Q0902"
"""The code of a liveness property that no ranking can prove."""


@frozen
class PropertyResult:
    """The result for one property: its status, and a trace (a counterexample or a witness).

    `kind` is the kind of declaration, or `deadlock`, or `undefined` for an undefined operation, or `range` for a value
    outside its declared range. `message` is one sentence, and `code` names the page that explains it, if there is
    one. `only_within_bounds`: a liveness property holds, but a run beyond the bounds of the instance may violate it.
    `vacuous`: it holds because no run of the instance satisfies its premises or assumptions.
    If it is unknown for another reason, its `open_run` has a run that may violate it beyond the bounds.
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
    open_run: PropertyResult | None = None

    @property
    def is_error(self) -> bool:
        """Whether it is about an operation that fails, and not about a declared property."""
        return self.kind in ERROR_NAMES

    @property
    def is_scenario(self) -> bool:
        """Whether it is about a scenario. Its result does not depend on the scope of any search."""
        return self.kind == "scenario"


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
class Trial:
    """A search with these `settings` for `--set`, which took so many `steps`. `remark` says why it ended early."""

    settings: tuple[str, ...]
    steps: int
    remark: str = ""


@frozen
class LargerRun:
    """A `violation` in an instance with these `sizes`, which the `settings` for `--set` give. `command` checks it."""

    violation: PropertyResult
    sizes: tuple[tuple[str, str], ...]
    settings: tuple[str, ...]
    command: str
    notes: tuple[str, ...] = ()

    @property
    def advice(self) -> tuple[str, ...]:
        """How to repeat the run, and how the spec can exclude it."""
        fact = f"this run is beyond the declared instance, and needs {', '.join(self.settings)}"
        return note_text(Note(fact, f"to repeat it, run: {self.command}")), *self.notes


@frozen
class Look:
    """The searches beyond an instance that holds. They can find a `run`, but never show that a property holds.

    `notes` say what was not made larger. `cut` is the reason if they were stopped before their planned end.
    """

    trials: tuple[Trial, ...] = ()
    run: LargerRun | None = None
    notes: tuple[str, ...] = ()
    cut: Cut = ""


@frozen
class Verdict(HasOutcome):
    """The result for one instance of a spec.

    `assurance` is the scope. `reason` explains an inconclusive verdict, and `depth_bound` is the depth of a bounded
    one. `sizes` are the sizes and limits of the instance, as pairs of texts in order of declaration. Proofs have
    `obligations` and a `graph`. `notes` are additional sentences. `cut` is the reason if the engine was stopped
    early. A `steered` search started from a saved run or passed through waypoints, so its runs may not be shortest.
    `size_limit` says how the assumptions of a proof fix a setting or keep a sort or an order tiny, if they do.
    A proof that calls a property proved has a `validation`, and a `scope` if it is for every size. A search
    `checks_assertions` if the spec has some; only a false one has a result.

    `view` is the line of the instance by which the search has merged states. With `assumes_view`, it may hide
    behaviour: each claim about all states rests on this `assumption`, and runs may not be shortest.

    If several engines took turns, there are `contributions`. Then `engine`, `census` and `seed` are those of the search
    that covered all states, or else of one that found a violation, or else of the plain search. An instance
    `is_large` if it has a plain search that does not end within 100,000 states, and it expects no number of states.

    `agenda` has all that must be decided, whatever the engines have done. It is empty if the user has asked for a part,
    such as a hunt. `error_free` is the scope in which a search has shown that there is no error, if it has.
    An error in ghost state that nothing reads can be outside of that claim, and `not_covered` then says so.
    `error_free_but_liveness`: all states were explored, and only an undecided liveness property can hide an error.
    `left_out` has the liveness properties that a proof of `quorate ci` is not about. They are not on its agenda.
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
    agenda: tuple[Item, ...] = ()
    error_free: Assurance | None = None
    scope: ProofScope | None = None
    is_large: bool = False
    left_out: tuple[Item, ...] = ()
    error_free_but_liveness: bool = False
    is_safe_without_ranges: bool = False
    """Whether a proof without the `open_ranges` shows all of safety, including assertions and defined operations."""
    depth_limit: str = ""
    """The formula of a module that bounds `TLCGet("level")`. The instance has no longer runs than it allows."""
    unconfigured: tuple[str, ...] = ()
    """If no violation that the proof of a module has found is with the configured constants: those of the first."""
    stale_translations: tuple[StaleTranslation, ...] = ()
    """The translations of PlusCal that were checked, and are not known to be those of their algorithms."""
    look: Look | None = None
    """The searches beyond the instance, if there were any. The violation of their run is among the `properties`."""
    accepts_sample: bool = False
    """Whether the settings of a project ask for no more than a sample, so that what no search has covered passes."""

    @property
    def larger(self) -> Verdict | None:
        """The verdict of the larger instance in which the `look` has found a run."""
        if self.look is None or (run := self.look.run) is None:
            return None
        violated = (run.violation,)
        return Verdict(self.spec, self.instance, "hunt", Assurance.VIOLATED, violated, run.sizes, look=self.look)

    def larger_run(self, result: PropertyResult) -> LargerRun | None:
        """The run of the `look`, if it is that of this result."""
        run = self.look.run if self.look else None
        return run if run is not None and run.violation == result else None

    def sizes_of(self, result: PropertyResult) -> tuple[tuple[str, str], ...]:
        """The sizes of the instance that has the run of a result."""
        return (self.larger_run(result) or self).sizes

    @property
    def assumption(self) -> str:
        """The words that limit each claim about all states, or an empty text."""
        return f"assuming that `{self.view}` hides nothing" if self.assumes_view else ""

    def source(self, result: PropertyResult) -> Contribution:
        """The search that decided a property. For an open one, it is the search that the verdict describes."""
        if self.larger_run(result):
            return Contribution("hunt", (result.name,), Census(), None)
        if result.is_scenario:
            return Contribution("interpreter", (result.name,), Census(), None)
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
    def open_runs(self) -> tuple[PropertyResult, ...]:
        """The runs that may violate a property which is unknown for another reason."""
        return tuple(p.open_run for p in self.properties if p.open_run is not None)

    @property
    def unprovable(self) -> tuple[str, ...]:
        """The names of all that is not proved, if these are only liveness properties that no ranking can prove."""
        unproved = [p for p in self.properties if p.status is not Status.HOLDS]
        is_rest_proved = all(o.status is Status.HOLDS for o in self.obligations)
        is_all = is_rest_proved and all(p.code == UNSUPPORTED for p in unproved)
        return tuple(p.name for p in unproved) if is_all else ()

    @property
    def open_ranges(self) -> tuple[str, ...]:
        """The subjects of the obligations about ranges that are not proved, such as `range of x`."""
        open_ = (o for o in self.obligations if o.kind == "range" and o.status is not Status.HOLDS)
        return tuple(dict.fromkeys(o.property for o in open_))

    @property
    def needs_declared_network(self) -> bool:
        """Whether a spurious run shows that the proof needs a lemma about the messages in transit."""
        return any(o.failure and o.failure.spurious for o in self.obligations)

    @property
    def not_covered(self) -> tuple[str, ...]:
        """A phrase for each thing that the verdict does not cover. Each report shows this list."""
        return _list_gaps(self)

    @property
    def qualified(self) -> tuple[PropertyResult, ...]:
        """Liveness and initial properties that hold, and proved ones, with a `message` that limits what this means."""
        limited = (p for p in self.properties if p.status is Status.HOLDS and p.message)
        return tuple(p for p in limited if p.kind in ("liveness", "initial") or self.engine == "prover")

    @property
    def failures(self) -> tuple[PropertyResult, ...]:
        """The violations that the instance does not expect. A property can have the name of an error."""
        expected = {e.about for e in self.expectations if e.met}
        declared = {p.name for p in self.properties if not p.is_error}
        return tuple(p for p in self.violations if p.name not in expected or (p.is_error and p.name in declared))

    @property
    def outcome(self) -> Outcome:
        """The outcome. A verdict about a bound, a sample or some obligations passes, because the user requested it."""
        return outcome(self)

    @property
    def unchecked(self) -> tuple[str, ...]:
        """The names of the items that no search has covered, if all else passes."""
        return tuple(each.item.name for each in unchecked(self))

    @property
    def skips_errors(self) -> bool:
        """Whether `allow unchecked errors` has left errors out, and no search has excluded them anyway."""
        is_waived = bool(self.agenda) and self.graph is None and not {NO_ERRORS, WHOLE_PROOF} & {*self.agenda}
        return is_waived and self.error_free is None and not self.failures


# --- the checklist ----------------------------------------------------------------------------------

COMPLETE = frozenset({Assurance.EXHAUSTIVE, Assurance.INDUCTIVE, Assurance.PROVED})
"""The assurances that cover all states of an instance."""

_PARTIAL_ASSURANCES = (Assurance.SAMPLED, Assurance.SELECTED)
"""The user has asked for a part of the work, which shows no property to hold."""

_SUCCESSES = (Outcome.PASSED, Outcome.KNOWN)


@frozen
class Entry:
    """An item with its standing, and with the `result` or `expectation` from which this follows.

    `assurance` is the scope in which it has passed. A run that settles an item does so for the whole instance.
    An entry that `is_assumed` is open only because a view may hide its violation.
    """

    item: Item
    standing: Standing
    assurance: Assurance = Assurance.INCONCLUSIVE
    result: PropertyResult | None = None
    expectation: Expectation | None = None
    is_assumed: bool = False

    @property
    def is_open(self) -> bool:
        return self.standing in (Standing.UNDECIDED, Standing.UNCHECKED)

    @property
    def is_known_gap(self) -> bool:
        """Whether it is undecided, and a baseline excuses this."""
        return self.standing is Standing.KNOWN and (self.result is None or self.result.status is Status.UNKNOWN)

    def falls_short_of(self, accepted: Collection[Assurance]) -> bool:
        return self.standing is not Standing.KNOWN and self.assurance not in accepted


def checklist(verdict: Verdict, known: Collection[str] = ()) -> tuple[Entry, ...]:
    """An entry for each item of the agenda, and for each other result.

    `known` names the results that a baseline excuses: violations, and those that a finished check has left undecided.
    """
    entries = [_entry_for_item(verdict, item, known) for item in verdict.agenda]
    others = (_entry_for_result(verdict, _item_of(verdict, p), p, known) for p in verdict.properties)
    entries += [new for new in others if all(new.result is not each.result for each in entries)]
    others = (_entry_for_expectation(verdict, expect_line(e.text, e.place), e) for e in verdict.expectations)
    return (*entries, *(new for new in others if all(new.expectation is not each.expectation for each in entries)))


def outcome(verdict: Verdict, known: Collection[str] = ()) -> Outcome:
    """The outcome of a verdict, if the `known` results are accepted."""
    if uncovered(verdict, known):
        return Outcome.BUDGET if verdict.cut else Outcome.UNKNOWN
    return outcome_of_covered(verdict, known)


def outcome_of_covered(verdict: Verdict, known: Collection[str] = ()) -> Outcome:
    """The outcome without the entries that no search has covered."""
    entries = checklist(verdict, known)
    standings = {each.standing for each in entries}
    if Standing.FAILED in standings:
        return Outcome.VIOLATED
    if verdict.cut == "interrupted":
        return Outcome.INTERRUPTED
    has_claims = any(each.result or each.item.topic is Topic.PROPERTY for each in entries)
    if not (has_claims or verdict.obligations or verdict.checks_assertions or verdict.engine == "prover"):
        return Outcome.NOTHING
    is_excused = any(each.is_known_gap for each in entries)
    if Standing.UNDECIDED in standings or (verdict.assurance is Assurance.INCONCLUSIVE and not is_excused):
        return Outcome.BUDGET if verdict.cut else Outcome.UNKNOWN
    return Outcome.KNOWN if Standing.KNOWN in standings else Outcome.PASSED


def unchecked(
    verdict: Verdict, known: Collection[str] = (), accepted: Collection[Assurance] = COMPLETE | {Assurance.BOUNDED}
) -> tuple[Entry, ...]:
    """The entries that lack an `accepted` assurance although all else passes. A sample has no agenda, so none."""
    if not verdict.agenda or Assurance.SAMPLED in accepted or outcome_of_covered(verdict, known) not in _SUCCESSES:
        return ()
    return tuple(each for each in checklist(verdict, known) if each.falls_short_of(accepted))


def uncovered(verdict: Verdict, known: Collection[str] = ()) -> tuple[Entry, ...]:
    """The `unchecked` entries that keep a verdict from passing."""
    entries = () if verdict.accepts_sample or verdict.assurance is Assurance.SELECTED else unchecked(verdict, known)
    return tuple(each for each in entries if each.is_open and not each.is_assumed)


def _item_of(verdict: Verdict, result: PropertyResult) -> Item:
    if result.is_error:
        return WHOLE_PROOF if WHOLE_PROOF in verdict.agenda else NO_ERRORS
    return NO_DEADLOCK if result.kind == "deadlock" else Item(Topic.PROPERTY, result.name, result.place)


def _entry_for_item(verdict: Verdict, item: Item, known: Collection[str]) -> Entry:
    for result in _results_for_item(verdict, item):
        return _entry_for_result(verdict, item, result, known)
    match item.topic:
        case Topic.PROPERTY:
            return Entry(item, Standing.UNDECIDED)
        case Topic.DEADLOCK | Topic.LIES:  # not every engine looks for deadlocks, and none for repeated lies
            return Entry(item, Standing.UNCHECKED)
        case Topic.ERRORS if verdict.error_free is not None:
            return _unchecked_if_view_assumed(verdict, Entry(item, Standing.PASSED, verdict.error_free))
        case Topic.ERRORS if _is_liveness_known(verdict, known):
            return Entry(item, Standing.KNOWN)
        case Topic.PROOF if verdict.assurance in COMPLETE:
            return Entry(item, Standing.PASSED, verdict.assurance)
        case Topic.PROOF if _are_obligations_known(verdict, known):
            return Entry(item, Standing.KNOWN)
        case Topic.ERRORS if verdict.assurance is not Assurance.INCONCLUSIVE:  # a known violation can end a search
            return Entry(item, Standing.UNCHECKED)
        case Topic.ERRORS | Topic.PROOF:
            return Entry(item, _standing_without_result(verdict))
        case Topic.EXPECTATION:
            for expectation in (e for e in verdict.expectations if e.place == item.place):
                return _entry_for_expectation(verdict, item, expectation)
            return Entry(item, _standing_without_result(verdict))
        case _:
            assert_never(item.topic)


def _is_liveness_known(verdict: Verdict, known: Collection[str]) -> bool:
    """Whether a baseline excuses each property that can hide an error."""
    undecided = {p.name for p in verdict.properties if p.status is Status.UNKNOWN}
    is_covered = verdict.error_free_but_liveness and not (verdict.cut or verdict.assumes_view)
    return is_covered and bool(undecided) and undecided.issubset(known)


def _are_obligations_known(verdict: Verdict, known: Collection[str]) -> bool:
    """Whether a baseline excuses each obligation that a finished proof has not proved."""
    was_tried = bool(verdict.obligations) or verdict.assurance is Assurance.INCONCLUSIVE
    if not known or verdict.cut or not was_tried:
        return False
    unproved = (o for o in verdict.obligations if o.status is not Status.HOLDS)
    return WHOLE_PROOF.name in known or all(o.property in known for o in unproved)


def _results_for_item(verdict: Verdict, item: Item) -> Iterator[PropertyResult]:
    for result in (p for p in verdict.properties if p.is_error or p.name == item.name):
        if _item_of(verdict, result).topic is item.topic:
            yield result


def _entry_for_result(verdict: Verdict, item: Item, result: PropertyResult, known: Collection[str]) -> Entry:
    if result.status is Status.UNKNOWN and verdict.assurance in _PARTIAL_ASSURANCES and not result.is_scenario:
        return Entry(item, Standing.UNCHECKED, result=result)
    if result.status is Status.UNKNOWN:
        is_known = result.name in known and not verdict.cut  # a limit depends on the machine
        return Entry(item, Standing.KNOWN if is_known else Standing.UNDECIDED, result=result)
    if result.status in (Status.VIOLATED, Status.UNREACHED) and result in verdict.failures:
        excused = Standing.UNDECIDED if result.is_error else Standing.KNOWN  # no search continues after an error
        return Entry(item, excused if result.name in known else Standing.FAILED, result=result)
    if result.status in (Status.VIOLATED, Status.REACHED) or result.is_scenario:
        return Entry(item, Standing.PASSED, Assurance.EXHAUSTIVE, result)
    return _unchecked_if_view_assumed(verdict, Entry(item, Standing.PASSED, scope_of_holding(verdict), result))


def _entry_for_expectation(verdict: Verdict, item: Item, expectation: Expectation) -> Entry:
    """An engine that knows no shortest runs meets only a part of a line with a number of steps."""
    if not expectation.met:
        return Entry(item, Standing.UNDECIDED if expectation.met is None else Standing.FAILED, expectation=expectation)
    if expect_line(expectation.text, expectation.place) != item:
        return Entry(item, Standing.UNCHECKED, expectation=expectation)
    entry = Entry(item, Standing.PASSED, Assurance.EXHAUSTIVE, expectation=expectation)
    is_universal = any(p.name == expectation.about and p.status is Status.UNREACHED for p in verdict.properties)
    return _unchecked_if_view_assumed(verdict, entry) if is_universal else entry


def scope_of_holding(verdict: Verdict) -> Assurance:
    """The assurance of the properties that hold, also if others do not."""
    if verdict.engine == "prover":
        return Assurance.PROVED
    if verdict.depth_bound is not None:
        return Assurance.BOUNDED
    return Assurance.INDUCTIVE if verdict.obligations else Assurance.EXHAUSTIVE


def _unchecked_if_view_assumed(verdict: Verdict, passed: Entry) -> Entry:
    """A claim about all states is open as long as it assumes a view."""
    if verdict.assumes_view:
        return replace(passed, standing=Standing.UNCHECKED, assurance=Assurance.INCONCLUSIVE, is_assumed=True)
    return passed


def _standing_without_result(verdict: Verdict) -> Standing:
    return Standing.UNCHECKED if verdict.assurance in _PARTIAL_ASSURANCES else Standing.UNDECIDED


# --- what a verdict does not cover ------------------------------------------------------------------


def _list_gaps(verdict: Verdict) -> tuple[str, ...]:
    """Return a phrase for each limit of a verdict, besides the sizes of its instance and the reason for `unknown`.

    Most follow from its fields. An engine adds any other as a `gap_note`.
    """
    gaps = (
        verdict.size_limit,
        verdict.assumption,
        *property_gaps(verdict),
        *proof_gaps(verdict),
        open_run_gap(verdict),
        *(translation.sentence for translation in verdict.stale_translations),
        *_search_gaps(verdict),
        *_vacuous_premises(verdict),
        *filter(is_gap_note, verdict.notes),
    )
    return tuple(dict.fromkeys(map(str, filter(None, gaps))))


def property_gaps(verdict: Verdict) -> Iterator[str]:
    """Yield the limits of properties that hold, such as liveness that is vacuous or only within the bounds."""
    names_by_message: dict[str, list[str]] = {}
    for result in verdict.qualified:
        names_by_message.setdefault(result.message, []).append(result.name)
    yield from (f"{', '.join(names)}: {message}" for message, names in names_by_message.items())


def proof_gaps(verdict: Verdict) -> Iterator[str]:
    """Yield the properties that a proof leaves out, and what a check can still find wrong."""
    if verdict.left_out:
        yield f"not proved: {', '.join(item.name for item in verdict.left_out)}"
    if verdict.scope and verdict.scope.uncovered and verdict.assurance is not Assurance.VIOLATED:
        yield f"not covered: {', '.join(verdict.scope.uncovered)}"


def open_run_gap(verdict: Verdict) -> str:
    names = ", ".join(run.name for run in verdict.open_runs)
    return names and f"a run may violate {names}"


def _search_gaps(verdict: Verdict) -> Iterator[str]:
    """Yield the runs that a search has left out."""
    if verdict.skips_errors:
        yield "not all errors were looked for, because of `allow unchecked errors`"
    if verdict.assurance is Assurance.VIOLATED:  # bounds do not invalidate a counterexample
        return
    if verdict.assurance is Assurance.SAMPLED:
        yield "only a sample of the runs is covered"
    if verdict.assurance is Assurance.BOUNDED:
        yield f"runs of more than {count(verdict.depth_bound or 0, 'step')} are not covered"
    if verdict.depth_limit:
        yield f"runs that are longer than `{verdict.depth_limit}` allows are not covered"
    for name, states in verdict.census.bounds:
        if states:
            yield _describe_reached_bound(parse_bound(name), states, verdict)


def _describe_reached_bound(bound: Bound, states: int, verdict: Verdict) -> str:
    if isinstance(bound, Constraint):  # it can also exclude an initial state
        return f"the constraint `{bound.text}` was reached; runs that leave it are not covered"
    where = "disabled steps" if verdict.census.reduced else f"disabled steps in {count(states, 'state')}"
    if isinstance(bound, Limit):
        return f"the limit {bound} {where}; runs with more are not covered"
    size = dict(verdict.sizes).get(bound.order)
    reach = f"; runs that need more than {size} are not covered" if size else ""
    return f"the bound of {bound.order} {where}{reach}"


def _vacuous_premises(verdict: Verdict) -> Iterator[str]:
    for clause in verdict.census.vacuous:
        at = f" ({clause.place.location})" if clause.place else ""
        yield f"vacuous: the left side of `{clause.text}` was never true{at}"
