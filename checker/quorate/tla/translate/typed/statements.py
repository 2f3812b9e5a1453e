"""The statements of an action. Until they are scheduled, terms read the state before the step, or primed variables."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import replace
from enum import Enum, auto

from quorate.source import Span
from quorate.support.frozen import frozen_by_identity
from quorate.tla.translate.typed.terms import Local, Term


class Verb(Enum):
    """A comment says what the terms and blocks of such a statement are."""

    REQUIRE = auto()  # a condition
    ASSERT = auto()  # a condition
    GUESS = auto()  # a condition, without which the module has steps that the translation lacks
    LET = auto()  # the value of its name
    PICK = auto()  # the choices for its name
    ASSIGN = auto()  # a value for its variable; after scheduling, first the place
    IF = auto()  # a condition, and two blocks
    EITHER = auto()  # blocks, of which any one runs
    COMPOSE = auto()  # two blocks that are whole steps


@frozen_by_identity
class Statement:
    verb: Verb
    span: Span | None
    terms: tuple[Term, ...] = ()
    blocks: tuple[Sequence[Statement], ...] = ()
    name: Local | None = None
    variable: str = ""

    def map_terms(self, change: Callable[[Term], Term]) -> Statement:
        """Return the statement with changed terms, also in its blocks."""
        blocks = tuple([inner.map_terms(change) for inner in block] for block in self.blocks)
        return replace(self, terms=tuple(map(change, self.terms)), blocks=blocks)


def walk_statements(statements: Iterable[Statement]) -> Iterator[Statement]:
    """Yield the statements, each followed by those in its blocks."""
    for statement in statements:
        yield statement
        for block in statement.blocks:
            yield from walk_statements(block)


def variables_read(statements: Iterable[Statement]) -> set[str]:
    return {name for statement in walk_statements(statements) for term in statement.terms for name in term.reads}


def variables_primed(statements: Iterable[Statement]) -> set[str]:
    return {name for statement in walk_statements(statements) for term in statement.terms for name in term.next}


def variables_written(statements: Iterable[Statement]) -> set[str]:
    return {statement.variable for statement in walk_statements(statements) if statement.verb is Verb.ASSIGN}
