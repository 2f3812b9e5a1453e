"""Assignments to variables of the next state, which starts as a copy of the current one.

If an expression changes only a part of a value, only this part is written.
"""

from collections.abc import Callable, Sequence
from dataclasses import replace

from quorate.language import ir
from quorate.language.analyses.expressions import has_range
from quorate.language.traverse import free_uids
from quorate.native.compiler import code_tree as c
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.lower.choices import all_choice_loops, choice_loops, loop_over_items, nest_body
from quorate.native.compiler.lower.context import LoweringContext
from quorate.native.compiler.lower.loop_failures import fails_in_both_ways, may_be_cut
from quorate.native.compiler.lower.sequences import (
    change_in_place,
    changed_container,
    constant_map,
    has_key,
    item_offset,
    item_shape,
)
from quorate.native.compiler.lower.values import (
    LoweredValue,
    add_item,
    always_fits,
    bind_name,
    evaluate_for_errors,
    item_at,
    put,
)
from quorate.native.compiler.state_packing import Field
from quorate.support.frozen import frozen

Unchanged = Callable[[ir.Expr], bool]


@frozen
class StateSlice:
    """A part of the next state: its first bit and shape. `unchanged` recognises expressions for its current value."""

    at: c.Term
    shape: sh.Shape
    unchanged: Unchanged

    def part(self, at: c.Term | int, shape: sh.Shape, unchanged: Unchanged) -> StateSlice:
        """A part of this place."""
        return StateSlice(self.at + at, shape, unchanged)


def assign(lower: LoweringContext, state: c.Name, field: Field, value: ir.Expr) -> c.Body:
    """Assign the value of an expression to a variable."""

    def unchanged(expr: ir.Expr) -> bool:
        return isinstance(expr, ir.Read) and expr.name == field.name

    first, last = field.at // 64, (field.at + sh.bits(field.shape) - 1) // 64
    spec = lower.encoding.analysis.spec
    ranged = any(has_range(variable.type, spec) for variable in spec.variables if variable.name == field.name)
    update = _Update(lower, state, first if first == last else None, ranged)
    return update.change(StateSlice(c.Constant(field.at), field.shape, unchanged), value)


def _union_operands(expr: ir.Expr) -> list[ir.Expr]:
    """The operands of a chain of unions."""
    return (
        [*_union_operands(expr.left), expr.right]
        if isinstance(expr, ir.Binary) and expr.operator == "union"
        else [expr]
    )


def _never(expr: ir.Expr) -> bool:
    return False


@frozen
class _Update:
    """Writes to one variable of a state. `word`: the word that contains the variable, if there is only one."""

    lower: LoweringContext
    state: c.Name
    word: int | None
    has_range: bool

    def change(self, place: StateSlice, expr: ir.Expr) -> c.Body:
        """Assign the value of an expression to a place."""
        if place.unchanged(expr):
            return ()
        match expr, place.shape:
            case ir.WithAt(), sh.Mapping() | sh.Sequence() if self.can_hold(place, self.base_container(expr)):
                return self.change_item(place, expr)
            case ir.WithField(operand, name, new), sh.Tuple(_, fields) if sh.is_wide(place.shape) and self.can_hold(
                place, operand
            ):
                index = place.shape.index(name)

                def same(e: ir.Expr) -> bool:
                    return isinstance(e, ir.FieldOf) and e.field == name and place.unchanged(e.operand)

                below = sum(sh.bits(part) for _, part in fields[:index])
                field = place.part(below, fields[index][1], same if place.unchanged(operand) else _never)
                return (*self.change(place, operand), *self.change(field, new))
            case ir.Binary(operator="union"), sh.Collection():
                first, *others = parts = _union_operands(expr)
                added = (statement for other in others for statement in self.add_all(place, place.shape, other))
                return (*self.evaluate_parts_first(expr, parts), *self.change(place, first), *added)
            case ir.BagWith() | ir.BagWithAll() | ir.BagWithout() | ir.Enqueue() | ir.Dequeue(), _:
                changed = change_in_place(self.lower, self.state, place.at, place.shape, expr)
                return (*self.change(place, changed_container(expr)), *changed)
            case ir.If(type=ir.Set(ir.Entry())), _:  # as a whole, since a test of its ranges may have computed it
                return (self.put(place, self.lower.fit_to_shape(self.lower.value(expr), place.shape)),)
            case ir.If(condition=condition, then=then, otherwise=otherwise), _:
                return (
                    c.IfStatement(
                        self.lower.condition(condition), self.change(place, then), self.change(place, otherwise)
                    ),
                )
            case ir.MapOf(), sh.Mapping() if self.can_write_in_place(expr):
                return self.change_all(place, place.shape, expr)
            case _:
                return (self.put(place, self.lower.fit_to_shape(self.lower.value(expr), place.shape)),)

    def evaluate_parts_first(self, union: ir.Expr, parts: Sequence[ir.Expr]) -> c.Body:
        """Evaluate all parts of a union, if one may reach a bound after the range of another one was tested."""
        if not (self.has_range and may_be_cut(self.lower, union)):
            return ()
        pieces = (piece for part in parts for piece in (part.items if isinstance(part, ir.SetLiteral) else (part,)))
        return evaluate_for_errors(*(self.lower.value(piece).term for piece in pieces))

    def can_write_in_place(self, loop: ir.MapOf | ir.SetOf) -> bool:
        """Whether each item can be written as soon as it is known. A bound comes before the test of a range."""
        return not may_be_cut(self.lower, loop) or not (self.has_range or fails_in_both_ways(self.lower, loop))

    def can_hold(self, place: StateSlice, value: ir.Expr) -> bool:
        """Whether a value can be written before a part of it is replaced. That part need not be in range."""
        return not self.has_range or place.unchanged(value) or always_fits(self.lower.value(value).shape, place.shape)

    def base_container(self, expr: ir.WithAt) -> ir.Expr:
        """The map or sequence in which an item is replaced, without earlier assignments to this item."""
        operand = expr.operand
        while isinstance(operand, ir.WithAt) and operand.key == expr.key and self.lower.is_total(operand):
            operand = operand.operand
        return operand

    def change_item(self, place: StateSlice, expr: ir.WithAt) -> c.Body:
        key, operand = expr.key, self.base_container(expr)
        let_key, key_value = bind_name(self.lower.value(key), "key")
        whole = (
            self.lower.value(operand)
            if isinstance(place.shape, sh.Sequence)
            else LoweredValue(place.shape, c.Constant(0))
        )
        let_at = c.Let(c.Name("at", c.WORD), place.at + item_offset(place.shape, key_value))

        def same(e: ir.Expr) -> bool:
            return isinstance(e, ir.At) and e.key == key and place.unchanged(e.operand)

        inner = same if place.unchanged(operand) else _never
        item = StateSlice(let_at.name, item_shape(place.shape), inner)
        there = has_key(whole, key_value)
        checks = () if there is c.TRUE else (self.lower.fail_unless(there),)
        return (*self.change(place, operand), *let_key, *checks, let_at, *self.change(item, expr.value))

    def change_all(self, place: StateSlice, shape: sh.Mapping, expr: ir.MapOf) -> c.Body:
        """Assign a map item by item, or at once if all items are the same and the map fits into a word."""
        uid, body = expr.binder.uid, expr.body
        if uid not in free_uids(body) and sh.size(shape.key) > 0 and not sh.is_wide(shape):
            value = constant_map(shape, self.lower.fit_to_shape(self.lower.value(body), shape.value))
            return (self.put(place, value),)
        openings = choice_loops(self.lower, expr.binder)

        def same(e: ir.Expr) -> bool:
            return (
                isinstance(e, ir.At) and isinstance(e.key, ir.Local) and e.key.uid == uid and place.unchanged(e.operand)
            )

        item = place.part(item_at(shape, self.lower.names[uid].code), shape.value, same)
        return nest_body(openings, self.change(item, body))

    def add_all(self, place: StateSlice, shape: sh.Collection, right: ir.Expr) -> c.Body:
        """Add the elements of a set to a set."""
        match right:
            case ir.SetLiteral(items=each):
                return tuple(self.add(place, shape, self.lower.value(item)) for item in each)
            case ir.SetOf(binders=binders, where=where, item=item) if self.can_write_in_place(right):
                openings = all_choice_loops(self.lower, binders, where)
                return nest_body(openings, (self.add(place, shape, self.lower.value(item)),))
            case _:
                openings, element = loop_over_items(self.lower.set_value(right), "item", shape.item)
                return nest_body(openings, (self.add(place, shape, element),))

    def add(self, place: StateSlice, shape: sh.Collection, item: LoweredValue) -> c.Statement:
        added = add_item(self.state, place.at, shape, self.lower.fit_to_shape(item, shape.item))
        return replace(added, word=self.word) if isinstance(added, c.Put) else added

    def put(self, place: StateSlice, value: LoweredValue) -> c.Put:
        return replace(put(self.state, place.at, value, blank=False), word=self.word)
