"""The statements of actions, through branches and procedures."""

from collections.abc import Container, Iterable, Iterator
from typing import NamedTuple

from quorate.language import ir, traverse
from quorate.language import types as ty


def statements(spec: ir.Spec, body: Iterable[ir.Statement]) -> Iterator[ir.Statement]:
    """All statements of a body, also in branches. Those of a procedure follow its first call."""
    uncalled = {each.name: each.body for each in spec.procedures}

    def of(block: Iterable[ir.Statement]) -> Iterator[ir.Statement]:
        for statement in traverse.statements(block):
            yield statement
            if isinstance(statement, ir.Invoke):
                yield from of(uncalled.pop(statement.procedure, ()))

    return of(body)


def later_assertions(action: ir.ActionDecl) -> list[ir.Let]:
    """The unnamed assertions in the `after` blocks of an action."""
    return [s for s in traverse.statements(action.ghost_updates) if isinstance(s, ir.Let) and ir.is_assertion(s.value)]


def deciding_statements(spec: ir.Spec, action: ir.ActionDecl) -> Iterator[ir.Statement]:
    """The statements that decide whether an event is a step of the action."""
    return statements(spec, (*action.body, *action.ghost_updates) if later_assertions(action) else action.body)


def pick_binders(spec: ir.Spec, body: Iterable[ir.Statement]) -> Iterator[ir.Binder]:
    """The binders of all `pick` statements in a body."""
    yield from (statement.binder for statement in statements(spec, body) if isinstance(statement, ir.Pick))


def sent_kinds(spec: ir.Spec, action: ir.ActionDecl, but: Container[str] = ()) -> set[str]:
    """The kinds of messages that an action may send or put aside, `but` not into these variables."""
    return {kind for kind, _ in built_messages(spec, action.body, but)}


def built_messages(
    spec: ir.Spec, body: Iterable[ir.Statement], but: Container[str] = ()
) -> Iterator[tuple[str, ir.Construct]]:
    """Yield each message that a body builds, with its kind."""
    values = (s.value for s in statements(spec, body) if isinstance(s, ir.Assign) and s.variable not in but)
    exprs = (e for value in values for e in traverse.subterms(value))
    return ((e.type.name, e) for e in exprs if isinstance(e, ir.Construct) and isinstance(e.type, ty.Message))


def always_sends(action: ir.ActionDecl) -> bool:
    """Whether each step of an action surely sends a message."""
    for statement in action.body:
        match statement:
            case ir.Send(messages=ir.SetLiteral() as sending) | ir.Assign(value=ir.BagWith() | ir.Enqueue() as sending):
                if any(
                    isinstance(e, ir.Construct) and isinstance(e.type, ty.Message) for e in traverse.children(sending)
                ):
                    return True
            case _:
                pass
    return False


def only_sends_one_message(spec: ir.Spec, action: ir.ActionDecl) -> bool:
    """Whether each step of an action sends at most one message, and changes nothing else."""

    def most_messages(expr: ir.Expr) -> int:
        if isinstance(expr, ir.Construct) and isinstance(expr.type, ty.Message):
            return 1
        return sum(map(most_messages, traverse.children(expr))) * (2 if traverse.binders(expr) else 1)

    assigned = [each for each in action.body if isinstance(each, ir.Assign)]
    written = [spec.variables[i] for i in written_variables(spec, action)]
    return (
        action.origin is None
        and not any(variable.kind == "queued" for variable in spec.variables)
        and not any(isinstance(each, ir.Choice | ir.Invoke) for each in action.body)
        and all(variable.holds_messages for variable in written)
        and len(assigned) == len(written)
        and len(sent_kinds(spec, action)) == 1
        and all(most_messages(each.value) == 1 for each in assigned)
    )


type Positions = tuple[int, ...]
"""The way to a part of a message: the position of a field, and then those within its records and sequences."""


class MessageShape(NamedTuple):
    """A message as an action builds it: the parts that are `parameters`, and the constants that mark its `cases`."""

    parameters: frozenset[tuple[Positions, int]]  # with their uids
    cases: frozenset[tuple[Positions, int | None]]  # the case of an enum, a Boolean, or `none`


def message_shapes(spec: ir.Spec, action: ir.ActionDecl) -> dict[str, list[MessageShape]]:
    """Return the shapes of all messages that the action may send, by kind, for the kinds that contain a parameter."""
    if any(variable.kind == "queued" for variable in spec.variables):  # a step also sends what others have built
        return {}
    parameters = {binder.uid: binder for binder in action.parameters}
    lets = {s.binder.uid: s.value for s in statements(spec, action.body) if isinstance(s, ir.Let)}
    layouts: dict[ty.Type, tuple[tuple[str, ty.Type], ...]] = {ty.Message(m.name): m.layout for m in spec.messages}
    layouts |= {ty.Record(record.name): record.fields for record in spec.records}

    def leaves(expr: ir.Expr, declared: ty.Type, at: Positions) -> Iterator[tuple[Positions, ir.Expr]]:
        match expr, declared:
            case ir.Local(uid=uid), _ if uid in lets:
                yield from leaves(lets[uid], declared, at)
            case ir.Local(uid=uid), _ if uid in parameters and _have_same_values(parameters[uid].type, declared):
                yield at, expr
            case (ir.Const(), ty.Enum() | ty.Bool()) | (ir.NoneValue(), ty.Option()):
                yield at, expr
            case ir.Lift(operand=operand), ty.Option(item):
                yield from leaves(operand, item, at)
            case ir.Construct(fields=fields), _ if declared in layouts:
                for i, (part, (_, type_)) in enumerate(zip(fields, layouts[declared], strict=True)):
                    yield from leaves(part, type_, (*at, i))
            case ir.SeqLiteral(items=items), ty.Seq(_, item):
                for i, part in enumerate(items):
                    yield from leaves(part, item, (*at, i))

    found: dict[str, list[MessageShape]] = {}
    for kind, message in built_messages(spec, action.body):
        parts = list(leaves(message, ty.Message(kind), ()))
        named = frozenset((at, e.uid) for at, e in parts if isinstance(e, ir.Local))
        cases = frozenset(
            (at, e.value if isinstance(e, ir.Const) else None) for at, e in parts if not isinstance(e, ir.Local)
        )
        found.setdefault(kind, []).append(MessageShape(named, cases))
    return {kind: shapes for kind, shapes in found.items() if any(each.parameters for each in shapes)}


def _have_same_values(one: ty.Type, other: ty.Type) -> bool:
    """Whether the values of both types are written alike. They can differ in their ranges."""
    return one == other or (isinstance(one, ty.Range) and isinstance(other, ty.Range | ty.Int))


def merged_sends(spec: ir.Spec, action: ir.ActionDecl) -> Iterator[str]:
    """The kinds of messages that a `forall` adds to a set, if several of its choices can give the same message."""
    for statement in statements(spec, action.body):
        if isinstance(statement, ir.Send) and isinstance(new := statement.messages, ir.SetOf):
            fields = new.item.fields if isinstance(new.item, ir.Construct) else (new.item,)
            named = {each.uid for each in fields if isinstance(each, ir.Local)}
            if isinstance(new.item.type, ty.Message) and not named >= {binder.uid for binder in new.binders}:
                yield new.item.type.name


def written_variables(spec: ir.Spec, action: ir.ActionDecl) -> frozenset[int]:
    """The positions of the variables that an action may change."""
    names = {s.variable for s in statements(spec, (*action.body, *action.ghost_updates)) if isinstance(s, ir.Assign)}
    return frozenset(i for i, variable in enumerate(spec.variables) if variable.name in names)
