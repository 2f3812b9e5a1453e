"""Actions for one node and one message, with and without the centre."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from quorate.bounds import Limit
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.ir import build
from quorate.language.traverse import expressions
from quorate.source import Span
from quorate.support.frozen import frozen

CENTRE = Limit("the centre", 0)
"""The bound at which an action stops if it has to run without the centre."""


def acting_node(nodes: ty.Type, span: Span) -> ir.Read:
    """The input of a step that has its node. No variable has such a name."""
    return ir.Read(f"acting {ty.show(nodes)}", type=nodes, span=span)


def handled_message(message: str, span: Span) -> ir.Read:
    """The input of a handler that has its message."""
    return ir.Read(f"handled {message}", type=ty.Message(message), span=span)


def field_equalities(spec: ir.Spec, message: str, values: Sequence[ir.Expr | None]) -> Iterator[ir.Expr]:
    """The conditions that the fields of the handled message have these values. None matches any value."""
    for (name, type_), value in zip(ty.fields(spec, ty.Message(message)), values, strict=False):
        if value is not None:
            own = ir.FieldOf(handled_message(message, value.span), name, type=ty.erase_ranges(type_), span=value.span)
            yield build.compare(own, "==", value)


def restrict_to_inputs(action: ir.ActionDecl, owner: int | None) -> ir.ActionDecl:
    """The action, for only the node and the message that are its inputs."""
    parameters = list(action.parameters)
    if owner is not None:
        node = parameters[owner]
        only = _singleton_set(acting_node(node.type, node.span))
        if node.domain is not None:
            is_member = build.compare(build.use(node), "in", node.domain)
            only = ir.SetOf((replace(node, domain=only),), is_member, build.use(node), type=only.type, span=node.span)
        parameters[owner] = replace(node, domain=only)
    if action.is_handler:
        assert action.message is not None
        parameters[-1] = replace(parameters[-1], domain=_singleton_set(handled_message(action.message, action.span)))
    return replace(action, parameters=tuple(parameters), fairness=None)


def _singleton_set(value: ir.Expr) -> ir.Expr:
    return build.set_of(ty.Set(value.type), (value,), value.span)


@frozen
class CentreCutter:
    """Makes steps stop at `CENTRE` just before they first use the centre. So only some branches need it.

    `local`: the variables of nodes. Sending a message does not use the centre.
    """

    analysis: Analysis
    local: frozenset[str]

    def cut_action(self, action: ir.ActionDecl) -> ir.ActionDecl:
        """The action without the centre. It is equal to the given one if this never uses the centre."""
        for i, parameter in enumerate(action.parameters):
            if parameter.domain is not None and self._reads_centre(parameter.domain):
                return replace(
                    action, parameters=action.parameters[:i], body=_stop_at_centre(action.span), ghost_updates=()
                )
        whole = (*action.body, *action.ghost_updates)
        body = self._body(whole)
        return action if body == whole else replace(action, body=body, ghost_updates=())

    def cut_procedures(self) -> Iterator[ir.ProcedureDecl]:
        """The procedures that these actions invoke, in addition to those of the spec."""
        for procedure in self.analysis.spec.procedures:
            if (body := self._body(procedure.body)) != procedure.body:
                yield replace(procedure, name=_cut_procedure_name(procedure.name), body=body)

    def _body(self, body: Sequence[ir.Statement]) -> tuple[ir.Statement, ...]:
        kept: list[ir.Statement] = []
        for statement in body:
            if isinstance(statement, ir.Choice):
                kept.append(self._choice(statement))
            elif self._uses_centre(statement):
                return (*kept, *_stop_at_centre(statement.span))
            elif isinstance(statement, ir.Invoke):
                inner = next(p.body for p in self.analysis.spec.procedures if p.name == statement.procedure)
                is_same = self._body(inner) == inner
                kept.append(
                    statement if is_same else replace(statement, procedure=_cut_procedure_name(statement.procedure))
                )
            else:
                kept.append(statement)
        return tuple(kept)

    def _choice(self, choice: ir.Choice) -> ir.Choice:
        branches: list[tuple[ir.Expr, tuple[ir.Statement, ...]]] = []
        for condition, body in choice.branches:
            if self._reads_centre(condition):
                return replace(choice, branches=tuple(branches), otherwise=_stop_at_centre(condition.span))
            branches.append((condition, self._body(body)))
        return replace(choice, branches=tuple(branches), otherwise=self._body(choice.otherwise))

    def _uses_centre(self, statement: ir.Statement) -> bool:
        match statement:
            case ir.Send(messages=new):
                return self._reads_centre(new)
            case ir.Assign(name) if name not in self.local:
                return True
            case _:
                return any(map(self._reads_centre, expressions(statement)))

    def _reads_centre(self, expr: ir.Expr) -> bool:
        return not self.analysis.variables_read(expr) <= self.local


def _cut_procedure_name(procedure: str) -> str:
    return f"{procedure} alone"


def _stop_at_centre(span: Span) -> tuple[ir.Statement, ...]:
    false = build.boolean(False, span)
    return ir.Within(false, CENTRE, span), ir.Require(false, span)
