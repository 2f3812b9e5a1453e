"""Proof obligations of a spec for every size. An obligation is a goal and the facts that may be used to prove it.

Goals and facts are formulas over one symbolic state. This module does not call a solver.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from collections.abc import Set as AbstractSet
from contextlib import nullcontext
from dataclasses import field, replace
from functools import cached_property, partial
from pathlib import Path as Directory
from typing import Literal

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis, has_assertions
from quorate.language.analyses.ghost_start import ghost_start
from quorate.language.analyses.transit import sent_sets_covering
from quorate.language.canonical import canonical_form
from quorate.language.control_paths import Path, control_paths_of
from quorate.language.refinement.names import initial_property_name, name_in_refinement
from quorate.language.traverse import walk_parts
from quorate.prove.counting.small_sorts import small_sort_axioms
from quorate.prove.counting.thresholds import Threshold
from quorate.prove.logic import terms as t
from quorate.prove.logic.definedness import has_value_condition
from quorate.prove.logic.environment import Environment
from quorate.prove.logic.evaluate import SymbolicEvaluator, range_ends
from quorate.prove.logic.symbols import SpecVariable, Vocabulary
from quorate.prove.logic.terms import Term
from quorate.prove.logic.values import NotInLogic, RangeEnds, SymbolicValue, has_range
from quorate.prove.planning.assumptions import Assumption, Basis
from quorate.prove.planning.cached_goals import CachedGoals
from quorate.prove.planning.constraints import Constraints
from quorate.prove.planning.known_start import is_step_known
from quorate.prove.planning.network import law_of_outbox, laws_of_queues, messages_were_sent_formula
from quorate.prove.planning.proof_hints import ClauseGoal, HintApplier
from quorate.prove.planning.quorums import compared_quorums, quorum_extensionality_axiom, quorum_intersection_axioms
from quorate.prove.planning.refusals import (
    Refusal,
    SpecPart,
    attribute_refusal_to,
    explain_refusal,
    find_unprovable_subjects,
    translate_all,
)
from quorate.prove.planning.transitions import (
    DEFINEDNESS,
    DEFINEDNESS_IN_VERDICTS,
    Condition,
    ObligationKind,
    Prefixes,
    Transition,
    clause_name,
    locate_errors_at,
    range_subject,
    translate_transition,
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

    `fair_step`: the step that it shows to stay helpful.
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
    fair_step: str = ""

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

    @cached_property
    def integer_literals(self) -> set[int]:
        spec, literals = self.spec, set[int]()
        for part in walk_parts((spec.variables, spec.actions, spec.procedures, spec.definitions, spec.properties)):
            match part:
                case ir.Const(value, type=ty.Int()):
                    literals.add(int(value))
                case ir.Binary("-", ir.Const(0), ir.Const(value)):  # a negative literal
                    literals.add(-int(value))
        return literals


def invariants_and_lemmas(spec: ir.Spec) -> tuple[ir.Property, ...]:
    return tuple(p for p in spec.properties if p.kind in ("invariant", "lemma"))


def plan_obligations(
    spec: ir.Spec,
    inherited: AbstractSet[str] = frozenset(),
    refusals: Sequence[Refusal] = (),
    wanted: Callable[[ir.Property], bool] = lambda _: True,
    steps: TranslatedSteps | None = None,
) -> ProofPlan:
    """Return the safety obligations of a spec whose network has the form that proofs use.

    `prove.spec_for_every_size` gives that form. The `inherited` invariants are proved in an abstract spec. The parts in
    `refusals` are left out. Only the `wanted` properties need their obligations. The `steps` of the spec may be known
    from another plan. Raises SpecError with Q0901 (no property to prove) or Q0902 (an unsupported construct in another
    part).
    """
    if (
        not invariants_and_lemmas(spec)
        and not any(p.kind in ("step", "liveness") for p in spec.claims)
        and not has_assertions(spec)
    ):
        hint = "add an `invariant`, a `lemma`, a `step` property or a `liveness` property"
        raise SpecError([Diagnostic("Q0901", "the spec has no property to prove", spec.span, hint)])
    steps = steps or TranslatedSteps(spec)
    # The translation of a module defines maps by other maps, where a spec has statements.
    with steps.evaluator.signature.sharing_results() if spec.source.is_for_proof else nullcontext():
        return _Planner(spec, steps, inherited, refusals, wanted).build_plan()


def number_repeated_labels(plan: ProofPlan) -> ProofPlan:
    """Return the plan with a number after each repeated label, so that a reader can tell the obligations apart."""
    seen: Counter[str] = Counter()

    def labelled(o: Obligation) -> Obligation:
        seen[o.name] += 1
        return o if seen[o.name] == 1 else replace(o, name=f"{o.name} #{seen[o.name]}")

    return replace(plan, obligations=tuple(map(labelled, plan.obligations)))


class TranslatedSteps:
    """The symbolic state and the transitions of a spec, each translated on first use.

    Plans can share them if their specs differ only in their `proofs`. `kept_ends` has the variables whose ranges lack
    an end. The goals are kept in the directory `cache`, if there is one.
    """

    def __init__(
        self, spec: ir.Spec, kept_ends: Mapping[str, RangeEnds] | None = None, cache: Directory | None = None
    ) -> None:
        self.spec, self._kept_ends, self._cache = spec, kept_ends, cache
        self.forms: dict[int, tuple[SpecPart, object]] = {}
        """The canonical forms of parts, by their identity. It keeps them alive."""
        self._prefixes: Prefixes = {}
        self._transitions: dict[int, Transition] = {}

    @cached_property
    def evaluator(self) -> SymbolicEvaluator:
        return SymbolicEvaluator(self.spec, self._kept_ends)

    @cached_property
    def state(self) -> Mapping[str, SymbolicValue]:
        state: dict[str, SymbolicValue] = {}
        for v in self.spec.variables:
            with locate_errors_at(v.span):
                state[v.name] = self.evaluator.signature.unknown_value(v.type, SpecVariable(v.name))
        return state | {p.asserted: t.TRUE for p in self.spec.properties if p.asserted}  # only their lemmas read them

    @cached_property
    def extensionality_axioms(self) -> tuple[Assumption, ...]:
        signature = self.evaluator.signature
        for kind in nested_collection_types(self.spec):
            signature.sort(kind)
        return tuple(Assumption(f"equal {name}", formula) for name, formula in signature.extensionality_axioms())

    @cached_property
    def paths(self) -> tuple[Path, ...]:
        return tuple(path for action in self.spec.actions for path in control_paths_of(self.spec, action))

    @cached_property
    def goals(self) -> CachedGoals | None:
        return CachedGoals(self._cache, self.evaluator.signature, self.paths) if self._cache else None

    def translate_path(self, path: Path) -> Transition:
        """Return the transition for one of the `paths`."""
        if id(path) not in self._transitions:
            self._transitions[id(path)] = self._translate(path)
        return self._transitions[id(path)]

    def _translate(self, path: Path) -> Transition:
        return translate_transition(self.evaluator, path, self.state, None, self._prefixes)


class _Planner:
    """Collects the facts and the safety obligations of one spec."""

    def __init__(
        self,
        spec: ir.Spec,
        steps: TranslatedSteps,
        inherited: AbstractSet[str],
        refusals: Sequence[Refusal],
        wanted: Callable[[ir.Property], bool],
    ) -> None:
        self.spec = spec
        self.steps = steps
        self.e = steps.evaluator
        self.wanted = wanted
        self.left_out = {refusal.form for refusal in refusals}
        self.actions_left_out = {refusal.part.action for refusal in refusals if isinstance(refusal.part, Path)}
        self.forms = steps.forms
        self.refused = find_unprovable_subjects(Analysis(spec) if refusals else self.e.analysis, refusals)
        self.initial_only = {
            initial_property_name(r.name) for r in spec.refinements
        }  # they only have to be true initially
        self.inherited = {
            name: r.name
            for r in spec.refinements
            for name in (name_in_refinement(r.name, invariant) for invariant in r.inherited)
            if name in inherited
        }
        self.derived = {p.name for p in spec.proofs} - self.initial_only
        self.properties = [p for p in spec.properties if p.kind != "assume" and p.name not in self.refused]
        self.state_properties = [
            p for p in self.properties if p.kind in ("invariant", "lemma") and p.name not in self.initial_only
        ]
        self.state = steps.state
        self.explicit = {p.name for p in spec.properties if p.explicit}
        self.hint_applier = HintApplier(self.e, self.state, self.refused.keys())
        self.pre_state_env = Environment({}, self.state.__getitem__)
        self.obligations: list[Obligation] = []
        self.axioms_by_property: dict[str, tuple[Assumption, ...]] = {}
        """The axioms that only the obligations of one property get."""
        self.partial: dict[tuple[str, int], Assumption] = {}
        """For each clause that some state leaves undefined: the fact that it is defined."""
        self.unknown_steps = {action.qualified for action in spec.actions if not is_step_known(spec, action)}
        self.reads = {
            id(clause): self.e.analysis.variables_read(clause) for p in spec.properties for clause in p.clauses
        }

    def build_plan(self) -> ProofPlan:
        objects = self.steps.extensionality_axioms
        self.axioms = (
            *quorum_intersection_axioms(self.spec, self.e.signature),
            *self.size_axioms(),
            *self.constant_range_axioms(),
        )
        self.add_assumptions()
        self.axioms += objects
        self.add_quorum_extensionality()
        self.add_range_end_obligations()
        self.ranges = tuple(self.range_facts())
        self.invariants = tuple(self.invariant_facts())
        self.offered = self.drop_explicit_lemmas(self.invariants) if self.explicit else self.invariants
        steps = translate_all(self.steps.paths, self.translate_path)
        self.set_initial_state()
        self.find_partial_clauses()
        self.add_initial_obligations()
        for step in steps:
            self.add_step_obligations(step)
        self.add_derivations()
        self.add_inherited_and_refused()
        if self.steps.goals:
            self.steps.goals.save()
        return ProofPlan(
            spec=self.spec,
            vocabulary=self.e.vocabulary(),
            axioms=self.axioms,
            obligations=tuple(self.obligations),
            transitions=tuple(step for step in steps if self.includes(step.path)),
            initial=self.initial,
            invariants=self.invariants,
            offered=self.offered,
            ranges=self.ranges,
            evaluator=self.e,
            state=self.state,
            start=self.start,
            refused={name: explain_refusal(name, refusal) for name, refusal in self.refused.items()},
            left_out=tuple(step.path for step in steps if not self.includes(step.path)),
        )

    def includes(self, part: SpecPart) -> bool:
        """Whether the part is in the plan, and not left out because of a refusal."""
        if isinstance(part, Path) and part.action not in self.actions_left_out:
            return True
        if self.left_out and id(part) not in self.forms:
            self.forms[id(part)] = part, canonical_form(part)
        return not self.left_out or self.forms[id(part)][1] not in self.left_out

    def translate_path(self, path: Path) -> Transition:
        """Return the transition of a path. One that is left out changes nothing that the remaining properties read."""
        if not self.includes(path):
            return Transition(
                path, (), replace(self.pre_state_env, before=self.pre_state_env.state), (), self.pre_state_env
            )
        with attribute_refusal_to(path):
            if path.action in self.unknown_steps:
                raise NotInLogic("proofs do not know exactly which messages are in transit")
            return self.steps.translate_path(path)

    # --- facts

    def add_quorum_extensionality(self) -> None:
        """Add extensionality where quorums are compared. A property that is never a premise needs it only itself."""
        spec, signature = self.spec, self.e.signature
        alone = {p.name: p for p in spec.properties if p.kind == "step" or p.name in self.initial_only}
        rest = replace(spec, properties=tuple(p for p in spec.properties if p.name not in alone), refinements=())
        shared = compared_quorums(spec, rest)
        self.axioms += tuple(quorum_extensionality_axiom(q, signature) for q in shared)
        for name, p in alone.items():
            families = (q for q in compared_quorums(spec, p) if q not in shared)
            self.axioms_by_property[name] = tuple(quorum_extensionality_axiom(q, signature) for q in families)

    def size_axioms(self) -> Iterable[Assumption]:
        """Yield the axioms that each type whose size the spec mentions has an element. An enum's size is known."""
        for type_ in dict.fromkeys(part.of for part in walk_parts(self.spec) if isinstance(part, ir.SizeOf)):
            size = t.built_in("size", self.e.signature.sort(type_))
            cases = [len(enum.values) for enum in self.spec.enums if ty.Enum(enum.name) == type_]
            cases += [nodes for name, nodes in self.spec.fixed_sizes.items() if ty.Sort(name) == type_]
            axiom = t.eq(size, t.integer(cases[0])) if cases else t.le(t.integer(1), size)
            yield Assumption(f"size of {ty.show(type_)}", axiom)
        yield from small_sort_axioms(self.e.analysis)

    def constant_range_axioms(self) -> Iterable[Assumption]:
        for c in self.spec.constants:
            with locate_errors_at(c.span):
                formula = self.e.signature.within_ranges_formula(c.type, self.e.constants[c.name])
            if formula.op != "true":
                yield Assumption(f"range of {c.name}", formula)

    def add_assumptions(self) -> None:
        """Add each assumption as an axiom for later ones. It must be defined if the earlier ones hold."""
        for p in self.spec.properties:
            for i, clause in enumerate(p.clauses if p.kind == "assume" and self.includes(p) else ()):
                with attribute_refusal_to(p), locate_errors_at(clause.span):
                    fact = Assumption(clause_name(p, i), self.e.truth(clause, self.pre_state_env))
                    condition = has_value_condition(clause, self.pre_state_env, self.e)
                if condition.op != "true":
                    name = f"{fact.name} is defined"
                    self.add_obligation(Obligation(name, "defined", clause.span, condition, about=p.name, clause=i))
                    fact = replace(fact, source=p.name, basis=Basis.ASSUMED, clause=i)
                self.axioms += (fact,)

    def add_range_end_obligations(self) -> None:
        """Add the obligations that the ends of all ranges are defined. An instance needs them for its types."""
        for end in range_ends(self.spec):
            if not self.e.analysis.is_total(end):
                with locate_errors_at(end.span):
                    condition = has_value_condition(end, self.pre_state_env, self.e)
                name = f"the range in line {end.span.line} is defined"
                self.add_obligation(Obligation(name, "defined", end.span, condition, initial=True))

    def invariant_facts(self) -> Iterable[Assumption]:
        """Yield each clause of the invariants and lemmas as a fact about the state before a step."""
        for p in self.state_properties:
            for i, clause in enumerate(p.clauses):
                with attribute_refusal_to(p), locate_errors_at(clause.span):
                    formula = self.e.truth(clause, self.pre_state_env)
                yield Assumption(clause_name(p, i), formula, p.name, Basis.CURRENT, i)

    def drop_explicit_lemmas(self, facts: Iterable[Assumption], *named: str) -> tuple[Assumption, ...]:
        """Return the facts without those of explicit lemmas that are not named."""
        return tuple(f for f in facts if f.source not in self.explicit or f.source in named)

    def range_facts(self) -> Iterable[Assumption]:
        """Yield, for each variable, the fact that it is within its ranges and satisfies the laws of the network."""
        for v in self.spec.variables:
            if range_subject(v.name) not in self.refused:
                with attribute_refusal_to(v):
                    signature, value = self.e.signature, self.state[v.name]
                    network = (
                        laws_of_queues(signature, v.type, value),
                        law_of_outbox(self.e, v, self.pre_state_env),
                        messages_were_sent_formula(self.e, v, self.pre_state_env),
                    )
                    formula = t.and_(self.e.in_range_formula(v, value), *network)
                if formula.op != "true":
                    yield Assumption(range_subject(v.name), formula, range_subject(v.name), Basis.RANGE)

    # --- obligations

    def add_obligation(self, o: Obligation) -> None:
        """Add an obligation, with the axioms."""
        axioms = (*self.axioms, *self.axioms_by_property.get(o.about, ()))
        givens = (*axioms, *(fact for fact in o.givens if fact.formula.op != "true"))
        decided = o.decided or ("form" if o.goal.op == "true" else "")
        self.obligations.append(replace(o, givens=givens, decided=decided))

    def add_obligation_with_proof(self, o: Obligation, proof: ir.Proof, goal: ClauseGoal) -> None:
        """Add an obligation that has a `proof`, in the form that its hints ask for. Its goal is `o.goal`."""
        self.add_obligation(
            replace(o, named=True, hypotheses=tuple(f for f in o.hypotheses if f.source in proof.premises))
        )
        plain = self.obligations[-1]
        with attribute_refusal_to(goal.of), locate_errors_at(proof.span):
            guided = (
                None if plain.decided else self.hint_applier.apply_hints(proof, goal, plain.givens, plain.hypotheses)
            )
        if guided is not None:
            self.obligations[-1] = replace(
                plain, goal=guided.goal, givens=guided.givens, hypotheses=guided.hypotheses, folded=guided.folded,
                unguided=plain,
            )  # fmt: skip

    def is_inductive(self, p: ir.Property) -> bool:
        """Whether the property is an invariant or lemma that must be true initially, and preserved by each step."""
        name = p.name
        return p.kind in ("invariant", "lemma") and not (
            name in self.derived or name in self.inherited or name in self.initial_only
        )

    def set_initial_state(self) -> None:
        """Set the values and the facts of an initial state, and add the obligations that they are defined."""
        self.start = dict(self.state)
        self.initial: tuple[Assumption, ...] = ()
        for v in filter(self.includes, self.spec.variables):
            with attribute_refusal_to(v):
                self.set_initial_value(v)
        env = Environment({}, self.start.__getitem__)
        for i, formula in enumerate(self.initial_conditions(), start=1):
            with attribute_refusal_to(formula):
                condition = has_value_condition(formula, env, self.e)
                truth = self.e.truth(formula, env)
            if condition.op != "true":
                name = f"initial condition {i} is defined"
                self.add_obligation(Obligation(name, "defined", formula.span, condition, self.initial, initial=True))
            self.initial += (
                Assumption(f"initial condition {i}", truth, "" if condition.op == "true" else DEFINEDNESS),
            )
        self.initial = tuple(f for f in self.initial if f.formula.op != "true")
        self.add_ghost_start_obligations(env)
        for v in (
            v
            for v in self.spec.variables
            if sent_sets_covering(self.spec, v) and range_subject(v.name) not in self.refused
        ):
            with attribute_refusal_to(v):
                name = f"the initial messages of {v.name} were sent"
                goal = messages_were_sent_formula(self.e, v, env)
            self.add_obligation(
                Obligation(name, "range", v.span, goal, self.initial, about=range_subject(v.name), initial=True)
            )

    def initial_conditions(self) -> tuple[ir.Expr, ...]:
        """Return the formulas about initial states that the plan includes.

        One about a ghost variable that is left out may have no solution, so it is left out too.
        """
        ghosts = {
            v.name for v in self.spec.variables if v.kind == "ghost" and v.initial is None and not self.includes(v)
        }
        return tuple(
            f for f in self.spec.initially if self.includes(f) and ghosts.isdisjoint(self.e.analysis.variables_read(f))
        )

    def add_ghost_start_obligations(self, env: Environment) -> None:
        """Add the obligations that the facts about the ghost variables exclude no initial state of the protocol."""
        variables = tuple(filter(self.includes, self.spec.variables))
        start = ghost_start(replace(self.spec, variables=variables, initially=self.initial_conditions()))
        if not start.conditions:
            return
        chosen = (v for v in start.protocol.variables if v.initial is None)
        facts = [
            Assumption(range_subject(v.name), self.e.signature.within_ranges_formula(v.type, self.state[v.name]))
            for v in chosen
        ]
        for i, formula in enumerate(start.protocol.initially, start=1):
            facts.append(Assumption(f"initial condition {i}", self.e.truth(formula, env)))
        for ghost, condition in start.conditions:
            with attribute_refusal_to(ghost):
                goal = self.e.truth(condition, env)
            name = f"{ghost.name} has an initial value"
            self.add_obligation(Obligation(name, "defined", ghost.span, goal, tuple(facts), initial=True))

    def set_initial_value(self, v: ir.VariableDecl) -> None:
        """Set a variable's initial value, and add the obligations that it is defined and in range."""
        if v.initial is None:
            self.initial += (
                Assumption(range_subject(v.name), self.e.signature.within_ranges_formula(v.type, self.state[v.name])),
            )
            return
        condition = has_value_condition(v.initial, self.pre_state_env, self.e)
        self.start[v.name] = self.e.value(v.initial, self.pre_state_env)
        if condition.op != "true":
            self.add_obligation(Obligation(f"{v.name} initially defined", "defined", v.span, condition, initial=True))
        if has_range(v.type, self.e.signature):
            inside = self.e.in_range_formula(v, self.start[v.name])
            name = f"{v.name} initially in range"
            self.add_obligation(Obligation(name, "range", v.span, inside, about=range_subject(v.name), initial=True))

    def add_initial_obligations(self) -> None:
        env = Environment({}, self.start.__getitem__)
        for p in filter(self.wanted, self.properties):
            for i, clause in enumerate(p.clauses if self.is_inductive(p) or p.name in self.initial_only else ()):
                with attribute_refusal_to(p), locate_errors_at(clause.span):
                    goal = self.e.truth(clause, env)
                name = clause_name(p, i) + ("" if p.name in self.initial_only else " initially")
                self.add_obligation(
                    Obligation(name, "initially", clause.span, goal, self.initial, (), p.name, i, initial=True)
                )
            for i, clause in enumerate(p.clauses):
                if (p.name, i) in self.partial or (
                    p.name in self.initial_only and not self.e.analysis.is_total(clause)
                ):
                    self.add_clause_definedness(p, i, "initially", env, self.initial, ())

    def add_step_obligations(self, step: Transition) -> None:
        path = step.path
        where = path.action + (f" [{path.label}]" if path.label else "")
        givens = (*self.ranges, *step.guards)
        proofs = {p.name: p for by in (ir.EVERY_STEP, path.action) for p in self.spec.step_proofs if p.action == by}
        if not self.includes(path):  # its parameters have no values, which hints could use
            proofs = {name: replace(proof, hints=ir.Hints()) for name, proof in proofs.items()}
        named = [
            name
            for p, _ in self.hint_applier.assertions_in(step)
            if p.name in proofs
            for name in proofs[p.name].premises
        ]
        hypotheses = (
            self.drop_explicit_lemmas(self.invariants, *named) if self.explicit.intersection(named) else self.offered
        )
        for c in step.checks:
            name = f"{where}: {c.text}"
            facts = (*self.ranges, *c.facts)
            self.add_obligation(
                Obligation(
                    name,
                    c.kind,
                    c.span,
                    c.formula,
                    facts,
                    self.with_definedness_facts(hypotheses, c),
                    c.owner,
                    path=path,
                )
            )
        givens += step.conditions
        asserted: list[Assumption] = []
        for p, condition in self.hint_applier.assertions_in(step):
            with attribute_refusal_to(p), locate_errors_at(condition.span):
                asserted.append(self.hint_applier.assertion_fact(p, condition, step))
        order = [fact.source for fact in asserted]
        for p in filter(self.wanted, self.properties):
            if p.kind == "step" or self.is_inductive(p):
                earlier = asserted[: order.index(p.name)] if p.name in order else asserted
                self.add_preservation(p, step, where, (*givens, *earlier), proofs.get(p.name))
            self.add_definedness_after_step(p, step, where, givens)

    def with_definedness_facts(self, hypotheses: tuple[Assumption, ...], check: Condition) -> tuple[Assumption, ...]:
        """Return the clauses, and that they are defined if they share a `max`, `min` or `choose` with the check."""
        selections = _ranked_selections(check.formula)
        partial = (
            filter(None, (self.partial.get((fact.source, fact.clause)) for fact in hypotheses)) if selections else ()
        )
        return hypotheses + tuple(fact for fact in partial if selections & _ranked_selections(fact.formula))

    def add_preservation(
        self, p: ir.Property, step: Transition, where: str, givens: tuple[Assumption, ...], proof: ir.Proof | None
    ) -> None:
        """Add the obligations that a step preserves a property, or satisfies it."""
        path, start = step.path, tuple(self.initial_only & {initial_property_name(p.name)})
        hypotheses = (
            self.invariants
            if proof
            else self.drop_explicit_lemmas(self.invariants, p.name)
            if p.explicit
            else self.offered
        )
        if start:
            hypotheses += self.drop_explicit_lemmas(self.post_state_invariants(step))
        env = Environment({}, step.after.state, self.pre_state_env.state if p.kind == "step" else None)
        condition = next((update.value for update in path.updates if update.variable == p.asserted), None)
        for i, clause in enumerate(p.clauses):
            goal = ClauseGoal(p, i, condition or clause, env if condition is None else step.inside, step)
            untouched = self.is_untouched(p, clause, path)
            with attribute_refusal_to(p), locate_errors_at(clause.span):
                truth = partial(self.e.truth, goal.formula, goal.env)
                formula = t.TRUE if untouched else self.find_goal("true", p, clause, path, truth)
            o = Obligation(
                f"{clause_name(p, i)} by {where}", "step" if p.kind == "step" else "kept", clause.span, formula,
                givens, hypotheses, p.name, i, path, "frame" if untouched else "", rests_on=start,
            )  # fmt: skip
            if proof is None:
                self.add_obligation(o)
            else:
                self.add_obligation_with_proof(o, proof, goal)

    def post_state_invariants(self, step: Transition) -> Iterable[Assumption]:
        """Yield the invariants in the state after a step, for the proof that it is a step of an abstract spec.

        Those that follow from a refinement are only known there once this is proved. Lemmas are left out to keep the
        query small.
        """
        premises = {proof.name: proof.premises for proof in self.spec.proofs}

        def is_inherited(name: str) -> bool:
            return name in self.inherited or any(map(is_inherited, premises.get(name, ())))

        for p in self.state_properties:
            if p.kind == "invariant" and not is_inherited(p.name):
                for i, clause in enumerate(p.clauses):
                    if not step.path.writes.isdisjoint(self.reads[id(clause)]):
                        with attribute_refusal_to(p), locate_errors_at(clause.span):
                            formula = self.e.truth(clause, step.after)
                        yield Assumption(f"{clause_name(p, i)} afterwards", formula, p.name, Basis.NEXT, i)

    def add_derivations(self) -> None:
        """Add the obligations that each property with a `proof … from` follows from its premises in any state."""
        by_name = {p.name: p for p in self.state_properties}
        for proof in self.spec.proofs:
            p = by_name.get(proof.name)
            if p is None:
                continue
            for i in range(len(p.clauses)):
                goal = next(f.formula for f in self.invariants if f.name == clause_name(p, i))
                name = f"{clause_name(p, i)} from {', '.join(proof.premises) or 'no premises'}"
                o = Obligation(name, "derived", proof.span, goal, self.ranges, self.invariants, p.name, i)
                self.add_obligation_with_proof(o, proof, ClauseGoal(p, i, p.clauses[i], self.pre_state_env))

    def find_partial_clauses(self) -> None:
        """Find the clauses that can be undefined. Each other one needs a single obligation, which is trivial."""
        for p in self.state_properties:
            for i, clause in enumerate(p.clauses if self.wanted(p) else ()):
                if not self.e.analysis.is_total(clause):
                    with attribute_refusal_to(p), locate_errors_at(clause.span):
                        condition = has_value_condition(clause, self.pre_state_env, self.e)
                    name = f"{clause_name(p, i)} is defined"
                    if condition.op == "true":
                        self.add_obligation(Obligation(name, "defined", clause.span, condition, about=p.name, clause=i))
                    else:
                        self.partial[p.name, i] = Assumption(name, condition, p.name, Basis.CURRENT, i)

    def add_definedness_after_step(
        self, p: ir.Property, step: Transition, where: str, givens: tuple[Assumption, ...]
    ) -> None:
        """Add the obligations that a step keeps the clauses of a property defined, however their truth is proved."""
        env = Environment({}, step.after.state, self.pre_state_env.state if p.kind == "step" else None)
        for i, clause in enumerate(p.clauses):
            before = self.partial.get((p.name, i))
            if before is not None or (p.kind == "step" and not self.e.analysis.is_total(clause)):
                proofs = (proof for proof in (*self.spec.proofs, *self.spec.step_proofs) if proof.name == p.name)
                named = self.explicit & {p.name, *(name for proof in proofs for name in proof.premises)}
                hypotheses = self.drop_explicit_lemmas(self.invariants, *named) if named else self.offered
                self.add_clause_definedness(
                    p, i, f"after {where}", env, (*givens, *filter(None, [before])), hypotheses, step.path
                )

    def add_clause_definedness(
        self,
        p: ir.Property,
        i: int,
        when: str,
        env: Environment,
        givens: tuple[Assumption, ...],
        hypotheses: tuple[Assumption, ...],
        path: Path | None = None,
    ) -> None:
        """Add the obligation that a clause is defined after a path, or else initially."""
        clause = p.clauses[i]
        name = f"{clause_name(p, i)} is defined {when}"
        untouched = path is not None and self.is_untouched(p, clause, path)
        with attribute_refusal_to(p), locate_errors_at(clause.span):
            condition = partial(has_value_condition, clause, env, self.e)
            goal = t.TRUE if untouched else self.find_goal("defined", p, clause, path, condition)
        o = Obligation(name, "defined", clause.span, goal, givens, hypotheses, p.name, i, path, initial=path is None)
        self.add_obligation(replace(o, decided="frame") if untouched else o)

    def find_goal(
        self, kind: str, p: ir.Property, clause: ir.Expr, path: Path | None, translate: Callable[[], Term]
    ) -> Term:
        """Return the result of `translate`. It may be cached if it is about the clause after a translated path."""
        if self.steps.goals is None or path is None or p.asserted or not self.includes(path):
            return translate()
        return self.steps.goals.find_goal(kind, clause, path, translate)

    def is_untouched(self, p: ir.Property, clause: ir.Expr, path: Path) -> bool:
        """Whether the clause is about one state, and the path writes nothing that it reads."""
        return p.kind != "step" and path.writes.isdisjoint(self.reads[id(clause)])

    def add_inherited_and_refused(self) -> None:
        """Add an obligation for each inherited invariant, which holds if its refinement does, and for each refusal."""
        for p in self.state_properties:
            if p.name in self.inherited and p.name not in self.derived:
                by = self.inherited[p.name]
                o = Obligation(f"{p.name} by {by}", "inherited", p.span, t.FALSE, about=p.name, decided="refinement")
                self.obligations.append(replace(o, rests_on=(by, initial_property_name(by))))
        for name, refusal in self.refused.items():
            self.obligations.append(
                Obligation(name, "refused", refusal.why.span or self.spec.span, t.FALSE, about=name)
            )


def _ranked_selections(formula: Term) -> set[t.Selection]:
    """Return the `max`, `min` and `choose` selections in a formula."""
    return {x.name.selection for x in t.subterms(formula) if isinstance(x.name, t.Choice) and x.name.selection.rank}


def nested_collection_types(spec: ir.Spec) -> Iterable[ty.Type]:
    """Yield the types of sets, maps and sequences inside messages or sets.

    Proofs represent their values by elements.
    """
    fields = [t_ for m in spec.messages for _, t_ in m.layout]
    fields += [v.type.item for v in spec.variables if isinstance(v.type, ty.Set)]
    while fields:
        type_ = fields.pop()
        if isinstance(type_, ty.Set | ty.Map | ty.Seq):
            yield type_
        else:
            fields += ty.component_types(type_, spec)
