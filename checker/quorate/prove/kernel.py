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

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from collections.abc import Set as AbstractSet
from dataclasses import field, replace
from enum import Enum, auto
from graphlib import CycleError, TopologicalSorter
from itertools import product
from typing import Protocol, assert_never

from quorate.language import ir
from quorate.language.analyses.expressions import Analysis
from quorate.language.canonical import canonical_form
from quorate.language.control_paths import Path, control_paths_of
from quorate.language.refinement.names import initial_property_name, name_in_refinement
from quorate.prove.instance.queries import RunQuery, Statement, StatementKind
from quorate.prove.liveness.claim import claims_of
from quorate.prove.liveness.orders import finite_only_properties
from quorate.prove.liveness.rule import RequiredObligation, required_obligations
from quorate.prove.liveness.unsupported import unsupported_reason
from quorate.prove.logic import terms as t
from quorate.prove.planning.assumptions import Assumption, Basis
from quorate.prove.planning.obligations import Obligation, ProofPlan
from quorate.prove.planning.transitions import DEFINEDNESS
from quorate.prove.solver.results import DischargeResult
from quorate.support.frozen import frozen


class InvalidProof(Exception):
    """The obligations do not add up to a proof. This is a bug in Quorate, so there is no verdict."""


class MissingWitness(Enum):
    """The part of a witness that was not found."""

    START = auto()
    RUN = auto()
    FAIR_RUN = auto()


class Witnesses(Protocol):
    """The evidence for the side conditions."""

    def has_start(self) -> bool:
        """Whether some constants and an initial state satisfy the assumptions of the spec."""

    def missing_run_witness(self, property_: ir.Liveness) -> MissingWitness | None:
        """Return the missing witness, or None if the property's premise and assumptions become true in some run."""


@frozen
class AcceptedProof:
    """The properties that are `proved`. `complete`: these are all, and each obligation is proved.

    `safe`: each step is defined and stays within the ranges. A refinement inherits nothing without that.
    `finite_only`: the liveness properties that rest on a property whose proof needs an order to end, with its name.
    `missing_witnesses`: the subjects whose side conditions are open.
    `until_undefined`: further properties of safety whose proofs use nothing that is open, although a step that changes
    what they read may be undefined. They hold in each state that defined steps reach.
    """

    proved: frozenset[str] = frozenset()
    safe: bool = False
    complete: bool = False
    finite_only: Mapping[str, str] = field(default_factory=dict)
    missing_witnesses: Mapping[str, MissingWitness] = field(default_factory=dict)
    until_undefined: frozenset[str] = frozenset()

    @property
    def inheritable_properties(self) -> frozenset[str]:
        """The proved properties that a refining spec may inherit: none unless each step is safe."""
        return self.proved if self.safe else frozenset()


def accept_proof(
    plan: ProofPlan, results: Sequence[DischargeResult], abstract: Mapping[str, AcceptedProof], witnesses: Witnesses
) -> AcceptedProof:
    """Check the plan, and return the properties that its results prove. Raises InvalidProof.

    `abstract` has the proof of the abstract spec for each refinement.
    """
    _PlanCheck(plan, abstract).run()
    properties = {p.name for p in plan.spec.provable_claims}
    conditions = {DEFINEDNESS} | ({o.about for o in plan.obligations} - properties)
    unattempted = {p.name for p in plan.spec.liveness} - {o.about for o in plan.obligations}
    answered = {r.obligation: r for r in results if r.status == "proved"}
    needs = {o: _premise_subjects(o, answered[o]) for o in plan.obligations if o in answered}
    liveness = {p.name: conditions | _strong_sources(plan.spec, p.name) for p in plan.spec.liveness}
    for o, premises in needs.items():
        premises |= liveness.get(o.about, set())  # a helpful step must be enabled in the spec, not only as a formula
    finite_only = {
        p: root
        for root in finite_only_properties(plan.spec)
        for p in _propagate_failures([], needs, {root})
        if p in liveness
    }
    missing = {} if witnesses.has_start() else dict.fromkeys((*properties, DEFINEDNESS), MissingWitness.START)
    unproved = [o for o in plan.obligations if o not in needs]
    unusable = {*unattempted, *missing, *finite_only}
    failed = _propagate_failures(unproved, needs, unusable)
    is_whole = not plan.refused and not any(c.is_assertion for step in plan.transitions for c in step.checks)
    until_undefined = (
        failed - _propagate_failures(unproved, needs, unusable, needs_defined_steps=not is_whole) - liveness.keys()
    )
    missing |= {
        p.name: part for p in plan.spec.liveness if p.name not in failed and (part := witnesses.missing_run_witness(p))
    }
    failed |= missing.keys()  # a vacuous property is true, so others may rest on it
    return AcceptedProof(
        frozenset(properties - failed),
        failed.isdisjoint(conditions),
        not failed,
        finite_only,
        missing,
        frozenset(until_undefined & properties),
    )


def _strong_sources(spec: ir.Spec, name: str) -> set[str]:
    """Return the liveness properties that the proof of this one uses."""
    return {r.strong.source for r in spec.rankings if r.name == name and r.strong is not None}


def _premise_subjects(o: Obligation, answer: DischargeResult) -> set[str]:
    """Return the subjects of the obligations on which the proof of this one rests."""
    used = set(answer.used)
    facts = [f for f in o.facts if f.name in used] if used else []
    is_answered = answer.script is not None or answer.has_known_core
    _require(bool(o.decided) or is_answered, "no solver has answered it", o.name)
    _require(used <= {f.name for f in facts}, "its proof uses a fact that it does not have", o.name)
    return {*o.rests_on, *(f.source for f in facts if f.source)}


def _propagate_failures(
    unproved: list[Obligation],
    needs: Mapping[Obligation, set[str]],
    already_failed: AbstractSet[str],
    *,
    needs_defined_steps: bool = True,
) -> set[str]:
    """Return the subjects of the `unproved` obligations, and of all obligations that rest on one.

    A goal rests on its step being defined. All rest on the initial states being defined: only then do the ranges hold.
    """
    failed, undefined, remaining = set(already_failed), set[_Moment](), list(needs)

    def is_supported(o: Obligation) -> bool:
        moments = (_State.INITIAL,) if o.decided == "frame" or not needs_defined_steps else (_State.INITIAL, _moment(o))
        return needs[o].isdisjoint(failed) and undefined.isdisjoint(moments)

    while True:
        failed |= {o.about for o in unproved}
        undefined |= {_moment(o) for o in unproved if o.about == DEFINEDNESS}
        unproved = [o for o in remaining if not is_supported(o)]
        remaining = list(filter(is_supported, remaining))
        if not unproved:
            return failed


class _State(Enum):
    """The states that an obligation without a step is about."""

    INITIAL = auto()
    ANY = auto()


type _Moment = _State | int
"""The states of a goal. An integer is the identity of a control path, and stands for the states after it."""

type _Clause = tuple[str, int]


def _moment(o: Obligation) -> _Moment:
    """Return the states that the goal of the obligation is about."""
    return id(o.path) if o.path is not None else _State.INITIAL if o.initial else _State.ANY


def _require(condition: bool, reason: str, subject: str) -> None:
    """Raise InvalidProof with this reason unless the condition is true."""
    if not condition:
        raise InvalidProof(f"the kernel rejects `{subject}`: {reason}")


class _PlanCheck:
    """Checks that the obligations of a plan, if they are all true, prove the properties that are not refused."""

    def __init__(self, plan: ProofPlan, abstract: Mapping[str, AcceptedProof]) -> None:
        self.plan = plan
        self.spec = plan.spec
        self.abstract = abstract
        self.analysis = Analysis(plan.spec)
        self.paths = (*(step.path for step in plan.transitions), *plan.left_out)
        self.checks = {id(step.path): {id(c.formula) for c in step.checks} for step in plan.transitions}
        self.initial_only = {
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
        self.citable_clauses = {
            c for c in self.clauses if self.safety[c[0]].kind != "step" and c[0] not in self.initial_only
        }
        self.obligations_by_clause: dict[_Clause, list[Obligation]] = defaultdict(list)
        for o in plan.obligations:
            self.obligations_by_clause[o.about, o.clause].append(o)

    def run(self) -> None:
        """Run all checks of the plan. Raises InvalidProof."""
        names = Counter(p.name for p in (*self.spec.properties, *self.spec.liveness))
        for p in self.spec.provable_claims:
            _require(names[p.name] == 1, "two properties have this name", p.name)
        self.check_steps()
        for (name, i), clause in self.clauses.items():
            self.check_clause(self.safety[name], i, clause)
        self.check_liveness()
        for o in self.plan.obligations:
            _require(self.is_shortcut_justified(o), "it needs a solver", o.name)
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
        needed = steps if p.kind == "step" else {_State.INITIAL} | (set() if p.name in self.initial_only else steps)

        def covers(*kinds: str) -> bool:
            moments = {_moment(o) for o in self.obligations_by_clause[p.name, i] if o.kind in kinds}
            return needed <= moments or (_State.ANY in moments and (p.name, i) in self.citable_clauses)

        is_inherited = any(o.kind == "inherited" for o in self.obligations_by_clause[p.name, 0])
        _require(is_inherited or covers("initially", "kept", "step", "derived"), "a goal is missing", p.name)
        _require(self.analysis.is_total(clause) or covers("defined"), "nothing shows that it is defined", p.name)
        for path in self.plan.left_out:
            _require(self.is_frame(path, (p.name, i)), f"{path.action} is left out, but can change it", p.name)

    def check_liveness(self) -> None:
        """Check that each liveness property has no obligation, is refused, or has all that the proof rule demands."""
        attempted = [p for p in self.spec.liveness if any(o.about == p.name for o in self.plan.obligations)]
        for p in attempted:
            if any(o.kind == "refused" for o in self.obligations_by_clause[p.name, 0]):
                continue
            _require(not unsupported_reason(self.spec, p), "the proof rule does not apply to it", p.name)
            _require(
                not self.spec.has_abstract_network, "its network has other fair runs than the declared one", p.name
            )
            claims = claims_of(self.spec, p.name)
            for i in range(len(p.clauses)):
                own = self.obligations_by_clause[p.name, i]
                planned = Counter(RequiredObligation(o.kind, canonical_form(o.path)) for o in own)
                is_covered = i in claims and required_obligations(self.spec, claims[i]) <= planned
                _require(is_covered, "a goal is missing", p.name)
        _require_acyclic({(p.name, 0): {(x, 0) for x in _strong_sources(self.spec, p.name)} for p in attempted})

    def is_frame(self, path: Path, clause: _Clause) -> bool:
        """Whether the path writes nothing that the clause reads."""
        return path.writes.isdisjoint(self.reads[clause])

    # --- single obligations

    def is_shortcut_justified(self, o: Obligation) -> bool:
        """Whether an obligation that skips the solver is true for the reason that it gives."""
        match o.decided:
            case "":
                return o.kind != "inherited"
            case "form":
                return o.goal is t.TRUE and o.kind not in ("inherited", "refused")
            case "frame":
                clause = o.about, o.clause
                return o.path is not None and clause in self.citable_clauses and self.is_frame(o.path, clause)
            case "refinement":
                return o.kind == "inherited" and any(self.is_inherited_through(o, r) for r in self.spec.refinements)
            case _:
                assert_never(o.decided)

    def is_inherited_through(self, o: Obligation, refinement: ir.Refinement) -> bool:
        """Whether the abstract spec proves the invariant, and the obligation rests on the whole refinement."""
        name = refinement.name
        proved = self.abstract.get(name, AcceptedProof()).inheritable_properties.intersection(refinement.inherited)
        return o.about in {name_in_refinement(name, invariant) for invariant in proved} and {
            name,
            initial_property_name(name),
        } <= {*o.rests_on}

    def may_assume(self, o: Obligation, fact: Assumption) -> bool:
        """Whether other obligations establish the fact at the moment at which this one assumes it."""
        clause = (fact.source, fact.clause)
        checks = self.checks.get(id(o.path), ())
        if o.kind == "counting":
            return False  # every other obligation may use these facts
        match fact.basis:
            case Basis.GIVEN:
                return fact.source not in self.safety
            case Basis.ASSUMED:
                return any(other.kind == "defined" for other in self.obligations_by_clause[clause])
            case Basis.COUNTING:
                return (
                    any(other.kind == "counting" for other in self.obligations_by_clause[clause])
                    and o.about not in self.assumed
                )
            case Basis.RANGE:
                return fact in self.plan.ranges and not o.initial
            case Basis.CHECKED:
                return id(fact.formula) in checks and o.about in self.claims
            case Basis.CURRENT:
                return clause in self.citable_clauses and not o.initial
            case Basis.NEXT:
                return clause in self.citable_clauses and o.kind in ("kept", "step")
            case Basis.INDUCTION:
                return clause == (o.about, o.clause) and o.unguided is not None
            case _:
                assert_never(fact.basis)

    # --- cycles

    def check_cycles(self) -> None:
        """Check that, at each moment, the clauses can be ordered so that each rests only on earlier ones."""
        graphs: dict[_Moment, dict[_Clause, set[_Clause]]] = defaultdict(lambda: defaultdict(set))
        for o in self.plan.obligations:
            if o.about in self.safety and (needs := set(self.same_state_premises(o))):
                concluded = self.clauses_of((o.about,)) if o.kind == "inherited" else [(o.about, o.clause)]
                for clause in concluded:
                    graphs[_moment(o)][clause] |= needs
        always = graphs[_State.ANY]
        for graph in graphs.values():
            _require_acyclic({c: graph.get(c, set()) | always.get(c, set()) for c in (*graph, *always)})

    def same_state_premises(self, o: Obligation) -> Iterator[_Clause]:
        """Yield the clauses that an obligation assumes about the state of its goal."""
        if o.kind == "inherited":
            yield from self.clauses_of(o.rests_on)
        if not o.decided:
            same = Basis.CURRENT if o.path is None else Basis.NEXT
            yield from ((f.source, f.clause) for f in o.facts if f.basis is same)

    def clauses_of(self, names: Sequence[str]) -> list[_Clause]:
        return [clause for clause in self.clauses if clause[0] in names]


def accept_instance_proof(
    spec: ir.Spec, valuation_count: int, k: int, taken: Sequence[Path], proved: Sequence[RunQuery]
) -> AcceptedProof:
    """Accept all safety properties of an instance if the `proved` queries are a k-induction.

    Raises InvalidProof otherwise. `valuation_count` counts the valuations of its constants. The steps of the queries
    have the paths `taken`. A query is about the first failure of a run: in one of its first states, or else at the end
    of k steps.
    """
    _require_all_paths(spec, taken)
    safety = [p for p in spec.properties if p.kind in ("invariant", "lemma", "step")]
    clauses = {(p.name, i): int(p.kind == "step") for p in safety for i in range(len(p.clauses))}  # its first state
    graph: dict[_Clause, set[_Clause]] = defaultdict(set)
    covered = set()
    for query in proved:
        goal = query.goal
        is_base = any(f.kind in (StatementKind.ENTERED, StatementKind.SEEN) and not f.state for f in query.facts)
        for fact in query.facts:
            is_earlier = 0 <= fact.state < goal.state
            is_last = fact.state == goal.state and goal.kind is StatementKind.CLAUSE
            if fact.kind is not StatementKind.CLAUSE:
                allowed = (
                    is_earlier
                    if fact.kind in (StatementKind.ENTERED, StatementKind.RANGES)
                    else is_last and fact.kind is StatementKind.SEEN
                )
            elif is_last:
                allowed = fact.clause in clauses and clauses[fact.clause] <= clauses.get(goal.clause, 0)
                graph[goal.clause].add(fact.clause)
            else:
                allowed = is_earlier and clauses.get(fact.clause) == 0
            _require(allowed, f"it may not assume {fact}", goal.clause[0] or DEFINEDNESS)
        covered.add((query.valuation, goal, is_base))
    _require_acyclic(graph)
    _require(valuation_count > 0 and k > 0, "the induction is empty", spec.name)
    goals = [
        (Statement(StatementKind.DEFINED, 0), 1),
        *((Statement(StatementKind.CLAUSE, 0, c), first) for c, first in clauses.items()),
    ]
    for valuation, (goal, first) in product(range(valuation_count), goals):
        needed = {(valuation, replace(goal, state=n), n < k) for n in range(first, k + 1)}
        _require(needed <= covered, "a goal is missing", goal.clause[0] or DEFINEDNESS)
    return AcceptedProof(frozenset(p.name for p in safety), safe=True, complete=True)


def _require_all_paths(spec: ir.Spec, taken: Sequence[Path]) -> None:
    """Raise InvalidProof unless each action has as many paths in `taken` as in the spec."""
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
