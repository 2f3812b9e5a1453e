"""Expressions of TLA+ in which each name refers to its declaration."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from enum import Enum, IntEnum, auto
from functools import cached_property
from typing import Any, NamedTuple

from quorate.source import Span
from quorate.tla.read.modules import Module


class Op(Enum):
    """An operator. A comment says what the `data` of its expression is. The last operand is in the scope of `binds`."""

    LITERAL = auto()  # a value
    VARIABLE = auto()  # its name
    BOUND = auto()  # a Binder
    CALL = auto()  # a Definition, or the Binder of an operator parameter
    LAMBDA = auto()  # a Definition, which is passed as an argument
    UNSUPPORTED = auto()  # the error to raise if the expression is needed
    UNDEFINED, ASSERT, TO_STRING = auto(), auto(), auto()
    NOT, AND, OR, IMPLIES, IFF, IF, EQUAL = auto(), auto(), auto(), auto(), auto(), auto(), auto()
    FORALL, EXISTS, CHOOSE, FOLD = auto(), auto(), auto(), auto()
    ARITHMETIC = auto()  # one of + - * / % ^
    COMPARE = auto()  # one of < <= > >=
    NEGATIVE = auto()
    SET, RANGE, FILTER, IMAGE, FLATTEN, CARDINALITY = auto(), auto(), auto(), auto(), auto(), auto()
    IN, SUBSET_EQ, UNION, INTERSECTION, DIFFERENCE = auto(), auto(), auto(), auto(), auto()
    NAT, INT, STRINGS, SEQUENCES, SUBSETS, PRODUCT, FUNCTIONS = auto(), auto(), auto(), auto(), auto(), auto(), auto()
    RECORD, RECORDS = auto(), auto()  # the names of the fields
    TUPLE, FUNCTION, APPLY, DOMAIN, SINGLETON, MERGE = auto(), auto(), auto(), auto(), auto(), auto()
    IS_FUNCTION = auto()
    EXCEPT = auto()  # one key of one clause; it binds `@`
    LENGTH, APPEND, HEAD, TAIL, CONCAT, SUBSEQUENCE, SELECT = auto(), auto(), auto(), auto(), auto(), auto(), auto()
    PRIME, UNCHANGED, COMPOSITION = auto(), auto(), auto()
    ENABLED = auto()  # in an instance, its Instantiation
    BOX, ANGLE = auto(), auto()  # `[A]_v` and `<<A>>_v`, with the operands A and `UNCHANGED v`
    ALWAYS, EVENTUALLY, LEADS_TO = auto(), auto(), auto()
    WEAK_FAIRNESS, STRONG_FAIRNESS = auto(), auto()  # like ENABLED, with the operand `<<A>>_v`


class Level(IntEnum):
    CONSTANT = 0
    STATE = 1
    ACTION = 2
    TEMPORAL = 3


class Facts(NamedTuple):
    """The dependencies of an expression, also through calls. `primes` is also true for `ENABLED`.

    It `primes_names` if a primed part can have a free name, as in `x[n]'` but not in `x'[n]`.
    It `asserts` if it has an `Assert`, and `branches` if it has alternatives that an action may follow one by one.
    """

    level: Level = Level.CONSTANT
    primes: bool = False
    free: frozenset[Binder] = frozenset()
    recursions: frozenset[Definition] = frozenset()
    settings: frozenset[Definition] = frozenset()
    primes_names: bool = False
    asserts: bool = False
    branches: bool = False


@dataclass(eq=False)
class Binder:
    """A parameter or a bound name. One for a pattern such as `<<a, b>>` has so many `items`."""

    name: str
    items: int = 0


@dataclass(eq=False)
class Expr:
    """An operator with its operands. It has no `span` if it is part of the library."""

    op: Op
    args: tuple[Expr, ...]
    span: Span | None
    data: Any = None
    binds: tuple[Binder, ...] = ()
    cached_facts: Facts | None = field(default=None, repr=False)

    @property
    def facts(self) -> Facts:
        return self.cached_facts or _expression_facts(self, ())[0]

    @property
    def conjuncts(self) -> tuple[Expr, ...]:
        return self.args if self.op is Op.AND else (self,)

    def derive(self, op: Op, *args: Expr) -> Expr:
        """Return another expression at the same place."""
        return Expr(op, args, self.span)


@dataclass(eq=False)
class Definition:
    """An operator, whose body is read when it is first needed.

    A `setting` has its value from the configuration. For `f[x \\in S] == e`, `at` is the operator that gives e for x,
    which `is_entry`: it gets the value of its argument, and its body is `IF x \\in S THEN e ELSE` undefined.
    In one that `is_list`, `Name!2` is an operand of the body.
    One that `is_variable` is a variable of an instance. It is never constant, because `ENABLED` can change it.
    """

    name: str
    parameters: tuple[Binder, ...]
    read: Callable[[], Expr] = field(repr=False)
    span: Span | None
    local: bool = False
    setting: bool = False
    at: Definition | None = None
    is_entry: bool = False
    is_list: bool = False
    is_variable: bool = False
    is_in_java: bool = False
    cached_facts: Facts | None = field(default=None, repr=False)

    @cached_property
    def body(self) -> Expr:
        return self.read()

    @property
    def facts(self) -> Facts:
        return self.cached_facts or _definition_facts(self, ())[0]

    @property
    def is_recursive(self) -> bool:
        return self in self.facts.recursions


@dataclass(eq=False)
class Instantiation:
    """The definitions that the `variables` of an instance stand for. It is written in the `outer` instance."""

    outer: Instantiation | None
    modules: frozenset[Module] = frozenset()  # those that it, the instances around it and the root extend
    is_conditional: bool = False  # it or one around it has parameters or is in a `LET`, so a test can guard its use
    variables: list[Definition] = field(default_factory=list)

    @property
    def substitutes(self) -> bool:
        """Whether it, or an instance around it, has variables."""
        return bool(self.variables or (self.outer and self.outer.substitutes))


def walk_reachable(todo: list[Expr | Definition]) -> Iterator[Expr | Definition]:
    """Yield these, their parts, and the definitions that they call."""
    seen = set[Expr | Definition]()
    while todo:
        if (part := todo.pop()) not in seen:
            seen.add(part)
            yield part
            called = [part.data] if isinstance(part, Expr) and isinstance(part.data, Definition) else []
            todo += (*part.args, *called) if isinstance(part, Expr) else [part.body]


_LEVELS = {
    Op.VARIABLE: Level.STATE,
    **dict.fromkeys((Op.PRIME, Op.UNCHANGED, Op.COMPOSITION), Level.ACTION),
    **dict.fromkeys((Op.ALWAYS, Op.EVENTUALLY, Op.LEADS_TO, Op.WEAK_FAIRNESS, Op.STRONG_FAIRNESS), Level.TEMPORAL),
}
_CHOICES = Op.OR, Op.EXISTS, Op.BOX
_TESTS = Op.ASSERT, Op.NOT, Op.IFF, Op.EQUAL, Op.COMPARE, Op.IN, Op.SUBSET_EQ, Op.ENABLED
"""Even in an action, the operands of these are only values."""
_NONE: frozenset[Any] = frozenset()
_CONSTRUCTORS = Op.RECORD, Op.TUPLE, Op.SET, Op.SINGLETON, Op.MERGE
_CONSTANT = Facts(), _NONE


def _definition_facts(definition: Definition, path: tuple[Definition, ...]) -> tuple[Facts, frozenset[Definition]]:
    """Return the facts, and the definitions of the `path` of calls without which they are incomplete."""
    if definition.cached_facts:
        return definition.cached_facts, _NONE
    itself = frozenset([definition])
    if definition in path:
        return Facts(recursions=itself), itself
    facts, missing = _expression_facts(definition.body, (*path, definition))
    facts = facts._replace(
        level=max(facts.level, Level.STATE) if definition.is_variable else facts.level,
        free=facts.free.difference(definition.parameters),
        recursions=facts.recursions | itself if missing else facts.recursions,
        settings=facts.settings | itself if definition.setting else facts.settings,
    )
    if not missing - itself:
        definition.cached_facts = facts
    return facts, missing - itself


def _expression_facts(expr: Expr, path: tuple[Definition, ...]) -> tuple[Facts, frozenset[Definition]]:
    if expr.cached_facts:
        return expr.cached_facts, _NONE
    parts = [_CONSTANT if arg.op is Op.LITERAL else _expression_facts(arg, path) for arg in expr.args]
    if expr.op in _CONSTRUCTORS and all(part is _CONSTANT for part in parts):
        expr.cached_facts = _CONSTANT[0]
        return _CONSTANT
    if isinstance(expr.data, Definition):
        parts.append(_definition_facts(expr.data, path))
    level = _LEVELS.get(expr.op, Level.CONSTANT)
    recursions = _NONE
    settings = _NONE
    missing = _NONE
    primes = level is Level.ACTION or expr.op is Op.ENABLED
    primes_names = any(facts.primes_names or (primes and (facts.free or waiting)) for facts, waiting in parts)
    free = frozenset([expr.data]) if isinstance(expr.data, Binder) else _NONE
    for facts, waiting in parts:
        level, primes, free = max(level, facts.level), primes or facts.primes, free | facts.free
        recursions = recursions | facts.recursions
        settings = settings | facts.settings
        missing = missing | waiting
    level = Level.STATE if expr.op is Op.ENABLED else level
    asserts = expr.op is Op.ASSERT or any(facts.asserts for facts, _ in parts)
    branches = expr.op in _CHOICES or (expr.op not in _TESTS and any(facts.branches for facts, _ in parts))
    free = free.difference(expr.binds)
    result = Facts(level, primes, free, recursions, settings, primes_names, asserts, branches)
    if not missing:
        expr.cached_facts = result
    return result, missing
