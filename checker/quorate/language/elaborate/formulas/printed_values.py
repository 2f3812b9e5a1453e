"""Values as reports print them, in expressions about one instance.

These are maps by their entries, messages, and quorums by their members.
"""

from collections.abc import Mapping, Sequence

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.defaults import has_default
from quorate.language.elaborate.context import NeedsType, Scope
from quorate.language.elaborate.formulas import maps, operators
from quorate.language.elaborate.formulas.arguments import Arguments
from quorate.language.elaborate.formulas.binders import binder_use
from quorate.language.elaborate.formulas.coercions import read_type
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.formulas.name_resolution import fields_of
from quorate.language.ir import build
from quorate.language.syntax import tree as s
from quorate.language.traverse import with_fresh_uids
from quorate.source import Risky


def elaborate_listed_map(
    ex: Expressions, tree: s.MapDisplay, scope: Scope, type_: t.Type | None, sizes: Mapping[str, int]
) -> ir.Expr:
    """`[a0 -> 1, _ -> 2]`. Without `_`, the other keys have the default value."""
    span = tree.span
    if not isinstance(type_, t.Map):
        raise NeedsType("[… -> …]", span)
    _check_distinct_keys(ex, tree)
    listed = [entry for entry in tree.entries if not isinstance(entry.key, s.Wildcard)]
    rest = next((ex.check(e.value, type_.value, scope) for e in tree.entries if isinstance(e.key, s.Wildcard)), None)
    keys = ex.check_each([(entry.key, type_.key) for entry in listed], scope)
    values = ex.check_each([(entry.value, type_.value) for entry in listed], scope)
    if rest is None and has_default(type_.value, ex.symbols.orders.values()):
        key = ir.Binder("key", type_.key, _set_of(keys), span)
        return maps.map_over_set(ex, key, _value_of_listed_key(ex, key, keys, values), type_, span)
    item = read_type(type_.value)
    if rest is None:
        if isinstance(type_.key, t.Sort | t.Order) and len(keys) < sizes.get(type_.key.name, 0):
            problem = f"this map lacks a key, and `{t.show(type_.value)}` has no default value"
            ex.report.error("Q0315", problem, span, "add `_ -> …` with the value of all other keys")
        rest = build.unwrap(ir.NoneValue(type=t.Option(item), span=span))  # a missing key is undefined
    key = ir.Binder("key", type_.key, None, span)
    if not keys:
        return ir.MapOf(key, rest, type=type_, span=span)
    body = ir.If(
        _is_listed_key_formula(key, keys), _value_of_listed_key(ex, key, keys, values), rest, type=item, span=span
    )
    return _with_valid_keys(ex, ir.MapOf(key, body, type=type_, span=span), keys)


def _check_distinct_keys(ex: Expressions, tree: s.MapDisplay) -> None:
    seen: set[str] = set()
    for span in (entry.key.span for entry in tree.entries):
        if (text := "".join(span.text.split())) in seen:
            ex.report.error("Q0101", f"the key `{span.text}` is listed twice", span, Risky("delete one of the entries"))
        seen.add(text)


def _with_valid_keys(ex: Expressions, whole: ir.Expr, keys: Sequence[ir.Expr]) -> ir.Expr:
    """The map, which is undefined if a key has an integer outside of its range."""
    assert isinstance(whole.type, t.Map)
    if not ex.symbols.has_range(whole.type.key):
        return whole
    key = ir.Binder("key", keys[0].type, _set_of(keys), whole.span)
    lookup = build.at(with_fresh_uids(whole), build.use(key))
    return build.evaluate_after([build.quantified("forall", [key], build.evaluate_then_true(lookup))], whole)


def _set_of(items: Sequence[ir.Expr]) -> ir.Expr:
    return build.set_of(t.Set(items[0].type), [*map(with_fresh_uids, items)], items[0].span)


def _is_listed_key_formula(key: ir.Binder, keys: Sequence[ir.Expr]) -> ir.Expr:
    return build.compare(binder_use(key, key.span), "in", _set_of(keys))


def _value_of_listed_key(
    ex: Expressions, key: ir.Binder, keys: Sequence[ir.Expr], values: Sequence[ir.Expr]
) -> ir.Expr:
    """The value of a listed key. The tests form a balanced tree, so that a long map is not deeply nested."""
    if not (half := len(keys) // 2):
        return values[0]
    first = _value_of_listed_key(ex, key, keys[:half], values[:half])
    second = _value_of_listed_key(ex, key, keys[half:], values[half:])
    return ir.If(_is_listed_key_formula(key, keys[:half]), first, second, type=first.type, span=key.span)


def elaborate_quorum_literal(ex: Expressions, tree: s.SetDisplay, scope: Scope, family: t.Quorum) -> ir.Expr:
    """The quorum with these members. It is undefined if there is none."""
    members = ex.check(tree, t.Set(ex.symbols.quorums[family.name].of), scope)
    each = ir.Binder("quorum", family, None, tree.span)
    same = build.compare(operators.as_set(ex, build.use(each)), "==", members)
    return ir.First(build.set_where(each, same), type=family, span=tree.span)


def elaborate_message_literal(ex: Expressions, tree: s.Apply, scope: Scope, kind: t.Message) -> ir.Expr:
    """`Vote(term: 1, from: n0, to: n1)`"""
    fields = fields_of(ex, kind)
    given = Arguments(ex, kind.name, tree.arguments, tree.span).match_to_fields(fields)
    values = ex.check_each([(each, type_) for each, (_, type_) in zip(given, fields, strict=True)], scope)
    return ir.Construct(values, type=kind, span=tree.span)
