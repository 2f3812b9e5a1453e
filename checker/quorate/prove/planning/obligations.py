"""Proof obligations of a spec for every size. An obligation is a goal and the facts that may be used to prove it.

Goals and facts are formulas over one symbolic state. This module does not call a solver.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from collections.abc import Set as AbstractSet
from dataclasses import field, replace
from typing import Literal

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import has_assertions
from quorate.language.analyses.ghost_start import ghost_start
from quorate.language.analyses.transit import sent_sets_covering
from quorate.language.canonical import canonical_form
from quorate.language.control_paths import Path, control_paths_of
from quorate.language.refinement.names import initial_property_name, name_in_refinement
from quorate.language.traverse import walk_parts
from quorate.prove.counting.small_sorts import small_sorts
from quorate.prove.counting.thresholds import Threshold
from quorate.prove.logic import terms as t
from quorate.prove.logic.definedness import has_value
from quorate.prove.logic.environment import Environment
from quorate.prove.logic.evaluate import SymbolicEvaluator, range_ends
from quorate.prove.logic.symbols import Stored, Vocabulary
from quorate.prove.logic.terms import Term
from quorate.prove.logic.values import NotInLogic, RangeEnds, SymbolicValue, has_range
from quorate.prove.planning.assumptions import Assumption, Basis
from quorate.prove.planning.constraints import Constraints
from quorate.prove.planning.guidance import ClauseGoal, Guide
from quorate.prove.planning.known_start import is_step_known
from quorate.prove.planning.network import laws_of_queues, were_sent
from quorate.prove.planning.quorums import compared_quorums, extensionality, intersections
from quorate.prove.planning.refusals import Part, Refusal, explained, translated, translating, unprovable
from quorate.prove.planning.transitions import (
    DEFINEDNESS,
    DEFINEDNESS_IN_VERDICTS,
    Condition,
    ObligationKind,
    Prefixes,
    Transition,
    clause_name,
    placed,
    range_of,
    transition,
)
from quorate.source import Diagnostic, Span, SpecError
from quorate.support.frozen import frozen, frozen_by_identity


@frozen_by_identity
class Obligation:
    """The claim that `goal` follows from `givens` and `hypotheses`.

    An obligation is equal only to itself. `name` is a label for people, which several obligations may share.

    `about` is the property that the obligation belongs to, or `DEFINEDNESS`, or `range of x` for a variable x.
    `hypotheses` come from properties; `givens` are all other facts: axioms, guards and ranges.
    `decided`: how the obligation was proved without a solver, or empty. `named`: a `proof` in the spec lists the
    properties to use. `names`: the names that a liveness property binds, with their values.
    `rests_on`: properties that it depends on, whichever facts its proof uses. One of the kind `refused` stands
    for those that cannot be stated, and is never proved.

    It is about the step along its `path`, or about the `initial` states, or else about any reachable state.

    If hints have changed the formulas, `unguided` is the obligation without them, which follows from this one. Only
    that one has counterexamples. `folded`: the definitions that are unknown symbols here.
    """

    name: str
    kind: ObligationKind
    place: Span = field(repr=False)
    goal: Term = field(repr=False)
    givens: tuple[Assumption, ...] = field(default=(), repr=False)
    hypotheses: tuple[Assumption, ...] = field(default=(), repr=False)
    about: str = DEFINEDNESS
    clause: int = 0
    path: Path | None = None
    decided: Literal["", "frame", "form", "refinement"] = ""
    named: bool = False
    names: tuple[tuple[ir.Binder, SymbolicValue], ...] = field(default=(), repr=False)
    rests_on: tuple[str, ...] = ()
    unguided: Obligation | None = field(default=None, repr=False)
    folded: tuple[str, ...] = ()
    initial: bool = False

    @property
    def facts(self) -> tuple[Assumption, ...]:
        return (*self.givens, *self.hypotheses)

    @property
    def subject(self) -> str:
        """`about`, as verdicts and `--only` name it."""
        return DEFINEDNESS_IN_VERDICTS if self.about == DEFINEDNESS else self.about

    @property
    def action(self) -> str:
        """The action whose step it is about; empty if there is none."""
        return self.path.action if self.path else ""


@frozen
class ProofPlan:
    """All obligations of a spec, with the formulas and symbols that they are made of.

    `refused` has the reason for all that cannot be proved because of an unsupported construct. `offered` has the
    `invariants` that a proof can use without naming them. The paths that are `left_out` have no transition.
    The facts about sizes are about the `thresholds`, and the sizes of the `constant_sets`.
    The steps of the `spec` require the `constraints` that the proof assumes.
    """

    spec: ir.Spec
    vocabulary: Vocabulary
    axioms: tuple[Assumption, ...]
    obligations: tuple[Obligation, ...]
    transitions: tuple[Transition, ...]
    initial: tuple[Assumption, ...]
    invariants: tuple[Assumption, ...]
    offered: tuple[Assumption, ...]
    ranges: tuple[Assumption, ...]
    evaluator: SymbolicEvaluator = field(repr=False)
    state: Mapping[str, SymbolicValue] = field(repr=False)
    start: Mapping[str, SymbolicValue] = field(repr=False)
    refused: Mapping[str, str] = field(default_factory=dict)
    left_out: tuple[Path, ...] = ()
    thresholds: tuple[Threshold, ...] = ()
    constant_sets: tuple[Term, ...] = ()
    constraints: Constraints = field(default_factory=Constraints)


def stated(spec: ir.Spec) -> tuple[ir.Property, ...]:
    """The invariants and lemmas of a spec."""
    return tuple(p for p in spec.properties if p.kind in ("invariant", "lemma"))


def plan(
    spec: ir.Spec,
    inherited: AbstractSet[str] = frozenset(),
    refusals: Sequence[Refusal] = (),
    wanted: Callable[[ir.Property], bool] = lambda _: True,
    kept: Mapping[str, RangeEnds] | None = None,
) -> ProofPlan:
    """The obligations of a spec whose network has the form that proofs use (`prove.for_every_size`).

    The `inherited` invariants are proved in an abstract spec. The parts in `refusals` are left out. Only the
    `wanted` properties need their obligations. `kept` has the variables whose ranges lack an end. Raises SpecError
    with Q0901 (no property to prove) or Q0902 (an unsupported construct in another part).
    """
    if not stated(spec) and not any(p.kind in ("step", "liveness") for p in spec.claims) and not has_assertions(spec):
        hint = "add an `invariant`, a `lemma`, a `step` property or a `liveness` property"
        raise SpecError([Diagnostic("Q0901", "the spec has no property to prove", spec.span, hint)])
    return _Planner(SymbolicEvaluator(spec, kept), inherited, refusals, wanted).plan()


def numbered(plan: ProofPlan) -> ProofPlan:
    """The plan with a number after each repeated label, so that a reader can tell the obligations apart."""
    seen: Counter[str] = Counter()

    def labelled(o: Obligation) -> Obligation:
        seen[o.name] += 1
        return o if seen[o.name] == 1 else replace(o, name=f"{o.name} #{seen[o.name]}")

    return replace(plan, obligations=tuple(map(labelled, plan.obligations)))


class _Planner:
    def __init__(
        self,
        e: SymbolicEvaluator,
        inherited: AbstractSet[str],
        refusals: Sequence[Refusal],
        wanted: Callable[[ir.Property], bool],
    ) -> None:
        self.spec = spec = e.spec
        self.e, self.wanted, self.left_out = e, wanted, {refusal.form for refusal in refusals}
        self.forms: dict[int, tuple[Part, object]] = {}  # by identity, so it keeps the part alive
        self.refused = unprovable(self.e.analysis, refusals)
        self.starts = {initial_property_name(r.name) for r in spec.refinements}  # they only have to be true initially
        self.inherited = {
            name: r.name
            for r in spec.refinements
            for name in (name_in_refinement(r.name, each) for each in r.inherited)
            if name in inherited
        }
        self.derived = {p.name for p in spec.proofs} - self.starts
        self.properties = [p for p in spec.properties if p.kind != "assume" and p.name not in self.refused]
        self.stated = [p for p in self.properties if p.kind in ("invariant", "lemma") and p.name not in self.starts]
        self.state: dict[str, SymbolicValue] = {}
        for v in spec.variables:
            with placed(v.span):
                self.state[v.name] = self.e.signature.symbol(v.type, Stored(v.name))
        self.state |= {p.asserted: t.TRUE for p in spec.properties if p.asserted}  # only their own lemmas read them
        self.explicit = {p.name for p in spec.properties if p.explicit}
        self.guide = Guide(self.e, self.state, self.refused.keys())
        for kind in whole_kinds(spec):
            self.e.signature.sort(kind)
        self.here = Environment({}, self.state.__getitem__)
        self.found: list[Obligation] = []
        self.prefixes: Prefixes = {}
        self.own_axioms: dict[str, tuple[Assumption, ...]] = {}
        """The axioms that only the obligations of one property get."""
        self.partial: dict[tuple[str, int], Assumption] = {}
        """For each clause that some state leaves undefined: the fact that it is defined."""
        self.unknown_steps = {action.qualified for action in spec.actions if not is_step_known(spec, action)}
        self.reads = {
            id(clause): self.e.analysis.variables_read(clause) for p in spec.properties for clause in p.clauses
        }

    def plan(self) -> ProofPlan:
        objects = tuple(Assumption(f"equal {name}", formula) for name, formula in self.e.signature.extensionality())
        self.axioms = (*intersections(self.spec, self.e.signature), *self.sizes(), *self.constant_ranges())
        self.add_assumptions()
        self.axioms += objects
        self.add_equal_quorums()
        self.add_range_ends()
        self.ranges = tuple(self.range_facts())
        self.invariants = tuple(self.clauses())
        self.offered = self.offering(self.invariants) if self.explicit else self.invariants
        steps = translated(
            (path for action in self.spec.actions for path in control_paths_of(self.spec, action)), self.step
        )
        self.set_initial_state()
        self.find_partial_clauses()
        self.add_initial_obligations()
        for step in steps:
            self.add_step_obligations(step)
        self.add_derivations()
        self.add_without_solver()
        return ProofPlan(
            spec=self.spec,
            vocabulary=self.e.vocabulary(),
            axioms=self.axioms,
            obligations=tuple(self.found),
            transitions=tuple(step for step in steps if self.has(step.path)),
            initial=self.initial,
            invariants=self.invariants,
            offered=self.offered,
            ranges=self.ranges,
            evaluator=self.e,
            state=self.state,
            start=self.start,
            refused={name: explained(name, refusal) for name, refusal in self.refused.items()},
            left_out=tuple(step.path for step in steps if not self.has(step.path)),
        )

    def has(self, part: Part) -> bool:
        if self.left_out and id(part) not in self.forms:
            self.forms[id(part)] = part, canonical_form(part)
        return not self.left_out or self.forms[id(part)][1] not in self.left_out

    def step(self, path: Path) -> Transition:
        """The transition of a path. One that is left out changes nothing that the remaining properties read."""
        if not self.has(path):
            return Transition(path, (), replace(self.here, before=self.here.state), (), self.here)
        with translating(path):
            if path.action in self.unknown_steps:
                raise NotInLogic("proofs do not know exactly which messages are in transit")
            return transition(self.e, path, self.state, prefixes=self.prefixes)

    # --- facts

    def add_equal_quorums(self) -> None:
        """Add extensionality where quorums are compared. A property that is never a premise needs it only itself."""
        spec, signature = self.spec, self.e.signature
        alone = {p.name: p for p in spec.properties if p.kind == "step" or p.name in self.starts}
        rest = replace(spec, properties=tuple(p for p in spec.properties if p.name not in alone), refinements=())
        shared = compared_quorums(spec, rest)
        self.axioms += tuple(extensionality(q, signature) for q in shared)
        for name, p in alone.items():
            own = (q for q in compared_quorums(spec, p) if q not in shared)
            self.own_axioms[name] = tuple(extensionality(q, signature) for q in own)

    def sizes(self) -> Iterable[Assumption]:
        """The axioms that every type whose size the spec mentions has an element. The size of an enum is known."""
        for of in dict.fromkeys(part.of for part in walk_parts(self.spec) if isinstance(part, ir.SizeOf)):
            size = t.built_in("size", self.e.signature.sort(of))
            cases = [len(enum.values) for enum in self.spec.enums if ty.Enum(enum.name) == of]
            cases += [nodes for name, nodes in self.spec.fixed_sizes.items() if ty.Sort(name) == of]
            known = t.eq(size, t.integer(cases[0])) if cases else t.le(t.integer(1), size)
            yield Assumption(f"size of {ty.show(of)}", known)
        yield from small_sorts(self.e.analysis)

    def constant_ranges(self) -> Iterable[Assumption]:
        for c in self.spec.constants:
            with placed(c.span):
                formula = self.e.signature.well_typed(c.type, self.e.constants[c.name])
            if formula.op != "true":
                yield Assumption(f"range of {c.name}", formula)

    def add_assumptions(self) -> None:
        """Add each assumption as an axiom for later ones. It must be defined if the earlier ones hold."""
        for p in self.spec.properties:
            for i, clause in enumerate(p.clauses if p.kind == "assume" and self.has(p) else ()):
                with translating(p), placed(clause.span):
                    fact = Assumption(clause_name(p, i), self.e.truth(clause, self.here))
                    condition = has_value(clause, self.here, self.e)
                if condition.op != "true":
                    name = f"{fact.name} is defined"
                    self.add(Obligation(name, "defined", clause.span, condition, about=p.name, clause=i))
                    fact = replace(fact, source=p.name, basis=Basis.ASSUMED, clause=i)
                self.axioms += (fact,)

    def add_range_ends(self) -> None:
        """Add the obligations that the ends of all ranges are defined. An instance needs them for its types."""
        for end in range_ends(self.spec):
            if not self.e.analysis.is_total(end):
                with placed(end.span):
                    condition = has_value(end, self.here, self.e)
                name = f"the range in line {end.span.line} is defined"
                self.add(Obligation(name, "defined", end.span, condition, initial=True))

    def clauses(self) -> Iterable[Assumption]:
        for p in self.stated:
            for i, clause in enumerate(p.clauses):
                with translating(p), placed(clause.span):
                    formula = self.e.truth(clause, self.here)
                yield Assumption(clause_name(p, i), formula, p.name, Basis.CURRENT, i)

    def offering(self, facts: Iterable[Assumption], *named: str) -> tuple[Assumption, ...]:
        """The facts without those of explicit lemmas that are not named."""
        return tuple(f for f in facts if f.source not in self.explicit or f.source in named)

    def range_facts(self) -> Iterable[Assumption]:
        for v in self.spec.variables:
            if range_of(v.name) not in self.refused:
                with translating(v):
                    signature, value = self.e.signature, self.state[v.name]
                    network = laws_of_queues(signature, v.type, value), were_sent(self.e, v, self.here)
                    formula = t.and_(self.e.fits(v, value), *network)
                if formula.op != "true":
                    yield Assumption(range_of(v.name), formula, range_of(v.name), Basis.RANGE)

    # --- obligations

    def add(self, o: Obligation) -> None:
        """Add an obligation, with the axioms."""
        axioms = (*self.axioms, *self.own_axioms.get(o.about, ()))
        givens = (*axioms, *(fact for fact in o.givens if fact.formula.op != "true"))
        decided = o.decided or ("form" if o.goal.op == "true" else "")
        self.found.append(replace(o, givens=givens, decided=decided))

    def add_named(self, o: Obligation, proof: ir.Proof, goal: ClauseGoal) -> None:
        """Add an obligation that has a `proof`, in the form that its hints ask for. Its goal is `o.goal`."""
        self.add(replace(o, named=True, hypotheses=tuple(f for f in o.hypotheses if f.source in proof.premises)))
        plain = self.found[-1]
        with translating(goal.of), placed(proof.span):
            guided = None if plain.decided else self.guide.guided(proof, goal, plain.givens, plain.hypotheses)
        if guided is not None:
            self.found[-1] = replace(
                plain, goal=guided.goal, givens=guided.givens, hypotheses=guided.hypotheses, folded=guided.folded,
                unguided=plain,
            )  # fmt: skip

    def is_inductive(self, p: ir.Property) -> bool:
        """Whether the property is an invariant or lemma that must be true initially, and preserved by each step."""
        name = p.name
        return p.kind in ("invariant", "lemma") and not (
            name in self.derived or name in self.inherited or name in self.starts
        )

    def set_initial_state(self) -> None:
        """Set the values and the facts of an initial state, and add the obligations that they are defined."""
        self.start = dict(self.state)
        self.initial: tuple[Assumption, ...] = ()
        for v in filter(self.has, self.spec.variables):
            with translating(v):
                self.set_initial_value(v)
        env = Environment({}, self.start.__getitem__)
        for i, formula in enumerate(self.initially(), start=1):
            with translating(formula):
                condition, truth = has_value(formula, env, self.e), self.e.truth(formula, env)
            if condition.op != "true":
                name = f"initial condition {i} is defined"
                self.add(Obligation(name, "defined", formula.span, condition, self.initial, initial=True))
            self.initial += (
                Assumption(f"initial condition {i}", truth, "" if condition.op == "true" else DEFINEDNESS),
            )
        self.initial = tuple(f for f in self.initial if f.formula.op != "true")
        self.add_ghost_start(env)
        for v in (
            v for v in self.spec.variables if sent_sets_covering(self.spec, v) and range_of(v.name) not in self.refused
        ):
            with translating(v):
                name, goal = f"the initial messages of {v.name} were sent", were_sent(self.e, v, env)
            self.add(Obligation(name, "range", v.span, goal, self.initial, about=range_of(v.name), initial=True))

    def initially(self) -> tuple[ir.Expr, ...]:
        """The formulas about initial states. One about a ghost variable that is left out may have no solution."""
        ghosts = {v.name for v in self.spec.variables if v.kind == "ghost" and v.initial is None and not self.has(v)}
        return tuple(
            f for f in self.spec.initially if self.has(f) and ghosts.isdisjoint(self.e.analysis.variables_read(f))
        )

    def add_ghost_start(self, env: Environment) -> None:
        """Add the obligations that the facts about the ghost variables exclude no initial state of the protocol."""
        variables = tuple(filter(self.has, self.spec.variables))
        start = ghost_start(replace(self.spec, variables=variables, initially=self.initially()))
        if not start.conditions:
            return
        chosen = (v for v in start.protocol.variables if v.initial is None)
        facts = [Assumption(range_of(v.name), self.e.signature.well_typed(v.type, self.state[v.name])) for v in chosen]
        for i, formula in enumerate(start.protocol.initially, start=1):
            facts.append(Assumption(f"initial condition {i}", self.e.truth(formula, env)))
        for ghost, condition in start.conditions:
            with translating(ghost):
                goal = self.e.truth(condition, env)
            name = f"{ghost.name} has an initial value"
            self.add(Obligation(name, "defined", ghost.span, goal, tuple(facts), initial=True))

    def set_initial_value(self, v: ir.VariableDecl) -> None:
        if v.initial is None:
            self.initial += (Assumption(range_of(v.name), self.e.signature.well_typed(v.type, self.state[v.name])),)
            return
        condition = has_value(v.initial, self.here, self.e)
        self.start[v.name] = self.e.value(v.initial, self.here)
        if condition.op != "true":
            self.add(Obligation(f"{v.name} initially defined", "defined", v.span, condition, initial=True))
        if has_range(v.type, self.e.signature):
            inside = self.e.fits(v, self.start[v.name])
            name = f"{v.name} initially in range"
            self.add(Obligation(name, "range", v.span, inside, about=range_of(v.name), initial=True))

    def add_initial_obligations(self) -> None:
        env = Environment({}, self.start.__getitem__)
        for p in filter(self.wanted, self.properties):
            for i, clause in enumerate(p.clauses if self.is_inductive(p) or p.name in self.starts else ()):
                with translating(p), placed(clause.span):
                    goal = self.e.truth(clause, env)
                name = clause_name(p, i) + ("" if p.name in self.starts else " initially")
                self.add(Obligation(name, "initially", clause.span, goal, self.initial, (), p.name, i, initial=True))
            for i, clause in enumerate(p.clauses):
                if (p.name, i) in self.partial or (p.name in self.starts and not self.e.analysis.is_total(clause)):
                    self.add_defined(p, i, "initially", env, self.initial, ())

    def add_step_obligations(self, step: Transition) -> None:
        path = step.path
        where = path.action + (f" [{path.label}]" if path.label else "")
        givens = (*self.ranges, *step.guards)
        proofs = {p.name: p for by in (ir.EVERY_STEP, path.action) for p in self.spec.step_proofs if p.action == by}
        if not self.has(path):  # its parameters have no values, which hints could use
            proofs = {name: replace(proof, hints=ir.Hints()) for name, proof in proofs.items()}
        named = [name for p, _ in self.guide.asserted(step) if p.name in proofs for name in proofs[p.name].premises]
        known = self.offering(self.invariants, *named) if self.explicit.intersection(named) else self.offered
        for c in step.checks:
            name, facts = f"{where}: {c.text}", (*self.ranges, *c.facts)
            self.add(
                Obligation(name, c.kind, c.span, c.formula, facts, self.with_defined(known, c), c.owner, path=path)
            )
        givens += step.conditions
        asserted: list[Assumption] = []
        for p, condition in self.guide.asserted(step):
            with translating(p), placed(condition.span):
                asserted.append(self.guide.assertion(p, condition, step))
        order = [fact.source for fact in asserted]
        for p in filter(self.wanted, self.properties):
            if p.kind == "step" or self.is_inductive(p):
                earlier = asserted[: order.index(p.name)] if p.name in order else asserted
                self.add_preservation(p, step, where, (*givens, *earlier), proofs.get(p.name))
            self.add_definedness(p, step, where, givens)

    def with_defined(self, known: tuple[Assumption, ...], check: Condition) -> tuple[Assumption, ...]:
        """The clauses, and that they are defined if they share a `max`, `min` or `choose` with the condition."""
        own = _selections(check.formula)
        partial = filter(None, (self.partial.get((fact.source, fact.clause)) for fact in known)) if own else ()
        return known + tuple(fact for fact in partial if own & _selections(fact.formula))

    def add_preservation(
        self, p: ir.Property, step: Transition, where: str, givens: tuple[Assumption, ...], proof: ir.Proof | None
    ) -> None:
        """Add the obligations that a step preserves a property, or satisfies it."""
        path, start = step.path, tuple(self.starts & {initial_property_name(p.name)})
        known = self.invariants if proof else self.offering(self.invariants, p.name) if p.explicit else self.offered
        if start:
            known += self.offering(self.afterwards(step))
        env = Environment({}, step.after.state, self.here.state if p.kind == "step" else None)
        condition = next((update.value for update in path.updates if update.variable == p.asserted), None)
        for i, clause in enumerate(p.clauses):
            goal = ClauseGoal(p, i, condition or clause, env if condition is None else step.inside, step)
            untouched = self.is_untouched(p, clause, path)
            with translating(p), placed(clause.span):
                formula = t.TRUE if untouched else self.e.truth(goal.formula, goal.env)
            o = Obligation(
                f"{clause_name(p, i)} by {where}", "step" if p.kind == "step" else "kept", clause.span, formula,
                givens, known, p.name, i, path, "frame" if untouched else "", rests_on=start,
            )  # fmt: skip
            if proof is None:
                self.add(o)
            else:
                self.add_named(o, proof, goal)

    def afterwards(self, step: Transition) -> Iterable[Assumption]:
        """The invariants in the state after a step, for the proof that the step is one of an abstract spec.

        Those that follow from a refinement are only known there once this is proved. Lemmas are left out to
        keep the query small.
        """
        premises = {proof.name: proof.premises for proof in self.spec.proofs}

        def is_inherited(name: str) -> bool:
            return name in self.inherited or any(map(is_inherited, premises.get(name, ())))

        for p in self.stated:
            if p.kind == "invariant" and not is_inherited(p.name):
                for i, clause in enumerate(p.clauses):
                    if not step.path.writes.isdisjoint(self.reads[id(clause)]):
                        with translating(p), placed(clause.span):
                            formula = self.e.truth(clause, step.after)
                        yield Assumption(f"{clause_name(p, i)} afterwards", formula, p.name, Basis.NEXT, i)

    def add_derivations(self) -> None:
        by_name = {p.name: p for p in self.stated}
        for proof in self.spec.proofs:
            p = by_name.get(proof.name)
            if p is None:
                continue
            for i in range(len(p.clauses)):
                goal = next(f.formula for f in self.invariants if f.name == clause_name(p, i))
                name = f"{clause_name(p, i)} from {', '.join(proof.premises) or 'no premises'}"
                o = Obligation(name, "derived", proof.span, goal, self.ranges, self.invariants, p.name, i)
                self.add_named(o, proof, ClauseGoal(p, i, p.clauses[i], self.here))

    def find_partial_clauses(self) -> None:
        """Find the clauses that can be undefined. Each other one needs a single obligation, which is trivial."""
        for p in self.stated:
            for i, clause in enumerate(p.clauses if self.wanted(p) else ()):
                if not self.e.analysis.is_total(clause):
                    with translating(p), placed(clause.span):
                        condition = has_value(clause, self.here, self.e)
                    name = f"{clause_name(p, i)} is defined"
                    if condition.op == "true":
                        self.add(Obligation(name, "defined", clause.span, condition, about=p.name, clause=i))
                    else:
                        self.partial[p.name, i] = Assumption(name, condition, p.name, Basis.CURRENT, i)

    def add_definedness(self, p: ir.Property, step: Transition, where: str, givens: tuple[Assumption, ...]) -> None:
        """Add the obligations that a step keeps the clauses of a property defined, however their truth is proved."""
        env = Environment({}, step.after.state, self.here.state if p.kind == "step" else None)
        for i, clause in enumerate(p.clauses):
            before = self.partial.get((p.name, i))
            if before is not None or (p.kind == "step" and not self.e.analysis.is_total(clause)):
                proofs = (each for each in (*self.spec.proofs, *self.spec.step_proofs) if each.name == p.name)
                named = self.explicit & {p.name, *(name for each in proofs for name in each.premises)}
                known = self.offering(self.invariants, *named) if named else self.offered
                self.add_defined(p, i, f"after {where}", env, (*givens, *filter(None, [before])), known, step.path)

    def add_defined(
        self,
        p: ir.Property,
        i: int,
        when: str,
        env: Environment,
        givens: tuple[Assumption, ...],
        known: tuple[Assumption, ...],
        path: Path | None = None,
    ) -> None:
        """Add the obligation that a clause is defined after a path, or else initially."""
        clause, name = p.clauses[i], f"{clause_name(p, i)} is defined {when}"
        untouched = path is not None and self.is_untouched(p, clause, path)
        with translating(p), placed(clause.span):
            goal = t.TRUE if untouched else has_value(clause, env, self.e)
        o = Obligation(name, "defined", clause.span, goal, givens, known, p.name, i, path, initial=path is None)
        self.add(replace(o, decided="frame") if untouched else o)

    def is_untouched(self, p: ir.Property, clause: ir.Expr, path: Path) -> bool:
        return p.kind != "step" and path.writes.isdisjoint(self.reads[id(clause)])

    def add_without_solver(self) -> None:
        """Add an obligation for each inherited invariant, which holds if its refinement does, and for each refusal."""
        for p in self.stated:
            if p.name in self.inherited and p.name not in self.derived:
                by = self.inherited[p.name]
                o = Obligation(f"{p.name} by {by}", "inherited", p.span, t.FALSE, about=p.name, decided="refinement")
                self.found.append(replace(o, rests_on=(by, initial_property_name(by))))
        for name, refusal in self.refused.items():
            self.found.append(Obligation(name, "refused", refusal.why.span or self.spec.span, t.FALSE, about=name))


def _selections(formula: Term) -> set[t.Selection]:
    return {x.name.selection for x in t.subterms(formula) if isinstance(x.name, t.Choice) and x.name.selection.rank}


def whole_kinds(spec: ir.Spec) -> Iterable[ty.Type]:
    """The types of sets, maps and sequences inside messages or sets. Proofs represent their values by elements."""
    fields = [t_ for m in spec.messages for _, t_ in m.layout]
    fields += [v.type.item for v in spec.variables if isinstance(v.type, ty.Set)]
    while fields:
        type_ = fields.pop()
        if isinstance(type_, ty.Set | ty.Map | ty.Seq):
            yield type_
        else:
            fields += ty.component_types(type_, spec)
