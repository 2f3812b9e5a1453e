"""Steps of a spec as formulas: the guards of a control path, and the state after it.

The state after a step has no symbols of its own. Its variables are expressions over the state before, so a path needs
no frame axioms for variables that it does not write. Proof obligations and unrolled runs are built from transitions.
"""

from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Literal

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import conjuncts
from quorate.language.control_paths import Bound, Check, Choose, Define, Guard, Item, Path
from quorate.prove.logic.definedness import definedness_conditions
from quorate.prove.logic.environment import Environment
from quorate.prove.logic.evaluate import SymbolicEvaluator
from quorate.prove.logic.symbols import Parameter
from quorate.prove.logic.terms import TRUE, Term
from quorate.prove.logic.values import (
    NotInLogic,
    RangeEnds,
    RecordV,
    SymbolicValue,
    has_range,
    has_sign,
    normalize_union_value,
)
from quorate.prove.planning.assumptions import Assumption, Basis
from quorate.prove.planning.network import messages_were_sent_formula
from quorate.source import Diagnostic, Span, SpecError
from quorate.support.frozen import frozen

DEFINEDNESS = "the definedness of steps"
"""The subject of obligations that show that steps and initial values are defined. No property can have this name."""

DEFINEDNESS_IN_VERDICTS = "definedness"

ObligationKind = Literal[
    "initially", "kept", "derived", "step", "defined", "range", "inherited", "refused", "counting",
    "start", "pending", "finite", "order", "ranking", "helpful", "stays", "strong", "stable",
]  # fmt: skip
"""The kinds in the second line belong to liveness properties."""


def range_subject(variable: str) -> str:
    """Return the subject of the obligations that show that a variable stays within its ranges."""
    return f"range of {variable}"


def clause_name(p: ir.Property, i: int) -> str:
    """Return `Name`, or `Name.2` for the second of several clauses."""
    return p.name if len(p.clauses) == 1 else f"{p.name}.{i + 1}"


@frozen
class Condition:
    """A condition that must be proved for a path: an expression is defined, or a value is in range (of `owner`)."""

    span: Span
    facts: tuple[Assumption, ...]
    formula: Term
    kind: ObligationKind
    owner: str
    is_assertion: bool = False

    @property
    def text(self) -> str:
        if self.is_assertion:
            return f"the assertion in line {self.span.line} always holds"
        return f"line {self.span.line} {'is defined' if self.kind == 'defined' else 'is in range'}"


@frozen
class Transition:
    """A path with constants for its parameters: its guards, and the state after it.

    A step past the end of an order is disabled, so the guards include the ends of orders. `inside` has the names
    that the path binds, with the state before it.
    """

    path: Path
    guards: tuple[Assumption, ...]
    after: Environment
    checks: tuple[Condition, ...]
    inside: Environment

    @property
    def conditions(self) -> tuple[Assumption, ...]:
        """The checks as facts. The step happens only if they are true."""
        checks = enumerate(self.checks)
        return tuple(Assumption(f"condition {i + 1}", c.formula, c.owner, Basis.CHECKED, i) for i, c in checks)


class Untranslatable(SpecError):
    """The error for a construct that cannot be translated (Q0902)."""


class locate_errors_at:
    """A context manager that turns `NotInLogic` into `Untranslatable` at the innermost known span."""

    def __init__(self, span: Span) -> None:
        self.span = span

    def __enter__(self) -> None:
        pass

    def __exit__(self, kind: object, error: BaseException | None, trace: object) -> None:
        if isinstance(error, NotInLogic):
            hint = "use `quorate check`, which supports this, to explore the instances of the spec"
            raise Untranslatable([Diagnostic("Q0902", str(error), self.span, hint)]) from error


type Prefixes = dict[tuple[int, ...], tuple[object, _PathTranslator]]
"""The translation of each beginning of a path, by the identities of its parts. It keeps the last part alive."""


def translate_transition(
    e: SymbolicEvaluator,
    path: Path,
    state: Mapping[str, SymbolicValue],
    moment: int | None = None,
    prefixes: Prefixes | None = None,
    *,
    only_signs: bool = False,
) -> Transition:
    """Return the transition for a path from a state.

    Its parameters and choices are constants of the `moment` in a run. Calls for the same state and moment can share
    `prefixes`, because the paths of an action begin alike. With `only_signs`, its only checks are that natural numbers
    stay so, and no proof may use it.
    """
    translator = (_SignTranslator if only_signs else _PathTranslator)(e, moment, Environment({}, state.__getitem__))
    prefixes = {} if prefixes is None else prefixes
    prefix: tuple[int, ...] = ()
    parts: tuple[ir.Binder | Item, ...] = (*path.parameters, *path.items)
    for part in parts:
        if (prefix := (*prefix, id(part))) not in prefixes:
            translator = translator.copy()
            if isinstance(part, ir.Binder):
                translator.add_parameter(part)
            else:
                with locate_errors_at(part.span):
                    translator.add_item(part)
            prefixes[prefix] = part, translator
        translator = prefixes[prefix][1]
    translator = translator.copy()
    written: dict[str, SymbolicValue] = {}
    for update in path.updates:
        with locate_errors_at(update.span):
            written[update.variable] = translator.translate_assignment(
                update.variable, update.value, update.span, update.is_ghost
            )
    after = Environment({}, {**state, **written}.__getitem__, state.__getitem__)
    for update in path.updates if e.spec.has_transit else ():
        with locate_errors_at(update.span):
            v = next(v for v in e.spec.variables if v.name == update.variable)
            translator.add_check(update.span, messages_were_sent_formula(e, v, after), "range", range_subject(v.name))
    return Transition(path, tuple(translator.facts), after, tuple(translator.checks), translator.env)


@dataclass
class _PathTranslator:
    """Translates a path item by item. `latest` has the expression last assigned to each variable, and its value."""

    e: SymbolicEvaluator
    moment: int | None
    env: Environment
    facts: list[Assumption] = field(default_factory=list)
    checks: list[Condition] = field(default_factory=list)
    named: Counter[str] = field(default_factory=Counter)
    parameter_counts: Counter[str] = field(default_factory=Counter)
    latest: dict[str, tuple[ir.Expr, SymbolicValue]] = field(default_factory=dict)

    def copy(self) -> _PathTranslator:
        return replace(
            self,
            facts=[*self.facts],
            checks=[*self.checks],
            named=self.named.copy(),
            parameter_counts=self.parameter_counts.copy(),
            latest={**self.latest},
        )

    def add_item(self, item: Item) -> None:
        match item:
            case Guard(condition, span, is_ghost):
                self.require_defined(condition, span, is_ghost)
                self.add_guard(condition)
            case Bound(condition, _, span):
                self.require_defined(condition, span)
                self.add_guard(condition)
            case Define(binder, value, span, is_ghost):
                self.require_defined(value, span, is_ghost)
                self.env = self.env.bind(binder.uid, self.e.value(value, self.env))
            case Choose(binder, where, span):
                self.add_parameter(binder)
                if where is not None:
                    self.require_defined(where, span)
                    self.add_guard(where)
            case Check(variable, value, span, is_ghost):
                self.translate_assignment(variable, value, span, is_ghost)

    def add_guard(self, condition: ir.Expr) -> None:
        self.add_fact("guard", self.e.truth(condition, self.env), is_guard=True)
        for part in conjuncts(condition):
            self.narrow_case(part)

    def narrow_case(self, guard: ir.Expr) -> None:
        """Fix the case of `x` after `require x is kind`, so that later formulas need not distinguish its cases."""
        match guard:
            case ir.Binary("==", ir.FieldOf(ir.Local(uid=uid) as whole, ty.CASE), ir.Const() as case):
                union = ty.union_decl(self.e.spec, whole.type)
                value = self.env.locals[uid]
                if union and isinstance(value, RecordV):
                    self.env = self.env.bind(
                        uid, normalize_union_value(union, {**value.fields, ty.CASE: self.e.translate_literal(case)})
                    )

    def add_fact(self, name: str, formula: Term, *, is_guard: bool = False) -> None:
        self.named[name] += 1
        self.facts.append(Assumption(f"{name} {self.named[name]}", formula, is_guard=is_guard))

    def require_defined(self, expr: ir.Expr, span: Span, is_ghost: bool = False) -> None:
        """Require that an expression is defined. The end of an order disables the step, except in ghost updates."""
        is_defined, edge = definedness_conditions(expr, self.env, self.e.step_evaluator)
        self.add_check(span, is_defined, "defined", DEFINEDNESS, ir.is_assertion(expr))
        if is_ghost:
            self.add_check(span, edge, "defined", DEFINEDNESS)
        elif edge.op != "true":
            self.add_fact("edge", edge)

    def add_check(
        self, span: Span, condition: Term, kind: ObligationKind, owner: str, is_assertion: bool = False
    ) -> None:
        """Record a condition that must be proved from the facts so far, unless it is trivially true."""
        if condition.op != "true":
            self.checks.append(Condition(span, tuple(self.facts), condition, kind, owner, is_assertion))

    def translate_assignment(self, variable: str, expr: ir.Expr, span: Span, is_ghost: bool) -> SymbolicValue:
        """Check that a value is defined and in the variable's range, even if it is overwritten later, and return it."""
        previous = self.latest.get(variable)
        if previous is not None and previous[0] == expr:
            return previous[1]
        self.require_defined(expr, span, is_ghost)
        value = self.e.value(expr, self.env)
        declared = next(v for v in self.e.spec.variables if v.name == variable)
        if has_range(declared.type, self.e.signature):
            self.add_check(span, self.range_condition(declared, value), "range", range_subject(variable))
        self.latest[variable] = expr, value
        return value

    def range_condition(self, variable: ir.VariableDecl, value: SymbolicValue) -> Term:
        return self.e.in_range_formula(variable, value)

    def add_parameter(self, binder: ir.Binder) -> None:
        """Bind a parameter or a choice to a new constant, and add the facts about its domain."""
        if binder.domain is not None:
            self.require_defined(binder.domain, binder.span)
        self.parameter_counts[binder.name] += 1  # several choices of a path may have the same name
        count = self.parameter_counts[binder.name]
        name = binder.name if count == 1 else f"{binder.name} {count}"
        value = self.e.signature.unknown_value(binder.type, Parameter(binder.name, count, self.moment))
        member = self.e.member(binder, value, self.env)
        self.facts.append(Assumption(f"domain of {name}", member))
        if (represented := self.e.representative_hint(binder.type, value)).op != "true":
            self.facts.append(Assumption(f"element for {name}", represented))
        self.env = self.env.bind(binder.uid, value)


class _SignTranslator(_PathTranslator):
    def require_defined(self, expr: ir.Expr, span: Span, is_ghost: bool = False) -> None:
        pass

    def range_condition(self, variable: ir.VariableDecl, value: SymbolicValue) -> Term:
        signature = self.e.signature
        if not has_sign(variable.type, signature):
            return TRUE
        return signature.within_ranges_formula(variable.type, value, RangeEnds.SIGN)
