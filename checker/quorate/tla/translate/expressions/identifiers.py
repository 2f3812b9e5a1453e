"""Constant sets of strings or numbers that a proof treats as sorts, because their elements serve only as identifiers.

A proof about a sort covers sets of model values. It covers the configured set too under these conditions:

* An element is an operand only of the `_ALLOWED_OPERATORS` operators, which store it, pass it on or test it for
  equality.
* It is not tested for being in `Nat`, `Int` or `STRING`, and a function on such keys is not tested for being a record.
* No string or field name of the translation is an element, and no number is ever compared or stored with one.
* No expression that depends on the set is replaced by its value.

A free constant may have the strings, since it has any value that is made of the sort.
"""

from collections import Counter

from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.constants import ConstantEvaluator
from quorate.tla.resolve.expressions import Definition, Op
from quorate.tla.resolve.model import Model
from quorate.tla.translate.typed.types import Type, Types
from quorate.tla.values.forms import Value

_ALLOWED_OPERATORS = frozenset({
    Op.CALL, Op.BOUND, Op.PRIME, Op.UNCHANGED, Op.ENABLED, Op.IF, Op.EQUAL, Op.IN, Op.SET, Op.IMAGE, Op.FOLD,
    Op.TUPLE, Op.RECORD, Op.FUNCTION, Op.APPLY, Op.EXCEPT, Op.SINGLETON, Op.APPEND,
})  # fmt: skip


def find_candidates(model: Model) -> list[Definition]:
    """Return the constants that are sets of only strings or only numbers. No two of them share an element.

    Of the free settings, only the largest sets of strings are among them. The others are their subsets, or numbers.
    """
    values = ConstantEvaluator(model.order)
    names = Counter(setting.name for setting in model.settings)
    candidates, taken = list[Definition](), set[Value]()
    free_sets = [x for x in model.free_settings if isinstance(x.body.data, frozenset) and str in map(type, x.body.data)]
    others = (setting for setting in model.settings if setting not in model.free_settings)
    for setting in (*others, *sorted(free_sets, key=lambda x: -len(x.body.data))):
        if (
            setting.parameters
            or setting in model.replaced_definitions
            or setting.facts.settings - {setting}
            or names[setting.name] > 1
        ):
            continue
        value = values.value(Closure(setting.body, {}))
        if isinstance(value, frozenset) and {*map(type, value)} in ({str}, {int}) and taken.isdisjoint(value):
            candidates.append(setting)
            taken |= value
    return candidates


def note_operand(ty: Types, operator: Op | None, operand: Type) -> None:
    """Record the use of a value. Without an operator, it is a value that a step assigns, or a whole formula."""
    if operator is not None and operator not in _ALLOWED_OPERATORS:
        ty.mark_inspected(operand)


def is_used_beyond_equality(ty: Types, sort: str) -> bool:
    """Whether the translation has had a use of its elements that model values would not allow, or not answer alike."""
    elements = ty.sorts[sort]
    if sort in ty.inspected_sorts:
        return True
    if all(isinstance(element, str) for element in elements):
        return not elements.isdisjoint(ty.words())
    return sort in ty.sorts_beside_numbers
