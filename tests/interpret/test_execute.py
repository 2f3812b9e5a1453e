"""Execution of statements: assignments, choices, and the conditions that disable a step."""

from dataclasses import replace

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import CutStep, EnabledStep, FailedStep, Interpreter
from quorate.language import ir

from tests.search.exploring import first, interpreter_of, spec_of


def outcomes(text: str) -> list[object]:
    """The outcomes of all steps from the first initial state: values of variables, bounds, or codes of faults."""
    interpreter = interpreter_of(text)
    found: list[object] = []
    for end in interpreter.steps(next(interpreter.initial())):
        match end:
            case EnabledStep(state=state):
                found.append(state[:-1])
            case CutStep(bound=bound):
                found.append(str(bound))
            case FailedStep(error=EvaluationError(code=code)):
                found.append(code)
    return found


def test_later_statements_see_earlier_assignments() -> None:
    text = """
        state x: 0..9 = 1
        state y: 0..9 = 5
        action swap
            let old_x = x
            x := y
            y := old_x + x
        """
    assert outcomes(text) == [(5, 6)]


def test_branch_conditions_see_earlier_assignments() -> None:
    text = """
        state x: 0..9 = 1
        state y: 0..9 = 0
        action a
            x := x + 1
            if x == 1
                y := 1
            elif x == 2
                y := 2
                x := 7
            else
                y := 3
        """
    assert outcomes(text) == [(7, 2)]


def test_each_choice_of_parameters_and_picks_is_a_step() -> None:
    text = """
        state x: 0..99 = 0
        action a(i in 1..2)
            pick j in 1..3 where j != i
            pick k in {j, 5}
            x := 10 * i + j + k
        """
    assert outcomes(text) == [(10 + 2 + 2,), (10 + 2 + 5,), (16,), (18,), (22,), (26,), (26,), (28,)]


def test_procedure_with_a_pick_can_run_twice_in_one_step() -> None:
    # The typed form allows this, but the language does not: picks must come before assignments.
    spec = spec_of(
        """
        state x: 0..99 = 0
        state y: 0..99 = 0
        procedure p(n in 1..2)
            pick i in 0..1
            if n == 1
                x := 10 * n + i
            else
                y := 10 * n + i
        action a
            p(1)
        """
    )
    [action] = spec.actions
    [call] = action.body
    assert isinstance(call, ir.Invoke)
    two = replace(call, arguments=(replace(call.arguments[0], value=2),))
    spec = replace(spec, actions=(replace(action, body=(call, two)),))
    interpreter = Interpreter(instantiate(spec, first(spec)))
    found = [end.state[:-1] for end in interpreter.steps(next(interpreter.initial())) if isinstance(end, EnabledStep)]
    assert found == [(10, 20), (10, 21), (11, 20), (11, 21)]


def test_false_requirement_in_a_branch_disables_the_step() -> None:
    text = """
        state x: 0..9 = 0
        action a(i in 0..3)
            if i > 1
                require i == 3
                x := i
            else
                x := i + 5
        """
    assert outcomes(text) == [(5,), (6,), (3,)]


def test_end_of_an_order_disables_only_the_choice_that_reaches_it() -> None:
    text = """
        order Tick
        state t: Tick = any
        action a(u in Tick)
            require t <= u
            t := u.next
        instance i
            Tick = 2
        """
    assert outcomes(text) == [(1,), "end of Tick"]


def test_end_of_an_order_in_a_requirement_disables_the_step() -> None:
    text = """
        order Tick
        state t: Tick = any
        action a(u in Tick)
            require u.next == u
            t := u
        instance i
            Tick = 1
        """
    assert outcomes(text) == ["end of Tick"]


def test_step_beyond_a_limit_reports_the_limit() -> None:
    text = """
        state x: 0..9 = 0
        timeout t
            x := 1
        action a
            x := 2
        instance i
            timeouts <= 0
        """
    assert outcomes(text) == ["timeouts <= 0", (2, 0)]


def test_fault_in_one_choice_does_not_affect_the_others() -> None:
    text = """
        sort Node
        state m: Map[Node, 0..3?] = [n in Node -> none]
        state x: 0..3 = 0
        action set(n in Node)
            m[n] := 1
        action use(n in Node)
            x := the m[n]
        instance i
            Node = 2
        """
    assert outcomes(text) == [((1, None), 0), ((None, 1), 0), "Q0601", "Q0601"]


def test_out_of_range_value_is_a_fault_in_nested_values_too() -> None:
    text = """
        record Pair(a: 0..3, b: 0..3)
        state p: Pair? = none
        state s: Set[0..3] = {}
        action a(i in 2..4)
            p := Pair(0, i)
        action b(i in 3..4)
            s := {0, i}
        """
    assert outcomes(text) == [
        ((0, 2), frozenset()),
        ((0, 3), frozenset()),
        "Q0609",
        (None, frozenset({0, 3})),
        "Q0609",
    ]


def test_nested_parts_can_be_assigned() -> None:
    text = """
        sort Node
        order Index from zero
        record Entry(n: 0..9, seen: Set[Node])
        state log: Map[Node, Seq[Index, Entry]] = [n in Node -> [Entry(1, {}), Entry(2, {n})]]
        action a(n in Node)
            let last = length(log[n])
            log[n][last.prev].seen := {n}
            log[n][last] := Entry(3, {})
        instance i
            Node = 2
            Index = 3
        """
    old = ((1, frozenset()), (2, frozenset({0}))), ((1, frozenset()), (2, frozenset({1})))
    assert outcomes(text) == [
        ((((1, frozenset({0})), (3, frozenset())), old[1]),),
        ((old[0], ((1, frozenset({1})), (3, frozenset()))),),
    ]


def test_old_in_ghost_updates_is_the_state_before_the_step() -> None:
    interpreter = interpreter_of(
        """
        state x: 0..9 = 3
        ghost was: 0..9 = 0
        action a
            x := x + 1
        after a
            was := old(x) * 2
        invariant I
            was == was
        """
    )
    [step] = interpreter.steps(next(interpreter.initial()))
    assert isinstance(step, EnabledStep)
    assert step.state[:-1] == (4, 6)


def test_choices_of_a_step_are_parameters_then_picks() -> None:
    interpreter = interpreter_of(
        """
        state x: 0..9 = 0
        action a(i in 1..1)
            pick j in {4}
            x := i + j
        """
    )
    [step] = interpreter.steps(next(interpreter.initial()))
    assert isinstance(step, EnabledStep)
    assert [(binder.name, value) for binder, value in step.choices] == [("i", 1), ("j", 4)]
