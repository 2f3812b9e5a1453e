"""A clause as an implication: which literals are premises and which are conclusions, and in which order.

A disjunction has many equivalent forms of this kind. People write facts that hold on the left, one fact on the right,
and few negations.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace

from quorate.infer.text.naming_style import NamingStyle
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import conjuncts, has_range
from quorate.language.formula_printer import ASCENDING, FormulaPrinter, strip_lift
from quorate.language.ir import build
from quorate.language.threads import PositionTest, merge_position_tests
from quorate.language.traverse import children, free_uids, rebuild, substitute, subterms
from quorate.support.frozen import frozen


@frozen
class Implication:
    """`forall binders: all premises => some conclusion`. There is at least one conclusion."""

    binders: tuple[ir.Binder, ...]
    premises: tuple[ir.Expr, ...]
    conclusions: tuple[ir.Expr, ...]


def to_implication(style: NamingStyle, formula: ir.Expr) -> Implication:
    """An implication that is equivalent to a closed formula. One with a single conclusion keeps its direction."""
    match formula:
        case ir.Quantified("forall", binders, None, ir.Binary("=>", left, right)) if _is_claim(right):
            *given, claim = (_tidy_expression(style.with_definitions(part)) for part in (*conjuncts(left), right))
            used = _order_binders(style.spec, list(binders), [*given, claim])
            return Implication(used, _order_as_chain(given), (_use_implications(style, claim),))
        case _:
            return _arrange_as_implication(style, formula)


def _is_claim(conclusion: ir.Expr) -> bool:
    """Whether it is a single one, and is not just `x != y` for two variables."""
    return not isinstance(conclusion, ir.Or) and (
        not _is_negative(conclusion) or _simplicity(children(conclusion)[0]) == 0
    )


def _arrange_as_implication(style: NamingStyle, formula: ir.Expr) -> Implication:
    """The clause as an implication. Comparisons stay before a later partial operation, which they may protect."""
    bound: list[ir.Binder] = []
    merged = merge_position_tests(style.spec, [*dict.fromkeys(_disjuncts(formula, bound))], is_conjunction=False)
    literals = [_position_literal(each) if isinstance(each, PositionTest) else each for each in merged]
    literals = [_tidy_expression(style.with_definitions(literal)) for literal in literals]
    for binder in reversed(bound):
        literals = _inline_alias(style, binder, bound, literals)
    literals = _drop_implied_literals(literals) or [build.boolean(False, formula.span)]
    partial = [i for i, literal in enumerate(literals) if not style.analysis.is_total(literal)]
    guards = [x for x in literals[: max(partial, default=0)] if _is_flexible(x) or _tests_case(style.spec, x)]
    others = [literal for literal in literals if literal not in guards]
    shapes = FormulaPrinter(style.spec, defaultdict(str))

    def order(literal: ir.Expr) -> tuple[int, str]:
        if literal in guards or not style.analysis.is_total(literal):
            return 2, ""  # the sort is stable
        if _is_flexible(literal):
            return 3 if style.analysis.variables_read(literal) else 4, shapes.text(literal)
        has_message = any(isinstance(part, ir.SentMatch | ir.Ahead) for part in subterms(literal))
        return 0 if has_message else 1, shapes.text(literal)

    conclusions = [x for x in others if not _is_flexible(x) and not _is_negative(x)]
    conclusions = conclusions or [min(sorted(others, key=order)[::-1], key=lambda x: _awkwardness(style, x))]
    premises = [
        _use_implications(style, negate_readably(x)) for x in sorted(literals, key=order) if x not in conclusions
    ]
    conclusions = [_use_implications(style, x) for x in sorted(conclusions, key=order)]
    if not premises and isinstance(conclusions[-1], ir.Quantified):
        premises, conclusions = [negate_readably(x) for x in conclusions[:-1]], conclusions[-1:]
    used = _order_binders(style.spec, bound, [*premises, *conclusions])
    return Implication(used, _order_as_chain(premises), tuple(conclusions))


def _position_literal(test: PositionTest) -> ir.Expr:
    """The test as a literal that reads as a premise, unless it names the fewer positions as a conclusion."""
    is_premise = ir.IDLE in test.values or len(test.negation.values) <= len(test.values)
    return build.not_(test.negation.formula) if is_premise else test.formula


def _disjuncts(formula: ir.Expr, bound: list[ir.Binder]) -> Iterator[ir.Expr]:
    """The literals of a clause. Adds the variables of its outer quantifiers to `bound`."""
    while isinstance(formula, ir.Quantified) and formula.kind == "forall":
        bound += formula.binders
        yield from () if formula.where is None else _literals(negate_readably(formula.where))
        formula = formula.body
    yield from _literals(formula)


def _literals(formula: ir.Expr) -> Iterator[ir.Expr]:
    match formula:
        case ir.Or(items):
            parts: Sequence[ir.Expr] = items
        case ir.Binary("=>", left, right):
            parts = negate_readably(left), right
        case ir.Not(ir.And(items)):
            parts = [negate_readably(item) for item in items]
        case ir.Not(ir.Not(operand)):
            parts = [operand]
        case _:
            yield formula
            return
    for part in parts:
        yield from _literals(part)


def negate_readably(expr: ir.Expr) -> ir.Expr:
    """The negation, without `not` where an operator can express it: `b <= a` for `a < b`."""
    match expr:
        case ir.Not(operand):
            return operand
        case ir.Binary(operator) if operator in ir.OPPOSITES:
            return _orient_comparison(replace(expr, operator=ir.OPPOSITES[operator]))
        case ir.Quantified(kind, _, None, body) if _is_negative(body):
            return replace(expr, kind="forall" if kind == "exists" else "exists", body=negate_readably(body))
        case _:
            return build.not_(expr)


def _tidy_expression(expr: ir.Expr) -> ir.Expr:
    """The expression with few negations, and each comparison in its usual direction."""
    expr = rebuild(expr, [_tidy_expression(child) for child in children(expr)])
    match expr:
        case ir.Not(operand):
            return negate_readably(operand)
        case ir.Binary():
            return _orient_comparison(expr)
        case _:
            return expr


def _use_implications(style: NamingStyle, expr: ir.Expr) -> ir.Expr:
    """The expression with `forall x: A => B` for `forall x: B or not A`, where no literal protects another."""
    expr = rebuild(expr, [_use_implications(style, child) for child in children(expr)])
    match expr:
        case ir.Quantified("forall", _, _, ir.Or(items) as body) if style.analysis.is_total(body):
            premises = [negate_readably(item) for item in items if isinstance(item, ir.Not)]
            conclusions = [item for item in items if not isinstance(item, ir.Not)]
            if premises and conclusions:
                return replace(expr, body=build.compare(build.all_of(premises), "=>", build.any_of(conclusions)))
            return expr
        case _:
            return expr


def _orient_comparison(expr: ir.Binary) -> ir.Expr:
    """The comparison with the smaller operand of `<` on the left, and the simpler one of `==` on the right."""
    left, right = expr.left, expr.right
    match expr.operator:
        case ">" | ">=":
            return replace(expr, operator="<" if expr.operator == ">" else "<=", left=right, right=left)
        case "==" | "!=" if _simplicity(left) > _simplicity(right):
            return replace(expr, left=right, right=left)
        case _:
            return expr


def _simplicity(expr: ir.Expr) -> int:
    match strip_lift(expr):
        case ir.Const() | ir.NoneValue() | ir.SetLiteral() | ir.SeqLiteral():
            return 2
        case ir.Local() | ir.Construct():
            return 1
        case _:
            return 0


def _is_negative(literal: ir.Expr) -> bool:
    return isinstance(literal, ir.Not) or (isinstance(literal, ir.Binary) and literal.operator == "!=")


def _is_flexible(literal: ir.Expr) -> bool:
    """Whether the literal and its negation read equally well: an order, variables, or a test for a blank value."""
    if not isinstance(literal, ir.Binary):
        return False
    if literal.operator in ("==", "!="):
        return is_blank(strip_lift(literal.right)) or isinstance(strip_lift(literal.left), ir.Local)
    return literal.operator in ASCENDING


def is_blank(value: ir.Expr) -> bool:
    """Whether the value is `none`, an empty collection, a number or `zero`."""
    match value:
        case ir.NoneValue() | ir.SetLiteral(()) | ir.SeqLiteral(()):
            return True
        case _:
            return isinstance(value, ir.Const) and not isinstance(value.type, ty.Enum | ty.Bool)


def _tests_case(spec: ir.Spec, literal: ir.Expr) -> bool:
    field = literal.left if isinstance(literal, ir.Binary) else None
    return (
        isinstance(field, ir.FieldOf) and field.field == ty.CASE and ty.union_decl(spec, field.operand.type) is not None
    )


def _awkwardness(style: NamingStyle, literal: ir.Expr) -> int:
    """How badly the literal reads as the only conclusion."""
    if not _is_flexible(literal):
        return 4
    assert isinstance(literal, ir.Binary)
    if literal.operator == "==":  # its negation is a good premise, unless it compares variables
        return 0 if isinstance(strip_lift(literal.left), ir.Local) and isinstance(literal.right, ir.Local) else 3
    weak = literal.operator != "<"  # `b <= c` is a better conclusion than `c < b`, which is a better premise
    return (1 if weak else 2) if style.analysis.variables_read(literal) else (2 if weak else 3)


def _inline_alias(
    style: NamingStyle, binder: ir.Binder, bound: list[ir.Binder], literals: list[ir.Expr]
) -> list[ir.Expr]:
    """`P(t)` for `t == x => P(x)`, if that does not repeat `t`."""
    uses = sum(isinstance(part, ir.Local) and part.uid == binder.uid for x in literals for part in subterms(x))
    in_domain = any(other.domain is not None and binder.uid in free_uids(other.domain) for other in bound)
    if uses != 2 or binder.domain is not None or in_domain or has_range(binder.type, style.spec):
        return literals
    for literal in literals:
        match literal:
            case ir.Binary("!=", term, ir.Local(uid=binder.uid)) if binder.uid not in free_uids(term):
                if style.analysis.is_total(term):
                    return [_tidy_expression(substitute(x, {binder.uid: term})) for x in literals if x is not literal]
            case _:
                pass
    return literals


def _drop_implied_literals(literals: list[ir.Expr]) -> list[ir.Expr]:
    """The literals without each `x == none` that stands next to an `x != value`, which covers this case."""
    unequal = [x for x in literals if isinstance(x, ir.Binary) and x.operator == "!="]
    differing = [x.left for x in unequal if isinstance(x.right, ir.Lift)]
    unwrapped = [part.operand for x in literals for part in subterms(x) if isinstance(part, ir.Unwrap)]

    def is_implied(literal: ir.Expr) -> bool:
        match literal:
            case ir.Binary("==", option, ir.NoneValue()):
                return option in differing and option not in unwrapped
            case _:
                return False

    return [literal for literal in literals if not is_implied(literal)]


def _order_as_chain(premises: list[ir.Expr]) -> tuple[ir.Expr, ...]:
    """The premises, with neighbours like `j <= k and i < j` swapped so that they form a chain."""
    for i in range(len(premises) - 1):
        match premises[i : i + 2]:
            case ir.Binary("<" | "<=", ir.Local() as low) as upper, ir.Binary("<" | "<=", least, middle) as lower:
                if low == middle and isinstance(least, ir.Local | ir.Const):
                    premises[i : i + 2] = lower, upper
            case _:
                pass
    return tuple(premises)


def _order_binders(spec: ir.Spec, bound: list[ir.Binder], literals: Sequence[ir.Expr]) -> tuple[ir.Binder, ...]:
    """The variables that occur: nodes first, then by type and by first use."""
    by_uid = {binder.uid: binder for binder in bound}
    parts = (*literals, *(binder.domain for binder in bound if binder.domain is not None))
    uids = (part.uid for each in parts for part in subterms(each) if isinstance(part, ir.Local))
    used = [by_uid[uid] for uid in dict.fromkeys(uids) if uid in by_uid]
    free_standing = [b for b in used if b.domain is None and not isinstance(b.type, ty.Range)]
    types = [*(role.type for role in spec.roles), *(binder.type for binder in free_standing)]
    others = [binder for binder in bound if binder.domain is not None or isinstance(binder.type, ty.Range)]
    ordered = sorted(free_standing, key=lambda binder: types.index(binder.type))
    # The other domains may be empty, so their variables stay even if they do not occur.
    independent = not any(binder.domain is not None and free_uids(binder.domain) for binder in others)
    return (*others, *ordered) if independent and any(b.domain for b in others) else (*ordered, *others)
