"""Constant folding for switches, as in `if fixed then sent Commit(v) else sent Prepare(v)`.

A switch is a Boolean constant with the same value in all valuations. The centre need not keep what a guard or a
definition reads only with the other value. Only parts that are never evaluated are removed, so the result has the same
states, steps, undefined operations and bounds.
"""

from collections.abc import Iterator
from dataclasses import replace

from quorate.interpret.interpreter import Interpreter
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.ir import build
from quorate.language.traverse import map_body, rewrite_bottom_up
from quorate.search.problem import Problem


def without_switches(problem: Problem) -> Problem:
    """The problem without these parts, or the same problem if nothing would read fewer variables."""
    instance, spec = problem.interpreter.instance, problem.interpreter.spec
    flags = (constant.name for constant in spec.constants if constant.type == ty.Bool())
    values = {name: {world.constants[name] for world in instance.valuations} for name in flags}
    if not (switches := {name: bool(*taken) for name, taken in values.items() if len(taken) == 1}):
        return problem
    analysis = Analysis(spec)

    def fold(part: ir.Expr) -> ir.Expr:
        match part:
            case ir.Read(name) if name in switches:
                return build.boolean(switches[name], part.span)
            case ir.Not() | ir.And() | ir.Or() | ir.If() | ir.Binary("=>"):
                return analysis.simplify_root(part)
            case _:
                return part

    def folded(expr: ir.Expr) -> ir.Expr:
        return (
            new
            if analysis.variables_read(new := rewrite_bottom_up(expr, fold)) < analysis.variables_read(expr)
            else expr
        )

    def guard(old: ir.Statement) -> Iterator[ir.Statement]:
        yield replace(old, condition=folded(old.condition)) if isinstance(old, ir.Require) else old

    definitions = tuple(replace(each, body=folded(each.body)) for each in spec.definitions)
    actions = tuple(replace(each, body=map_body(each.body, guard)) for each in spec.actions)
    if (definitions, actions) == (spec.definitions, spec.actions):
        return problem
    spec = replace(spec, definitions=definitions, actions=actions)
    return replace(problem, interpreter=Interpreter(replace(instance, spec=spec)))
