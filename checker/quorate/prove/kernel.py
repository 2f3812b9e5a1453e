"""The kernel: the only place that decides which properties follow from the results of a plan.

The argument is an induction over the length of a run, for all clauses at once. Each clause is defined and true in the
initial states, and after each control path. An obligation may assume any clause about the state before its step. What
it assumes about the state of its own goal must not rest on that goal.

The kernel trusts the solver's answers, and that each formula means what its labels say, which `validation` tests. It
trusts nothing else about the plan. The checks cover all facts that an obligation offers, so a complete proof does not
depend on unsat cores, except to show that liveness rests on no proof that is only about finite orders.

A true proof can be vacuous. So it has *side conditions*, which only a `witness` meets: the spec has an initial state,
and each liveness property applies to some run.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from collections.abc import Set as AbstractSet
from dataclasses import field, replace
from enum import Enum, auto
from graphlib import CycleError, TopologicalSorter
from itertools import product
from typing import Protocol, TypeAlias, assert_never

from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.language.canonical import canonical_form
from quorate.language.control_paths import Path, control_paths_of
from quorate.language.refinement.names import initial_property_name, name_in_refinement
from quorate.prove.instance.queries import RunQuery, Says, Statement
from quorate.prove.liveness.claim import claims
from quorate.prove.liveness.orders import needing_an_end
from quorate.prove.liveness.rule import Demand, demanded
from quorate.prove.logic import terms as t
from quorate.prove.planning.assumptions import Assumption, Basis
from quorate.prove.planning.obligations import Obligation, ProofPlan
from quorate.prove.planning.transitions import DEFINEDNESS
from quorate.prove.solver.results import Discharged
from quorate.support.frozen import frozen


class InvalidProof(Exception):
    """The obligations do not add up to a proof. This is a bug in Quorate, so there is no verdict."""


class Lack(Enum):
    """The part of a witness that was not found."""

    START = auto()
    RUN = auto()
    FAIR_RUN = auto()


class Witnesses(Protocol):
    """The evidence for the side conditions."""

    def has_start(self) -> bool:
        """Whether some constants and an initial state satisfy the assumptions of the spec."""

    def lack_of_run(self, property_: ir.Liveness) -> Lack | None:
        """None if the premise and the assumptions of the property become true in some run."""


@frozen
class Accepted:
    """The properties that are `proved`. `complete`: these are all, and each obligation is proved.

    `safe`: each step is defined and stays within the ranges. A refinement inherits nothing without that.
    `finite_only`: the liveness properties that rest on a property whose proof needs an order to end, with its name.
    `lacks`: the subjects whose side conditions are open.
    `until_undefined`: further properties of safety whose proofs use nothing that is open, although a step that changes
    what they read may be undefined. They hold in each state that defined steps reach.
    """

    proved: frozenset[str] = frozenset()
    safe: bool = False
    complete: bool = False
    finite_only: Mapping[str, str] = field(default_factory=dict)
    lacks: Mapping[str, Lack] = field(default_factory=dict)
    until_undefined: frozenset[str] = frozenset()

    @property
    def inheritable(self) -> frozenset[str]:
        return self.proved if self.safe else frozenset()


def accept(
    plan: ProofPlan, results: Sequence[Discharged], abstract: Mapping[str, Accepted], witnesses: Witnesses
) -> Accepted:
    """The properties that the results prove. Raises InvalidProof.

    `abstract` has the proof of the abstract spec for each refinement.
    """
    _PlanCheck(plan, abstract).run()
    properties = {p.name for p in plan.spec.provable_claims}
    conditions = {DEFINEDNESS} | ({o.about for o in plan.obligations} - properties)
    unattempted = {p.name for p in plan.spec.liveness} - {o.about for o in plan.obligations}
    answered = {r.obligation: r for r in results if r.status == "proved"}
    needs = {o: _premises(o, answered[o]) for o in plan.obligations if o in answered}
    strong = {r.name: {r.strong.source} for r in plan.spec.rankings if r.strong is not None}
    liveness = {p.name: conditions | strong.get(p.name, set()) for p in plan.spec.liveness}
    for o, premises in needs.items():
        premises |= liveness.get(o.about, set())  # a helpful step must be enabled in the spec, not only as a formula
    ending = {p: root for root in needing_an_end(plan.spec) for p in _failed([], needs, {root}) if p in liveness}
    lacks = {} if witnesses.has_start() else dict.fromkeys((*properties, DEFINEDNESS), Lack.START)
    lost, doubted = [o for o in plan.obligations if o not in needs], {*unattempted, *lacks, *ending}
    failed = _failed(lost, needs, doubted)
    is_whole = not plan.refused and not any(c.is_assertion for step in plan.transitions for c in step.checks)
    further = failed - _failed(lost, needs, doubted, needs_defined_steps=not is_whole) - liveness.keys()
    lacks |= {p.name: lack for p in plan.spec.liveness if p.name not in failed and (lack := witnesses.lack_of_run(p))}
    failed |= lacks.keys()  # a vacuous property is true, so others may rest on it
    return Accepted(
        frozenset(properties - failed),
        failed.isdisjoint(conditions),
        not failed,
        ending,
        lacks,
        frozenset(further & properties),
    )


def _premises(o: Obligation, answer: Discharged) -> set[str]:
    """The subjects of the obligations on which the proof of this one rests."""
    used = set(answer.used)
    facts = [f for f in o.facts if f.name in used] if used else []
    _require(bool(o.decided) or answer.script is not None, "no solver has answered it", o.name)
    _require(used <= {f.name for f in facts}, "its proof uses a fact that it does not have", o.name)
    return {*o.rests_on, *(f.source for f in facts if f.source)}


def _failed(
    lost: list[Obligation],
    needs: Mapping[Obligation, set[str]],
    doubted: AbstractSet[str],
    *,
    needs_defined_steps: bool = True,
) -> set[str]:
    """The subjects of the `lost` obligations, and of all that rest on one.

    A goal rests on its step being defined. All rest on the initial states being defined: only then do the ranges hold.
    """
    failed, undefined, left = set(doubted), set[_Moment](), list(needs)

    def stands(o: Obligation) -> bool:
        moments = (_State.INITIAL,) if o.decided == "frame" or not needs_defined_steps else (_State.INITIAL, _moment(o))
        return needs[o].isdisjoint(failed) and undefined.isdisjoint(moments)

    while True:
        failed |= {o.about for o in lost}
        undefined |= {_moment(o) for o in lost if o.about == DEFINEDNESS}
        lost, left = [o for o in left if not stands(o)], list(filter(stands, left))
        if not lost:
            return failed


class _State(Enum):
    """The states that an obligation without a step is about."""

    INITIAL = auto()
    ANY = auto()


_Moment: TypeAlias = _State | int
"""The states of a goal. An integer is the identity of a control path, and stands for the states after it."""

_Clause: TypeAlias = tuple[str, int]


def _moment(o: Obligation) -> _Moment:
    return id(o.path) if o.path is not None else _State.INITIAL if o.initial else _State.ANY


def _require(condition: bool, reason: str, subject: str) -> None:
    if not condition:
        raise InvalidProof(f"the kernel rejects `{subject}`: {reason}")


class _PlanCheck:
    """Checks that the obligations of a plan, if they are all true, prove the properties that are not refused."""

    def __init__(self, plan: ProofPlan, abstract: Mapping[str, Accepted]) -> None:
        self.plan, self.spec, self.abstract, self.analysis = plan, plan.spec, abstract, Analysis(plan.spec)
        self.paths = (*(step.path for step in plan.transitions), *plan.left_out)
        self.checks = {id(step.path): {id(c.formula) for c in step.checks} for step in plan.transitions}
        self.starts = {
            initial_property_name(r.name) for r in self.spec.refinements
        }  # they are only about the initial states
        self.claims = {p.name for p in self.spec.provable_claims}
        self.assumed = {p.name for p in self.spec.properties if p.kind == "assume"}  # counting rests on these
        refused = {o.about for o in plan.obligations if o.kind == "refused"}
        self.safety = {
            p.name: p for p in self.spec.provable_claims if isinstance(p, ir.Property) and p.name not in refused
        }
        self.clauses = {(p.name, i): c for p in self.safety.values() for i, c in enumerate(p.clauses)}
        self.reads = {key: self.analysis.variables_read(clause) for key, clause in self.clauses.items()}
        self.citable = {c for c in self.clauses if self.safety[c[0]].kind != "step" and c[0] not in self.starts}
        self.about: dict[_Clause, list[Obligation]] = defaultdict(list)
        for o in plan.obligations:
            self.about[o.about, o.clause].append(o)

    def run(self) -> None:
        names = Counter(p.name for p in (*self.spec.properties, *self.spec.liveness))
        for p in self.spec.provable_claims:
            _require(names[p.name] == 1, "two properties have this name", p.name)
        self.check_steps()
        for (name, i), clause in self.clauses.items():
            self.check_clause(self.safety[name], i, clause)
        self.check_liveness()
        for o in self.plan.obligations:
            _require(self.has_reason(o), "it needs a solver", o.name)
            _require(not o.goal.free, "its goal has a free variable", o.name)
            for fact in () if o.decided else o.facts:
                if fact.formula.free or not self.may_assume(o, fact):
                    _require(False, f"it may not assume `{fact.name}`", o.name)
        self.check_cycles()

    # --- coverage

    def check_steps(self) -> None:
        """Check that the plan has each control path, and an obligation for each of its conditions."""
        _require_all_paths(self.spec, self.paths)
        goals = {(o.about, _moment(o), id(o.goal)) for o in self.plan.obligations if o.kind in ("defined", "range")}
        for step in self.plan.transitions:
            for c in step.checks:
                is_goal = (c.owner, id(step.path), id(c.formula)) in goals
                _require(is_goal, f"nothing shows that {c.text}", step.path.action)
        is_partial = any(o.kind == "refused" and o.about not in self.safety for o in self.plan.obligations)
        _require(is_partial or not self.plan.left_out, "a path is left out without a refusal", self.spec.name)

    def check_clause(self, p: ir.Property, i: int, clause: ir.Expr) -> None:
        """Check that the clause is defined and true at each moment, or it is inherited."""
        steps: set[_Moment] = {id(path) for path in self.paths}
        needed = steps if p.kind == "step" else {_State.INITIAL} | (set() if p.name in self.starts else steps)

        def covers(*kinds: str) -> bool:
            moments = {_moment(o) for o in self.about[p.name, i] if o.kind in kinds}
            return needed <= moments or (_State.ANY in moments and (p.name, i) in self.citable)

        is_inherited = any(o.kind == "inherited" for o in self.about[p.name, 0])
        _require(is_inherited or covers("initially", "kept", "step", "derived"), "a goal is missing", p.name)
        _require(self.analysis.is_total(clause) or covers("defined"), "nothing shows that it is defined", p.name)
        for path in self.plan.left_out:
            _require(self.is_frame(path, (p.name, i)), f"{path.action} is left out, but can change it", p.name)

    def check_liveness(self) -> None:
        """Check that each liveness property has no obligation, is refused, or has all that the proof rule demands."""
        for p in self.spec.liveness:
            own = Counter(Demand(o.kind, canonical_form(o.path)) for o in self.plan.obligations if o.about == p.name)
            if own and Demand("refused") not in own:
                _require(demanded(self.spec, claims(self.spec)[p.name]) <= own, "a goal is missing", p.name)
        attempted = (r for r in self.spec.rankings if self.about[r.name, 0])
        _require_acyclic({(r.name, 0): {(r.strong.source, 0)} for r in attempted if r.strong is not None})

    def is_frame(self, path: Path, clause: _Clause) -> bool:
        return path.writes.isdisjoint(self.reads[clause])

    # --- single obligations

    def has_reason(self, o: Obligation) -> bool:
        """Whether the obligation is true, if it is not to be given to a solver."""
        match o.decided:
            case "":
                return o.kind != "inherited"
            case "form":
                return o.goal is t.TRUE and o.kind not in ("inherited", "refused")
            case "frame":
                clause = o.about, o.clause
                return o.path is not None and clause in self.citable and self.is_frame(o.path, clause)
            case "refinement":
                return o.kind == "inherited" and any(self.inherits(o, r) for r in self.spec.refinements)
            case _:
                assert_never(o.decided)

    def inherits(self, o: Obligation, refinement: ir.Refinement) -> bool:
        """Whether the abstract spec proves the invariant, and the obligation rests on the whole refinement."""
        name = refinement.name
        proved = self.abstract.get(name, Accepted()).inheritable.intersection(refinement.inherited)
        return o.about in {name_in_refinement(name, each) for each in proved} and {
            name,
            initial_property_name(name),
        } <= {*o.rests_on}

    def may_assume(self, o: Obligation, fact: Assumption) -> bool:
        """Whether other obligations establish the fact at the moment at which this one assumes it."""
        clause, checks = (fact.source, fact.clause), self.checks.get(id(o.path), ())
        if o.kind == "counting":
            return False  # every other obligation may use these facts
        match fact.basis:
            case Basis.GIVEN:
                return fact.source not in self.safety
            case Basis.ASSUMED:
                return any(each.kind == "defined" for each in self.about[clause])
            case Basis.COUNTING:
                return any(each.kind == "counting" for each in self.about[clause]) and o.about not in self.assumed
            case Basis.RANGE:
                return fact in self.plan.ranges and not o.initial
            case Basis.CHECKED:
                return id(fact.formula) in checks and o.about in self.claims
            case Basis.CURRENT:
                return clause in self.citable and not o.initial
            case Basis.NEXT:
                return clause in self.citable and o.kind in ("kept", "step")
            case Basis.INDUCTION:
                return clause == (o.about, o.clause) and o.unguided is not None
            case _:
                assert_never(fact.basis)

    # --- cycles

    def check_cycles(self) -> None:
        """Check that, at each moment, the clauses can be ordered so that each rests only on earlier ones."""
        graphs: dict[_Moment, dict[_Clause, set[_Clause]]] = defaultdict(lambda: defaultdict(set))
        for o in self.plan.obligations:
            if o.about in self.safety and (needs := set(self.same_state(o))):
                own = self.clauses_of((o.about,)) if o.kind == "inherited" else [(o.about, o.clause)]
                for clause in own:
                    graphs[_moment(o)][clause] |= needs
        always = graphs[_State.ANY]
        for graph in graphs.values():
            _require_acyclic({c: graph.get(c, set()) | always.get(c, set()) for c in (*graph, *always)})

    def same_state(self, o: Obligation) -> Iterator[_Clause]:
        """The clauses that an obligation assumes about the state of its goal."""
        if o.kind == "inherited":
            yield from self.clauses_of(o.rests_on)
        if not o.decided:
            same = Basis.CURRENT if o.path is None else Basis.NEXT
            yield from ((f.source, f.clause) for f in o.facts if f.basis is same)

    def clauses_of(self, names: Sequence[str]) -> list[_Clause]:
        return [clause for clause in self.clauses if clause[0] in names]


def accept_instance(spec: ir.Spec, worlds: int, k: int, taken: Sequence[Path], proved: Sequence[RunQuery]) -> Accepted:
    """All safety properties of an instance, if the `proved` queries are a k-induction. Raises InvalidProof otherwise.

    `worlds` counts the interpretations of its constants. The steps of the queries have the paths `taken`.
    A query is about the first failure of a run: in one of its first states, or else at the end of k steps.
    """
    _require_all_paths(spec, taken)
    safety = [p for p in spec.properties if p.kind in ("invariant", "lemma", "step")]
    clauses = {(p.name, i): int(p.kind == "step") for p in safety for i in range(len(p.clauses))}  # its first state
    graph: dict[_Clause, set[_Clause]] = defaultdict(set)
    covered = set()
    for query in proved:
        goal, is_base = query.goal, any(f.says in (Says.ENTERED, Says.SEEN) and not f.state for f in query.facts)
        for fact in query.facts:
            is_earlier, is_last = 0 <= fact.state < goal.state, fact.state == goal.state and goal.says is Says.CLAUSE
            if fact.says is not Says.CLAUSE:
                allowed = is_earlier if fact.says in (Says.ENTERED, Says.RANGES) else is_last and fact.says is Says.SEEN
            elif is_last:
                allowed = fact.clause in clauses and clauses[fact.clause] <= clauses.get(goal.clause, 0)
                graph[goal.clause].add(fact.clause)
            else:
                allowed = is_earlier and clauses.get(fact.clause) == 0
            _require(allowed, f"it may not assume {fact}", goal.clause[0] or DEFINEDNESS)
        covered.add((query.world, goal, is_base))
    _require_acyclic(graph)
    _require(worlds > 0 and k > 0, "the induction is empty", spec.name)
    goals = [(Statement(Says.DEFINED, 0), 1), *((Statement(Says.CLAUSE, 0, c), first) for c, first in clauses.items())]
    for world, (goal, first) in product(range(worlds), goals):
        needed = {(world, replace(goal, state=n), n < k) for n in range(first, k + 1)}
        _require(needed <= covered, "a goal is missing", goal.clause[0] or DEFINEDNESS)
    return Accepted(frozenset(p.name for p in safety), safe=True, complete=True)


def _require_all_paths(spec: ir.Spec, taken: Sequence[Path]) -> None:
    planned = Counter(path.action for path in {id(path): path for path in taken}.values())
    for action in spec.actions:
        _require(
            planned[action.qualified] == len(control_paths_of(spec, action)), "a path is missing", action.qualified
        )


def _require_acyclic(graph: Mapping[_Clause, set[_Clause]]) -> None:
    try:
        TopologicalSorter(graph).prepare()
    except CycleError as error:
        names = [name for name, _ in reversed(error.args[1])]
        _require(False, f"its proof is circular ({' needs '.join(names)})", names[0])
