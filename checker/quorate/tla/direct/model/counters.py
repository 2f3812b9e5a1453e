"""Registers that only count: each update adds to the register, or to an entry of it.

No step depends on a count, because the search reads it only to add to it, and that is defined for any number. So each
update can start from the value before the search. TLC's counts depend on how often it evaluates a formula, and are not
known. But an entry that a search raises at all is raised by TLC too, just as a flag is set. If no entry starts below 0,
this decides each comparison with 0.
"""

from collections.abc import Callable, Iterable, Iterator
from typing import NamedTuple

from quorate.tla.direct.model.graph import Code, Node
from quorate.tla.resolve.expressions import Expr, Op
from quorate.tla.values.forms import Function, Value, entries, make_function


class Increase(NamedTuple):
    """The `amounts` that an update adds, and the `keys` of the entries."""

    amounts: tuple[Node, ...] = ()
    keys: tuple[Node, ...] = ()

    @property
    def is_fixed(self) -> bool:
        """Whether it always raises the same entries."""
        are_positive = all(n.code is Code.LITERAL and type(n.detail) is int and n.detail > 0 for n in self.amounts)
        return are_positive and not any(key.reads for key in self.keys)


def find_increase(value: Node, is_old: Callable[[Node], bool], names: int = 0) -> Increase | None:
    """Return what a value adds to the old one by `+`, also within `EXCEPT`, or None if it has another form.

    `names` has the registers of each `@` around it, which no amount and no key may read.
    """
    if value.code is Code.PLUS:
        amounts = (amount for old, amount in (value.parts, value.parts[::-1]) if is_old(old))
        return next((Increase((amount,)) for amount in amounts if not amount.reads & names), None)
    if value.code is not Code.EXCEPT:
        return None
    name, whole, key, body = value.parts

    def is_old_entry(n: Node) -> bool:
        return n is name or (n.code is Code.APPLY and n.parts[1] is key and n.parts[0] is whole and is_old(whole))

    earlier = Increase() if is_old(whole) else find_increase(whole, is_old, names)
    inner = find_increase(body, is_old_entry, names | name.reads)
    if earlier is None or inner is None or key.reads & names:
        return None
    return Increase((*earlier.amounts, *inner.amounts), (*earlier.keys, key, *inner.keys))


def merge_counts(first: Value, second: Value) -> Value:
    """Return the greater number of each entry, for two values that differ only in their counts."""
    if isinstance(first, tuple | Function) and isinstance(second, tuple | Function):
        others = entries(second)
        return make_function({key: merge_counts(entry, others[key]) for key, entry in entries(first).items()})
    return max(first, second) if type(first) is int and type(second) is int else first


def has_negative_count(value: Value) -> bool:
    if isinstance(value, tuple | Function):
        return any(map(has_negative_count, entries(value).values()))
    return type(value) is int and value < 0


def find_zero_tests(expressions: Iterable[Expr]) -> Iterator[Expr]:
    """Yield the expressions of which only the domain is used, or whether they or an entry are above 0."""
    for e in expressions:
        if e.op is Op.DOMAIN:
            yield _outermost_function(e.args[0])
        elif e.op in (Op.EQUAL, Op.COMPARE):
            for (operand, bound), signs in (e.args, (">=", "<")), (e.args[::-1], ("<=", ">")):
                bounds = (0, 1) if e.op is Op.COMPARE and e.data in signs else (0,)
                if bound.op is Op.LITERAL and type(bound.data) is int and bound.data in bounds:
                    yield _outermost_function(operand)


def _outermost_function(e: Expr) -> Expr:
    while e.op is Op.APPLY:
        e = e.args[0]
    return e
