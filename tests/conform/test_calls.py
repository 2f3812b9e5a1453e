"""The log of a service has the end of each call. Starts, procedures and late requests are hidden."""

import random
from functools import cache
from pathlib import Path

import pytest
from quorate.conform.resolve.map_file import NameMap
from quorate.conform.stepping.single_step import Driver, TakenStep
from quorate.interpret.instance import instantiate
from quorate.language import ir
from quorate.language.passes.call_records import RESULT, call_parts, ended_call, pick_name
from quorate.language.passes.pipelines import prepare_for_traces
from quorate.report.results import PLAIN
from quorate.report.text.conform import report
from quorate.scenarios.documents import trace_value
from quorate.source import SpecError
from quorate.verdict import Conforms

from tests.conform.checking import Json, check, spec_of

COUNTER = """
spec Counter
sort Client
sort Thread

single role Db
    durable value: 0..3 = 0

    procedure read(): 0..3
        return value

    procedure swap(seen in 0..3): Bool
        if seen != value or value == 3
            return false
        value := value + 1
        return true

role Client
    process add(t in Thread)
        let current = call Db.read()
        wait
        call Db.swap(current)

instance small
    Client = 2
    Thread = 1
"""
HEAD = {"trace": 1, "nodes": {"Client": ["a", "b"], "Thread": ["t"]}, "ordered": True}


@cache
def counter() -> ir.Spec:
    return spec_of(COUNTER)


def read(node: str, result: int) -> Json:
    return {"node": node, "action": "read", "result": result}


def swap(node: str, seen: int, result: bool | None) -> Json:
    ending = {"timed_out": True} if result is None else {"result": result}
    return {"node": node, "action": "swap", "args": {"seen": seen, "t": "t"}, **ending}


@pytest.mark.parametrize(
    "events",
    [
        [read("a", 0), read("b", 0), swap("a", 0, False), swap("b", 0, True)],  # the replies arrive in another order
        [read("a", 0), swap("a", 0, None), read("b", 0), swap("b", 0, False)],  # the request is late
        [read("a", 0), swap("a", 0, None), read("a", 0), swap("a", 0, True)],  # it is lost
        [read("a", 0), {"node": "a", "action": "crash"}, read("b", 0), swap("b", 0, False)],
    ],
)
def test_a_true_log_conforms(tmp_path: Path, events: list[Json]) -> None:
    assert check(tmp_path, counter(), [HEAD, *events]).answer is Conforms.YES


@pytest.mark.parametrize(
    ("events", "reason"),
    [
        ([read("a", 0), swap("a", 0, False)], "the result would be true; the trace has false"),  # no step reads it
        ([read("a", 0), swap("a", 1, None)], "`seen` would be 0; the trace has 1"),
        ([read("a", 0), swap("a", 0, None), read("a", 2)], "; the trace has 2"),
        ([read("a", 0), read("a", 0)], "no such thread of a can reach the end of a call of `read` here"),
    ],
)
def test_an_impossible_call_is_rejected_with_its_reason(tmp_path: Path, events: list[Json], reason: str) -> None:
    found = check(tmp_path, counter(), [HEAD, *events])
    assert (found.answer, found.accepted) == (Conforms.NO, len(events) - 1)
    assert found.fault is not None and any(reason in text for text in found.fault.obstacles[0].differences)


def test_a_report_does_not_show_the_recorded_parts_of_a_call_as_choices(tmp_path: Path) -> None:
    text = report(check(tmp_path, counter(), [HEAD, read("a", 0), read("a", 0)]), PLAIN)
    assert "read() → 0; continues" in text and "picks" not in text


def test_a_procedure_without_lines_can_be_hidden(tmp_path: Path) -> None:
    events = [HEAD, swap("a", 0, True), swap("b", 1, True)]
    assert check(tmp_path, counter(), events, renaming=NameMap(hidden=("read",))).answer is Conforms.YES


@pytest.mark.parametrize(
    ("event", "message"),
    [
        ({"action": "swop"}, "no action `swop`"),
        ({"action": "swap", "args": {"sen": 0}}, "`swap` has no parameter `sen`"),
        ({"action": "swap", "timed_out": True, "result": True}, "a call that times out has no result"),
        ({"action": "add", "result": 1}, "only the end of a `call` can have `result`"),
        ({"timed_out": True}, "only the end of a `call` can have `timed_out`"),
        ({"action": "crash", "timed_out": True}, "cannot have `timed_out`"),
    ],
)
def test_a_wrong_event_is_an_error(tmp_path: Path, event: Json, message: str) -> None:
    with pytest.raises(SpecError) as error:
        check(tmp_path, counter(), [HEAD, {"node": "a", **event}])
    assert message in error.value.diagnostics[0].message


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("seed", range(8))
def test_the_calls_of_a_random_run_conform(tmp_path: Path, seed: int) -> None:
    spec, chance = prepare_for_traces(counter()), random.Random(seed)
    driver = Driver(instantiate(spec, spec.instances[0]))
    state, events = next(iter(driver.initial())), list[Json]()
    while len(events) < 8:
        steps = [
            x for i in range(len(spec.actions)) for x in driver.try_action(state, i, {}) if isinstance(x, TakenStep)
        ]
        weights = [1 if spec.actions[x.taken.action].kind in ("crash", "timeout") else 8 for x in steps]
        taken = chance.choices(steps, weights)[0].taken
        action, state = spec.actions[taken.action], taken.state
        values = {binder.name: trace_value(driver.domains(state), binder.type, x) for binder, x in taken.choices}
        if action.kind == "crash":
            events.append({"node": values["self"], "action": "crash"})
        elif procedure := ended_call(action):
            names = {part: pick_name(procedure, part) for part in call_parts(spec, procedure)}
            args = {part: values[name] for part, name in names.items() if name in values}
            ending = {"result": args.pop(RESULT)} if RESULT in args else {"timed_out": True}
            events.append({"node": values["self"], "action": procedure, "args": args, **ending})
    head = {"trace": 1, "nodes": {"Client": ["c0", "c1"], "Thread": ["t0"]}, "ordered": seed % 2 == 0}
    assert check(tmp_path, counter(), [head, *events]).answer is Conforms.YES


CLOSING = """
spec Closing
sort Client
state value: 0..1 = 0
procedure put()
    value := 1
procedure read(): 0..1
    return value
action close
    require not flying put
role Client
    durable started: Bool = false
    process write
        require not started
        started := true
        call put()
    process look
        call read()
"""


@pytest.mark.parametrize(
    ("results", "expected"),
    [((0, 0), Conforms.YES), ((0, 1), Conforms.YES), ((0, 0, 1), Conforms.NO)],  # the first read can precede `put`
)
def test_a_request_has_run_or_is_lost_before_a_step_that_needs_its_absence(tmp_path, results, expected) -> None:
    events = [{"node": "a", "action": "put", "timed_out": True}, {"action": "close"}, *(read("a", r) for r in results)]
    assert check(tmp_path, spec_of(CLOSING), [{"trace": 1, "ordered": True}, *events]).answer is expected
