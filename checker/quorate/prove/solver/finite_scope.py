"""Checks of obligations in a finite scope, with a few elements of each sort.

In milliseconds, a check finds a counterexample or the few hypotheses that the proof needs. Its result guides the proof
for every size, but never counts as one.
"""

import threading
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from itertools import islice, product

from quorate.language import types as ty
from quorate.language.analyses.sizes import size_constants
from quorate.prove.counting.thresholds import COUNTING
from quorate.prove.logic import terms as t
from quorate.prove.logic.choices import with_axioms
from quorate.prove.logic.symbols import BuiltIn, Sort
from quorate.prove.logic.terms import Term
from quorate.prove.planning.assumptions import Assumption
from quorate.prove.planning.obligations import ProofPlan
from quorate.prove.solver.budget import STEPS_PER_SECOND, hang_timeout_seconds, seconds_to_steps
from quorate.prove.solver.grounding import YES, FiniteScope, estimate_ground_size
from quorate.prove.solver.process.requests import Shrink, Solve, SolverAnswer
from quorate.prove.solver.process.worker_pool import SolverProcess
from quorate.prove.solver.profile import Profile
from quorate.prove.solver.slots import SlotGrounder, make_grounder
from quorate.support.frozen import frozen
from quorate.support.work import PER_SECOND as UNITS_PER_SECOND
from quorate.support.work import TooCostly

_MAX_LITERALS = 8
_MAX_ADDED_INTEGERS = 24  # integers of a model or a counterexample
_GROUNDING_SECONDS = 20.0  # seconds of work for the formulas of one query
_QUICK_GROUNDING_SECONDS = 0.2  # the work of the queries of `phases.ALL_PREMISES`
_MAX_ROWS = 1024  # possible members of a wide set without slots
_MORE_ROWS = 10  # of a wide set, if a few were not enough; three nodes can each send to all
_MAX_GUESSES, _MAX_ELEMENTS = 8, 128  # of scopes with named sizes, and of a sort in them
_MAX_INSTANCES = 500_000  # of subformulas, which takes a few seconds
_ASSUMED_SIZES = range(5, 17)
COUNTED_SIZES = range(4, 12)  # enough for n > 3 * f with f = 3, and for n > 5 * f with f = 2


@frozen
class UnsatCore:
    """An unsat core: the positions of facts that contradict the negated goal, or each other.

    `minimized` is a smaller core, minimized with limited work.
    """

    facts: tuple[int, ...]
    minimized: tuple[int, ...]
    seconds: float


@frozen
class FiniteModel:
    """A finite structure in which the facts hold and the goal does not, by the true variables of its symbols."""

    scope: FiniteScope
    literals: frozenset[int]
    seconds: float = 0.0


@frozen
class FiniteUnknown:
    seconds: float


FiniteResult = UnsatCore | FiniteModel | FiniteUnknown
"""`seconds` is the time that the solver worked."""


class FiniteCheck:
    """A solver process for one scope. Several threads can use it in turn.

    `seconds` is the work limit of each query, and `grounding` that for its formulas. `spent` counts the solver's steps
    for all queries.
    """

    def __init__(
        self, scope: FiniteScope, seconds: float, profile: Profile | None = None, grounding: float = _GROUNDING_SECONDS
    ) -> None:
        self.scope, self.grounding = scope, grounding
        self.too_large: set[Term] = set()
        self.steps = seconds_to_steps(seconds)
        self.grounder = make_grounder(scope)
        self.profile = profile or Profile()
        self.child = SolverProcess(self.profile)
        self.sent_clause_count = 0
        self.losses = 0
        self.spent = 0
        self.lock = threading.Lock()

    @property
    def is_exact(self) -> bool:
        """Whether the queries so far were about all structures with these sizes."""
        return not isinstance(self.grounder, SlotGrounder) or not any(self.grounder.slots.values())

    @property
    def seconds_spent(self) -> float:
        """The work of all queries so far, with their grounding."""
        return self.spent / STEPS_PER_SECOND + self.grounder.meter.spent / UNITS_PER_SECOND

    @contextmanager
    def limited_grounding(self, seconds: float) -> Iterator[None]:
        """A block with a lower limit for grounding. Later queries can try the formulas that exceed only this one."""
        grounding, too_large = self.grounding, self.too_large.copy()
        self.grounding = min(grounding, seconds)
        try:
            yield
        finally:
            self.grounding = grounding
            if seconds < grounding:
                self.too_large = too_large

    def decide(
        self,
        facts: Sequence[Assumption],
        goal: Term,
        smallest: bool = True,
        model: bool = True,
        work: float | None = None,
    ) -> FiniteResult:
        """Whether the goal follows from the facts in this scope.

        With `model=False`, a counterexample has no literals, which saves the time to read them. `work`: a lower limit
        for this query, in seconds.
        """
        with self.lock:
            with self.profile.phase("grounding"):
                given = self._ground_assumptions(facts, goal)
            if given is None:
                return FiniteUnknown(0.0)
            literals, answer = given[:-1], self.solve(given, smallest, model=model, work=work)
        seconds = float(answer["seconds"])
        if answer["answer"] == "sat":
            return FiniteModel(self.scope, frozenset(answer.get("model", ())), seconds)
        if answer["answer"] == "unsat":
            core, few = set(answer["core"]), set(answer["smallest"])
            implied = {i for i, f in enumerate(facts) if _is_implied_by_scope(f)}
            return UnsatCore(
                tuple(i for i, x in enumerate(literals) if x in core),
                tuple(i for i, x in enumerate(literals) if x in few or i in implied),
                seconds,
            )
        return FiniteUnknown(seconds)

    def is_quick_to_ground(self, facts: Sequence[Assumption], goal: Term) -> bool:
        """Whether the formulas need less work than short queries for every size. Later queries reuse this work."""
        with self.lock, self.profile.phase("grounding"), self.limited_grounding(_QUICK_GROUNDING_SECONDS):
            return self._ground_assumptions(facts, goal) is not None

    def _ground_assumptions(self, facts: Sequence[Assumption], goal: Term) -> list[int] | None:
        """The literals of the facts and the negated goal. None if one exceeds the limit, or has done so before."""
        facts, found = (*facts, Assumption("goal", goal)), list[int]()
        if any(fact.formula in self.too_large for fact in facts):
            return None
        try:
            with self.grounder.limit_work(self.grounding):
                for fact in facts:
                    found += self.ground_facts([fact])
        except TooCostly:
            self.too_large.add(facts[len(found)].formula)
            return None
        return [*found[:-1], -found[-1]]

    def ground_facts(self, facts: Sequence[Assumption]) -> list[int]:
        """The literal of each fact. A scope needs none that it implies."""
        return [YES if _is_implied_by_scope(f) else self.grounder.ground_closed_formula(f.formula) for f in facts]

    def find_small_counterexample(self, facts: Sequence[Assumption], goal: Term) -> FiniteModel | None:
        """A counterexample to the obligation in which few relations are true; None if none was found."""
        with self.lock:
            if (given := self._ground_assumptions(facts, goal)) is None:
                return None
            wanted, model = list(self.grounder.truths.values()), self.grounder.symbol_variables()
            answer = self.send_request(
                Shrink(op="shrink", assumptions=given, facts=wanted, model=model, steps=self.steps)
            )
        return FiniteModel(self.scope, frozenset(answer["model"])) if answer["answer"] == "sat" else None

    def find_model(self, assumptions: Sequence[int]) -> FiniteModel | None:
        """A structure in which the literals are true, or None if there is none. Raises TimeoutError if undecided."""
        answer = self.solve(assumptions)
        if answer["answer"] == "unknown":
            raise TimeoutError(str(answer.get("reason", "")))
        return FiniteModel(self.scope, frozenset(answer["model"])) if answer["answer"] == "sat" else None

    def solve(
        self, assumptions: Sequence[int], smallest: bool = False, model: bool = True, work: float | None = None
    ) -> SolverAnswer:
        """The solver's answer for the assumptions."""
        given, wanted = list(assumptions), self.grounder.symbol_variables() if model else []
        limit = self.steps if work is None else min(self.steps, seconds_to_steps(work))
        return self.send_request(Solve(op="solve", assumptions=given, smallest=smallest, model=wanted, steps=limit))

    def send_request(self, request: Solve | Shrink) -> SolverAnswer:
        limit = hang_timeout_seconds(self.steps)
        self.grounder.circuit.add_defining_clauses(request["assumptions"])
        clauses = self.grounder.circuit.clauses
        if self.losses != self.child.losses:  # a new process has no clauses
            self.sent_clause_count, self.losses = 0, self.child.losses
        if len(clauses) > self.sent_clause_count:
            sent = self.child.ask({"op": "clauses", "clauses": clauses[self.sent_clause_count :]}, limit)
            if sent["answer"] != "added":
                self.sent_clause_count = 0
                return {"answer": "unknown", "reason": str(sent.get("reason", "")), "seconds": sent["seconds"]}
            self.sent_clause_count = len(clauses)
        answer = self.child.ask(request, limit)
        self.spent = int(answer.get("steps", self.spent))
        return answer

    def close(self) -> None:
        self.child.close()


def _is_implied_by_scope(fact: Assumption) -> bool:
    """Whether only a proof for every size needs the fact. A scope counts elements and follows paths itself."""
    return fact.source == COUNTING or fact.law is not None


def uniform_scope(plan: ProofPlan, size: int) -> FiniteScope:
    """A scope with `size` elements of every sort, quorum family and set type, and one more of every order."""
    spec = plan.spec
    sizes: dict[Sort, int] = {ty.Sort(s.name): size for s in spec.sorts}
    sizes |= {ty.Order(o.name): size + 1 for o in spec.orders}
    sizes |= {ty.Quorum(q.name): size for q in spec.quorums}
    sizes |= plan.vocabulary.enums
    sizes |= dict.fromkeys(plan.evaluator.signature.collection_sorts, size)
    integers, rows = range(size + 2), 0 if _enumerates_wide_type(plan) else max(3, size + 1)
    return FiniteScope(sizes, tuple(sorted({*integers, *_literals_outside_range(integers, plan)})), rows=rows)


def add_integers_to_scope(small: FiniteScope, integers: Iterable[int]) -> FiniteScope:
    """The scope with these integers too; only the least ones if there are many."""
    added = sorted({*integers}.difference(small.integers), key=abs)[:_MAX_ADDED_INTEGERS]
    return replace(small, integers=tuple(sorted((*small.integers, *added)))) if added else small


def _enumerates_wide_type(plan: ProofPlan) -> bool:
    """Whether a quantifier or a map covers all values of a wide type. Then few members are often not enough."""
    stored = [*(v.type for v in plan.spec.variables), *(c.type for c in plan.spec.constants)]
    keys = (part.key for type_ in stored for part in ty.types_in(type_, plan.spec) if isinstance(part, ty.Map))
    return any(map(plan.evaluator.signature.is_wide, (*keys, *plan.evaluator.enumerated_types)))


def scopes_with_more_slots(checks: Iterable[FiniteCheck]) -> Iterator[FiniteScope]:
    """The scopes with structures that these checks have missed. Wide sets get more slots, and then none if feasible."""
    for check in checks:
        if isinstance(grounder := check.grounder, SlotGrounder) and not check.is_exact and not check.too_large:
            if grounder.widest:
                yield replace(check.scope, slots={}, rows=_MORE_ROWS)
            if grounder.widest <= _MAX_ROWS:
                yield replace(check.scope, slots={}, rows=0)


def fallback_scopes(plan: ProofPlan, facts: Sequence[Assumption]) -> Iterator[FiniteScope]:
    """The scopes that may satisfy facts which the usual ones do not."""
    formulas = tuple({fact.formula: None for fact in facts})
    yield from affordable_scopes(formulas, (*smallest_scopes(plan), uniform_scope(plan, 4)))
    yield from growing_scopes_for_counting(plan, facts)
    two = uniform_scope(plan, 2)
    orders = [ty.Order(order.name) for order in plan.spec.orders]
    if orders:  # an assumption can give each element of an order its own node
        yield _with_size(two, orders, 2)
    if objects := plan.evaluator.signature.collection_sorts:  # a formula can name more sets than there are elements
        yield from (_with_size(two, objects, size) for size in (3, 4))
    yield from _scopes_with_named_sizes(plan, formulas)


def smallest_scopes(plan: ProofPlan) -> Iterator[FiniteScope]:
    """Scopes with one element of every sort, of each sort or order alone, and of all sorts and orders."""
    one, two = uniform_scope(plan, 1), uniform_scope(plan, 2)
    sorts = [ty.Sort(s.name) for s in plan.spec.sorts if not s.single]
    orders = [ty.Order(order.name) for order in plan.spec.orders]
    yield one
    yield from (_with_size(two, [alone], 1) for alone in (*(sorts if len(sorts) > 1 else ()), *orders))
    if orders:
        yield _with_size(one, orders, 1)


def scopes_for_assumptions(plan: ProofPlan) -> Iterator[FiniteScope]:
    """Growing scopes for the sorts and orders that the axioms mention, which can demand many distinct elements."""
    mentioned = {x.sort for fact in plan.axioms for x in t.subterms(fact.formula)} - plan.vocabulary.enums.keys()
    sorts = [sort for sort in mentioned if isinstance(sort, ty.Sort | ty.Order)]
    return (_with_size(uniform_scope(plan, 2), sorts, size) for size in (_ASSUMED_SIZES if sorts else ()))


def affordable_scopes(formulas: Sequence[Term], scopes: Iterable[FiniteScope]) -> Iterator[FiniteScope]:
    """The scopes in which the formulas do not become too large."""
    return (x for x in scopes if sum(estimate_ground_size(formula, x) for formula in formulas) <= _MAX_INSTANCES)


def _with_size(scope: FiniteScope, sorts: Iterable[Sort], size: int) -> FiniteScope:
    return replace(scope, sizes={**scope.sizes, **dict.fromkeys(sorts, size)})


def growing_scopes_for_counting(
    plan: ProofPlan, facts: Iterable[Assumption], goal: Term = t.FALSE
) -> Iterator[FiniteScope]:
    """Growing scopes for the sizes that are numbers or are compared, since a threshold may matter only from some on.

    All other sorts stay small. The scopes end when the formulas become too large for all of them together.
    """
    formulas = {goal, *(f.formula for f in facts if f.source != COUNTING)}
    parts = [x for formula in formulas for x in t.subterms(with_axioms(formula))]
    counted = [
        sort for sort in _counted_sorts(parts) if isinstance(sort, ty.Sort) and sort not in plan.vocabulary.enums
    ]
    small, total = uniform_scope(plan, 2), 0
    for size in COUNTED_SIZES if counted or size_constants(plan.spec) else ():
        integers = tuple(dict.fromkeys((*uniform_scope(plan, size).integers, -1)))  # a spec may not say that `f >= 0`
        larger = FiniteScope({**small.sizes, **dict.fromkeys(counted, size)}, integers, rows=small.rows and size)
        total += sum(estimate_ground_size(formula, larger) for formula in formulas)
        if total > _MAX_INSTANCES:
            return
        yield larger


def _scopes_with_named_sizes(plan: ProofPlan, formulas: Sequence[Term]) -> Iterator[FiniteScope]:
    """Scopes with sizes that the spec names: in its instances, or by literals that it compares sizes with.

    Sorts whose size the formulas do not use stay small. Scopes in which the formulas become too large are left out.
    """
    small = uniform_scope(plan, 2)
    near: dict[ty.Sort | ty.Order, set[int]] = {}
    for comparison in (x for formula in formulas for x in t.subterms(formula) if x.op in ("eq", "le")):
        parts = list(t.subterms(comparison))
        for sort in _counted_sorts(parts) - plan.vocabulary.enums.keys():
            if isinstance(sort, ty.Sort | ty.Order):
                literals = (x.number for x in parts if x.op == "int" and x.number > 1)
                near.setdefault(sort, set()).update(size for n in literals for size in (n, n + 1))
    declared = [tuple(dict(decl.sizes).get(sort.name, 2) for sort in near) for decl in plan.spec.instances]
    guessed = islice(product(*(sorted(sizes) or [2] for sizes in near.values())), _MAX_GUESSES)
    left = _MAX_INSTANCES
    for sizes in dict.fromkeys((*declared, *guessed)) if near else ():
        if max(sizes) <= _MAX_ELEMENTS:
            chosen: dict[Sort, int] = dict(zip(near, sizes, strict=True))
            larger = FiniteScope({**small.sizes, **chosen}, uniform_scope(plan, max(sizes)).integers, rows=small.rows)
            if (cost := sum(estimate_ground_size(formula, larger) for formula in formulas)) <= left:
                left -= cost
                yield larger


def _counted_sorts(parts: Sequence[Term]) -> set[Sort]:
    """The sorts whose elements these terms count."""
    sorts = {v.sort for x in parts if x.op in t.TOTALS for v in x.bound}
    return sorts | {x.name.sort for x in parts if isinstance(x.name, BuiltIn) and x.name.kind == "size"}


def _literals_outside_range(integers: range, plan: ProofPlan) -> set[int]:
    """Integer literals of the spec outside a range, with their neighbours; only the least ones if there are many."""
    few = sorted(plan.integer_literals - {*integers}, key=abs)[:_MAX_LITERALS]
    return {near for value in few for near in (value - 1, value, value + 1)}


def are_facts_contradictory(check: FiniteCheck, facts: Iterable[Assumption]) -> bool | None:
    """Whether the facts contradict each other in the check's scope; None if undecided."""
    outcome = check.decide(tuple(facts), t.FALSE, smallest=False, model=False)
    return None if isinstance(outcome, FiniteUnknown) else isinstance(outcome, UnsatCore)
