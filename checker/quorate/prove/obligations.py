"""Proof obligations of a spec for every size. An obligation is a goal and the facts that may be used to prove it.

Goals and facts are formulas over one symbolic state. This module does not call a solver.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import field, replace
from typing import Literal

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.control_paths import Path, paths
from quorate.language.traverse import everything
from quorate.prove.logic import terms as t
from quorate.prove.logic.definedness import has_value
from quorate.prove.logic.evaluate import Environment, SymbolicEvaluator
from quorate.prove.logic.symbols import BuiltIn, Stored, Vocabulary
from quorate.prove.logic.terms import Term
from quorate.prove.logic.values import SymbolicValue, has_range
from quorate.prove.transitions import (
    DEFINEDNESS,
    Assumption,
    ObligationKind,
    Transition,
    outside_formulas,
    placed,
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
    decided: Literal["", "frame", "form"] = ""
    named: bool = False
    names: tuple[tuple[ir.Binder, SymbolicValue], ...] = field(default=(), repr=False)

    @property
    def facts(self) -> tuple[Assumption, ...]:
        return (*self.givens, *self.hypotheses)

    @property
    def action(self) -> str:
        """The action whose step it is about; empty if there is none."""
        return self.path.action if self.path else ""


@frozen
class ProofPlan:
    """All obligations of a spec, with the formulas and symbols that they are made of.

    `assumed` has the formulas that liveness properties assume, by the name of the property.
    """

    spec: ir.Spec
    vocabulary: Vocabulary
    axioms: tuple[Assumption, ...]
    obligations: tuple[Obligation, ...]
    transitions: tuple[Transition, ...]
    initial: tuple[Assumption, ...]
    invariants: tuple[Assumption, ...]
    ranges: tuple[Assumption, ...]
    evaluator: SymbolicEvaluator = field(repr=False)
    state: Mapping[str, SymbolicValue] = field(repr=False)
    start: Mapping[str, SymbolicValue] = field(repr=False)
    assumed: tuple[tuple[str, tuple[Assumption, ...]], ...] = ()


def stated(spec: ir.Spec) -> tuple[ir.Property, ...]:
    """The invariants and lemmas of a spec."""
    return tuple(p for p in spec.properties if p.kind in ("invariant", "lemma"))


def plan(spec: ir.Spec) -> ProofPlan:
    """The obligations of a spec whose network has the form that proofs use (`prove.growing`).

    Raises SpecError with Q0901 (no property to prove) or Q0902 (an unsupported construct).
    """
    if not stated(spec) and not any(p.kind in ("step", "liveness") for p in spec.claims):
        hint = "add an `invariant`, a `lemma`, a `step` property or a `liveness` property"
        raise SpecError([Diagnostic("Q0901", "the spec has no property to prove", spec.span, hint)])
    return _Planner(spec).plan()


def numbered(plan: ProofPlan) -> ProofPlan:
    """The plan with a number after each repeated label, so that a reader can tell the obligations apart."""
    seen: Counter[str] = Counter()

    def labelled(o: Obligation) -> Obligation:
        seen[o.name] += 1
        return o if seen[o.name] == 1 else replace(o, name=f"{o.name} #{seen[o.name]}")

    return replace(plan, obligations=tuple(map(labelled, plan.obligations)))


class _Planner:
    def __init__(self, spec: ir.Spec) -> None:
        self.spec = spec
        self.e = SymbolicEvaluator(spec)
        self.state: dict[str, SymbolicValue] = {}
        for v in spec.variables:
            with placed(v.span):
                self.state[v.name] = self.e.signature.symbol(v.type, Stored(v.name))
        for kind in whole_kinds(spec):
            self.e.signature.sort(kind)
        self.here = Environment({}, self.state.__getitem__)
        self.found: list[Obligation] = []
        self.reads = {id(clause): self.e.analysis.reads(clause) for p in spec.properties for clause in p.clauses}

    def plan(self) -> ProofPlan:
        objects = tuple(Assumption(f"equal {name}", formula) for name, formula in self.e.signature.extensionality())
        self.axioms = (*self.quorum_axioms(), *self.sizes(), *self.constant_ranges())
        self.assumptions()
        self.axioms += objects
        self.ranges = tuple(self.range_facts())
        self.invariants = tuple(self.clauses(stated(self.spec), self.here))
        transitions = tuple(
            transition(self.e, path, self.state) for action in self.spec.actions for path in paths(self.spec, action)
        )
        self.initial_obligations()
        for step in transitions:
            self.step_obligations(step)
        self.derivations()
        self.clause_definedness()
        return ProofPlan(
            spec=self.spec,
            vocabulary=self.e.vocabulary(),
            axioms=self.axioms,
            obligations=tuple(self.found),
            transitions=transitions,
            initial=self.initial,
            invariants=self.invariants,
            ranges=self.ranges,
            evaluator=self.e,
            state=self.state,
            start=self.start,
        )

    # --- facts

    def quorum_axioms(self) -> Iterable[Assumption]:
        for family in self.spec.quorums:
            for other in family.meets:
                p, q = self.e.signature.fresh(ty.Quorum(family.name)), self.e.signature.fresh(ty.Quorum(other))
                a = self.e.signature.fresh(self.e.signature.sort(family.of))
                both = t.and_(t.in_quorum(a, p), t.in_quorum(a, q))
                yield Assumption(f"{family.name} meets {other}", t.forall((p, q), t.exists((a,), both)))

    def sizes(self) -> Iterable[Assumption]:
        """Every type whose size the spec mentions has an element."""
        for of in dict.fromkeys(part.of for part in everything(self.spec) if isinstance(part, ir.SizeOf)):
            size = t.built_in("size", self.e.signature.sort(of))
            yield Assumption(f"size of {ty.show(of)}", t.le(t.integer(1), size))

    def constant_ranges(self) -> Iterable[Assumption]:
        for c in self.spec.constants:
            with placed(c.span):
                formula = self.e.signature.well_typed(c.type, self.e.constants[c.name])
            if formula.op != "true":
                yield Assumption(f"range of {c.name}", formula)

    def assumptions(self) -> None:
        """Add each assumption as an axiom for later ones. It must be defined if the earlier ones hold."""
        env = Environment({}, self.here.state)
        for p in self.spec.properties:
            for i, clause in enumerate(p.clauses if p.kind == "assume" else ()):
                with placed(clause.span):
                    fact = Assumption(clause_name(p, i), self.e.truth(clause, env))
                    condition = has_value(clause, env, self.e)
                if condition.op != "true":
                    name = f"{fact.name} is defined"
                    self.add(Obligation(name, "defined", clause.span, condition, about=p.name, clause=i))
                    fact = replace(fact, source=p.name)
                self.axioms += (fact,)

    def clauses(self, properties: Iterable[ir.Property], env: Environment) -> Iterable[Assumption]:
        for p in properties:
            for i, clause in enumerate(p.clauses):
                with placed(clause.span):
                    yield Assumption(clause_name(p, i), self.e.truth(clause, env), p.name)

    def range_facts(self) -> Iterable[Assumption]:
        for v in self.spec.variables:
            formula = self.e.signature.well_typed(v.type, self.state[v.name])
            if formula.op != "true":
                yield Assumption(f"range of {v.name}", formula, f"range of {v.name}")

    # --- obligations

    def add(self, o: Obligation) -> None:
        """Add an obligation, with the axioms."""
        givens = (*self.axioms, *(fact for fact in o.givens if fact.formula.op != "true"))
        decided = o.decided or ("form" if o.goal.op == "true" else "")
        self.found.append(replace(o, givens=givens, decided=decided))

    def initial_obligations(self) -> None:
        start = self.start = dict[str, SymbolicValue]()
        facts: list[Assumption] = []
        nowhere = Environment({}, self.here.state)
        for v in self.spec.variables:
            with placed(v.span):
                if v.initial is None:
                    start[v.name] = self.state[v.name]
                    facts.append(Assumption(f"range of {v.name}", self.e.signature.well_typed(v.type, start[v.name])))
                    continue
                condition = has_value(v.initial, nowhere, self.e)
                start[v.name], witnesses = outside_formulas(self.e, v.initial, nowhere)
                facts += [Assumption("witness", w.definition, DEFINEDNESS) for w in witnesses]
            if condition.op != "true":
                self.add(Obligation(f"{v.name} initially defined", "defined", v.span, condition))
            if has_range(v.type, self.e.signature):
                inside = self.e.signature.well_typed(v.type, start[v.name])
                name = f"{v.name} initially in range"
                self.add(Obligation(name, "range", v.span, inside, about=f"range of {v.name}"))
        self.initial = tuple(f for f in facts if f.formula.op != "true")
        env = Environment({}, start.__getitem__)
        derived = {p.name for p in self.spec.proofs}
        for p in stated(self.spec):
            if p.name in derived:
                continue
            for i, clause in enumerate(p.clauses):
                with placed(clause.span):
                    goal = self.e.truth(clause, env)
                name = f"{clause_name(p, i)} initially"
                self.add(Obligation(name, "initially", clause.span, goal, self.initial, about=p.name, clause=i))

    def step_obligations(self, step: Transition) -> None:
        path = step.path
        where = path.action + (f" [{path.label}]" if path.label else "")
        givens = (*self.ranges, *step.guards)
        for c in step.checks:
            name, facts = f"{where}: {c.text}", (*self.ranges, *c.facts)
            self.add(Obligation(name, c.kind, c.span, c.formula, facts, self.invariants, about=c.owner, path=path))
        # the step is enabled only if these conditions hold, which the obligations above prove
        givens += tuple(Assumption(f"condition {i}", c.formula, c.owner) for i, c in enumerate(step.checks, start=1))
        derived = {p.name for p in self.spec.proofs}
        named = {p.name: p.premises for p in self.spec.step_proofs if p.action == path.action}
        for p in self.spec.properties:
            if p.kind not in ("invariant", "lemma", "step") or p.name in derived:
                continue
            known = self.invariants
            if p.name in named:
                known = tuple(f for f in known if f.source in named[p.name])
            for i, clause in enumerate(p.clauses):
                with placed(clause.span):
                    untouched = p.kind != "step" and path.writes.isdisjoint(self.reads[id(clause)])
                    env = Environment({}, step.after.state, self.here.state if p.kind == "step" else None)
                    goal = t.TRUE if untouched else self.e.truth(clause, env)
                    if p.kind == "step":
                        self.step_definedness(p, i, clause, env, step, where)
                self.add(
                    Obligation(
                        f"{clause_name(p, i)} by {where}", "step" if p.kind == "step" else "kept", clause.span, goal,
                        givens, known, p.name, i, path, "frame" if untouched else "", named=p.name in named,
                    )
                )  # fmt: skip

    def step_definedness(
        self, p: ir.Property, i: int, clause: ir.Expr, env: Environment, step: Transition, where: str
    ) -> None:
        condition = has_value(clause, env, self.e)
        if condition.op != "true":
            name = f"{clause_name(p, i)} is defined after {where}"
            givens = (*self.ranges, *step.guards)
            self.add(Obligation(name, "defined", clause.span, condition, givens, self.invariants, p.name, i, step.path))

    def derivations(self) -> None:
        by_name = {p.name: p for p in stated(self.spec)}
        for proof in self.spec.proofs:
            p = by_name.get(proof.name)
            if p is None:
                continue
            premises = tuple(f for f in self.invariants if f.source in proof.premises)
            for i in range(len(p.clauses)):
                goal = next(f.formula for f in self.invariants if f.name == clause_name(p, i))
                name = f"{clause_name(p, i)} from {', '.join(proof.premises)}"
                self.add(Obligation(name, "derived", proof.span, goal, self.ranges, premises, p.name, i, named=True))

    def clause_definedness(self) -> None:
        """Add the obligations that clauses are defined in every state that satisfies the properties.

        To show that a clause is defined, only earlier clauses may be used, and those whose formula has a fixed meaning
        (see `_is_settled`).
        """
        known = [f for f in self.invariants if _is_settled(f.formula)]
        for p in stated(self.spec):
            for i, clause in enumerate(p.clauses):
                if not self.e.analysis.total(clause):
                    condition = has_value(clause, self.here, self.e)
                    name = f"{clause_name(p, i)} is defined"
                    self.add(Obligation(name, "defined", clause.span, condition, self.ranges, tuple(known), p.name, i))
                known += [f for f in self.invariants if f.name == clause_name(p, i) and f not in known]


def _is_settled(formula: Term) -> bool:
    """Whether the formula has a fixed meaning even where its clause is undefined.

    A formula with a greatest or least element implies that the element exists. The elements beyond the ends of an order
    depend on how the solver represents orders. Other undefined values, such as the value in `none`, are arbitrary but
    fixed.
    """
    return not any(
        x.op == "the" or (isinstance(x.name, BuiltIn) and x.name.kind in ("next", "previous"))
        for x in t.subterms(formula)
    )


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


def clause_name(p: ir.Property, i: int) -> str:
    """`Name`, or `Name.2` for the second of several clauses."""
    return p.name if len(p.clauses) == 1 else f"{p.name}.{i + 1}"
