"""The syntax tree of an algorithm, which is the same for both syntaxes."""

from collections.abc import Callable, Iterator
from dataclasses import field, replace
from enum import Enum

from quorate.source import Span
from quorate.support.frozen import frozen
from quorate.tla.pluscal.expressions import Expression
from quorate.tla.pluscal.tokens import Token

DONE = "Done"
ERROR = "Error"
"""The value of `pc` at the end of a procedure that does not return."""


class Fairness(Enum):
    """The value is the operator."""

    NONE = ""
    WEAK = "WF_vars"
    STRONG = "SF_vars"


@frozen
class Label:
    """`fairness` is strong for `:+`, none for `:-`, and otherwise not given."""

    name: Token
    fairness: Fairness | None = None


@frozen
class Binding:
    """`name = value`, or `name \\in value` if it `is_choice`. A declaration may have no value."""

    name: Token
    value: Expression | None = None
    is_choice: bool = False


@frozen
class Statement:
    """`span` is that of its first token."""

    span: Span
    label: Label | None = field(default=None, kw_only=True)


Body = tuple[Statement, ...]


@frozen
class Assignment:
    """`variable selectors := value`, where a selector is `.field` or `[key]`."""

    variable: Token
    selectors: tuple[Expression, ...]
    value: Expression


@frozen
class Assign(Statement):
    assignments: tuple[Assignment, ...]


@frozen
class Await(Statement):
    value: Expression


@frozen
class Assert(Statement):
    """In a macro, `called_at` is the place of the outermost call."""

    value: Expression
    called_at: Span | None = None


@frozen
class Print(Statement):
    value: Expression


@frozen
class Skip(Statement):
    pass


@frozen
class Goto(Statement):
    target: Token


@frozen
class Return(Statement):
    pass


@frozen
class Call(Statement):
    """`then` is the `return` or `goto` that belongs to the same step."""

    procedure: Token
    arguments: tuple[Expression, ...]
    then: Return | Goto | None = None


@frozen
class MacroCall(Statement):
    macro: Token
    arguments: tuple[Expression, ...]


@frozen
class Compound(Statement):
    bodies: tuple[Body, ...]


@frozen
class If(Compound):
    """It has two bodies, of which the second can be empty."""

    condition: Expression


@frozen
class While(Compound):
    condition: Expression


@frozen
class Either(Compound):
    pass


@frozen
class With(Compound):
    bindings: tuple[Binding, ...]


@frozen
class Macro:
    name: Token
    parameters: tuple[Token, ...]
    body: Body


@frozen
class Routine:
    """A procedure or a process. This class itself is the body of an algorithm without processes."""

    name: Token
    variables: tuple[Binding, ...]
    body: Body

    @property
    def labels(self) -> list[Label]:
        return [statement.label for statement in walk(self.body) if statement.label]

    @property
    def declarations(self) -> tuple[Binding, ...]:
        return self.variables


@frozen
class Procedure(Routine):
    parameters: tuple[Binding, ...]

    @property
    def declarations(self) -> tuple[Binding, ...]:
        return self.parameters + self.variables


@frozen
class Process(Routine):
    """`identity` is its identifier, or the set of them if it `is_set`."""

    identity: Expression
    is_set: bool
    fairness: Fairness


@frozen
class Algorithm:
    """It has a `main` body or `processes`. `end` is the place of its last token."""

    name: Token
    is_fair: bool
    variables: tuple[Binding, ...]
    definitions: Expression | None
    macros: tuple[Macro, ...]
    procedures: tuple[Procedure, ...]
    processes: tuple[Process, ...]
    main: Routine | None
    end: Span

    @property
    def control_variables(self) -> frozenset[str]:
        """The names that the translation keeps for the control state."""
        return frozenset({"pc", "stack"} if self.procedures else {"pc"})

    @property
    def threads(self) -> tuple[Routine, ...]:
        """The routines that run from the start."""
        return (self.main,) if self.main else self.processes

    @property
    def routines(self) -> tuple[Routine, ...]:
        return self.procedures + self.threads

    def with_bodies(self, new_body: Callable[[Routine], Body]) -> Algorithm:
        """Replace the body of each routine, in the order in which added labels are numbered."""
        return replace(
            self,
            processes=tuple(replace(process, body=new_body(process)) for process in self.processes),
            procedures=tuple(replace(procedure, body=new_body(procedure)) for procedure in self.procedures),
            main=self.main and replace(self.main, body=new_body(self.main)),
        )


def walk(body: Body) -> Iterator[Statement]:
    """Yield all statements at any depth, in the order of the text, but not the `then` of a call."""
    for statement in body:
        yield statement
        if isinstance(statement, Compound):
            for inner in statement.bodies:
                yield from walk(inner)


def may_end_step(statement: Statement) -> bool:
    """Whether the statement is or contains a jump, or contains a label."""
    return any(
        isinstance(inner, Goto | Call | Return) or (inner.label and inner is not statement)
        for inner in walk((statement,))
    )


def map_expressions(statement: Statement, change: Callable[[Expression], Expression]) -> Statement:
    """Change the expressions of a statement, but not those of the statements inside it."""
    match statement:
        case Assign(assignments=assignments):
            changed = (Assignment(a.variable, tuple(map(change, a.selectors)), change(a.value)) for a in assignments)
            return replace(statement, assignments=tuple(changed))
        case Await() | Assert() | Print():
            return replace(statement, value=change(statement.value))
        case If() | While():
            return replace(statement, condition=change(statement.condition))
        case Call() | MacroCall():
            return replace(statement, arguments=tuple(map(change, statement.arguments)))
        case With(bindings=bindings):
            return replace(statement, bindings=map_bindings(bindings, change))
    return statement


def map_bindings(bindings: tuple[Binding, ...], change: Callable[[Expression], Expression]) -> tuple[Binding, ...]:
    return tuple(replace(binding, value=binding.value and change(binding.value)) for binding in bindings)
