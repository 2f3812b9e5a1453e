"""A copy of a spec in which the end of each call shows its arguments and its result, as the event of a trace does.

A thread forgets these values as early as it can. Here the step of the procedure records each in a set with one item.
The reply or the timeout picks that item, so it is compared like any other choice. No guard depends on a record.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import takewhile

from quorate.language import ir
from quorate.language import types as t
from quorate.language.elaborate.formulas.binders import binder_use
from quorate.language.elaborate.processes.cells import cell_assignment, cell_declaration, cell_value
from quorate.language.ir import build
from quorate.language.passes.sparse_maps.selection import rewrite_expression
from quorate.language.traverse import Body, map_body, substitute, with_fresh_uids

RESULT = "the result"
"""The name of a call's result among its arguments. No parameter can have it."""


def pick_name(procedure: str, part: str) -> str:
    """The name of the choice that shows an argument, the called `node` or the `RESULT`."""
    return f"{part} of {procedure}"


def ended_call(action: ir.ActionDecl) -> str | None:
    """The procedure whose call a step ends, by its reply or by a timeout."""
    step = action.process_step
    return step.procedure if step is not None and step.kind in ("reply", "timeout") else None


def call_parts(spec: ir.Spec, procedure: str) -> dict[str, t.Type]:
    """The types of the called node if there is one, of the arguments, and of the result."""
    called = next(each for each in spec.called_procedures if each.name == procedure)
    parts = {each.name: each.type for each in called.parameters}
    nodes = {"self" if "node" in parts else "node": role.type for role in spec.roles if role.name == called.role}
    return nodes | parts | ({} if called.result is None else {RESULT: called.result})


def with_call_records(spec: ir.Spec) -> ir.Spec:
    if not spec.processes:
        return spec
    records: dict[str, ir.VariableDecl] = {}
    actions = tuple(_with_records(spec, action, records) for action in spec.actions)
    return replace(spec, actions=actions, variables=(*spec.variables, *records.values()))


def _with_records(spec: ir.Spec, action: ir.ActionDecl, records: dict[str, ir.VariableDecl]) -> ir.ActionDecl:
    step, span = action.process_step, action.span
    if step is None or step.process is None or step.procedure is None:
        return action
    process = next(each for each in spec.processes if each.qualified == step.process)
    position = process.positions[step.position]
    keys = [binder_use(each, span) for each in action.parameters[: len(process.parameters)]]
    own = {
        part: records.setdefault(record.name, record)
        for part, record in _declare_records(spec, process, step.procedure)
    }
    thread = {binder.uid: key for binder, key in zip(process.parameters, keys, strict=True)}
    given = filter(None, (position.callee, *position.arguments)) if position.kind == "call" else ()
    values = (with_fresh_uids(substitute(rewrite_expression(spec, each), thread)) for each in given)
    added = [_record_statement(own[part], keys, [value]) for part, value in zip(own, values, strict=False)]
    if step.kind != "procedure":
        for part, type_ in call_parts(spec, step.procedure).items():
            if part != RESULT or step.kind == "reply":
                binder = ir.Binder(pick_name(step.procedure, part), type_, cell_value(own[part], keys, span), span)
                added.append(ir.Pick(replace(binder, origin=ir.Origin.RECORDED), None, span))
            added.append(_record_statement(own[part], keys, []))

    def extend(line: ir.Statement) -> Body:
        match line:
            case ir.Let(ir.Binder(origin=ir.Origin.RESULT) as result) if step.kind == "procedure":
                return line, _record_statement(own[RESULT], keys, [binder_use(result, span)])
            case ir.Pick(ir.Binder(origin=ir.Origin.LATE, type=t.Bool()) as late, None):
                return (replace(line, where=build.use(late)),)  # one run suffices, as a late request can still be lost
            case _:
                return (line,)

    guards = tuple(takewhile(lambda line: isinstance(line, ir.Require), action.body))
    return replace(action, body=(*guards, *added, *map_body(action.body[len(guards) :], extend)))


def _declare_records(spec: ir.Spec, process: ir.Process, procedure: str) -> Iterator[tuple[str, ir.VariableDecl]]:
    for part, type_ in call_parts(spec, procedure).items():
        name, empty = f"{pick_name(procedure, part)} in {process.qualified}", build.set_of(t.Set(type_), (), spec.span)
        declared = cell_declaration(name, process.parameters, t.Set(type_), empty, process.span)
        yield part, replace(declared, kind="observer", role=None)


def _record_statement(record: ir.VariableDecl, keys: Sequence[ir.Expr], items: Sequence[ir.Expr]) -> ir.Statement:
    type_ = cell_value(record, keys, record.span).type
    assert isinstance(type_, t.Set)
    return cell_assignment(record, keys, build.set_of(type_, items, record.span), record.span)
