"""The tree between a spec and its C program. It consists of terms, which have values, and statements.

Lowering creates the tree, each optimisation transforms it, and `print_c` writes it as C. Trees are immutable. Terms are
evaluated from left to right. A name is visible from its declaration to the end of the innermost loop, branch or lazily
evaluated operand around it.
"""

import re
from collections.abc import Callable, Sequence
from dataclasses import field
from functools import cache, reduce
from typing import Any, get_type_hints

from quorate import bounds
from quorate.support.frozen import frozen, frozen_by_identity

BOOL, WORD, SIGNED, ROW = "bool", "uint64_t", "int64_t", "const uint64_t *"
"""C types of values: a condition, a code, an integer, and a row (a value of more than 62 bits, passed as the position
of its first bit)."""

STATE, IMAGE, WORKER = "const State *", "State *", "Worker *"

OUTPUT = "uint64_t *"
"""The type of a parameter for a whole variable that is a row, and that the function changes."""


class Node:
    """A term or statement. Python's operators build terms; integers become constants."""

    def __add__(self, other: Operand) -> Term:
        return operation("+", self, other)

    def __sub__(self, other: Operand) -> Term:
        return operation("-", self, other)

    def __mul__(self, other: Operand) -> Term:
        return operation("*", self, other)

    def __floordiv__(self, other: Operand) -> Term:
        return operation("/", self, other)

    def __mod__(self, other: Operand) -> Term:
        return operation("%", self, other)

    def __and__(self, other: Operand) -> Term:
        return operation("&", self, other)

    def __or__(self, other: Operand) -> Term:
        return operation("|", self, other)

    def __lshift__(self, other: Operand) -> Term:
        return operation("<<", self, other)


@frozen_by_identity
class Name(Node):
    """A constant or variable of a C function. Two objects are always different names, even with one `name_hint`."""

    name_hint: str
    type: str


@frozen
class Constant(Node):
    value: int
    type: str = WORD


@frozen
class Table(Node):
    """A constant row of `width` bits, given as a number."""

    name_hint: str
    bits: int
    width: int


@frozen
class Bound(Node):
    """The index of a bound of the instance."""

    bound: bounds.Bound


@frozen
class Operation(Node):
    """A C operator, a cast (the name of a type), or a function of model.h or values.h."""

    operator: str
    operands: tuple[Term, ...]


@frozen
class Bits(Node):
    """The bits [at, at + width) of a row, a state or a word, at most 64."""

    of: Term
    at: Term
    width: int


@frozen
class Part(Node):
    """The row that begins at bit `at` of another row or a state."""

    of: Term
    at: Term


@frozen
class Select(Node):
    """One of two words, depending on a condition. The other word is not evaluated."""

    condition: Term
    then: Term
    otherwise: Term


@frozen
class Exists(Node):
    """Whether the condition holds for some value of the name.

    `partial`: the condition has partial operations. `every`: one may fail, so the loop does not stop at the first such
    value.
    """

    name: Name
    source: Source
    condition: Term
    partial: bool = False
    every: bool = False


@frozen
class Filter(Node):
    """The numbers for which the condition holds, as a bit mask. `partial`: the condition has partial operations."""

    name: Name
    source: Source
    condition: Term
    partial: bool = False


@frozen
class Block(Node):
    """A value that is computed after some statements."""

    body: Body
    value: Term


@frozen
class CachedValue(Node):
    """A costly value. It is computed once, and read by its name wherever the name is visible.

    Two of these with the same name have the same value, so comparisons ignore the value. `movable`: the value is
    defined wherever the names in it are, so it can be computed before it is needed.
    """

    name: Name
    value: Term = field(compare=False)
    movable: bool


type Term = (
    Name | Constant | Table | Bound | Operation | Bits | Part | Select | Exists | Filter | Block | CachedValue
)  # fmt: skip
type Operand = Node | int

# --- sources of loops -------------------------------------------------------------------------------


@frozen
class Range(Node):
    """The numbers from `start` to `end`, exclusive."""

    start: Term
    end: Term


@frozen
class Members(Node):
    """The positions of the bits that are set, in a word or in a row of `width` bits."""

    of: Term
    width: int


type Source = Range | Members

# --- statements -------------------------------------------------------------------------------------


@frozen
class Let(Node):
    """Definition of a constant."""

    name: Name
    value: Term


@frozen
class Declare(Node):
    """Declaration of a variable with the initial value `start`: a word, or a row of `width` bits."""

    name: Name
    start: Term
    width: int = 0


@frozen
class StateCopy(Node):
    """Declaration of a state as a copy of another state or of a row."""

    name: Name
    start: Term


@frozen
class Assign(Node):
    name: Name
    value: Term


@frozen
class Put(Node):
    """Replacement of the bits [at, at + width) of a variable or a state. `blank`: these bits are zero before.

    `word`: the word of a state that contains the bits, if it is the same for each `at`.
    """

    to: Term
    at: Term
    width: int
    value: Term
    blank: bool = False
    word: int | None = None


@frozen
class CallStatement(Node):
    """Call of a function for its side effects."""

    call: Term


@frozen
class IfStatement(Node):
    condition: Term
    then: Body
    otherwise: Body = ()


@frozen
class Loop(Node):
    name: Name
    source: Source
    body: Body


@frozen
class Attempt(Node):
    """Statements that `Leave` can exit."""

    body: Body


@frozen
class Leave(Node):
    """Jump to the end of the innermost `Attempt`, or to the end of the function if there is none."""


@frozen
class Return(Node):
    value: Term


type Statement = (
    Let | Declare | StateCopy | Assign | Put | CallStatement | IfStatement | Loop | Attempt | Leave | Return
)
type Body = tuple[Statement, ...]


@frozen
class Function:
    """A C function. `name` is used unchanged. `comment` names the part of the spec that the function implements."""

    name: str
    type: str
    parameters: tuple[Name, ...]
    body: Body
    comment: str = ""


def identifier(*words: object) -> str:
    """A C identifier that consists of these words."""
    return "_".join(re.findall("[A-Za-z0-9]+", " ".join(map(str, words))))


# --- construction of terms --------------------------------------------------------------------------

FALSE, TRUE, ZERO = Constant(0), Constant(1), Constant(0)


def term(operand: Operand) -> Any:
    """The operand as a term. An integer becomes a constant."""
    return Constant(operand) if isinstance(operand, int) else operand


def operation(operator: str, *operands: Operand) -> Operation:
    """An operation; integers become constants."""
    return Operation(operator, tuple(map(term, operands)))


def negation(condition: Term) -> Term:
    """The negation of a condition."""
    return operation("!", condition)


def conjunction(*conditions: Term) -> Term:
    """The conjunction of conditions. Evaluation goes from left to right and stops at the first false one."""
    needed = [condition for condition in conditions if condition is not TRUE] or [TRUE]
    return reduce(lambda left, right: Select(left, right, FALSE), needed)


def disjunction(*conditions: Term) -> Term:
    """The disjunction of conditions. Evaluation goes from left to right and stops at the first true one."""
    return reduce(lambda left, right: Select(left, TRUE, right), conditions or (FALSE,))


def leave_unless(condition: Term) -> IfStatement:
    """The statement that leaves the innermost `Attempt` unless the condition holds."""
    return IfStatement(negation(condition), (Leave(),))


def table_entry(name_hint: str, entries: Sequence[int], index: Term, width: int) -> Bits:
    """An entry of a constant table of numbers, each of at most `width` bits."""
    if len(entries) * width > 62:
        step = 1 << (width - 1).bit_length()  # so that no entry crosses a word boundary
        table = sum(number << step * i for i, number in enumerate(entries))
        return Bits(Table(name_hint, table, len(entries) * step), index * step, width)
    return Bits(Constant(sum(number << width * i for i, number in enumerate(entries))), index * width, width)


COMPARISONS = frozenset({"==", "!=", "<", "<=", ">", ">="})
_CONDITIONS = COMPARISONS | {"!", "same_row", "any_bit", "inside_row", "list_has"}
_RESULT_TYPES = {**dict.fromkeys(_CONDITIONS, BOOL), "row": ROW, SIGNED: SIGNED}


def type_of(of: Term) -> str:
    """The C type of a term.

    An operator computes in the type of its result, and compares with a sign if an operand has one.
    """
    match of:
        case Name() | Constant():
            return of.type
        case Operation():
            return _result_type(of)
        case Bits():
            return BOOL if of.width == 1 else WORD
        case Select():
            types = {type_of(each) for each in (of.then, of.otherwise) if not _is_truth_value(each)}
            return SIGNED if SIGNED in types else BOOL if types <= {BOOL} else WORD
        case CachedValue():
            return of.name.type
        case Table() | Part():
            return ROW
        case Exists():
            return BOOL
        case Block():
            return type_of(of.value)
        case _:
            return WORD


def _result_type(of: Operation) -> str:
    if of.operator in ("+", "-", "*"):
        return SIGNED if SIGNED in map(type_of, of.operands) else WORD
    return _RESULT_TYPES.get(of.operator, WORD)


def _is_truth_value(term: Term) -> bool:
    return isinstance(term, Constant) and term in (FALSE, TRUE)


def is_row(of: Term) -> bool:
    """Whether a term is passed as the position of its first bit."""
    return type_of(of) in (ROW, OUTPUT, STATE, IMAGE)


def is_short(term: Term) -> bool:
    """Whether a term is as cheap to repeat as a name."""
    match term:
        case Name() | Constant() | Table():
            return True
        case Bits(Name(), Constant()) | Part(Name() | Table(), Constant()):
            return True
        case _:
            return False


# --- traversal --------------------------------------------------------------------------------------


@cache
def _child_fields(kind: Any) -> tuple[tuple[str, bool], ...]:
    """The fields that contain terms or statements, in order of evaluation, and whether each contains several."""
    several = {Term: False, Source: False, Body: True, tuple[Term, ...]: True}
    return tuple((name, several[hint]) for name, hint in get_type_hints(kind).items() if hint in several)


def children(node: Any) -> list[Any]:
    """The immediate children in order of evaluation, without the declared name."""
    found = []
    for name, several in _child_fields(node.__class__):
        if several:
            found += getattr(node, name)
        else:
            found.append(getattr(node, name))
    return found


_LEAVES: frozenset[Any] = frozenset({Name, Constant})


def all_nodes(node: Any) -> list[Any]:
    """The node and all its descendants, parents first. The descendants of each cached value are visited once."""
    found, todo, seen = [], [node], set()
    while todo:
        found.append(here := todo.pop())
        if here.__class__ in _LEAVES:
            continue
        if here.__class__ is CachedValue:
            if here.name in seen:
                continue
            seen.add(here.name)
        todo += children(here)[::-1]
    return found


def map_children[N: Any](node: N, change: Callable[[Any], Any]) -> N:
    """The node after applying `change` to each of its `children`, or the same object if nothing changes.

    To replace a statement by any number of statements, `change` returns a tuple.
    """
    copy = node
    for name, several in _child_fields(node.__class__):
        old = getattr(node, name)
        if old.__class__ is Constant:
            continue
        new = _map_all(old, change) if several else change(old)
        if new is not old:
            if copy is node:  # `dataclasses.replace` takes five times as long
                copy = object.__new__(node.__class__)
                vars(copy).update(vars(node))
            vars(copy)[name] = new
    return copy


def _map_all(parts: tuple[Any, ...], change: Callable[[Any], Any]) -> tuple[Any, ...]:
    new: list[Any] = []
    is_same = True
    for part in parts:
        changed = part if part.__class__ is Constant else change(part)
        if changed is part:
            new.append(part)
        else:
            is_same = False
            new += changed if isinstance(changed, tuple) else (changed,)
    return parts if is_same else tuple(new)


_DECLARATIONS: frozenset[Any] = frozenset({Let, Declare, StateCopy, Loop, Exists, Filter})


def declared_name(node: Any) -> Name | None:
    """The name that the node itself declares."""
    return node.name if node.__class__ in _DECLARATIONS else None


def may_leave(node: Any) -> bool:
    """Whether the node contains a `Leave` or `Return`, which can also end statements around the node."""
    return not {Leave, Return}.isdisjoint(map(type, all_nodes(node)))


def free_names(node: Any) -> frozenset[Name]:
    """The names that occur in the node and are not declared in it."""
    parts = all_nodes(node)
    return frozenset(part for part in parts if isinstance(part, Name)) - {declared_name(part) for part in parts}
