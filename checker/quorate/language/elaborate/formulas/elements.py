"""Literals for the elements of an instance: `a0` for a sort or a role, `1` for an order.

Specs do not have them, because a spec must not distinguish the elements of a sort. Expressions about the states of one
instance do, and they also accept the other notations of reports (`printed_values`).
"""

from collections.abc import Mapping

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.context import Scope
from quorate.language.elaborate.formulas import printed_values
from quorate.language.elaborate.formulas.coercions import strip_option
from quorate.language.elaborate.formulas.expressions import Expressions, TypingRules
from quorate.language.elaborate.formulas.typing_rules import apply_typing_rule
from quorate.language.element_names import element_position, element_prefixes, ordered_node_prefixes
from quorate.language.syntax import tree as s
from quorate.source import Span


def rules_with_element_literals(sizes: Mapping[str, int]) -> TypingRules:
    """The typing rules, with literals for the elements of an instance with these sizes."""

    def rules(ex: Expressions, tree: s.ExprTree, scope: Scope, wanted: t.Type | None) -> ir.Expr:
        match tree, strip_option(wanted):
            case s.Number(span, value), t.Order() as order:
                return _element_literal(ex, order, value, sizes, span, "")
            case s.Name(span, text), _ if text not in scope.names and text not in ex.symbols.names:
                for of, prefix in _prefixes(ex).items():
                    if of.name in sizes and (place := element_position(text, prefix)) is not None:
                        return _element_literal(ex, of, place, sizes, span, prefix)
            case s.MapDisplay(), context:
                return printed_values.elaborate_listed_map(ex, tree, scope, context, sizes)
            case s.SetDisplay(), t.Quorum() as family:
                return printed_values.elaborate_quorum_literal(ex, tree, scope, family)
            case s.Apply(_, word), t.Message(name) as kind if word.text == name:
                return printed_values.elaborate_message_literal(ex, tree, scope, kind)
        return apply_typing_rule(ex, tree, scope, wanted)

    return rules


def _prefixes(ex: Expressions) -> dict[t.Sort | t.Order, str]:
    sorts = tuple(ex.symbols.sort_names())
    orders = tuple(role.name for role in ex.symbols.roles.values() if isinstance(role.type, t.Order))
    found: dict[t.Sort | t.Order, str] = {t.Sort(name): prefix for name, prefix in element_prefixes(sorts).items()}
    return found | {t.Order(name): prefix for name, prefix in ordered_node_prefixes(sorts, orders).items()}


def _element_literal(
    ex: Expressions, of: t.Sort | t.Order, place: int, sizes: Mapping[str, int], span: Span, prefix: str
) -> ir.Expr:
    if place >= sizes[of.name]:
        hint = f"its elements are {', '.join(f'{prefix}{i}' for i in range(min(sizes[of.name], 8)))}"
        more = ", …" if sizes[of.name] > 8 else ""
        ex.report.error("Q0212", f"`{prefix}{place}` is not an element of `{of.name}`", span, hint + more)
    return ir.Const(type=of, span=span, value=place)
