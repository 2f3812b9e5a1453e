"""Runs that are extended step by step, and questions about their states."""

from textwrap import dedent

import pytest
from quorate.bounds import EndOf
from quorate.check.steering.saved_runs import run_from_trace
from quorate.debugger.session import Session
from quorate.interpret.instance import default_instance
from quorate.language.load import load_source
from quorate.search.answer import End
from quorate.source import Source, SpecError
from quorate.verdict import PropertyResult, Status

from tests.edits import replaced

LOCK = """
    spec Lock

    sort Service
    sort Client
    order Time from zero

    message Grant from Service to Client

    network lossy, reordering

    state now: Time = zero
    ghost grants: 0..9 = 0

    role Service
        durable holder: Client? = none

        action grant(c in Client)
            require holder == none
            holder := c
            send Grant to c

    role Client
        durable has_lock: Bool = false

        on Grant(m)
            has_lock := true

    after Service.grant
        grants := grants + 1

    action tick
        now := now.next

    action dream
        pick c in Client where c.has_lock
        require now == now.next
        skip

    invariant Free
        forall c in Client: not c.has_lock

    step TimeGrows
        old(now) <= now

    reachable Held
        exists c in Client: c.has_lock

    instance small
        Service = 1
        Client = 2
        Time = 2
"""


def session(text: str = LOCK) -> Session:
    spec = load_source(Source("lock.spec", dedent(text).lstrip())).spec
    return Session(spec, spec.instances[0] if spec.instances else default_instance(spec))


def walked(*names: str, text: str = LOCK) -> Session:
    """A session after the steps that these names fit."""
    found = session(text)
    for name in names:
        (step,) = found.steps_named(name)
        found.take(step)
    return found


def code(run: object) -> str:
    """The code of the error that a function without arguments raises."""
    with pytest.raises(SpecError) as raised:
        run()  # type: ignore[operator]
    return raised.value.diagnostics[0].code


# --- steps ------------------------------------------------------------------------------------------


def test_steps_have_the_names_that_reports_print() -> None:
    assert [step.name for step in session().steps()] == ["s0 grant(c: c0)", "s0 grant(c: c1)", "tick"]


@pytest.mark.parametrize(
    ("text", "fitting"),
    [
        ("s0 grant(c: c1)", 1),
        ("s0 grant( c:c1 )", 1),
        ("grant(c1)", 1),
        ("grant(c = c1)", 1),
        ("grant", 2),
        ("grant(c: c2)", 0),
        ("grant(d: c1)", 0),
        ("s1 grant", 0),
        ("tick", 1),
    ],
)
def test_a_part_of_a_name_fits_all_steps_that_have_it(text: str, fitting: int) -> None:
    assert len(session().steps_named(text)) == fitting


def test_a_trace_has_the_steps_taken() -> None:
    found = walked("grant(c: c1)", "c1 on Grant")
    assert [step.action for step in found.trace.steps] == ["Service.grant", "Client.on Grant"]
    assert found.value("c1.has_lock")[0] is True


def test_the_run_is_kept_when_going_back() -> None:
    found = walked("grant(c: c1)", "c1 on Grant")
    found.go_to(0)
    assert (found.position, found.length) == (0, 2)
    found.take(found.steps_named("grant(c: c1)")[0])
    assert found.length == 2, "the same step as before"
    found.go_to(0)
    found.take(found.steps_named("tick")[0])
    assert found.length == 1, "another step begins another run"
    assert code(lambda: found.go_to(2)) == "Q0741"


def test_steps_past_a_bound_are_not_listed_but_mentioned() -> None:
    found = walked("tick")
    assert found.disabled_steps().bounds == (EndOf("Time"),)
    assert not found.steps_named("tick")


def test_another_initial_state_begins_another_run() -> None:
    text = "spec T\nstate x: 1..3 = any\naction stay\n    skip\n"
    found = walked("stay", text=text)
    assert found.has_other_starts and not session().has_other_starts
    found.restart(3)
    assert (found.value("x")[0], found.length) == (3, 0)
    assert code(lambda: found.restart(4)) == code(lambda: found.restart(0)) == "Q0741"


# --- why --------------------------------------------------------------------------------------------


OWN_GUARD = """
    spec OwnGuard
    sort Node
    message Ping from Node to Node
    network lossy, reordering
    role Node
        fault stop
        fault link
        on Ping
            skip
    state turn: 0..1 = 0
    define fine(n in Node) = {}
    action promote(n in Node)
        require turn == 1 and fine(n)
        turn := 0
    instance two
        Node = 2
"""


@pytest.mark.parametrize("formula", ["not n.stopped", "n.reaches(n)"])
def test_a_written_guard_about_faults_is_not_taken_for_a_generated_one(formula) -> None:
    (reasons,) = session(OWN_GUARD.format(formula)).explain_steps("promote(n: n0)")
    assert [(each.clause.text, each.differences) for each in reasons.obstacles] == [("turn == 1 and fine(n)", ())]


def test_a_disabled_step_is_explained_by_the_false_condition_and_its_values() -> None:
    (reasons,) = walked("grant(c: c1)").explain_steps("grant(c: c0)")
    (obstacle,) = reasons.obstacles
    assert not reasons.enabled
    assert obstacle.clause is not None and obstacle.clause.text == "holder == none"
    assert obstacle.place is not None and obstacle.place.text.strip() == "require holder == none"
    assert [dict(fact.witnesses) for fact in obstacle.clause.because] == [{"holder": "c1"}]


def test_a_variable_that_decides_a_condition_is_named() -> None:
    text = """
        spec T
        state open: Bool = true
        state full: Bool = false
        action enter
            require open and not full
            full := true
        action close
            require open
            open := false
    """

    def facts(found: Session, name: str) -> list[str]:
        clause = found.explain_steps(name)[0].obstacles[0].clause
        assert clause is not None
        return [fact.text for fact in clause.because]

    assert facts(walked("enter", text=text), "enter") == ["full"]
    assert facts(walked("close", text=text), "enter") == ["not open"]
    assert facts(walked("close", text=text), "close") == [], "the condition itself says it"


def test_a_link_that_is_not_broken_cannot_heal() -> None:
    text = """
        spec T
        sort Node
        message M from Node to Node
        network lossy, reordering
        role Node
            fault partition
            action greet(n in Node)
                send M to n
            on M(m)
                skip
        instance two
            Node = 2
    """
    (reasons,) = session(text).explain_steps("the partition heals")
    assert reasons.obstacles[0].differences == ("the link is not broken",)


def test_choices_with_the_same_reason_are_counted() -> None:
    (reasons,) = walked("grant(c: c1)").explain_steps("grant")
    assert [(o.action, o.others) for o in reasons.obstacles] == [("s0 grant(c: c0)", 1)]


def test_an_enabled_step_is_reported_as_enabled() -> None:
    (reasons,) = session().explain_steps("grant(c: c0)")
    assert reasons.enabled == ("s0 grant(c: c0)",) and not reasons.obstacles


def test_a_bound_of_the_instance_is_a_reason() -> None:
    (reasons,) = walked("tick").explain_steps("tick")
    assert reasons.obstacles[0].differences == ("it needs an element past the end of Time",)


def test_a_message_that_was_not_sent_is_a_reason() -> None:
    (reasons,) = session().explain_steps("c0 on Grant")
    assert reasons.obstacles[0].differences == ("there is no Grant to receive",)


def test_messages_for_other_nodes_are_not_choices() -> None:
    (reasons,) = walked("grant(c: c1)").explain_steps("on Grant")
    assert reasons.enabled == ("c1 on Grant from s0",) and not reasons.obstacles


def test_a_pick_without_a_possible_value_is_a_reason() -> None:
    (reasons,) = session().explain_steps("dream(c: c0)")
    assert reasons.obstacles[0].differences == ("there is nothing to pick",)


def test_a_condition_after_a_pick_is_explained_for_the_value_that_is_asked_for() -> None:
    text = """
        spec Draw
        state top: 0..3 = 2
        action draw
            pick card in 0..3
            require card < top
            top := card
    """
    (reasons,) = session(text).explain_steps("draw(card: 3)")
    assert [o.action for o in reasons.obstacles] == ["draw(card: 3)"]
    assert session(text).explain_steps("draw(card: 1)")[0].enabled == ("draw(card: 1)",)


def test_without_a_step_all_disabled_actions_are_explained() -> None:
    names = [reasons.obstacles[0].action for reasons in session().explain_steps()]
    assert names == ["Client.on Grant", "dream", "lose Grant"]


def test_steps_that_cannot_exist_are_errors() -> None:
    assert code(lambda: session().explain_steps("fly")) == "Q0741"
    assert code(lambda: session().explain_steps("grant(c: c7)")) == "Q0741"


# --- expressions ------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("text", "value"),
    [
        ("now", 0),
        ("now == 1", False),
        ("1 > now", True),
        ("s0.holder", "c1"),
        ("s0.holder == c1", True),
        ("grants", 1),
        ("size({c in Client | c != c0})", 1),
        ("exists c in Client: c.has_lock", False),
    ],
)
def test_expressions_can_name_the_elements_of_the_instance(text: str, value: object) -> None:
    assert walked("grant(c: c1)").value(text)[0] == value


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("c2.has_lock", "Q0212"),
        ("now == 2", "Q0212"),
        ("later", "Q0201"),
        ("now +", "Q0101"),
        ("", "Q0101"),
        ("now.next.next", "Q0607"),
        ("sent Grant", "Q0741"),
    ],
)
def test_a_wrong_expression_is_a_diagnostic(text: str, expected: str) -> None:
    assert code(lambda: session().value(text)) == expected


def test_a_condition_is_explained() -> None:
    shown, (clause,) = walked("grant(c: c1)", "c1 on Grant").value("exists c in Client: c.has_lock")
    assert shown is True and clause.witnesses == (("c", "c1"),)


def test_an_expression_is_checked_before_it_is_watched() -> None:
    found = session()
    found.watch("now")
    assert code(lambda: found.watch("later")) == "Q0201"
    assert found.watched == ("now",)
    assert code(lambda: found.unwatch(2)) == "Q0741"
    found.unwatch(1)
    assert not found.watched


# --- properties -------------------------------------------------------------------------------------


def results(found: Session) -> dict[str, Status]:
    return {result.name: result.status for result in found.properties()}


def test_properties_are_evaluated_in_the_current_state() -> None:
    assert results(session()) == {"Free": Status.HOLDS}
    found = walked("grant(c: c1)", "c1 on Grant")
    assert results(found) == {"Free": Status.VIOLATED, "TimeGrows": Status.HOLDS}
    free: PropertyResult = found.properties()[0]
    assert free.clauses[0].witnesses == (("c", "c1"),)


def test_a_step_property_is_evaluated_for_the_last_step() -> None:
    text = """
        spec T
        state x: 0..2 = 0
        action up
            x := x + 1
        action down
            x := x - 1
        step Grows
            old(x) < x
    """
    assert results(walked("up", "up", text=text)) == {"Grows": Status.HOLDS}
    assert results(walked("up", "down", text=text)) == {"Grows": Status.VIOLATED}


def test_a_state_without_steps_is_a_deadlock_unless_it_is_terminal() -> None:
    text = "spec T\nstate x: Bool = false\naction once\n    require not x\n    x := true\n"
    assert results(walked("once", text=text)) == {"Deadlock": Status.VIOLATED}
    assert results(walked("once", text=f"{text}terminal\n    x\n")) == {"Deadlock": Status.HOLDS}
    assert "Deadlock" not in results(walked("tick")), "steps past a bound exist in larger instances"


# --- search -----------------------------------------------------------------------------------------


def test_until_goes_to_the_nearest_state() -> None:
    found = walked("grant(c: c1)")
    answer = found.run_until("c1.has_lock", 1000)
    assert answer.end is End.FOUND
    assert (found.position, found.value("c1.has_lock")[0]) == (2, True)


def test_until_does_not_move_if_there_is_no_such_state() -> None:
    found = walked("grant(c: c1)")
    assert found.run_until("c0.has_lock", 1000).end is End.COMPLETE
    assert found.run_until("c0.has_lock", 1).end is End.STATES
    assert (found.position, found.length) == (1, 1)
    assert code(lambda: found.run_until("now", 1000)) == "Q0301"


def test_until_ignores_ghost_state_that_the_condition_does_not_read() -> None:
    text = """
        spec T
        state on: Bool = false
        ghost presses: 0..999999 = 0
        action press
            on := not on
        after press
            presses := presses + 1
    """
    found = session(text)
    assert found.run_until("on and not on", 10).end is End.COMPLETE
    assert found.run_until("presses == 3", 10).end is not End.STATES
    assert (found.position, found.value("presses")[0]) == (3, 3)
    assert found.run_until("not on", 10).end is End.FOUND
    assert found.value("presses")[0] == 4, "the ghost state of the steps taken is known"


# --- saved runs -------------------------------------------------------------------------------------


def test_a_trace_is_repeated() -> None:
    old, new = walked("grant(c: c1)", "c1 on Grant", "tick"), session()
    assert new.repeat_saved_run(run_from_trace(old.trace)) == 3
    assert new.trace == old.trace


def test_a_trace_is_repeated_up_to_the_first_step_that_a_change_disables() -> None:
    old = walked("grant(c: c1)", "c1 on Grant", "tick")
    new = session(replaced(LOCK, ("has_lock := true", "require false\n            has_lock := true")))
    assert new.repeat_saved_run(run_from_trace(old.trace)) == 1
    assert new.steps_named("tick")


def test_a_trace_begins_in_its_own_initial_state() -> None:
    text = "spec T\nconstant limit: 1..3\nstate x: 1..3 = any\naction stay\n    skip\n"
    old = session(text)
    old.restart(6)
    values = old.value("x")[0], old.value("limit")[0]
    new = session(text)
    new.repeat_saved_run(run_from_trace(old.trace))
    assert (new.value("x")[0], new.value("limit")[0]) == values


@pytest.mark.slow
def test_until_uses_compiled_code_for_a_large_search() -> None:
    found = session("""
        spec Levels
        sort Node
        state level: Map[Node, 0..40] = [n in Node -> 0]
        action raise(n in Node)
            require level[n] < 40
            level[n] := level[n] + 1
        instance three
            Node = 3
    """)
    assert found.run_until("level[n0] == 1", None).engine == "interpreter"
    stopped = found.run_until("level[n2] == 40", 3000)
    assert (stopped.engine, stopped.end, found.position) == ("native", End.STATES, 1)
    assert found.run_until("level[n2] == 40", None).engine == "native"
    assert found.position == 41 and found.value("level[n2] == 40 and level[n0] == 1")[0] is True
