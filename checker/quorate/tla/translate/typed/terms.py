"""Typed terms: the expressions of the spec before they are text. An operand can have a narrower type than its place."""

import itertools
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import Any

from quorate.source import Span
from quorate.tla.translate.typed.types import BOOL, EMPTY, INT, Record, Seq, Type
from quorate.tla.values.forms import Value


class Form(Enum):
    """A comment says what the `data` of such a term is. The operands of a binder are its sets, then its bodies."""

    LITERAL = auto()  # a Boolean, a number or an atom
    UNDEFINED = auto()
    LOCAL = auto()  # a Local
    VARIABLE, NEXT = auto(), auto()  # a name; the value before the step, and after it
    PRIMED = auto()
    CONSTANT = auto()  # a Constant
    WHOLE = auto()  # the Constant of a sort
    NUMBERS = auto()  # whether it is `Int`, and not `Nat`; see `numbers`
    NAMED = auto()  # a Name for its operand
    CALL, RECUR = auto(), auto()  # a Routine; the second is a call within that routine
    LET = auto()  # evaluates its first operand once, for the second
    IS = auto()  # a member of the type of its operand
    AS = auto()  # its operand in another type, and undefined if that does not have the value
    NOT, AND, OR, IMPLIES, IF = auto(), auto(), auto(), auto(), auto()
    EQUAL, IN, SUBSET, INTERSECT, MINUS = auto(), auto(), auto(), auto(), auto()  # the type in which values meet
    ARITHMETIC, COMPARE, EXTREME = auto(), auto(), auto()  # the operator
    FORALL, EXISTS, SUM = auto(), auto(), auto()
    CHOOSE = auto()  # a Choice
    FOLD = auto()  # operands: a range, the first result, the next one
    IMAGE = auto()  # bodies: a condition and an element
    SET, RANGE, SIZE, SUBSETS, UNION = auto(), auto(), auto(), auto(), auto()
    ALL_FUNCTIONS = auto()  # operands: the set of values, and the functions as a listed set
    ALL_VALUES = auto()  # the type of its items, as the set of a bound name
    KEY_TYPE = auto()  # a Map; all keys that its type has
    HAS_KEY = auto()  # operands: a map that is not total, and one of those keys
    FIELD, WITH = auto(), auto()  # the name of a field, or the position in a tuple
    RECORD, TUPLE, FUNCTION, INDEX, KEYS, UPDATED, MERGE = auto(), auto(), auto(), auto(), auto(), auto(), auto()
    LENGTH, APPEND, CONCAT, TAIL, SLICE = auto(), auto(), auto(), auto(), auto()
    SELECT = auto()  # operands: a sequence, a condition and an item


class Choice(Enum):
    """Which of its candidates a CHOOSE term takes."""

    FIRST, ANY = auto(), auto()


@dataclass(eq=False)
class Local:
    """A bound name. It can be known to be `among` the elements of a set."""

    word: str
    type: Type
    among: Term | None = None
    serial: int = field(default_factory=itertools.count().__next__)

    @property
    def term(self) -> Term:
        return Term(Form.LOCAL, self.type, data=self)


@dataclass(eq=False)
class Constant:
    """A parameter of the spec, and its value in the instance."""

    word: str
    value: Value
    span: Span | None


@dataclass(eq=False)
class Name:
    """The author's name for a term. A `local` one is from `LET`, or is a parameter."""

    word: str
    span: Span | None
    local: bool


@dataclass(eq=False)
class Routine:
    """A definition for one list of argument types. A recursive one without a `measure` counts its calls."""

    word: str
    span: Span | None
    parameters: tuple[Local, ...]
    body: Term | None = None
    is_recursive: bool = False
    measure: Term | None = None


_NONE: frozenset[Any] = frozenset()
_LOOP_COST_FACTOR, _HIGH_COST = 4, 200
_PARTIAL_FORMS = {Form.UNDEFINED, Form.RECUR, Form.INDEX, Form.CHOOSE, Form.EXTREME, Form.TAIL, Form.SLICE, Form.NEXT}
"""NEXT stands for an assignment, which can wait until its value is needed."""


@dataclass(eq=False, slots=True)
class Term:
    """An expression with its type, and what it depends on.

    `has_key`: for an INDEX, whether the function evidently has the key.
    `reads`, `next`: the variables that it reads before the step, and after it.
    `open`: the recursive routines that it both calls and is a part of.
    `cost`: an estimate of the work of one evaluation.
    `costly`: how often it uses each named term with a high cost.
    `is_typed`: whether no part has the empty type.
    `can_fail`: whether a part `is_partial`.

    All but `has_key` include the parts of the routines that it calls.
    """

    form: Form
    type: Type
    args: tuple[Term, ...] = ()
    data: Any = None
    binds: tuple[Local, ...] = ()
    has_key: bool = False
    is_typed: bool = field(init=False, default=True)
    can_fail: bool = field(init=False, default=False)
    size: int = field(init=False, default=1)
    free: frozenset[Local] = field(init=False, default=_NONE)
    reads: frozenset[str] = field(init=False, default=_NONE)
    next: frozenset[str] = field(init=False, default=_NONE)
    open: frozenset[Routine] = field(init=False, default=_NONE)
    cost: int = field(init=False, default=1)
    costly: Mapping[Term, int] = field(init=False, default_factory=dict)

    def __post_init__(self) -> None:
        self.is_typed, self.can_fail = bool(self.type), self.is_partial
        for position, operand in enumerate(self.args):
            self.size += operand.size
            self._include_part(
                operand, self.binds, _LOOP_COST_FACTOR if position and self.binds and self.form is not Form.LET else 1
            )
        self.free = self.free.difference(self.binds) if self.binds else self.free
        match self.form:
            case Form.LOCAL:
                self.free = frozenset([self.data])
            case Form.VARIABLE:
                self.reads = frozenset([self.data])
            case Form.NEXT:
                self.next = frozenset([self.data])
            case Form.PRIMED:
                self.reads, self.next, self.costly = _NONE, self.reads, {}
            case Form.NAMED:
                is_costly = self.cost > _HIGH_COST and (self.reads or self.free or self.open)
                self.size, self.costly = 2, {**self.costly, self: 1} if is_costly else self.costly
            case Form.RECUR:
                self.open, self.cost = self.open | {self.data}, self.cost + _HIGH_COST
            case Form.CALL:
                of_arguments = (self.free, self.open)
                called = self.data.body
                self._include_part(called, self.data.parameters, _LOOP_COST_FACTOR if self.data.is_recursive else 1)
                self.free = of_arguments[0] | called.free.difference(self.data.parameters)
                self.open = of_arguments[1] | (called.open - {self.data})

    @property
    def is_partial(self) -> bool:
        """Whether TLC may fail here although the operands have values."""
        if self.form is Form.AS:
            return not {*self.args[0].type} <= {*self.type} and self.args[0].type != (Seq(EMPTY),)
        if self.form is Form.FIELD:
            whole = self.args[0].type
            return len(whole) > 1 and not all(
                isinstance(member, Record) and self.data in member.fields for member in whole
            )
        if self.form is Form.ARITHMETIC:
            return self.data in "/%" and (self.args[1].literal or 0) <= 0
        return self.form in _PARTIAL_FORMS and not self.has_key

    @property
    def may_read_state(self) -> bool:
        """Whether it can depend on a state. The reads of a routine in `open` are not known yet."""
        return bool(self.reads or self.next or self.open)

    def _include_part(self, other: Term, bound: tuple[Local, ...], times: int) -> None:
        """Add the cost and the dependencies of a part that is evaluated so many `times`."""
        self.cost += times * other.cost
        self.is_typed &= other.is_typed
        self.can_fail |= other.can_fail
        if other.costly:
            inner = {part: times * count for part, count in other.costly.items() if part.free.isdisjoint(bound)}
            self.costly = {**self.costly, **{part: count + self.costly.get(part, 0) for part, count in inner.items()}}
        self.free, self.open = _union(self.free, other.free), _union(self.open, other.open)
        self.reads, self.next = _union(self.reads, other.reads), _union(self.next, other.next)

    @property
    def without_names(self) -> Term:
        return self.args[0].without_names if self.form is Form.NAMED else self

    @property
    def literal(self) -> Any:
        """Its value if it is a literal, or else None."""
        return self.without_names.data if self.without_names.form is Form.LITERAL else None


def _union(first: frozenset[Any], second: frozenset[Any]) -> frozenset[Any]:
    return first | second if first and second else first or second


TRUE, FALSE = Term(Form.LITERAL, BOOL, data=True), Term(Form.LITERAL, BOOL, data=False)
UNDEFINED = Term(Form.UNDEFINED, EMPTY)


def boolean(value: bool) -> Term:
    return TRUE if value else FALSE


def number(value: int) -> Term:
    return Term(Form.LITERAL, INT, data=value)


def is_same_term(first: Term, second: Term, renamed: Mapping[Local, Local] | None = None) -> bool:
    """Whether the two are written alike, except for their own bound names. This implies that they are equal."""
    first, second = first.without_names, second.without_names
    if first is second and not renamed:
        return True
    data = renamed.get(first.data, first.data) if renamed and first.form is Form.LOCAL else first.data
    if (first.form, first.type, data, len(first.args)) != (second.form, second.type, second.data, len(second.args)):
        return False
    if renamed and first.form is Form.CALL and not renamed.keys().isdisjoint(first.data.body.free):
        return False
    if first.binds:
        renamed = {**(renamed or {}), **{a: b for a, b in zip(first.binds, second.binds, strict=True) if a is not b}}
    return all(is_same_term(one, other, renamed) for one, other in zip(first.args, second.args, strict=True))


def subterms(term: Term, *, strict: bool = False) -> Iterator[Term]:
    """Yield the term and its parts, inner ones first. The `strict` ones are evaluated whenever the term is."""
    seen: set[Term] = set()

    def visit(part: Term) -> Iterator[Term]:
        if part.form is not Form.NAMED or part not in seen:
            seen.add(part)
            lazy = part.binds or part.form in (Form.AND, Form.OR, Form.IMPLIES, Form.IF)
            for operand in part.args[: 0 if part.form is Form.PRIMED else 1 if lazy else None] if strict else part.args:
                yield from visit(operand)
            yield part

    return visit(term)
