"""The lifetimes of messages, tested with the interpreter in each state.

A comparison of whole searches seldom notices a lost step, because another order of steps often has the same result.
"""

from collections.abc import Iterator
from dataclasses import replace

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import Interpreter, State
from quorate.language import ir
from quorate.language.traverse import rewrite_bottom_up
from quorate.reduction.native.actions import acting_node, handled_message
from quorate.reduction.native.task import Lifetime
from quorate.reduction.over_approximation import over_approximate
from quorate.reduction.split import split
from quorate.search.capabilities import Unavailable
from quorate.search.interpreted.reference import goal_monitor
from quorate.search.problem import Problem

from tests.fuzz.case import Case, Finding
from tests.fuzz.checks.reduction import question

MOST_STATES = 300
MESSAGE, NODE = ir.new_uid(), ir.new_uid()


class _Tests:
    """The tests of one lifetime. `place` is that of its messages in a state."""

    def __init__(self, interpreter: Interpreter, lifetime: Lifetime) -> None:
        spec = interpreter.spec
        self.interpreter, self.role = interpreter, lifetime.role
        self.place = next(i for i, v in enumerate(spec.variables) if v.message == lifetime.message)
        uids = {handled_message(lifetime.message, spec.span): MESSAGE}
        uids |= {acting_node(self.role, spec.span): NODE} if self.role else {}

        def bound(expr: ir.Expr) -> ir.Expr:
            return ir.Local("input", uids[expr], type=expr.type, span=expr.span) if expr in uids else expr

        self.at_node, self.in_centre = (
            t and rewrite_bottom_up(t, bound) for t in (lifetime.at_node, lifetime.in_centre)
        )

    def _passes(self, test: ir.Expr, state: State, message: object, node: object = None) -> bool:
        try:
            return self.interpreter.evaluate(test, state, {MESSAGE: message, NODE: node})
        except EvaluationError:
            return True

    def closed(self, state: State) -> set[object]:
        return {m for m in state[self.place] if self.in_centre and not self._passes(self.in_centre, state, m)}

    def unwatched(self, state: State) -> set[object]:
        if self.at_node is None:
            return set()
        nodes = self.interpreter.domains(state).values(self.role, self.at_node.span)
        return {m for m in state[self.place] if not any(self._passes(self.at_node, state, m, node) for node in nodes)}


def _changed(state: State, sets: dict[int, set[object]], change) -> State:
    return tuple(change(value, sets[i]) if i in sets else value for i, value in enumerate(state))


def _differences(asked: Problem, all_tests: list[_Tests]) -> Iterator[str]:
    interpreter = asked.interpreter
    actions = tuple(
        action for action in interpreter.spec.actions if not action.is_handler
    )  # inboxes keep their messages
    without_handlers = Interpreter(replace(interpreter.instance, spec=replace(interpreter.spec, actions=actions)))
    watches = [each.on_state for goal in asked.goals if (each := goal_monitor(interpreter, goal)).on_state]

    def findings(state: State) -> Iterator[bool | None]:
        for test in watches:
            try:
                yield test(state)
            except EvaluationError:
                yield None

    def behaviour(state: State, unread: dict[int, set[object]]) -> object:
        expansion = without_handlers.expand(state)
        steps = {(action, _changed(after, unread, frozenset.union)) for action, after in expansion.steps}
        return steps, set(expansion.cut), bool(expansion.has_error), [*findings(state)]

    todo = list(interpreter.initial())
    known = set(todo)
    for state, _ in zip(todo, range(MOST_STATES), strict=False):
        unread = {tests.place: tests.closed(state) | tests.unwatched(state) for tests in all_tests}
        if behaviour(state, unread) != behaviour(_changed(state, unread, frozenset.difference), unread):
            yield f"misses that {unread} are read in {state}"
        for _, after in interpreter.expand(state).steps:
            if not all(tests.closed(state) <= tests.closed(after) for tests in all_tests):
                yield f"misses that a guard opens again after {state}"
            if after not in known:
                known.add(after)
                todo.append(after)


def lifetimes_hold(case: Case) -> Finding | None:
    """Messages that fail a test make no difference in a state, and those that fail in the centre keep failing."""
    try:
        asked = over_approximate(question(case.spec, case.decl))
        all_tests = [_Tests(asked.interpreter, lifetime) for lifetime in split(asked).lifetimes]
    except Unavailable as reason:
        return case.skip(str(reason))
    if not all_tests:
        return case.skip("no message has a lifetime")
    said = next(_differences(asked, all_tests), None)
    return None if said is None else Finding("lifetimes", "misses a reading", f"the analysis {said}")
