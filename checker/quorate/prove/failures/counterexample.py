"""Counterexamples to induction: states that satisfy the properties and from which a step violates one.

A finite structure that refutes an obligation is decoded to a state. The interpreter must confirm that this state
satisfies the premises, and that a step from it violates the property. The explorer then checks whether a run from an
initial state reaches a violation.
"""

import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import closing, suppress
from dataclasses import replace
from enum import Enum, auto

from quorate.interpret.display import to_value
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.instance import Instance
from quorate.interpret.interpreter import EnabledStep, FailedStep, Interpreter, State
from quorate.interpret.metered import instantiate_metered
from quorate.interpret.replay import NotARun, TraceWriter, trace_from_states
from quorate.interpret.slicing.results import add_key_steps_to_trace
from quorate.interpret.spans import span_place
from quorate.interpret.witness import explain_false
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.ghost_start import ghost_start
from quorate.language.analyses.unbounded_types import unbounded_types
from quorate.language.ir import build
from quorate.prove.failures.deciding_reads import DecidingReads
from quorate.prove.failures.from_lists import circular_premises
from quorate.prove.failures.premises import exact_premises, satisfies_premises, scope_with_all_subsets
from quorate.prove.liveness.claim import claims_of
from quorate.prove.liveness.counterexample import RankingInState
from quorate.prove.logic import terms as t
from quorate.prove.logic.choices import is_representative
from quorate.prove.logic.state_facts import FactWriter
from quorate.prove.logic.structure import Decoder, FiniteStructure
from quorate.prove.logic.symbols import Sort, SpecVariable, Uninterpreted, instance_sorts
from quorate.prove.logic.terms import Choice, Term
from quorate.prove.logic.values import NotInLogic, SymbolicValue
from quorate.prove.planning.known_start import is_start_known
from quorate.prove.planning.obligations import Obligation, ProofPlan, invariants_and_lemmas
from quorate.prove.solver.budget import LITERALS_PER_SECOND, STEPS_PER_SECOND, Budget
from quorate.prove.solver.finite_scope import FiniteCheck, FiniteModel
from quorate.prove.solver.grounding import YES, FiniteScope, Grounder
from quorate.search.answer import ERROR, End
from quorate.search.interpreted.search import Limits, Monitor, search
from quorate.source import SpecError
from quorate.support.frozen import frozen
from quorate.support.work import PER_SECOND, Meter, TooCostly
from quorate.verdict import Clause, InductionFailure, Trace, show

Sizes = tuple[tuple[str, str], ...]

_RETRY_SECONDS = 2.0  # seconds of work for a structure that satisfies the premises, after one that does not
_MAX_ADDED_ELEMENTS = 3  # the most that are added to each sort in the search for a run
_MAX_STATES = 3_000  # of each such instance; a count, so that the report is the same on each machine
_MAX_VALUATION_WORK = PER_SECOND // 2  # to list the values of its constants
_MAX_FACTS = 60  # that no solver has selected; a longer list says no more than the whole state
_DECODING_ERRORS = (SpecError, NotInLogic, NotARun, EvaluationError, IndexError, KeyError, ValueError)


@frozen
class Counterexample:
    """A counterexample that the interpreter confirmed. `after` is None if the goal fails in `before` itself."""

    interpreter: Interpreter
    before: State
    after: State | None
    clause: Clause | None


def decode_valid_state(
    plan: ProofPlan, model: FiniteModel, grounder: Grounder, values: Mapping[str, SymbolicValue], *, initial: bool
) -> tuple[Interpreter, State] | None:
    """The state that the values represent in a structure, if it satisfies the assumptions, and is `initial` if asked.

    A scope has only some integers, so a map can have entries outside of their range at the other keys.
    """
    spec, decoder = plan.spec, Decoder(plan.spec, plan.evaluator, FiniteStructure(model, grounder))
    if initial and not is_start_known(spec):
        return None
    try:
        instance = decoder.decode_instance()
        interpreter = Interpreter(instance)
        assumed = [clause for p in spec.properties if p.kind == "assume" for clause in p.clauses]
        state, (valuation,) = decoder.decode_state(instance, values), instance.valuations
        chosen = [(c.type, valuation.constants[c.name]) for c in spec.constants]
        if initial:
            state, assumed = _with_initial_values(interpreter, state), [*assumed, *spec.initially]
            pairs = zip(spec.variables, state, strict=False)
            chosen += [(v.type, x) for v, x in pairs if v.initial is None or _has_empty_range(instance, v.type)]
        if any((outside := valuation.domains.range_checker(type_)) and outside(x) for type_, x in chosen):
            return None
        return None if not interpreter.holds(assumed, state) else (interpreter, state)
    except _DECODING_ERRORS:
        return None


def _has_empty_range(instance: Instance, type_: ty.Type) -> bool:
    """Whether the constants leave a range of the type without a value. Then the spec lacks an `assume`."""
    ranges = (each for each in ty.types_in(type_, instance.spec) if isinstance(each, ty.Range))
    return any(low > high for low, high in map(instance.valuations[0].domains.bounds, ranges))


def confirm_counterexample(
    plan: ProofPlan, o: Obligation, model: FiniteModel, grounder: Grounder
) -> Counterexample | None:
    """The counterexample that a structure represents, if the interpreter confirms it."""
    values, initial = (plan.start, bool(_goal_clauses(plan, o))) if o.initial else (plan.state, False)
    if (found := decode_valid_state(plan, model, grounder, values, initial=initial)) is None:
        return None
    (interpreter, state), decoder = found, Decoder(plan.spec, plan.evaluator, FiniteStructure(model, grounder))
    try:
        if not satisfies_premises(plan, o, interpreter, state):
            return None
        claim = claims_of(plan.spec, o.about).get(o.clause)
        if claim is not None:
            domains = interpreter.instance.valuations[0].domains
            names = {b.uid: decoder.decode(domains, b.type, value) for b, value in o.names}
            broken = RankingInState(claim, interpreter, names).find_refutation(o, state)
            return None if broken is None else Counterexample(interpreter, state, *broken)
        return _replay_obligation(plan, o, interpreter, state)
    except _DECODING_ERRORS:
        return None


def _with_initial_values(interpreter: Interpreter, state: State) -> State:
    """The state with the declared initial values. A structure lacks those that the proof has left out."""
    values = zip(interpreter.spec.variables, state, strict=False)
    return (*(x if v.initial is None else interpreter.evaluate(v.initial, state) for v, x in values), state[-1])


def _replay_obligation(plan: ProofPlan, o: Obligation, interpreter: Interpreter, state: State) -> Counterexample | None:
    clauses = _goal_clauses(plan, o)
    if o.kind in ("initially", "derived"):
        why = _explain_false_clause(interpreter, clauses, state)
        return Counterexample(interpreter, state, None, why) if why else None
    if o.kind in ("defined", "range"):
        error = _explain_missing_ghost_value(interpreter, state, o) or _find_evaluation_error(
            interpreter, state, o, clauses
        )
        return Counterexample(interpreter, state, None, error) if error else None
    for taken in _steps_of_action(interpreter, state, o.action):
        old = state if o.kind == "step" else None
        why = _explain_false_clause(interpreter, clauses, taken.state, old)
        if why:
            return Counterexample(interpreter, state, taken.state, why)
    return None


def _explain_false_clause(
    interpreter: Interpreter, clauses: Sequence[ir.Expr], state: State, old: State | None = None
) -> Clause | None:
    """Why a clause is false or undefined in a state."""
    try:
        found = explain_false(interpreter, clauses, state, old)
    except EvaluationError as error:
        return Clause(error.message, (), span_place(error.span))
    if len(found) < 2:
        return next(iter(found), None)
    image, closest = found[:2]  # of a step that breaks a refinement
    changes = ((f"{change.text} {when}", value) for change in image.because for when, value in change.witnesses)
    return replace(closest, witnesses=(*changes, *closest.witnesses))


def _goal_clauses(plan: ProofPlan, o: Obligation) -> tuple[ir.Expr, ...]:
    """The clause that the obligation is about."""
    for p in plan.spec.properties:
        if p.name == o.about:
            return (p.clauses[o.clause],)
    return ()


def _steps_of_action(interpreter: Interpreter, state: State, action: str) -> Iterator[EnabledStep]:
    for taken in interpreter.steps(state):
        if isinstance(taken, EnabledStep) and interpreter.spec.actions[taken.action].qualified == action:
            yield taken


def _find_evaluation_error(
    interpreter: Interpreter, state: State, o: Obligation, clauses: Sequence[ir.Expr]
) -> Clause | None:
    """The undefined operation or value out of range that the state leads to."""
    if clauses and o.kind == "defined":
        if not o.action:
            return _explain_undefined_clause(interpreter, clauses, state, None)
        after = (
            _explain_undefined_clause(interpreter, clauses, each.state, state)
            for each in _steps_of_action(interpreter, state, o.action)
        )
        return next((found for found in after if found), None)
    for stop in interpreter.steps(state):
        if isinstance(stop, FailedStep):
            return Clause(stop.error.message, (), span_place(stop.error.span))
    return None


def _explain_missing_ghost_value(interpreter: Interpreter, state: State, o: Obligation) -> Clause | None:
    """The ghost variable of the obligation, if it has no possible value in this initial state of the protocol."""
    start = ghost_start(interpreter.spec)
    for ghost, condition in start.conditions if o.initial else ():
        if ghost.span == o.place and interpreter.holds((*start.protocol.initially, build.not_(condition)), state):
            text = f"`{ghost.name}` has no possible initial value, but ghost state must not restrict the runs"
            return Clause(text, (), span_place(ghost.span))
    return None


def _explain_undefined_clause(
    interpreter: Interpreter, clauses: Sequence[ir.Expr], state: State, old: State | None
) -> Clause | None:
    try:
        interpreter.holds(clauses, state, old)
    except EvaluationError as error:
        return Clause(error.message, (), span_place(error.span))
    return None


# --- shrinking --------------------------------------------------------------------------------------


def build_induction_failure(
    plan: ProofPlan, o: Obligation, model: FiniteModel, check: FiniteCheck, budget: Budget
) -> InductionFailure | None:
    """A small counterexample, derived from a structure; None if the interpreter confirms none in its scope."""
    scope = scope_with_all_subsets(plan, replace(model.scope, slots={}))
    if (found := confirm_counterexample(plan, o, model, check.grounder)) is None:
        if (another := _retry_with_exact_premises(plan, o, scope, check.grounding)) is None:
            return None
        found, model, check = another
    spent = 0.0
    relevant: tuple[str, ...] | None = None
    first, names = scope, [sort for sort in scope.sizes if sort not in plan.vocabulary.enums]
    while names and spent < budget.shrink:
        smaller = scope_with_all_subsets(plan, _remove_one_element(scope, names[0]))
        reduced, seconds = (
            (None, 0.0)
            if smaller == scope
            else _find_minimal_counterexample(plan, o, smaller, budget.shrink, check.grounding)
        )
        spent += seconds
        if reduced is None:
            names.pop(0)
        else:
            found, scope = reduced[0], smaller
            relevant = reduced[1]
    if scope == first and budget.shrink > 0:
        again, _ = _find_minimal_counterexample(plan, o, scope, budget.shrink, check.grounding)
        if again is not None:
            found, relevant = again
    if relevant is None:
        relevant = (
            tuple(sorted(_facts_read_by_failure(plan, o, model, check, lambda _: True))) if budget.shrink > 0 else ()
        )
    states = [found.before] if found.after is None else [found.before, found.after]
    trace = trace_from_states(found.interpreter, states, _goal_clauses(plan, o), from_anywhere=True)
    search_end = _search_violating_run(plan, o, found, budget.explore)
    run = search_end if isinstance(search_end, _ViolatingRun) else None
    larger: Sizes = ()
    if search_end in (_NoRun.NONE_EXISTS, _NoRun.NONE_WITHIN_BOUNDS):
        run, larger = _search_larger_instances(plan, o, found.interpreter.instance, budget.explore)
    reachable = True if run else False if search_end is _NoRun.NONE_EXISTS else None
    if reachable is False:  # other quorums may allow a run, also if the step does not use them
        quorums = TraceWriter(found.interpreter, found.before).show_quorums(plan.spec.actions)
        trace = replace(trace, constants=tuple((dict(trace.constants) | dict(quorums)).items()))
    generated = {each.receiver for each in plan.spec.called_procedures if each.role is None}
    sizes = tuple((x.name, str(scope.sizes[x])) for x in instance_sorts(plan.spec) if x.name not in generated)
    restricted = o.named or o.hypotheses is plan.offered  # the latter lack the explicit lemmas
    excluded = min(_excluding_unnamed_properties(plan, o, found), key=o.about.__ne__, default="") if restricted else ""
    return InductionFailure(
        trace=trace,
        sizes=sizes,
        relevant=relevant,
        clause=found.clause,
        reachable=reachable,
        run=None if run is None else run.trace,
        excluded_by=excluded,
        larger=() if reachable is None else larger,
        run_clauses=() if run is None else run.clauses,
    )


def _retry_with_exact_premises(
    plan: ProofPlan, o: Obligation, scope: FiniteScope, grounding: float
) -> tuple[Counterexample, FiniteModel, FiniteCheck] | None:
    """A confirmed counterexample with its structure, from exact premises; None if there is none, or nothing to add."""
    if not (exact := exact_premises(plan, o, scope)):
        return None
    with closing(FiniteCheck(scope, _RETRY_SECONDS, grounding=grounding)) as check:
        model = check.decide((*o.facts, *exact), o.goal, smallest=False)
        if isinstance(model, FiniteModel) and (found := confirm_counterexample(plan, o, model, check.grounder)):
            return found, model, check
    return None


def _excluding_unnamed_properties(plan: ProofPlan, o: Obligation, found: Counterexample) -> Iterator[str]:
    """The properties that are not among the named premises, but are false in `before` and would exclude it."""
    named, circular = {fact.source for fact in o.hypotheses}, circular_premises(plan, o)
    for p in invariants_and_lemmas(plan.spec):
        if p.name not in named and p.name not in plan.refused and p.name not in circular:
            with suppress(EvaluationError):
                if not found.interpreter.holds(p.clauses, found.before):
                    yield p.name


def _remove_one_element(scope: FiniteScope, sort: Sort) -> FiniteScope:
    """The scope with one element of a sort less."""
    return replace(scope, sizes={**scope.sizes, sort: scope.sizes[sort] - 1})


def _find_minimal_counterexample(
    plan: ProofPlan, o: Obligation, scope: FiniteScope, seconds: float, grounding: float
) -> tuple[tuple[Counterexample, tuple[str, ...]] | None, float]:
    """A confirmed counterexample in the scope with few true facts, and its relevant facts; None if none was found.

    The second result is the seconds of work that this took.
    """
    if any(size < 1 for size in scope.sizes.values()):
        return None, 0.0
    with closing(FiniteCheck(scope, seconds, grounding=grounding)) as check:
        model = check.find_small_counterexample((*o.facts, *exact_premises(plan, o, scope)), o.goal)
        found = None if model is None else confirm_counterexample(plan, o, model, check.grounder)
        smallest = None if model is None or found is None else (found, _find_relevant_facts(plan, o, model, check))
        return smallest, check.grounder.circuit.count / LITERALS_PER_SECOND + check.spent / STEPS_PER_SECOND


# --- classification ---------------------------------------------------------------------------------


@frozen
class _ViolatingRun:
    """A run from an initial state, with the clause that is false at its end."""

    trace: Trace
    clauses: tuple[Clause, ...] = ()


class _NoRun(Enum):
    """The result of a search that has found no run against a clause."""

    NONE_EXISTS = auto()
    """No run of this size violates any clause of the property."""
    NONE_WITHIN_BOUNDS = auto()
    """The search has ended, but a bound on numbers may have cut it, or another clause is violated."""
    UNKNOWN = auto()


def _search_violating_run(
    plan: ProofPlan, o: Obligation, found: Counterexample, seconds: float
) -> _ViolatingRun | _NoRun:
    """Search for a run of this size that violates the clause of the obligation."""
    if o.kind == "initially":
        return _ViolatingRun(trace_from_states(found.interpreter, [found.before]))
    if not _goal_clauses(plan, o) or o.kind == "defined":
        return _NoRun.UNKNOWN
    try:
        return _search_instance(plan, o, found.interpreter, seconds)
    except SpecError:  # there are too many values to search
        return _NoRun.UNKNOWN


def _search_larger_instances(
    plan: ProofPlan, o: Obligation, small: Instance, seconds: float
) -> tuple[_ViolatingRun | None, Sizes]:
    """A run with more elements that violates the property, and its sizes; or the largest sizes that have no such run.

    The smallest counterexample to induction often has too few elements for a run that leads to it, or constants that
    disable a step. So the constants other than numbers take all values, at first in the same sizes.
    """
    spec, complete = plan.spec, Sizes()
    numbers = tuple(
        (c.name, ir.Const(small.valuations[0].constants[c.name], type=c.type, span=c.span))
        for c in spec.constants
        if isinstance(c.type, ty.Int)
    )
    least = 0 if len(numbers) < len(spec.constants) else 1
    for more in range(least, _MAX_ADDED_ELEMENTS + 1) if small.decl.sizes else ():
        sizes = {name: n + more for name, n in small.decl.sizes} | spec.fixed_sizes
        decl = replace(small.decl, sizes=tuple(sizes.items()), constants=numbers)
        try:
            instance = instantiate_metered(spec, decl, {}, Meter(_MAX_VALUATION_WORK), sys.maxsize)
            search_end = _search_instance(plan, o, Interpreter(instance), seconds, _MAX_STATES)
        except TooCostly:
            break
        except SpecError, EvaluationError:
            continue  # majorities may not satisfy the assumptions at this size, for example
        if search_end is _NoRun.UNKNOWN:
            break
        searched = tuple((name, str(n)) for name, n in decl.sizes if more)
        if isinstance(search_end, _ViolatingRun):
            return search_end, searched
        if search_end is _NoRun.NONE_EXISTS:
            complete = searched
    return None, complete


def _search_instance(
    plan: ProofPlan, o: Obligation, interpreter: Interpreter, seconds: float, states: int | None = None
) -> _ViolatingRun | _NoRun:
    """Like `_search_violating_run`, for the instance of an interpreter."""
    if not is_start_known(plan.spec):
        return _NoRun.UNKNOWN
    clauses = _goal_clauses(plan, o)
    others = [x for p in plan.spec.properties if p.name == o.about for n, x in enumerate(p.clauses) if n != o.clause]

    def make_monitor(monitored: Sequence[ir.Expr]) -> Monitor:
        if o.kind == "step":
            return Monitor(on_step=lambda before, after: not interpreter.holds(monitored, after, before))
        return Monitor(on_state=lambda state: not interpreter.holds(monitored, state))

    monitors = [make_monitor(each) for each in (clauses, others) if each]
    limits = Limits(work=seconds, states=states, stop_on=frozenset((0,)), deadlock=False)
    answer = search(interpreter, len(interpreter.spec.actions), monitors, limits)
    if answer.end is End.INTERRUPTED:
        raise KeyboardInterrupt
    for hit in answer.found:
        if hit.subject == 0:
            if plan.spec.has_abstract_network:  # the run may not exist in the declared network
                return _NoRun.UNKNOWN
            why = explain_false(interpreter, clauses, hit.run[-1], hit.run[-2] if o.kind == "step" else None)
            return _ViolatingRun(
                add_key_steps_to_trace(trace_from_states(interpreter, hit.run), why, interpreter, hit.run), why
            )
    if answer.end is not End.COMPLETE or any(hit.subject == ERROR for hit in answer.found):  # an error ends a run
        return _NoRun.UNKNOWN
    may_be_cut = unbounded_types(plan.spec)  # in a proof, their bounds are guards, which no search counts
    return _NoRun.NONE_WITHIN_BOUNDS if may_be_cut or answer.found else _NoRun.NONE_EXISTS


def _collection_texts(plan: ProofPlan, model: FiniteModel, check: FiniteCheck) -> dict[tuple[Sort, int], str]:
    """The text of the sets, maps and sequences that are represented by elements, by sort and element."""
    decoder = Decoder(plan.spec, plan.evaluator, FiniteStructure(model, check.grounder))
    domains = decoder.decode_instance().valuations[0].domains
    found: dict[tuple[Sort, int], str] = {}
    for sort in plan.evaluator.signature.collection_sorts:
        type_ = sort.type
        (shape,) = plan.evaluator.signature.shapes(type_)
        for value in check.scope.elements(sort):
            concrete = decoder.decode(domains, type_, shape.value, {shape.variables[0].name: value})
            found[sort, value] = show(to_value(domains, type_, concrete))
    return found


def _is_closed_extreme(x: Term) -> bool:
    """Whether the term is a part of the value of a `max` or `min` outside of all quantifiers."""
    return isinstance(x.name, Choice) and x.name.variable is not None and not is_representative(x) and not x.free


def _find_relevant_facts(plan: ProofPlan, o: Obligation, model: FiniteModel, check: FiniteCheck) -> tuple[str, ...]:
    """The facts about the state that enable the step and make the goal false."""
    words = _make_fact_writer(plan, model, check)
    grounder, structure = check.grounder, FiniteStructure(model, check.grounder)
    names: dict[int, str] = {}
    fixed: list[int] = []
    for (name, values), literal in grounder.truths.items():
        held = literal if literal in model.literals else -literal
        fixed.append(held)
        names[held] = structure.format_fact(words, name, values, t.BOOL, held > 0)
    for (name, values, sort), cases in grounder.scalars.items():
        for value, literal in cases.items():
            if structure.is_literal_true(literal) and len(cases) > 1:
                fixed.append(literal)
                names[literal] = structure.format_fact(words, name, values, sort, value)
    fixed.sort(key=lambda x: bool(names[x]))  # facts without text are not shown, so they are dropped last
    failing = _failure_formula(plan, o)
    # The value of a `max` counts as chosen, like a parameter. Else each absent rival would be a fact.
    chosen = filter(_is_closed_extreme, t.subterms(failing))
    fixed = [*(grounder.ground_scalar(x, {}).get(structure.value(x, {}), YES) for x in chosen), *fixed]
    answer = check.solve([*fixed, -grounder.ground_closed_formula(failing)], smallest=True)
    core = {names[x] for x in answer.get("smallest", ()) if names.get(x)}
    # The solver cannot vary a value whose sort has one element here, but larger instances can.
    single = {sort for sort, size in check.scope.sizes.items() if size == 1 and sort not in plan.vocabulary.enums}
    if any(sort in single and _is_stored(name) for name, _, sort in grounder.scalars):
        core |= _facts_read_by_failure(plan, o, model, check, single.__contains__)
    return tuple(sorted(core))


def _facts_read_by_failure(
    plan: ProofPlan, o: Obligation, model: FiniteModel, check: FiniteCheck, is_wanted: Callable[[Sort], bool]
) -> set[str]:
    """The facts about the values of the wanted sorts that the failure reads. A solver may need fewer."""
    try:
        entries = DecidingReads(model, check.grounder).find_deciding_entries(_failure_formula(plan, o))
    except TooCostly:
        return set()
    words = _make_fact_writer(plan, model, check)
    found = {words.format_fact(*entry, value) for entry, value in entries.items() if is_wanted(entry[-1])} - {""}
    return found if len(found) <= _MAX_FACTS else set()


def _is_stored(name: t.Name) -> bool:
    return isinstance(name, Uninterpreted) and isinstance(name.owner, SpecVariable)


def _make_fact_writer(plan: ProofPlan, model: FiniteModel, check: FiniteCheck) -> FactWriter:
    return FactWriter(plan.spec, _collection_texts(plan, model, check), plan.evaluator.signature.is_wide)


def _failure_formula(plan: ProofPlan, o: Obligation) -> Term:
    """The formula stating that the step is enabled, and the goal false."""
    always = {*plan.axioms, *plan.ranges}
    guards = [f for f in o.givens if not f.source and f not in always and f.law is None]
    return t.and_(*(f.formula for f in guards), t.not_(o.goal))
