"""Locality: the variables that each step uses only at its own node. All other variables are in the *centre*."""

from collections.abc import Iterable, Mapping, Sequence

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.constructs import groups
from quorate.language.constructs.allowlist import Allowlist
from quorate.language.traverse import children, walk_with_callees
from quorate.search.engine import GOALS
from quorate.source import Span
from quorate.support.frozen import frozen

ALLOWED = Allowlist("the analysis of locality", groups.CORE | groups.SENT | groups.FAULTS | groups.DISKS | GOALS)


@frozen
class MapAccess:
    """A read or write of a variable by an action. `at` is the position of the parameter that is its key, if any."""

    action: ir.ActionDecl
    variable: ir.VariableDecl
    at: int | None
    span: Span


@frozen
class Locality:
    """Which variables belong to single nodes, and at which node each action runs."""

    local: frozenset[str]
    """The variables of nodes."""
    owners: tuple[int | None, ...]
    """For each action, the position of its node among the parameters."""
    foreign: tuple[MapAccess, ...]
    """For each other map from the nodes of a role, the first access at another node than the step's own."""


def locality(spec: ir.Spec) -> Locality:
    """The locality of a spec that is specialised for an instance. A ghost or a global map can be local, too."""
    analysis, roles = Analysis(spec), {role.type for role in spec.roles}
    maps = {v.name: v for v in spec.variables if isinstance(v.type, ty.Map) and v.type.key in roles}
    accesses = [_AccessCollector(analysis, maps, action).run() for action in spec.actions]
    owners = [_owner(action, found) for action, found in zip(spec.actions, accesses, strict=True)]
    foreign: dict[str, MapAccess] = {}
    for owner, found in zip(owners, accesses, strict=True):
        for access in found:
            if owner is None or access.at != owner:
                foreign.setdefault(access.variable.name, access)
    local = frozenset(maps.keys() - foreign.keys())
    needed = (
        owner if action.role is not None or any(access.variable.name in local for access in found) else None
        for action, owner, found in zip(spec.actions, owners, accesses, strict=True)
    )
    return Locality(local, tuple(needed), tuple(foreign.values()))


def key_positions(analysis: Analysis, action: ir.ActionDecl, variables: frozenset[str]) -> frozenset[int | None]:
    """The positions of the parameters at which an action uses these variables, with None for any other use."""
    maps = {variable.name: variable for variable in analysis.spec.variables if variable.name in variables}
    return frozenset(access.at for access in _AccessCollector(analysis, maps, action).run())


def _owner(action: ir.ActionDecl, accesses: Sequence[MapAccess]) -> int | None:
    """The node of an action. Outside of roles, it is the parameter that keeps the most variables local."""
    if action.role is not None:
        return 0

    def lost(at: int) -> int:
        return len({access.variable.name for access in accesses if access.at != at})

    return min(sorted({access.at for access in accesses if access.at is not None}), key=lost, default=None)


type _Names = Mapping[int, int]
"""The bound names that are known to equal a parameter of the action, each with the position of this parameter."""


class _AccessCollector:
    """Collects the accesses of an action to some maps."""

    def __init__(self, analysis: Analysis, maps: Mapping[str, ir.VariableDecl], action: ir.ActionDecl) -> None:
        self.analysis, self.maps, self.action = analysis, maps, action
        self.seen: set[tuple[str, frozenset[tuple[int, int]]]] = set()
        self.found: list[MapAccess] = []

    def run(self) -> list[MapAccess]:
        action = self.action
        names = {binder.uid: at for at, binder in enumerate(action.parameters)}
        self.visit_exprs((binder.domain for binder in action.parameters), names)
        self.visit_body((*action.body, *action.ghost_updates), names)
        return self.found

    def add(self, name: str, at: int | None, span: Span) -> None:
        if name in self.maps:
            self.found.append(MapAccess(self.action, self.maps[name], at, span))

    def visit_body(self, body: Iterable[ir.Statement], names: _Names) -> None:
        for statement in body:
            match statement:
                case ir.Assign(name, ir.WithAt(ir.Read(same), key, value)) if same == name:
                    self.add(name, _parameter_position(key, names), statement.span)
                    self.visit_exprs((key, value), names)
                case ir.Assign(name, value):
                    self.add(name, None, statement.span)
                    self.visit_exprs((value,), names)
                case ir.Let(binder, value):
                    self.visit_exprs((value,), names)
                    names = {**names, **_parameter_aliases((binder,), (value,), names)}
                case ir.Require(condition) | ir.Within(condition):
                    self.visit_exprs((condition,), names)
                case ir.Pick(binder, where):
                    self.visit_exprs((binder.domain, where), names)
                case ir.Choice(branches, otherwise):
                    for condition, inner in branches:
                        self.visit_exprs((condition,), names)
                        self.visit_body(inner, names)
                    self.visit_body(otherwise, names)
                case ir.Invoke(name, arguments):
                    self.visit_exprs(arguments, names)
                    procedure = next(p for p in self.analysis.spec.procedures if p.name == name)
                    if self.is_first_visit(name, passed := _parameter_aliases(procedure.parameters, arguments, names)):
                        self.visit_body(procedure.body, passed)
                case _:
                    self.add_all(statement)

    def add_all(self, statement: ir.Statement) -> None:
        for part in walk_with_callees(self.analysis.spec, statement):
            if isinstance(part, ir.Read | ir.Assign):
                self.add(part.name if isinstance(part, ir.Read) else part.variable, None, part.span)

    def is_first_visit(self, name: str, passed: _Names) -> bool:
        key = (name, frozenset(passed.items()))
        new = key not in self.seen
        self.seen.add(key)
        return new

    def visit_exprs(self, exprs: Iterable[ir.Expr | None], names: _Names) -> None:
        for expr in filter(None, exprs):
            match expr:
                case ir.At(ir.Read(name) | ir.Old(ir.Read(name)), key):
                    self.add(name, _parameter_position(key, names), expr.span)
                    self.visit_exprs((key,), names)
                case ir.Read(name):
                    self.add(name, None, expr.span)
                case ir.Call(name, arguments):
                    self.visit_exprs(arguments, names)
                    definition = self.analysis.definitions[name]
                    if self.is_first_visit(name, passed := _parameter_aliases(definition.parameters, arguments, names)):
                        self.visit_exprs((definition.body,), passed)
                case _:
                    self.visit_exprs(children(expr), names)


def _parameter_position(key: ir.Expr, names: _Names) -> int | None:
    return names.get(key.uid) if isinstance(key, ir.Local) else None


def _parameter_aliases(parameters: Sequence[ir.Binder], arguments: Sequence[ir.Expr], names: _Names) -> _Names:
    known = (_parameter_position(argument, names) for argument in arguments)
    return {parameter.uid: at for parameter, at in zip(parameters, known, strict=True) if at is not None}
