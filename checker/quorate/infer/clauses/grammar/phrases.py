"""Phrases: terms and atoms with holes for variables.

A cost measures how long a phrase is, and how unusual for the spec. It is in tenths of the cost of a simple atom.

The costs are a heuristic order: a clause that costs more is tried later, and one beyond the limits is never tried. No
cost affects what is proved.
"""

from collections.abc import Iterator, Sequence

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.transit import in_transit_set, transit_variables
from quorate.language.ir import build
from quorate.language.traverse import substitute
from quorate.support.frozen import frozen_by_identity

type Head = str
"""The name of what a term reads, or of the place of an argument: `Server.log[]`, `committed[].term`, `Vote.term`."""


@frozen_by_identity
class Operator:
    """An expression with parameters."""

    parameters: tuple[ir.Binder, ...]
    expr: ir.Expr
    type: ty.Type
    """Unlike the type of `expr`, it keeps the bounds of ranges."""
    cost: int
    guards: tuple[ir.Expr, ...] = ()
    """The expression is defined if these are true."""
    head: Head = ""
    """The name of what it reads; empty if the operator only converts or combines its arguments."""
    places: tuple[Head, ...] = ()
    """The head of each parameter."""


class Phrase:
    """An operator with arguments, or without one a hole. `holes` has the types of all holes, from left to right."""

    __slots__ = ("arguments", "cost", "head", "holes", "messages", "operator", "type")

    def __init__(
        self, type_: ty.Type, operator: Operator | None = None, arguments: Sequence[Phrase] = (), cost: int = 0
    ):
        self.type, self.operator, self.arguments, self.cost = type_, operator, arguments, cost
        self.holes: tuple[ty.Type, ...] = (type_,) if operator is None else ()
        self.messages: frozenset[str] = frozenset()
        self.head: Head = "" if operator is None else operator.head
        if operator is None and isinstance(type_, ty.Message | ty.Record):
            self.messages = frozenset((type_.name,))
        for argument in arguments:
            self.holes += argument.holes
            self.messages |= argument.messages

    def fill_holes(self, values: Iterator[ir.Expr], guards: list[ir.Expr]) -> ir.Expr:
        """The expression with these values in its holes. Its guards are added to the list, the innermost first."""
        if self.operator is None:
            return next(values)
        pairs = zip(self.operator.parameters, self.arguments, strict=True)
        given = {binder.uid: argument.fill_holes(values, guards) for binder, argument in pairs}
        guards += (substitute(guard, given) for guard in self.operator.guards)
        return substitute(self.operator.expr, given)


def apply_operator(operator: Operator, arguments: Sequence[Phrase] = ()) -> Phrase:
    return Phrase(operator.type, operator, arguments, operator.cost + sum(a.cost for a in arguments))


def with_holes(operator: Operator) -> Phrase:
    return apply_operator(operator, [Phrase(each.type) for each in operator.parameters])


class ExpressionMaker:
    """Makes the names and constants of new expressions for a spec, with types that have no bounds."""

    def __init__(self, spec: ir.Spec) -> None:
        self.spec, self.span = spec, spec.span

    def binder(self, type_: ty.Type, domain: ir.Expr | None = None) -> ir.Binder:
        return ir.Binder("x", type_, domain, self.span)

    def reference(self, binder: ir.Binder) -> ir.Expr:
        return ir.Local(binder.name, binder.uid, type=ty.erase_ranges(binder.type), span=self.span)

    def read(self, declared: ir.VariableDecl | ir.ConstantDecl) -> ir.Expr:
        if isinstance(declared.type, ty.Bag):
            kind = ty.show(declared.type.item)
            return in_transit_set(self.spec, transit_variables(self.spec)[kind], kind)
        return ir.Read(declared.name, type=ty.erase_ranges(declared.type), span=self.span)

    def constant(self, type_: ty.Type, value: int) -> ir.Expr:
        return ir.Const(value, type=ty.erase_ranges(type_), span=self.span)

    def guards(self, expr: ir.Expr) -> tuple[ir.Expr, ...]:
        """When the value of an option or an item of a sequence is defined. There are none for other operations."""
        if isinstance(expr, ir.At) and isinstance(expr.operand.type, ty.Seq):
            index = expr.operand.type.index
            length = ir.Length(expr.operand, type=ty.erase_ranges(index), span=self.span)
            return build.compare(self.constant(index, 0), "<", expr.key), build.compare(expr.key, "<=", length)
        if not isinstance(expr, ir.Unwrap):
            return ()
        if isinstance(expr.operand, ir.FieldOf) and ty.union_decl(self.spec, expr.operand.operand.type):
            return ()  # that depends on the case
        return (build.compare(expr.operand, "!=", ir.NoneValue(type=expr.operand.type, span=self.span)),)
