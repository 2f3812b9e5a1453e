"""Locality: which variables are fields of nodes, and whose fields each action and each clause of a goal uses.

All other variables, and the messages that `sent` reads outside of the parameter of a handler, are the *centre*.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from enum import Enum, auto

from quorate.explore.problem import Goal
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analysis import Analysis
from quorate.language.endless import reached
from quorate.language.traverse import children
from quorate.source import Span
from quorate.support.frozen import frozen


@frozen
class Footprint:
    """The state that an action or a clause uses. Sending and receiving messages do not count.

    `nodes` are the parameters, or the names of the outermost quantifiers, whose fields it uses. `others` is a place
    that uses the fields of any other node, and `centre` one that uses the centre. `reads` and `writes` have variables.
    """

    nodes: tuple[ir.Binder, ...]
    others: Span | None
    centre: Span | None
    reads: frozenset[str]
    writes: frozenset[str]

    @property
    def is_wide(self) -> bool:
        """Whether it may use the fields of several nodes."""
        return self.others is not None or len(self.nodes) > 1

    @property
    def node(self) -> ir.Binder | None:
        """The only node whose fields it uses, if there is one. The node of a role's step always counts."""
        return self.nodes[0] if self.nodes and not self.is_wide else None


class StepScope(Enum):
    """What decides a clause of a step property, in a step that changes something that the clause reads."""

    NODE = auto()  # for each node, its fields before and after
    CENTRE = auto()  # the centre before and after
    ALL = auto()  # it must be evaluated with all states of the nodes that take no part in the step


@frozen
class Locality:
    """`fields` has the variables with an entry for each node, with the type of these nodes.

    `actions` has a footprint for each action, and `goals` one for each clause of each goal.
    """

    fields: Mapping[str, ir.Type]
    actions: tuple[Footprint, ...]
    goals: tuple[tuple[Footprint, ...], ...]


def step_scope(clause: Footprint) -> StepScope:
    """The scope of a clause of a step property. A node that the step does not change still has to satisfy it."""
    if clause.node is not None and clause.centre is None:
        return StepScope.NODE
    return StepScope.ALL if clause.nodes or clause.is_wide else StepScope.CENTRE


def locality(spec: ir.Spec, goals: Iterable[Goal]) -> Locality:
    """The locality of a spec that is specialised for an instance.

    The fields of roles are always fields. Any other map from the nodes of a role is one unless this makes an action
    wide.
    """
    analysis, roles = Analysis(spec), {role.type for role in spec.roles}
    maps = {v: v.type.key for v in spec.variables if isinstance(v.type, ty.Map) and v.type.key in roles}
    fields = {v.name: key for v, key in maps.items() if v.role is not None}

    def actions(fields: Mapping[str, ir.Type]) -> tuple[Footprint, ...]:
        return tuple(_of_action(analysis, fields, action) for action in spec.actions)

    known = actions(fields)
    for variable, key in maps.items():
        if variable.name not in fields and not variable.of_network:
            tried = actions(more := {**fields, variable.name: key})
            if not any(each.is_wide and variable.name in each.reads | each.writes for each in tried):
                fields, known = more, tried
    of_goals = tuple(tuple(_of_clause(analysis, fields, goal, clause) for clause in goal.clauses) for goal in goals)
    return Locality(fields, known, of_goals)


def _of_action(analysis: Analysis, fields: Mapping[str, ir.Type], action: ir.ActionDecl) -> Footprint:
    walk = _Walk(analysis, fields)
    names = {binder.uid: binder for binder in action.parameters}
    if action.role is not None:
        walk.nodes.add(action.parameters[0].uid)
    for binder in action.parameters:
        inbox = action.receives and binder is action.parameters[-1] and walk.is_sent(binder.domain)
        if binder.domain is not None and not inbox:
            walk.expr(binder.domain, names)
    walk.body((*action.body, *action.history), names)
    return walk.footprint(action.parameters)


def _of_clause(analysis: Analysis, fields: Mapping[str, ir.Type], goal: Goal, clause: ir.Expr) -> Footprint:
    """The outermost quantifiers are those for which one choice is enough to show the finding."""
    outer: list[ir.Binder] = []
    inner = clause
    while isinstance(inner, ir.Quantified) and (inner.kind == "forall") is goal.is_violation:
        outer += inner.binders
        inner = inner.body
    walk = _Walk(analysis, fields)
    walk.expr(clause, {binder.uid: binder for binder in outer})
    return walk.footprint(outer)


class _Walk:
    """Collects a footprint. `names` maps the bound names that are known to equal a parameter to this parameter."""

    def __init__(self, analysis: Analysis, fields: Mapping[str, ir.Type]) -> None:
        self.analysis, self.spec, self.fields = analysis, analysis.spec, fields
        self.sent = {v.name for v in self.spec.variables if v.kind == "sent"}
        self.seen: set[tuple[str, frozenset[tuple[int, int]]]] = set()
        self.nodes: set[int] = set()
        self.others: Span | None = None
        self.centre: Span | None = None
        self.reads: set[str] = set()
        self.writes: set[str] = set()

    def footprint(self, binders: Sequence[ir.Binder]) -> Footprint:
        nodes = tuple(binder for binder in binders if binder.uid in self.nodes)
        return Footprint(nodes, self.others, self.centre, frozenset(self.reads), frozenset(self.writes))

    def is_sent(self, expr: ir.Expr | None) -> bool:
        return isinstance(expr, ir.Read) and expr.name in self.sent

    def touch(self, name: str, node: ir.Binder | None, span: Span) -> None:
        if name not in self.fields:
            self.centre = self.centre or span
        elif node is None:
            self.others = self.others or span
        else:
            self.nodes.add(node.uid)

    def read(self, name: str, node: ir.Binder | None, span: Span) -> None:
        if name in self.analysis.variables:
            self.reads.add(name)
            self.touch(name, node, span)

    def write(self, name: str, node: ir.Binder | None, span: Span) -> None:
        self.writes.add(name)
        self.touch(name, node, span)

    def body(self, body: Iterable[ir.Statement], names: Mapping[int, ir.Binder]) -> None:
        for statement in body:
            match statement:
                case ir.Assign(name, ir.Binary("union", ir.Read(same), new)) if name in self.sent and same == name:
                    self.expr(new, names)
                case ir.Assign(name, ir.WithAt(ir.Read(same), key, value)) if name in self.fields and same == name:
                    self.write(name, _node(key, names), statement.span)
                    self.exprs((key, value), names)
                case ir.Assign(name, value):
                    self.write(name, None, statement.span)
                    self.expr(value, names)
                case ir.Let(binder, value):
                    self.expr(value, names)
                    names = {**names, **_passed((binder,), (value,), names)}
                case ir.Require(condition) | ir.Within(condition):
                    self.expr(condition, names)
                case ir.Pick(binder, where):
                    self.exprs((binder.domain, where), names)
                case ir.Choice(branches, otherwise):
                    for condition, inner in branches:
                        self.expr(condition, names)
                        self.body(inner, names)
                    self.body(otherwise, names)
                case ir.Invoke(name, arguments):
                    self.exprs(arguments, names)
                    procedure = next(p for p in self.spec.procedures if p.name == name)
                    if self.is_new(name, passed := _passed(procedure.parameters, arguments, names)):
                        self.body(procedure.body, passed)
                case _:
                    self.unknown(statement)

    def unknown(self, statement: ir.Statement) -> None:
        for part in reached(self.spec, statement):
            if isinstance(part, ir.Read):
                self.read(part.name, None, part.span)
            elif isinstance(part, ir.Assign):
                self.write(part.variable, None, part.span)

    def is_new(self, name: str, passed: Mapping[int, ir.Binder]) -> bool:
        key = (name, frozenset((uid, binder.uid) for uid, binder in passed.items()))
        new = key not in self.seen
        self.seen.add(key)
        return new

    def exprs(self, exprs: Iterable[ir.Expr | None], names: Mapping[int, ir.Binder]) -> None:
        for expr in exprs:
            if expr is not None:
                self.expr(expr, names)

    def expr(self, expr: ir.Expr, names: Mapping[int, ir.Binder]) -> None:
        match expr:
            case ir.At(ir.Read(name) | ir.Old(ir.Read(name)), key):
                self.read(name, _node(key, names), expr.span)
                self.expr(key, names)
            case ir.Read(name):
                self.read(name, None, expr.span)
            case ir.Call(name, arguments):
                self.exprs(arguments, names)
                definition = self.analysis.definitions[name]
                if self.is_new(name, passed := _passed(definition.parameters, arguments, names)):
                    self.expr(definition.body, passed)
            case _:
                self.exprs(children(expr), names)


def _node(key: ir.Expr, names: Mapping[int, ir.Binder]) -> ir.Binder | None:
    return names.get(key.uid) if isinstance(key, ir.Local) else None


def _passed(
    parameters: Sequence[ir.Binder], arguments: Sequence[ir.Expr], names: Mapping[int, ir.Binder]
) -> dict[int, ir.Binder]:
    nodes = (_node(argument, names) for argument in arguments)
    return {parameter.uid: node for parameter, node in zip(parameters, nodes, strict=True) if node is not None}
