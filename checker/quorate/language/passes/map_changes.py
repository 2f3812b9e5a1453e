"""An equivalent form of the steps that change a map with unbounded keys, whose formulas in a proof stay small."""

from collections.abc import Iterator
from dataclasses import replace

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.expressions import conjuncts
from quorate.language.analyses.unbounded_types import unbounded_types_in
from quorate.language.ir import build
from quorate.language.traverse import Body, map_body


def with_plain_map_changes(spec: ir.Spec) -> ir.Spec:
    """Each new map gets a `let`, so that tests of bounds do not repeat it, and each case of a union gets a path."""

    def plain(action: ir.ActionDecl) -> ir.ActionDecl:
        body = map_body(action.body, lambda statement: _with_lets(spec, statement))
        if body == action.body:
            return action
        return replace(
            action, body=(*(x for each in action.parameters for x in _case_split_statements(spec, each, body)), *body)
        )

    return replace(spec, actions=tuple(map(plain, spec.actions)))


def has_unbounded_keys(spec: ir.Spec, value: ir.Expr) -> bool:
    return isinstance(value.type, t.Map) and bool(unbounded_types_in(value.type.key, spec))


def _with_lets(spec: ir.Spec, statement: ir.Statement) -> Body:
    lets = list[ir.Statement]()

    def named(value: ir.Expr) -> ir.Expr:
        if isinstance(value, ir.Read | ir.Local | ir.Const):
            return value
        if isinstance(value, ir.Call) and has_unbounded_keys(spec, value):
            value = replace(value, arguments=tuple(map(named, value.arguments)))
        lets.append(ir.Let(binder := ir.Binder("part", value.type, None, value.span), value, value.span))
        return build.use(binder)

    if isinstance(statement, ir.Assign) and has_unbounded_keys(spec, statement.value):
        statement = replace(statement, value=named(statement.value))
    return *lets, statement


def _case_split_statements(spec: ir.Spec, parameter: ir.Binder, body: Body) -> Iterator[ir.Statement]:
    """A statement that does nothing in a branch for each case, unless a guard already demands one."""
    if not (union := t.union_decl(spec, parameter.type)):
        return
    span, enum = parameter.span, union.fields[0][1]
    case = ir.FieldOf(build.use(parameter), t.CASE, type=enum, span=span)
    tests = [build.compare(case, "==", ir.Const(n, type=enum, span=span)) for n in range(len(union.cases))]
    guards = (part for each in body if isinstance(each, ir.Require) for part in conjuncts(each.condition))
    if not any(each in tests for each in guards):
        yield ir.Choice(tuple((each, ()) for each in tests[:-1]), (ir.Require(tests[-1], span),), span)
