"""The sorts and symbols of the logic, as values.

Two symbols are the same only if they are of the same class and have equal fields, so a name in a spec cannot stand for
anything else. Symbols become text only in `solver.smtlib_names`, and no code reads that text back.
"""

from collections.abc import Mapping
from functools import cached_property
from typing import Literal, NamedTuple

from quorate.language import ir
from quorate.language import types as ty
from quorate.support.frozen import frozen

# --- sorts ------------------------------------------------------------------------------------------


@frozen
class CollectionSort:
    """A sort whose elements represent the values of a set, map or sequence type. A `Signature` numbers these sorts."""

    type: ty.Set | ty.Map | ty.Seq
    number: int

    def __hash__(self) -> int:
        return self.number


Sort = ty.Bool | ty.Int | ty.Sort | ty.Order | ty.Quorum | ty.Enum | CollectionSort


def show_sort(sort: Sort) -> str:
    """The sort in the syntax of the language."""
    return ty.show(sort.type if isinstance(sort, CollectionSort) else sort)


def instance_sorts(spec: ir.Spec) -> tuple[ty.Sort | ty.Order, ...]:
    """The sorts whose sizes an instance chooses."""
    return *(ty.Sort(d.name) for d in spec.sorts), *(ty.Order(d.name) for d in spec.orders)


@frozen
class Vocabulary:
    """The orders and enums of a spec. A single role is an enum with one value. All other sorts are uninterpreted.

    `orders`: whether each order has a named least element. `enums`: the number of values of each enum. `stepped`: the
    orders for which the spec uses `next` or `previous`. `constants`: the names of the constants. `unbounded`: the
    orders of which a solver must not assume that they have a last element.
    """

    orders: Mapping[Sort, bool]
    enums: Mapping[Sort, int]
    stepped: frozenset[Sort]
    constants: frozenset[str] = frozenset()
    unbounded: frozenset[Sort] = frozenset()


# --- owners: the values that unknown symbols are parts of ---------------------------------------------


@frozen
class SpecVariable:
    """A variable or constant of the spec. In an unrolled run, `moment` is the number of the state."""

    name: str
    moment: int | None = None


@frozen
class Parameter:
    """A parameter or choice of a step. `occurrence` counts those of a path that have the same name."""

    name: str
    occurrence: int = 1
    moment: int | None = None


@frozen
class BoundName:
    """A name that a liveness property or a clause binds. The obligations are about one arbitrary value of it."""

    property: str
    name: str


@frozen
class FairParameter:
    """A parameter of a fair step other than the step that is taken."""

    name: str


@frozen
class SampleElement:
    """One of several arbitrary elements that an obligation is about."""

    number: int


@frozen
class Arbitrary:
    """A value of a type that does not matter, such as the value in `none`. `type` is the type as it is written."""

    type: str


@frozen
class FoldedDefinition:
    """A definition whose body the solver does not see. It has the value that the definition has before a step."""

    name: str


Owner = (
    SpecVariable | Parameter | BoundName | FairParameter | SampleElement | Arbitrary | CollectionSort | FoldedDefinition
)
"""A sort of objects owns the functions that give the contents of its elements."""


@frozen
class FieldName:
    """A field of a record or message."""

    name: str


type Presence = Literal["present", "absent", "wide"]
"""Whether an option in a key or an element has a value. Each pattern of options has symbols of its own.

A `wide` type has too many patterns. It has one symbol, with arguments for the flag and the value of each option.
"""

type Part = FieldName | Presence | Literal["flag", "value", "length", "item", "bag", "copies", "queued", "age"]
"""A step into a composite value. An option has a flag and a value; a sequence has a length and items.

A bag has members and their copies. For each kind, a queue has a number of queued messages, with items and ages.
"""


# --- symbols ----------------------------------------------------------------------------------------


@frozen
class Uninterpreted:
    """An uninterpreted function for a scalar inside a value. Keys, elements and positions are its arguments."""

    owner: Owner
    path: tuple[Part, ...] = ()

    def extend_path(self, *parts: Part) -> Uninterpreted:
        return Uninterpreted(self.owner, self.path + parts) if parts else self

    @cached_property
    def _digest(self) -> int:
        return hash((self.owner, self.path))

    def __hash__(self) -> int:
        return self._digest


BuiltInKind = Literal["zero", "next", "previous", "continues", "size", "blank"]


@frozen
class BuiltIn:
    """A symbol whose meaning follows from the size of a sort. `continues`: whether an element has a next one.

    The `next` of a last element, and the `previous` of the first, are these elements themselves. `blank` is
    the argument in place of the value of an absent option. A solver knows nothing about it.
    """

    kind: BuiltInKind
    sort: Sort


@frozen
class Element:
    """The value of an enum at a position, or an element of another sort in a finite scope."""

    number: int
    sort: Sort


@frozen
class Membership:
    """The relation between elements and the quorums of a family that contain them."""

    family: Sort


@frozen
class CountingSymbol:
    """A symbol in place of sizes (see `prove.counting`). `of` is a text that identifies a threshold, set or region."""

    kind: Literal["passes", "level", "size", "region"]
    of: str
    level: int | None = None


class Fact(NamedTuple):
    """A fact of a query. `occurrence` counts the facts that have the same name. A tuple, since it is hashed often."""

    name: str
    occurrence: int = 1


@frozen
class NegatedGoal:
    """The negated goal of a query."""


type Origin = Fact | NegatedGoal


@frozen
class Skolem:
    """A new constant in the clauses of one formula: the witness of a quantifier, or the label of a case."""

    origin: Origin
    number: int


@frozen
class Auxiliary:
    """A symbol of the encoding in SMT-LIB: an order's relation, its integer limit and whether it has one, or a mark.

    The other kinds replace nonlinear operations (see `solver.products`).
    """

    kind: Literal["le", "top", "ends", "mark", "product", "quotient", "remainder"]
    sort: Sort


PlainSymbol = Uninterpreted | BuiltIn | Element | Membership | CountingSymbol | Skolem | Auxiliary
"""All symbols but `terms.Choice` and `terms.Paths`, which contain terms."""


class LogicVariable(NamedTuple):
    """A logical variable. Each stage numbers its variables in a series of its own. A tuple, since it is hashed often.

    `v`: the translation of expressions. `u`: the conversion to clauses. `x`: the canonical form. `a`: axioms.
    `p`: the parameters of a choice.
    """

    series: Literal["v", "u", "x", "a", "p"]
    number: int
