"""Statements as C code that runs from top to bottom, for actions whose control paths would be too much code.

Assignments change the next state in place. Expressions never read this state, because the optimisations assume that a
state does not change. They read a copy, which is made again when they need a variable that was assigned since.
"""

from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial
from typing import assert_never

from quorate.language import ir
from quorate.language.ir import build
from quorate.language.traverse import Body, expressions, rewrite_bottom_up, walk_with_callees
from quorate.native.compiler import code_tree as c
from quorate.native.compiler.lower.choices import choice_loops, nest_body
from quorate.native.compiler.lower.escape import Escape
from quorate.native.compiler.lower.expressions import ExpressionLowering
from quorate.native.compiler.lower.functions.gates import Gates
from quorate.native.compiler.lower.functions.reports import Reports
from quorate.native.compiler.lower.functions.updates import assign
from quorate.native.compiler.lower.subroutines import Subroutines
from quorate.native.compiler.lower.values import STATE_BEFORE, LoweredValue, bind_name, truth, with_statements
from quorate.support.frozen import frozen

type Continuation = Callable[["Execution"], c.Body]
"""Gives the code that follows a point of a step."""

_CURRENT, _NEXT, _MARKS = c.Name("now", c.STATE), c.Name("n", c.IMAGE), c.Name("marks", c.OUTPUT)
"""Parameters of the functions for procedures."""


@frozen
class Execution:
    """One point of a step. The state `next` has all assignments so far, and `lower` reads all but the `stale` ones.

    `flags` are the variables of a marked spec that states do not have. Their values are the bits of `marks`.
    """

    lower: ExpressionLowering
    subroutines: Subroutines
    reports: Reports
    gates: Gates | None
    flags: tuple[str, ...]
    next: c.Name = STATE_BEFORE
    marks: c.Term = c.ZERO
    stale: frozenset[str] = frozenset()

    def action(self, action: ir.ActionDecl, end: Continuation) -> c.Body:
        """The code for the body and the ghost updates, once the parameters are chosen."""

        def ghost_updates(at: Execution) -> c.Body:
            return replace(at, lower=at.lower.without_cuts()).block(action.ghost_updates, end)

        return replace(self, lower=replace(self.lower, old=STATE_BEFORE))._block_on_copy(action.body, ghost_updates)

    def _block_on_copy(self, body: Body, then: Continuation) -> c.Body:
        """The code for statements that run several times from this point, and so must not change its state."""
        state, marks = c.Name("n", c.STATE), c.Name("marks", c.ROW)
        copies = (
            c.StateCopy(state, self.next),
            *([c.Declare(marks, self.marks, len(self.flags))] if self.flags else ()),
        )
        lower = replace(self.lower, state=self.next, names={**self.lower.names})
        return *copies, *replace(self, lower=lower, next=state, marks=marks, stale=frozenset()).block(body, then)

    def block(self, body: Body, then: Continuation = lambda _: ()) -> c.Body:
        """The code for some statements, and for what follows them."""
        at, code, analysis = self, list[c.Statement](), self.lower.encoding.analysis
        for number, statement in enumerate(body, 1):
            parts = [*walk_with_callees(analysis.spec, statement)]
            evaluated = (
                parts
                if isinstance(statement, ir.Invoke)
                else walk_with_callees(analysis.spec, [*expressions(statement)])
            )
            if any(isinstance(part, ir.Read) and part.name in at.stale for part in evaluated):
                code.append(copy := c.StateCopy(c.Name("now", c.STATE), at.next))
                at = replace(at, lower=replace(at.lower, state=copy.name), stale=frozenset())
            if any(isinstance(part, ir.Pick) for part in parts):
                return *code, *at._lower_with_pick(statement, body[number:], then)
            more, reports = at._statement(statement)
            written = {part.variable for part in parts if isinstance(part, ir.Assign)}
            code += more
            at = replace(at, reports=reports, stale=at.stale | written.difference(self.flags))
        return *code, *then(at)

    def _statement(self, statement: ir.Statement) -> tuple[c.Body, Reports]:
        """The code for a statement without a `pick`, and the reports after it."""
        lower = self.lower
        code: c.Body
        match statement:
            case ir.Within(condition, bound):
                return self.reports.check_bound(lower, condition, bound)
            case ir.Require(condition):
                code = (c.leave_unless(lower.condition(condition)),)
            case ir.Let(binder, value):
                code, lower.names[binder.uid] = bind_name(lower.value(value), binder.name)
            case ir.Assign(name, value) if name in self.flags:  # a flag starts as false, and is never cleared
                false = build.boolean(False, value.span)
                is_set = rewrite_bottom_up(value, lambda e: false if isinstance(e, ir.Read) and e.name == name else e)
                mark = c.Put(self.marks, c.Constant(self.flags.index(name)), 1, c.TRUE)
                code = (c.IfStatement(lower.condition(is_set), (mark,)),)
            case ir.Assign(name, value):
                code = assign(lower, self.next, lower.encoding.layout.field_by_name[name], value)
            case ir.Choice():
                code = self._branches(statement, lambda _: ())
            case ir.Invoke():
                code = self._call(statement)
            case ir.Pick():
                raise AssertionError("`_choosing` handles choices")
            case _:
                assert_never(statement)
        return code, self.reports

    def _branches(self, choice: ir.Choice, then: Continuation) -> c.Body:
        code = self.block(choice.otherwise, then)
        for test, body in reversed(choice.branches):
            code = (c.IfStatement(self.lower.condition(test), self.block(body, then), code),)
        return code

    def _procedure(self, call: ir.Invoke) -> ir.ProcedureDecl:
        return next(each for each in self.lower.encoding.analysis.spec.procedures if each.name == call.procedure)

    def _call(self, call: ir.Invoke) -> c.Body:
        procedure = self._procedure(call)

        def lowered(escape: Escape, parameters: Sequence[LoweredValue]) -> LoweredValue:
            names = {binder.uid: value for binder, value in zip(procedure.parameters, parameters, strict=True)}
            lower = ExpressionLowering(self.lower.encoding, escape, _CURRENT, STATE_BEFORE, names)
            start = Execution(lower, self.subroutines, Reports(), None, self.flags, _NEXT, _MARKS)
            return with_statements(start.block(procedure.body), truth(c.TRUE))

        states: dict[c.Name, c.Term] = {STATE_BEFORE: STATE_BEFORE, _CURRENT: self.lower.state}
        states |= {_NEXT: c.operation(c.IMAGE, self.next), **({_MARKS: self.marks} if self.flags else {})}
        arguments = [*map(self.lower.value, call.arguments)]
        return bind_name(self.subroutines.call(procedure.name, states, arguments, lowered, self.lower.escape), "done")[
            0
        ]

    def _lower_with_pick(self, statement: ir.Statement, rest: Body, then: Continuation) -> c.Body:
        """The code for a statement with a `pick`. All that follows runs within its loop."""
        match statement:
            case ir.Pick(binder, where):
                openings = choice_loops(self.lower, self.lower.encoding.analysis.narrow_subset_binder(binder, where))
                gates = self.gates and self.gates.with_choice(self.lower.names[binder.uid])
                test = () if where is None else (c.leave_unless(self.lower.condition(where)),)
                inner = replace(self, gates=gates)._block_on_copy(rest, then)
                return nest_body(openings, (c.Attempt((*(gates.admission_tests() if gates else ()), *test, *inner)),))
            case ir.Invoke(_, arguments, span):
                procedure = self._procedure(statement)
                given = map(partial(ir.Let, span=span), procedure.parameters, arguments)
                return self.block((*given, *procedure.body, *rest), then)
            case _:
                assert isinstance(statement, ir.Choice)
                return self._branches(statement, self._share_continuation(rest, then))

    def _share_continuation(self, rest: Body, then: Continuation) -> Continuation:
        """A call of one function with the rest of the step, so that several branches can end with it."""
        gates = self.gates and replace(self.gates, key=c.Name("key", c.WORD), party=c.Name("party", c.WORD))
        start = replace(self, gates=gates, next=c.Name("now", c.STATE), marks=c.Name("marks", c.ROW))
        function = self.subroutines.extract_function("rest", start._block_on_copy(rest, then))

        def call(at: Execution) -> c.Body:
            given = dict(zip(start._branch_state(), at._branch_state(), strict=True))
            return (
                c.CallStatement(c.operation(function.name, *(given.get(name, name) for name in function.parameters))),
            )

        return call

    def _branch_state(self) -> tuple[c.Term, ...]:
        """All that can differ between the ends of branches."""
        return self.next, self.marks, *((self.gates.key, self.gates.party) if self.gates else ())
