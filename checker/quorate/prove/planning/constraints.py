"""The constraints that a proof may assume before each step: those that only keep a counter or a queue finite.

Such a constraint is `term <= most`, where the constant `most` only widens types, and may be as large as one likes. A
finite run stays below some value of it, and is also a run with that value. So a proof for all values of the constant
covers all runs, for each property that does not depend on the constant. An infinite run may exceed each value, so the
argument does not apply to liveness.
"""

from collections.abc import Iterable, Iterator
from collections.abc import Set as AbstractSet
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis, conjuncts
from quorate.language.analyses.liveness import is_about_steps
from quorate.language.canonical import canonical_form
from quorate.language.passes.unbounded import with_symbolic_bounds
from quorate.language.traverse import (
    binders,
    computed_binders,
    expressions,
    statements,
    subterms,
    walk_with_callees,
    with_fresh_uids,
)
from quorate.support.frozen import frozen

_PLAIN_OPERATIONS = (
    *(ir.Const, ir.Local, ir.NoneValue, ir.Lift, ir.FieldOf, ir.At, ir.Length, ir.SizeOf, ir.Interval, ir.SetOf),
    *(ir.Binary, ir.Not, ir.And, ir.Or, ir.If, ir.Quantified),
)


@frozen
class Constraints:
    """The parts of the constraints that a proof has `assumed`, and why it has `ignored` each other one.

    The `dependent` properties depend on the `constants` that are the bounds. They are proved only within these.
    """

    assumed: tuple[ir.Expr, ...] = ()
    constants: frozenset[str] = frozenset()
    dependent: frozenset[str] = frozenset()
    ignored: tuple[str, ...] = ()

    def apply_to(self, spec: ir.Spec) -> ir.Spec:
        """Return the spec whose steps require the assumed parts, and stay within the bounds of unbounded types."""
        spec = with_symbolic_bounds(spec)

        def guarded(action: ir.ActionDecl) -> ir.ActionDecl:
            return replace(action, body=(*(ir.Require(with_fresh_uids(x), x.span) for x in self.assumed), *action.body))

        return replace(spec, actions=tuple(map(guarded, spec.actions))) if self.assumed else spec


def classify_constraints(spec: ir.Spec) -> Constraints:
    """Split the constraints of the instances into those that a proof assumes and those that it ignores."""
    if not any(decl.constraints for decl in spec.instances):
        return Constraints()
    analysis = Analysis(spec)
    by_instance = [
        {
            canonical_form(part): part
            for whole in decl.constraints
            for part in _split_conjuncts(analysis.inline_calls(whole))
        }
        for decl in spec.instances
    ]
    parts = {form: part for instance_parts in by_instance for form, part in instance_parts.items()}
    names = {c.name for c in spec.constants if c.type == ty.Int()}
    bounds = {form: bound for form, part in parts.items() if (bound := _match_upper_bound(part, names))}
    any_bound = _Dependence(analysis, {name for name, _ in bounds.values()})

    def obstacles(form: tuple[object, ...]) -> Iterator[str]:
        if form not in bounds or is_about_steps(parts[form]) or any(map(any_bound.affects_value, bounds[form][1])):
            yield "it is not of the form `term <= most`, with a `constant most: Int`"
        for x in subterms(parts[form]):
            if not _is_plain_operation(x, parts[form], analysis):
                yield f"`{x.span.text}` is not a plain counter, length, size or sum that is always defined"
        if not all(form in instance_parts for instance_parts in by_instance):
            yield "another instance does not have it"
        if spec.rankings:
            yield "the spec has a proof of liveness"
        yield from _obstacles_to_raising(analysis, bounds[form][0])

    reasons = {form: next(obstacles(form), None) for form in parts}
    assumed = [form for form in parts if reasons[form] is None]
    used = _Dependence(analysis, constants := frozenset(bounds[form][0] for form in assumed))
    return Constraints(
        tuple(parts[form] for form in assumed),
        constants,
        frozenset(p.name for p in spec.properties if any(map(used.affects_value, p.clauses))),
        tuple(f"the constraint in line {parts[form].span.line}, because {why}" for form, why in reasons.items() if why),
    )


def _split_conjuncts(formula: ir.Expr) -> Iterator[ir.Expr]:
    """Yield the conjuncts of a formula, also those below `forall`.

    A formula about steps stays whole, because it excludes no state.
    """
    if is_about_steps(formula):
        yield formula
        return
    for part in conjuncts(formula):
        if isinstance(part, ir.Quantified) and part.kind == "forall":
            yield from (replace(part, body=inner) for inner in _split_conjuncts(part.body))
        else:
            yield part


def _match_upper_bound(formula: ir.Expr, names: AbstractSet[str]) -> tuple[str, tuple[ir.Expr, ...]] | None:
    """Match `term <= name`, possibly below `forall`. Return the name and the rest of the formula, or None."""
    match formula:
        case ir.Binary("<" | "<=", term, ir.Read(name)) if name in names:
            return name, (term,)
        case ir.Binary(">" | ">=", ir.Read(name), term) if name in names:
            return name, (term,)
        case ir.Quantified(kind="forall") if inner := _match_upper_bound(formula.body, names):
            return inner[0], (*inner[1], replace(formula, body=ir.Const(True, type=formula.type, span=formula.span)))
        case _:
            return None


def _is_plain_operation(x: ir.Expr, guard: ir.Expr, analysis: Analysis) -> bool:
    """Whether the guard can have this operation without a new obligation, and without a refusal."""
    spec = analysis.spec
    match x:
        case ir.Read(name):
            return not any(v.holds_messages for v in spec.variables if v.name == name)
        case ir.At(ir.Node(type=ty.Map(ty.Range() as keys)), ir.Local(uid=uid)):
            key = next(b for part in subterms(guard) for b in binders(part) if b.uid == uid)
            if isinstance(key.domain, ir.Interval):
                return (key.domain.low, key.domain.high) == (keys.low, keys.high)
            return key.domain is None and key.type == keys
        case ir.Size(ir.Node(type=ty.Set(item))) | ir.Fold("sum", (ir.Binder(type=item), _)):
            return ty.is_flat(item, spec) and not any(
                isinstance(component, ty.Quorum) for component in ty.types_in(item, spec)
            )
        case _:
            return isinstance(x, _PLAIN_OPERATIONS) and analysis.is_total_root(x)


def _obstacles_to_raising(analysis: Analysis, name: str) -> Iterator[str]:
    """Yield the reasons why a run may not be a run with a greater value of the constant."""
    spec, depends = analysis.spec, _Dependence(analysis, {name})
    if not any(depends.affects_type(v.type) for v in spec.variables):
        yield f"the type of no variable depends on `{name}`"
    assumed = (
        x
        for p in spec.properties
        if p.kind == "assume"
        for c in p.clauses
        for x in _split_conjuncts(analysis.inline_calls(c))
    )
    rest = (y for x in assumed for y in (_match_upper_bound(x, {name}) or (name, (x,)))[1])
    uses = [x.span for x in (*rest, *_run_defining_expressions(spec)) if depends.affects_value(x)]
    uses += [c.span for c in spec.constants if depends.affects_type(c.type)]
    yield from (f"line {use.line} depends on `{name}` too" for use in uses)
    for part in walk_with_callees(spec, (spec.records, spec.messages, spec.variables, spec.actions)):
        if isinstance(part, ty.Map) and depends.affects_type(part.key):
            yield f"the keys of a map depend on `{name}`"
        if isinstance(part, ty.Range) and not (
            depends.is_monotonic(part.low, -1) and depends.is_monotonic(part.high, 1)
        ):
            yield f"`{ty.show(part)}` may lose values if `{name}` grows"


def _run_defining_expressions(spec: ir.Spec) -> Iterable[ir.Expr]:
    """Yield the expressions that decide which runs there are.

    A choice from a whole type is not one of them, because it only gains values.
    """
    yield from (v.initial for v in spec.variables if v.initial is not None)
    yield from spec.initially
    yield from (b.domain for action in spec.actions for b in action.parameters if b.domain is not None)
    bodies = (*(action.body + action.ghost_updates for action in spec.actions), *(p.body for p in spec.procedures))
    yield from (x for body in bodies for statement in statements(body) for x in expressions(statement))


class _Dependence:
    """The dependence of types and values on some constants."""

    def __init__(self, analysis: Analysis, names: AbstractSet[str]) -> None:
        self.analysis, self.names = analysis, names
        self.definitions: dict[str, bool] = {}

    def affects_type(self, type_: ty.Type) -> bool:
        """Whether an end of a range in the type depends on the constants."""
        ranges = (part for part in ty.types_in(type_, self.analysis.spec) if isinstance(part, ty.Range))
        return any(self.affects_value(range_.low) or self.affects_value(range_.high) for range_ in ranges)

    def affects_value(self, expr: ir.Expr) -> bool:
        """Whether the value of the expression depends on the constants."""
        return any(map(self._affects_operation, subterms(expr)))

    def _affects_operation(self, x: ir.Expr) -> bool:
        match x:
            case ir.Read(name):
                return name in self.names
            case ir.Call(name):
                if name not in self.definitions:
                    self.definitions[name] = self.affects_value(self.analysis.body_of(name))
                return self.definitions[name]
            case ir.SizeOf(of):
                return self.affects_type(of)
            case _:
                return any(
                    b.domain is None and b not in computed_binders(x) and self.affects_type(b.type) for b in binders(x)
                )

    def is_monotonic(self, x: ir.Expr, sign: int) -> bool:
        """Whether the form of a number shows that it stays, or moves in this direction, if the constants grow."""
        match x:
            case _ if not self.affects_value(x):
                return True
            case ir.Read():
                return sign > 0
            case ir.Call():
                return self.is_monotonic(self.analysis.unfold_call(x), sign)
            case ir.Binary("+" | "-" as operator, left, right):
                return self.is_monotonic(left, sign) and self.is_monotonic(right, sign if operator == "+" else -sign)
            case ir.Binary("*", left, right):
                return any(
                    self._is_natural(a) and self.is_monotonic(b, sign) for a, b in ((left, right), (right, left))
                )
            case _:
                return False

    def _is_natural(self, x: ir.Expr) -> bool:
        return (isinstance(x, ir.Const) and x.value >= 0) or (isinstance(x, ir.SizeOf) and not self.affects_value(x))
