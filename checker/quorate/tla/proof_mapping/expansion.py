"""Expands the parts of a formula about a translation that its module has no name or notation for."""

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.ir import build
from quorate.language.traverse import rewrite_bottom_up, substitute, subterms, with_fresh_uids


def expand(formula: ir.Expr, analysis: Analysis, keeps_call: Callable[[str], bool]) -> ir.Expr:
    """Return the formula without `let`, without calls that are not kept, and without lookups in computed maps.

    A `forall` over several kinds of values becomes one for each kind, unless they are only used as keys.
    """

    def reduce(part: ir.Expr) -> ir.Expr:
        match part:
            case ir.Call(name) if not keeps_call(name):
                return rewrite_bottom_up(analysis.unfold_call(part), reduce)
            case ir.LetIn(binder, value, body):
                return rewrite_bottom_up(substitute(body, {binder.uid: value}), reduce)
            case ir.At(ir.MapOf(binder, body), key):
                return rewrite_bottom_up(substitute(body, {binder.uid: key}), reduce)
            case ir.At(ir.WithAt(whole, changed, value), key):
                other = reduce(replace(part, operand=whole))
                return ir.If(build.compare(key, "==", changed), value, other, type=part.type, span=part.span)
            case ir.Unwrap(ir.Lift(value)):
                return value
            case ir.FieldOf(ir.Construct(values, type=ty.Record() as record), field):
                return values[[name for name, _ in ty.fields(analysis.spec, record)].index(field)]
            case ir.If(ir.Const(truth), then, otherwise):
                return then if truth else otherwise
            case ir.Quantified("forall", where=None) if cases := _split_cases(part, analysis.spec):
                return build.all_of([rewrite_bottom_up(case, reduce) for case in cases])
            case ir.Binary("==" | "!=" as sign, ir.Const(left), ir.Const(right)):
                return build.boolean((left == right) == (sign == "=="), part.span)
        return part

    return rewrite_bottom_up(formula, reduce)


def _split_cases(formula: ir.Quantified, spec: ir.Spec) -> list[ir.Expr]:
    """Return a formula for each case of the first name that ranges over an option or union, and is not only a key."""
    parts = [*subterms(formula)]
    uses = Counter(part.uid for part in parts if isinstance(part, ir.Local))
    uses -= Counter(part.key.uid for part in parts if isinstance(part, ir.At) and isinstance(part.key, ir.Local))
    for binder in formula.binders:
        if binder.domain is None and uses[binder.uid] and (cases := [*_value_cases(binder, spec)]):
            return [
                with_fresh_uids(substitute(_replace_binder(formula, binder, new), {binder.uid: x})) for new, x in cases
            ]
    return []


def _replace_binder(formula: ir.Quantified, old: ir.Binder, new: Sequence[ir.Binder]) -> ir.Expr:
    names = tuple(name for binder in formula.binders for name in (new if binder is old else [binder]))
    return replace(formula, binders=names) if names else formula.body


def _value_cases(binder: ir.Binder, spec: ir.Spec) -> Iterator[tuple[list[ir.Binder], ir.Expr]]:
    """Yield the value of each case of an option or a union, after the names that it has."""
    type_, span = binder.type, binder.span
    if isinstance(type_, ty.Option):
        name = ir.Binder(binder.name, type_.item, None, span)
        yield [name], ir.Lift(build.use(name), type=type_, span=span)
        yield [], ir.NoneValue(type=type_, span=span)
    elif union := ty.union_decl(spec, type_):
        (_, tag), *options = union.fields
        for position, member in enumerate(union.members.values()):
            name = ir.Binder(binder.name, member, None, span)
            fields: list[ir.Expr] = [ir.NoneValue(type=ty.erase_ranges(option), span=span) for _, option in options]
            is_single = any(ty.Enum(enum.name) == member and len(enum.values) == 1 for enum in spec.enums)
            value = ir.Const(0, type=member, span=span) if is_single else build.use(name)
            fields[position] = ir.Lift(value, type=fields[position].type, span=span)
            yield (
                [] if is_single else [name],
                ir.Construct((ir.Const(position, type=tag, span=span), *fields), type=type_, span=span),
            )
