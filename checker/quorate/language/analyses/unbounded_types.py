"""Unbounded types, such as `type Count = 0..`, and the uses of them that are allowed.

In the typed form, such a type is a range that ends at a hidden constant with the name of the type: its *bound*. A step
that stores a greater value is cut (`passes.unbounded`). Nothing else may depend on the bound. Then each run of an
instance is real, and each real finite run is one of all instances whose bounds are large enough.
"""

from collections.abc import Iterator
from dataclasses import replace

from quorate.bounds import Limit
from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.liveness import liveness_binders, liveness_formulas
from quorate.language.traverse import (
    Body,
    binders,
    children,
    computed_binders,
    expressions,
    free_uids,
    statements_with_callees,
    subterms,
    walk_parts,
    walk_with_callees,
)
from quorate.source import Diagnostic, Span

_SIGNS = {"invariant": 1, "lemma": 1, "step": 1, "reachable": -1}
_PICK_HINT = "choose this value with `pick`"
_RANGE_HINT = "use a set, or a range such as `0..count` or `1..length(queue)`"


def unbounded_types(spec: ir.Spec) -> list[str]:
    return [constant.name for constant in spec.constants if constant.origin is ir.Origin.BOUND]


def counter_type_name(type_: t.Type) -> str | None:
    """The name of an order, or of an unbounded type that begins at a natural number."""
    match type_:
        case t.Order(name):
            return name
        case t.Range(ir.Const(least), ir.Read(name, origin=ir.Origin.BOUND)) if least >= 0:
            return name
        case _:
            return None


def instance_type_bounds(spec: ir.Spec, decl: ir.InstanceDecl) -> list[Limit]:
    names = unbounded_types(spec)
    return [Limit(name, most.value) for name, most in decl.constants if name in names and isinstance(most, ir.Const)]


def type_bounds_read(expr: ir.Expr) -> list[str]:
    """The unbounded types whose bounds an expression reads."""
    return [x.name for x in subterms(expr) if isinstance(x, ir.Read) and x.origin is ir.Origin.BOUND]


def unbounded_types_in(type_: t.Type, spec: ir.Spec | None = None) -> list[str]:
    """The unbounded types that a type is made of."""
    return [
        name for part in t.types_in(type_, spec) if isinstance(part, t.Range) for name in type_bounds_read(part.high)
    ]


def bound_offsets(spec: ir.Spec) -> dict[str, int]:
    """For each unbounded type, what to add to a made-up bound: its least value if that is a positive number, or 0."""
    found = dict.fromkeys(unbounded_types(spec), 0)
    for part in walk_parts(spec) if found else ():
        if isinstance(part, t.Range) and isinstance(part.low, ir.Const):
            found |= dict.fromkeys(type_bounds_read(part.high), max(0, part.low.value))
    return found


def can_disable(spec: ir.Spec, body: Body) -> bool:
    return any(isinstance(part, ir.Require | ir.Pick) for part in statements_with_callees(spec, body))


def unbounded_type_errors(spec: ir.Spec) -> tuple[Diagnostic, ...]:
    """The errors for all that would depend on the bound of an unbounded type."""
    if not unbounded_types(spec) or spec.source.is_for_proof:
        return ()
    uses = _MisuseFinder(spec)
    return (*uses.map_key_errors(),) or (*uses.spec_errors(),)


def can_be_lemma(spec: ir.Spec, formula: ir.Expr) -> bool:
    """Whether a lemma with this formula would have none of these errors."""
    return not unbounded_types(spec) or not any(_MisuseFinder(spec).expression_errors(formula, 1))


def ranking_bound_errors(spec: ir.Spec, ranking: ir.Ranking) -> Iterator[Diagnostic]:
    """The same errors for a proof of liveness. They prevent only that proof, so the spec still loads."""
    uses, own = _MisuseFinder(spec), replace(spec, actions=(), liveness=(), rankings=(ranking,))
    for binder in liveness_binders(own):
        what = f"`{binder.name}` cannot range over all of it"
        yield from uses.error_for_first(uses.enumerated_unbounded_types(binder), what, binder.span, _RANGE_HINT)
    for formula in liveness_formulas(own):
        yield from uses.expression_errors(formula, 0)


class _MisuseFinder:
    def __init__(self, spec: ir.Spec) -> None:
        self.spec = spec
        self.definitions = {definition.name: definition.body for definition in spec.definitions}
        self.procedures = {procedure.name: procedure.body for procedure in spec.procedures}
        self.seen: set[tuple[str, int]] = set()

    def error_for_first(self, names: list[str], what: str, span: Span, hint: str) -> Iterator[Diagnostic]:
        yield from (Diagnostic("Q0323", f"`{name}` is unbounded, so {what}", span, hint) for name in names[:1])

    def enumerated_unbounded_types(self, binder: ir.Binder) -> list[str]:
        return unbounded_types_in(binder.type, self.spec) if binder.domain is None else []

    def map_key_errors(self) -> Iterator[Diagnostic]:
        span = self.spec.span
        for part in walk_parts(self.spec):
            span = part.span if isinstance(part, ir.Declared) else span
            if isinstance(part, t.Map) and (names := unbounded_types_in(part.key, self.spec)):
                hint = f"use a sequence `Seq[{names[0]}, {t.show(part.value)}]`, a set of records, or an order as keys"
                yield from self.error_for_first(names, "it cannot be in the keys of a map", span, hint)
                return

    def spec_errors(self) -> Iterator[Diagnostic]:
        spec = self.spec
        for p in spec.properties:
            for clause in p.clauses:
                yield from self.expression_errors(clause, _SIGNS.get(p.kind, 0))
        for action in spec.actions:
            yield from self.action_errors(action)
        assumed = [b for p in spec.liveness for each in p.recurring for b in each.binders]
        for binder in assumed:
            yield from self.error_for_first(
                self.enumerated_unbounded_types(binder), "an assumption cannot range over it", binder.span, _RANGE_HINT
            )
        named = (*assumed, *(b for p in spec.liveness for clause in p.clauses for b in clause.binders))
        others = [*spec.initially, *(v.initial for v in spec.variables), *(b.domain for b in named)]
        others += [
            *liveness_formulas(replace(spec, rankings=())),
            *(x for decl in spec.instances for x in decl.formulas),
        ]
        for value in filter(None, others):
            yield from self.expression_errors(value, 0)

    def action_errors(self, action: ir.ActionDecl) -> Iterator[Diagnostic]:
        for domain in filter(None, (parameter.domain for parameter in action.parameters)):
            yield from self.expression_errors(domain, 0)
            for other in (each for each in action.parameters if each.uid in free_uids(domain)):
                what = f"the values of a parameter cannot depend on `{other.name}`"
                yield from self.error_for_first(self.enumerated_unbounded_types(other), what, domain.span, _PICK_HINT)
        picked = (part.binder for part in walk_with_callees(self.spec, action.body) if isinstance(part, ir.Pick))
        for binder in (*action.parameters, *picked) if action.fairness and self.spec.liveness else ():
            yield from self.error_for_first(
                self.enumerated_unbounded_types(binder),
                "a fair step cannot choose from all of it",
                binder.span,
                _RANGE_HINT,
            )
        yield from self.body_errors(action, action.body + action.ghost_updates, ())

    def body_errors(self, action: ir.ActionDecl, body: Body, later: Body) -> Iterator[Diagnostic]:
        """The errors in a block. `later` has the statements that run after it."""
        for i, statement in enumerate(body):
            for value in expressions(statement):
                yield from self.expression_errors(value, 0)
            match statement:
                case ir.Pick(binder) if action.prevents_deadlock and can_disable(self.spec, later):
                    what = "no `require` or `pick` can follow the block of this `pick`"
                    yield from self.error_for_first(
                        self.enumerated_unbounded_types(binder), what, binder.span, "move them before the block"
                    )
                case ir.Choice(branches, otherwise):
                    for block in (*(block for _, block in branches), otherwise):
                        yield from self.body_errors(action, block, body[i + 1 :] + later)
                case ir.Invoke(name):
                    rest = body[i + 1 :] + later
                    if (call := (name, action.prevents_deadlock and can_disable(self.spec, rest))) not in self.seen:
                        self.seen.add(call)
                        yield from self.body_errors(action, self.procedures[name], rest)

    def expression_errors(self, x: ir.Expr, sign: int) -> Iterator[Diagnostic]:
        """The errors in an expression. With the `sign` 1, a search reports it only if it is false; with -1, if true.

        A quantifier is allowed if one value shows this result, because each greater bound has that value too.
        """
        signs = [0] * len(children(x))
        chosen = [binder for binder in binders(x) if binder not in computed_binders(x) and not binder.sparse]
        match x:
            case ir.Read():
                yield from self.error_for_first(
                    type_bounds_read(x), "a formula cannot use its end", x.span, _RANGE_HINT
                )
            case ir.Call(name) if (name, sign) not in self.seen:
                self.seen.add((name, sign))
                yield from self.expression_errors(self.definitions[name], sign)
            case ir.And() | ir.Or() | ir.Old():
                signs = [sign] * len(signs)
            case ir.Not():
                signs = [-sign]
            case ir.Binary("=>"):
                signs = [-sign, sign]
            case ir.Quantified(kind):
                signs[-1] = sign
                chosen = [] if sign == (1 if kind == "forall" else -1) else chosen
        for binder in chosen:
            yield from self.error_for_first(
                self.enumerated_unbounded_types(binder), "this formula cannot range over all of it", x.span, _RANGE_HINT
            )
        for child, own in zip(children(x), signs, strict=True):
            yield from self.expression_errors(child, own)
