"""The C functions for a summary."""

from quorate.language import ir
from quorate.language.ir import build
from quorate.native.compiler import code_tree as c
from quorate.native.compiler import shapes as sh
from quorate.native.compiler.lower.choices import choice_loops, nest_body
from quorate.native.compiler.lower.context import LoweringContext
from quorate.native.compiler.lower.encoding import Encoding
from quorate.native.compiler.lower.escape import Escape
from quorate.native.compiler.lower.expressions import ExpressionLowering
from quorate.native.compiler.lower.functions.properties import goal_function
from quorate.native.compiler.lower.values import STATE_AFTER, STATE_BEFORE, THE_WORKER, bind_name
from quorate.reduction.native.summaries import Summary
from quorate.search.problem import Goal

_SKIP = Escape((c.Leave(),), lambda bound: (c.Leave(),))


def summary_functions(encoding: Encoding, number: int, goal: Goal, summary: Summary) -> dict[int, c.Function]:
    """A goal with this number that is hit if the clause is settled, and after it a function that notes the terms.

    Raises Unsupported.
    """
    settled = Goal(f"{goal.name} is settled", "step", (build.not_(summary.settled),), goal.span)
    notes = (
        _record_values(ExpressionLowering(encoding, _SKIP, STATE_AFTER, STATE_BEFORE), term.names, term.value)
        for term in summary.terms
    )
    name, parameters = c.identifier("terms", number, goal.name), (THE_WORKER, STATE_BEFORE, STATE_AFTER)
    terms = c.Function(name, "void", parameters, tuple(statement for body in notes for statement in body))
    return {number: goal_function(encoding, number, settled), number + 1: terms}


def _record_values(lower: LoweringContext, names: tuple[ir.Binder, ...], expr: ir.Expr) -> c.Body:
    """Note the words of each value. One that may be undefined is between a 1 and a 0, or else is only this 0."""
    if names:
        openings = choice_loops(lower, names[0])
        return (c.Attempt(nest_body(openings, _record_values(lower, names[1:], expr))),)
    let, value = bind_name(lower.value(expr), "term")
    bits = sh.bits(value.shape)
    parts = (c.Bits(value.term, c.Constant(at), min(64, bits - at)) for at in range(0, bits, 64))
    notes = tuple(map(_record_word, parts if value.is_wide else (value.code,)))
    return (
        (*let, *notes)
        if lower.is_total(expr)
        else (c.Attempt((*let, _record_word(c.TRUE), *notes)), _record_word(c.FALSE))
    )


def _record_word(word: c.Term) -> c.CallStatement:
    return c.CallStatement(c.operation("note", THE_WORKER, word))
