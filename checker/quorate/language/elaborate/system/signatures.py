"""The uses of `sent` in the steps of a role. A signature shows that a message was sent, but never that it was not.

So more messages may enable more steps of a node, but may not disable or change one. This is a rule for models, and no
engine relies on it.
"""

from collections.abc import Iterable, Mapping
from enum import Enum, auto

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.context import Access, Symbols
from quorate.language.traverse import children, expressions


class _Change(Enum):
    """How more messages can change a value. A formula grows from false to true."""

    GROWS = auto()
    SHRINKS = auto()


type _Changes = Mapping[_Change, Access]
"""The possible changes of a value, each with a use of `sent` that causes it."""

type _Names = Mapping[int, _Changes]


def report_misused_sent(symbols: Symbols, parameters: Iterable[ir.Binder], body: Iterable[ir.Statement]) -> None:
    """Report each statement of a node that can notice that a message was not sent."""
    _MonotonicityChecker(symbols).check_body((*(ir.Pick(each, None, each.span) for each in parameters), *body), {})


def _reverse_directions(changes: _Changes) -> _Changes:
    return {_Change.SHRINKS if change is _Change.GROWS else _Change.GROWS: use for change, use in changes.items()}


def _union_of_changes(*parts: _Changes) -> _Changes:
    return {change: use for part in reversed(parts) for change, use in part.items()}


def _in_both_directions(*parts: _Changes) -> _Changes:
    return _union_of_changes(*parts, *map(_reverse_directions, parts))


class _MonotonicityChecker:
    def __init__(self, symbols: Symbols) -> None:
        self.symbols = symbols
        self.calls: dict[object, _Changes] = {}
        self.visited = {name for role in symbols.roles.values() for name in role.syncs}

    def check_body(self, body: Iterable[ir.Statement], names: _Names) -> None:
        for statement in body:
            found = _union_of_changes(*(self.possible_changes(each, names) for each in expressions(statement)))
            match statement:
                case ir.Let(binder, value) if not ir.is_assertion(value):
                    names = {**names, binder.uid: found}
                case ir.Require() | ir.Pick():
                    hint = "more messages must not disable a step: record in a field what the node has sent or received"
                    self.report_if_shrinks(found, "a node cannot know that a message was not sent", hint)
                case _:
                    hint = "test it with `require`, choose a message with `pick`, or store received messages in a field"
                    self.report_if_shrinks(_in_both_directions(found), "a node can use `sent` only in a guard", hint)
            if isinstance(statement, ir.Choice):
                for inner in (*(block for _, block in statement.branches), statement.otherwise):
                    self.check_body(inner, names)
            elif isinstance(statement, ir.Invoke) and statement.procedure not in self.visited:
                self.visited.add(statement.procedure)
                self.check_body(self.symbols.procedure(statement.procedure).body, {})

    def report_if_shrinks(self, changes: _Changes, message: str, hint: str) -> None:
        if (use := changes.get(_Change.SHRINKS)) is not None:
            self.symbols.report.add("Q0402", message, use.at, hint, *use.notes)

    def possible_changes(self, expr: ir.Expr, names: _Names) -> _Changes:
        parts = [self.possible_changes(child, names) for child in children(expr)]
        match expr:
            case ir.Read(origin=ir.Origin.SENT):
                return {_Change.GROWS: Access(expr.span, expr.span)}
            case ir.Local():
                return names.get(expr.uid, {})
            case ir.Call():
                return self.possible_changes_of_call(expr, parts)
            case ir.And() | ir.Or() | ir.Size() | ir.Subsets() | ir.Quantified("exists"):
                return _union_of_changes(*parts)
            case ir.Not():
                return _reverse_directions(parts[0])
            case ir.Quantified("forall"):
                return _union_of_changes(*map(_reverse_directions, parts[:-1]), parts[-1])
            case ir.SetOf():
                return _union_of_changes(*parts[:-1], _in_both_directions(parts[-1]))
            case ir.SentMatch():
                return _union_of_changes(parts[0], _in_both_directions(*parts[1:]))
            case ir.If() | ir.Binary("in"):
                return _union_of_changes(_in_both_directions(parts[0]), *parts[1:])
            case ir.Binary("union" | "intersect" | "+"):
                return _union_of_changes(*parts)
            case ir.Binary("*", left, right) if _is_natural(left) and _is_natural(right):
                return _union_of_changes(*parts)
            case ir.Fold("sum", body=ir.Binary(right=term)) if _is_natural(term):
                return _union_of_changes(*parts)
            case ir.Binary("minus" | "-" | ">" | ">=") | ir.Binary("!=", _, ir.SetLiteral(())):
                return _union_of_changes(parts[0], _reverse_directions(parts[1]))
            case ir.Binary("=>" | "subset" | "<" | "<=") | ir.Binary("==", _, ir.SetLiteral(())):
                return _union_of_changes(_reverse_directions(parts[0]), parts[1])
            case _:
                return _in_both_directions(*parts)

    def possible_changes_of_call(self, call: ir.Call, arguments: list[_Changes]) -> _Changes:
        key = (call.name, *(frozenset(each.items()) for each in arguments))
        if key not in self.calls:
            called = self.symbols.definition(call.name)
            names = {binder.uid: each for binder, each in zip(called.parameters, arguments, strict=True)}
            self.calls[key] = self.possible_changes(called.body, names)
        return {change: Access(call.span, use.origin) for change, use in self.calls[key].items()}


def _is_natural(number: ir.Expr) -> bool:
    """Whether a number is certainly not negative, such as a count, or a weight in a map."""
    match number:
        case ir.Const(value):
            return value >= 0
        case ir.At(ir.Node(type=t.Map(_, t.Range(part)))) | ir.Fold("sum", body=ir.Binary(right=part)):
            return _is_natural(part)
        case _:
            return isinstance(number, ir.Size | ir.SizeOf)
