"""Comparison of the reduced search with the plain one, with each reduction alone and with all."""

from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from itertools import product
from unittest.mock import patch

from quorate.bounds import Bound, Limit
from quorate.check.engines import engine
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import Interpreter, State
from quorate.interpret.runs import Run
from quorate.language import ir
from quorate.language.passes.claims import without_liveness
from quorate.language.passes.pipelines import prepare_for_safety
from quorate.reduction.native import description
from quorate.reduction.native.engine import search
from quorate.reduction.native.task import ReducedResult, Reductions
from quorate.reduction.over_approximation import describe_differences, over_approximate
from quorate.reduction.runs import slice_run
from quorate.reduction.split import split
from quorate.search.answer import ERROR, End
from quorate.search.capabilities import Unavailable
from quorate.search.check import check
from quorate.search.interpreted.reference import goal_monitor, interpreter_up_to
from quorate.search.options import Options
from quorate.search.problem import Problem, problem
from quorate.support.budget import Budget
from quorate.verdict import Status, Verdict

from tests.fuzz.accounts import Engine
from tests.fuzz.case import INCOMPLETE, UNDEFINED, Case, Finding

EACH = (Reductions.EAGER, Reductions.DEAD, Reductions.SUBSUMPTION, Reductions.LAZY, Reductions.SYMMETRY)
MODES = (Reductions.NONE, *EACH, *(Reductions.ALL & ~each for each in EACH), Reductions.ALL)

INTERPRETED, COMPILED = 1_000, 20_000
"""The most states of a search by the interpreter, and by the kernel."""

OPTIONS = Options(stop_at_first=False, deadlock=False, threads=1, states=COMPILED, budget=Budget(memory=2 << 30))


@dataclass
class Seen:
    """What a search has seen. `combinations` are states without sent messages, and `found` has no `ERROR`.

    `undefined` has the goals that are undefined somewhere, and `ERROR` if a step is. A search need not notice this for
    a goal that it finds. `counters` has the positions and names of those that subsumption has compared.
    """

    complete: bool = True
    combinations: set[State] = field(default_factory=set)
    found: set[int] = field(default_factory=set)
    undefined: set[int] = field(default_factory=set)
    taken: set[int] = field(default_factory=set)
    bounds: set[Bound] = field(default_factory=set)
    counters: dict[int, str] = field(default_factory=dict)


def question(spec: ir.Spec, decl: ir.InstanceDecl) -> Problem:
    return problem(Interpreter(instantiate(prepare_for_safety(spec, decl), decl)), OPTIONS)


def interpreted(asked: Problem, most: int) -> Seen:
    """What the interpreter sees in the first states. It shares no code with the reduced search."""
    interpreter, seen = asked.interpreter, Seen()
    sent = [v.kind == "sent" for v in interpreter.spec.variables] + [False]
    watches = [goal_monitor(interpreter, goal) for goal in asked.goals]

    def look(*states: State) -> None:
        for i, each in enumerate(watches):
            test = each.on_state if len(states) == 1 else each.on_step
            try:
                if test is not None and test(*states):
                    seen.found.add(i)
            except EvaluationError:
                seen.undefined.add(i)

    todo = list(interpreter.initial())
    known = set(todo)
    for count, state in enumerate(todo):
        if count == most:
            return replace(seen, complete=False)
        seen.combinations.add(tuple(frozenset() if drop else value for drop, value in zip(sent, state, strict=True)))
        look(state)
        expansion = interpreter.expand(state)
        seen.bounds |= expansion.cut
        seen.undefined |= {ERROR} if expansion.has_error else set()
        for action, after in expansion.steps:
            seen.taken.add(action)
            look(state, after)
            if after not in known:
                known.add(after)
                todo.append(after)
    return seen


def _seen(searched: ReducedResult) -> Seen:
    found = {each.subject for each in searched.found}
    taken = {i for i, has in enumerate(searched.taken) if has}
    complete = searched.end is End.COMPLETE
    return Seen(complete, set(searched.combinations), found - {ERROR}, found & {ERROR}, taken, set(searched.bounds))


def _lacks(whole: Seen, part: Seen) -> Iterator[tuple[str, object]]:
    """What a search has seen, and another one has not, although it is complete and met no undefined operation."""
    for name in ("combinations", "found", "taken", "bounds"):
        for missing in getattr(part, name) - getattr(whole, name):
            if not _is_subsumed(whole, missing):
                yield name, missing
                break


def _is_subsumed(whole: Seen, missing: object) -> bool:
    """Whether a search has a state with lower counters. It then need not meet their limits."""
    if isinstance(missing, tuple):
        values = (range(value + 1) if i in whole.counters else (value,) for i, value in enumerate(missing))
        return not whole.combinations.isdisjoint(product(*values))
    return isinstance(missing, Limit) and missing.most > 0 and missing.name in whole.counters.values()


def _differences(reference: Seen, reduced: Seen, *, exact_faults: bool) -> Iterator[tuple[str, object]]:
    if reference.complete and (exact_faults or not reference.undefined):
        yield from ((f"invents {name}", what) for name, what in _lacks(reference, reduced))
    if reduced.complete and not reduced.undefined:
        yield from ((f"misses {name}", what) for name, what in _lacks(reduced, reference))
        if reference.undefined - reduced.found and (exact_faults or not reduced.found):
            yield "misses an undefined operation", reference.undefined


def searches(
    asked: Problem, modes: tuple[Reductions, ...] = MODES, most: int = COMPILED
) -> dict[Reductions, ReducedResult]:
    """The results of the kernel for a problem on the set network. Even its smallest products have summaries."""
    parts, options = split(asked), replace(OPTIONS, states=most)
    with patch.object(description, "SMALL_PRODUCT", 0):
        return {mode: search(asked, parts, options, reductions=mode, census=True) for mode in modes}


def disagreement(asked: Problem, results: dict[Reductions, ReducedResult], most: int = INTERPRETED) -> Finding | None:
    """A difference between a result and the interpreter. Beyond its limit, the first complete result stands in.

    Raises NotARun if a run cannot be replayed.
    """
    reference = interpreted(asked, most)
    seen = {mode: _seen(result) for mode, result in results.items()}
    counters = {i: v.name for i, v in enumerate(asked.interpreter.spec.variables) if v.kind == "limit"}
    seen |= {mode: replace(each, counters=counters) for mode, each in seen.items() if Reductions.SUBSUMPTION in mode}
    second = next((each for each in seen.values() if each.complete), reference)
    for mode, each in seen.items():
        found = [*_differences(reference, each, exact_faults=True), *_differences(second, each, exact_faults=False)]
        for what, example in found:
            return Finding("reduction", what, f"with {mode}, the reduced search {what}: {example}")
    for finding in {finding for result in results.values() for finding in result.found if finding.run}:
        assert asked.interpreter.is_initial(finding.run[0])
        slice_run(asked, finding.subject, Run.from_states(asked.interpreter, finding.run))
    return None


def reductions_agree(case: Case) -> Finding | None:
    """Each combination of reductions reaches the same states of nodes as the plain search, and has the same findings.

    The verdicts are equal too, except that one may be undecided if the search has more runs than the instance.
    """
    declared = question(case.spec, case.decl)
    try:
        wider = over_approximate(declared)
        results = searches(wider)
    except Unavailable as reason:
        return case.skip(str(reason))
    if found := disagreement(wider, results):
        return found
    if results[Reductions.ALL].end is not End.COMPLETE:
        return case.skip(f"the reduced search has more than {COMPILED:,} states")
    spec = without_liveness(case.spec)
    plain = check(spec, case.decl, OPTIONS, engine=interpreter_up_to(INTERPRETED))
    reduced = check(spec, case.decl, replace(OPTIONS, threads=2), engine=engine("reduced"))
    if plain.cut:
        case.skip(f"only violations are compared: {INCOMPLETE}")
    found = contradiction(case, plain, reduced, may_doubt=bool(describe_differences(declared)))
    known = {p.name for p in plain.properties if p.status is not Status.UNKNOWN}
    compared = tuple(p for p in reduced.properties if p.name in known)
    return found or case.decided(Engine.REDUCED, replace(reduced, properties=compared))


def summaries_agree(case: Case) -> Finding | None:
    """On products, the search finds the same goals as in each state alone, even if some are undefined elsewhere."""
    asked = over_approximate(question(case.spec, case.decl))
    results = searches(asked, (Reductions.NONE, Reductions.LAZY))
    alone, lazy = map(_seen, results.values())
    if not (alone.complete and lazy.complete):
        return case.skip(f"the reduced search has more than {COMPILED:,} states")
    if missed := alone.found - lazy.found:
        return Finding("reduction", "misses found", f"on products, the search misses {asked.goals[min(missed)].name}")
    return disagreement(asked, results)


def contradiction(case: Case, plain: Verdict, reduced: Verdict, *, may_doubt: bool) -> Finding | None:
    """A property with different results in two verdicts."""
    faulty = any(p.kind in ("undefined", "range") for verdict in (plain, reduced) for p in verdict.properties)
    results = {p.name: p.status for p in reduced.properties}
    doubts = {UNDEFINED: faulty, "the reduced search has more runs": may_doubt, "it was cut short": reduced.cut}
    doubt = next((reason for reason, applies in doubts.items() if applies), None)
    for p in plain.properties:
        status = results.get(p.name, Status.UNKNOWN)
        if p.status not in (status, Status.UNKNOWN):
            if status is not Status.UNKNOWN or doubt is None:
                return Finding("reduction", "verdict", f"{p.name}: plain {p.status.name}, reduced {status.name}")
            case.excuse(f"only the plain search decides a property: {doubt}")
    if doubt or plain.cut:
        return case.skip(f"vacuity is not compared: {doubt or INCOMPLETE}")
    if plain.census.vacuous != reduced.census.vacuous:
        return Finding("reduction", "vacuity", f"plain {plain.census.vacuous}, reduced {reduced.census.vacuous}")
    return None
