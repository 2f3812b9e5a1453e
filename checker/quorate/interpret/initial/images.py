"""Early tests for a formula of `initially` that counts different values, as one for a permutation does.

If n items have at least c different values, the first k have at least c - (n - k). If they have at most c, so have the
first k. The formula itself is still tested.
"""

from collections.abc import Callable, Sequence

from quorate.interpret.closures import Env
from quorate.interpret.initial.steps import Conjunct
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.ir import build
from quorate.language.traverse import free_uids, substitute, with_fresh_uids
from quorate.support.frozen import frozen

MAX_ITEMS = 32
"""The size of the tests is quadratic in the number of items."""


@frozen
class Image:
    """The claim that `{item for binders}` has at least `count` elements, at most that many, or both."""

    binders: tuple[ir.Binder, ...]
    item: ir.Expr
    count: ir.Expr
    at_least: bool
    at_most: bool


def counted_image(formula: ir.Expr, is_fixed: Callable[[ir.Expr], bool]) -> Image | None:
    """A claim that follows from the formula, with a fixed count."""
    for image in _image_claims(formula):
        if is_fixed(image.count) and not is_fixed(image.item):
            return image
    return None


def _image_claims(formula: ir.Expr) -> list[Image]:
    found = []
    match formula:
        case ir.Binary("==" | "<=" | ">=" | "<" | ">" | "subset" as sign, left, right):
            above, below = sign in ("==", ">=", ">"), sign not in (">=", ">")
            for own, other, bounds in ((left, right, (above, below)), (right, left, (below, above))):
                if isinstance(own, ir.SetOf):
                    own, other = _size_expr(own), _size_expr(other)
                if isinstance(own, ir.Size) and isinstance(items := own.operand, ir.SetOf) and items.where is None:
                    found.append(Image(items.binders, items.item, other, *bounds))
        case ir.Quantified("forall", (each,), None, ir.Quantified("exists", binders, None, ir.Binary("==", a, b))):
            count = _size_expr(build.set_where(each, build.boolean(True, each.span)))
            for item, name in ((a, b), (b, a)):
                parts = (item, *(binder.domain for binder in binders if binder.domain))
                if (
                    isinstance(name, ir.Local)
                    and name.uid == each.uid
                    and all(each.uid not in free_uids(p) for p in parts)
                ):
                    found.append(Image(binders, item, count, at_least=True, at_most=False))
        case _:
            pass
    return found


def prefix_tests(image: Image, choices: Sequence[Env], count: int) -> list[Conjunct]:
    """The tests of the first items. `choices` has the values of all names for each item, which must be defined."""
    span, items, tests = image.item.span, list[ir.Expr](), list[Conjunct]()
    names: Env = choices[0] if choices else {}
    for choice in choices if len(choices) <= MAX_ITEMS else ():
        copies = {binder.uid: ir.Binder(binder.name, binder.type, None, span) for binder in image.binders}
        names = names | {copy.uid: choice[uid] for uid, copy in copies.items()}
        items.append(with_fresh_uids(substitute(image.item, {uid: build.use(copy) for uid, copy in copies.items()})))
        size = _size_expr(ir.SetLiteral(tuple(items), type=ty.Set(image.item.type), span=span))
        if image.at_least and (least := count - len(choices) + len(items)) > 1:
            tests.append(Conjunct(build.compare(size, ">=", ir.Const(least, type=ty.Int(), span=span)), names))
        if image.at_most and 0 < count < len(items):
            tests.append(Conjunct(build.compare(size, "<=", ir.Const(count, type=ty.Int(), span=span)), names))
    return tests


def _size_expr(items: ir.Expr) -> ir.Expr:
    return ir.Size(items, type=ty.Int(), span=items.span)
