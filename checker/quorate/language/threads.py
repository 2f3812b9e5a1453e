"""Recognises expressions about threads in the typed form: their positions, their fields, and tests of a position."""

from collections.abc import Iterator, Sequence

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.ir import build
from quorate.support.frozen import frozen


@frozen
class ThreadPart:
    """The position of the threads whose parameters begin with the `keys`, or else their `field`."""

    process: ir.Process
    keys: tuple[ir.Expr, ...]
    field: ir.ThreadField | None

    @property
    def is_of_one_thread(self) -> bool:
        return len(self.keys) == len(self.process.parameters)


@frozen
class PositionTest:
    """The condition that the expression `position`, which is that of a thread, has one of the `values`."""

    process: ir.Process
    position: ir.Expr
    values: frozenset[int]

    def with_values(self, values: frozenset[int]) -> PositionTest:
        return PositionTest(self.process, self.position, values)

    @property
    def negation(self) -> PositionTest:
        return self.with_values(frozenset(range(len(self.process.positions))) - self.values)

    @property
    def formula(self) -> ir.Expr:
        type_, span = self.position.type, self.position.span
        values = (ir.Const(value, type=type_, span=span) for value in sorted(self.values))
        tests = [build.compare(self.position, "==", value) for value in values]
        return build.any_of(tests) if tests else build.boolean(False, span)


def as_thread_part(spec: ir.Spec, expr: ir.Expr) -> ThreadPart | None:
    keys: list[ir.Expr] = []
    while isinstance(expr, ir.At):
        keys.insert(0, expr.key)
        expr = expr.operand
    for process in spec.processes if isinstance(expr, ir.Read) else ():
        fields = {process.variable: None} | {field.variable: field for field in process.fields}
        if isinstance(expr, ir.Read) and expr.name in fields and len(keys) <= len(process.parameters):
            return ThreadPart(process, tuple(keys), fields[expr.name])
    return None


def as_position_test(spec: ir.Spec, expr: ir.Expr) -> PositionTest | None:
    """The test that a formula is, if it only compares the position of one thread with literals."""
    match expr if spec.processes else None:
        case ir.Binary("==" | "!=" as operator, position, ir.Const(value, type=ty.Enum())) | ir.Binary(
            "==" | "!=" as operator, ir.Const(value, type=ty.Enum()), position
        ):
            if (part := as_thread_part(spec, position)) is None or part.field is not None:
                return None
            test = PositionTest(part.process, position, frozenset({int(value)}))
            return test if operator == "==" else test.negation
        case ir.Not(operand):
            return (inner := as_position_test(spec, operand)) and inner.negation
        case ir.And(items) | ir.Or(items):
            merged = merge_position_tests(spec, items, is_conjunction=isinstance(expr, ir.And))
            return merged[0] if len(merged) == 1 and isinstance(merged[0], PositionTest) else None
        case _:
            return None


def merge_position_tests(
    spec: ir.Spec, items: Sequence[ir.Expr], *, is_conjunction: bool
) -> list[ir.Expr | PositionTest]:
    """The operands of `and` or `or`, with one test for the position of each thread, in the place of its first."""
    merged: dict[ir.Expr | int, ir.Expr | PositionTest] = {}
    for number, item in enumerate(items):
        if (test := as_position_test(spec, item)) is None:
            merged[number] = item
        elif isinstance(earlier := merged.setdefault(test.position, test), PositionTest):
            values = earlier.values & test.values if is_conjunction else earlier.values | test.values
            merged[test.position] = test.with_values(values)
    return [*merged.values()]


def pause_positions(process: ir.Process) -> Iterator[tuple[str, frozenset[int]]]:
    """Each word that can follow `is`, with its positions. A label of several pauses comes before their own names."""
    positions = [*enumerate(process.positions)]
    words = [*(each.label for _, each in positions), *(each.name for _, each in positions)]
    for word in dict.fromkeys(filter(None, words)):
        yield word, frozenset(number for number, each in positions if word in (each.name, each.label))


def position_type(spec: ir.Spec, process: ir.Process) -> ty.Type:
    type_ = next(each.type for each in spec.variables if each.name == process.variable)
    while isinstance(type_, ty.Map):
        type_ = type_.value
    return type_
