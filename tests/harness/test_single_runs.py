"""Single runs: the faults that a spec allows, the clients, and nodes that break the protocol."""

import json
import os
import sys
from dataclasses import replace
from functools import partial

import pytest
import quorate
from quorate.harness import simulation
from quorate.harness.plan import Request, kind_of
from quorate.harness.plan_file import plan_text, read_plan
from quorate.harness.shrink import deletions, shrink
from quorate.harness.steps import Message, Step, Translator
from quorate.verdict import Conforms

from tests.harness.running import IDLE, SPEC, failure_of, prepare, python, trials


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize(
    ("network", "faults"),
    [
        ("lossy, duplicating, reordering", {"loss", "duplication"}),
        ("reordering", set()),
        ("lossy, reordering", {"loss"}),
        ("fifo", set()),
        ("lossy, fifo", {"loss"}),
        ("fifo, breaking", set()),
    ],
)
def test_the_network_does_only_what_the_spec_allows(network, faults):
    text = SPEC.replace("lossy, duplicating, reordering", network)
    text = text.replace("role Node", "role Node\n    fault crash") if "breaking" in network else text
    runs = trials(prepare(text=text, calls=("bump",), seeds=4, seed=1, seconds=10, operations=8))
    assert [run.judgement.trace.answer for run in runs] == [Conforms.YES] * 4
    assert [run.judgement.fault for run in runs] == [""] * 4
    happened = {kind_of(item) for run in runs for item in run.record.plan.items}
    assert happened == {"request", "delay", "partition", "crash", *faults}


@pytest.mark.slow
def test_a_saved_plan_gives_the_same_run(tmp_path):
    campaign = prepare(calls=("bump",), workload="lin-kv", seeds=3)
    spec, program = campaign.subject.spec, campaign.subject.program
    for plan in campaign.plans():
        first = simulation.simulate(spec, program, plan)
        (tmp_path / "plan.json").write_text(plan_text(first.plan))
        assert simulation.simulate(spec, program, read_plan(str(tmp_path / "plan.json"))) == first


@pytest.mark.parametrize(
    ("script", "kind", "message"),
    [
        ("read x; echo oops >&2; exit 3", "exit", "n1 exits with code 3"),
        ("read x; kill -9 $$", "exit", "n1 is ended by signal 9"),
        ("read x; echo hello; read x", "output", "line 1 of the output of n1 is not JSON"),
        (r"read x; printf '\377\n'; read x", "output", "is not JSON"),
        ("read x; echo '[]'; read x", "output", "is not a message"),
        ("""read x; echo '{"idle": NaN}'; read x""", "output", "is not JSON"),
        ("""read x; echo '{"idle": true}'; read x""", "output", "needs a number of seconds or null"),
        ("""read x; echo '{"dest": "n2", "body": {"type": "Tell"}, "idle": 1}'; read x""", "output", "is not a"),
        ("""read x; echo '{"dest": "n9", "body": {"type": "Tell"}}'; read x""", "output", "neither a node nor a"),
        ("""read x; echo '{"src": "n2", "dest": "n3", "body": {"type": "Tell"}}'; read x""", "output", "has a `src`"),
        (
            r"""read x; printf '{"idle": 1}\n{"idle": 2}\n'; read x""",
            "output",
            "line 2 of the output of n1 comes after",
        ),
        ("""while read x; do echo '{"idle": 0}'; done""", "flood", "stops the clock"),
        ("""read x; yes '{"dest": "n2", "body": {"type": "Tell"}}'""", "flood", "messages of one answer"),
        ("read x; cat /dev/zero", "flood", "more than 8 MiB"),
    ],
)
@pytest.mark.slow
def test_a_node_that_breaks_the_protocol_fails(script, kind, message, monkeypatch):
    monkeypatch.setattr(simulation, "MAX_MESSAGES", 50)
    failure = failure_of(["sh", "-c", script])
    assert (failure.kind, failure.node) == (kind, "n1")
    assert message in failure.message


@pytest.mark.parametrize("script", ["sleep 600", "read x; printf '{'; sleep 600", "yes >&2"])
@pytest.mark.slow
def test_a_node_that_never_says_idle_fails(script):
    failure = failure_of(["sh", "-c", script], answer_limit=0.1, nodes=1)
    assert (failure.kind, json.loads(failure.line)["body"]["type"]) == ("hang", "init")


@pytest.mark.parametrize("options", [{"calls": ("bump",)}, {"workload": "lin-kv"}, {"workload": "g-set"}])
@pytest.mark.slow
def test_a_node_that_never_replies_fails(options):
    failure = failure_of(["sh", "-c", f"while read x; do {IDLE}; done"], without=("crash",), **options)
    assert (failure.kind, "never replies" in failure.message) == ("no answer", True)


@pytest.mark.parametrize(
    ("body", "message"),
    [
        ('{"type": "error", "code": 11}', "never succeeds with a last request"),
        ('{"type": "fine"}', "must have the type"),
        ('{"type": "generate_ok"}', "must have the member `id`"),
        ('{"id": 1, "in_reply_to": None}', "as `in_reply_to`"),
        ('{"type": "error", "in_reply_to": 0}', "as `in_reply_to`"),
    ],
)
@pytest.mark.slow
def test_a_node_that_replies_wrongly_fails(body, message):
    node = python(f'if kind == "generate": reply(**{body})')
    assert message in failure_of(node, workload="unique-ids").message


def test_a_node_that_exits_after_its_last_answer_fails(monkeypatch):
    monkeypatch.setattr(simulation, "_LINGER_SECONDS", 60)
    assert failure_of(["sh", "-c", f"read x; {IDLE}"], nodes=1, without=("crash",)).message == "n1 exits with code 0"


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("def events(step):\n    yield step.sent[0]", r"glue.py:2, for `init` at n1: IndexError"),
        ("def events(step):\n    while True: pass", "glue.py:2, .* more than 0.2 s"),
        ("def events(step):\n    raise SystemExit(0)", "SystemExit"),
        ("def events(step):\n    yield {'args': {1, 2}}", "not JSON serializable"),
        ("def events(step):\n    return step.event()", "must yield dictionaries"),
        ("def event(step): pass", "no function `events"),
        ("def events(", "SyntaxError"),
    ],
)
@pytest.mark.slow
def test_glue_that_fails_is_an_error(text, message, tmp_path):
    (tmp_path / "glue.py").write_text(text)
    campaign = prepare(glue=str(tmp_path / "glue.py"))
    translator = partial(Translator, campaign.subject.program.glue, 0.2 if "while" in text else 60)
    with pytest.raises(quorate.SpecError, match=message):
        translator().events(Step("n1", 0.0, Message("1", "c0", "n1", {"type": "init"})))


def test_printed_events_take_the_messages_after_them():
    sent = [Message(str(i), "n1", "n2", {"type": "Tell", "count": i, "msg_id": 5}) for i in range(2)]
    logged = [{"action": "on Tell", "received": True}, {"action": "tell"}]
    step = Step("n1", 1.0, Message("9", "n2", "n1", {"type": "Tell"}), True, sent, logged, [1, 1])
    events = [(e.get("action"), e.get("received"), e["sent"]) for e in Translator(None, 1).events(step)]
    first, second = ([{"id": str(i), "type": "Tell", "to": "n2", "fields": {"count": i}}] for i in range(2))
    assert events == [(None, None, first), ("on Tell", "9", []), ("tell", None, second)]


@pytest.mark.slow
def test_a_restart_has_the_messages_of_on_restart(tmp_path):
    text = SPEC.replace("    action bump", "    on restart\n        send Tell(count) to self\n\n    action bump")
    text = text.replace("require n != self", "require false")
    tell = """echo '{"dest": "n1", "body": {"type": "Tell", "count": 0}}'"""
    script = (
        f'read x; [ -e "$QUORATE_DATA/up" ] && {tell}; : > "$QUORATE_DATA/up"; {IDLE}; while read x; do {IDLE}; done'
    )
    runs = trials(prepare(["sh", "-c", script], text, nodes=1, seeds=3))
    assert {(run.judgement.trace.answer, run.judgement.fault) for run in runs} == {(Conforms.YES, "")}
    assert any(line.get("action") == "restart" and line["sent"] for run in runs for line in run.record.trace.lines)


@pytest.mark.slow
def test_a_restart_leaves_a_second_message_to_the_timeout_that_sends_it():
    text = SPEC.replace("    action bump", "    on restart\n        send Tell(count) to self\n\n    action bump")
    tell = """echo '{"dest": "n1", "body": {"type": "Tell", "count": 0}}'"""
    script = f'read x; [ -e "$QUORATE_DATA/up" ] && {tell}; {tell}; : > "$QUORATE_DATA/up"; {IDLE}'
    text = text.replace("require n != self", "require true").replace("lossy, duplicating, reordering", "reordering")
    runs = trials(prepare(["sh", "-c", f"{script}; while read x; do {IDLE}; done"], text, nodes=1, seeds=3))
    assert {(run.judgement.trace.answer, run.judgement.fault) for run in runs} == {(Conforms.YES, "")}
    assert {len(x["sent"]) for run in runs for x in run.record.trace.lines if x.get("action") == "restart"} == {1}


@pytest.mark.slow
def test_a_deviation_after_a_guessed_restart_is_unknown():
    """After a restart, the timeout sends the message. The guess gives it to `on restart`, which cannot have sent it."""
    restart = "    on restart\n        if count > 0\n            send Tell(count) to self\n\n"
    text = SPEC.replace("    action bump", f"{restart}    action bump").replace("require n != self", "require true")
    text = text.replace("    action bump\n", "    action bump\n        require false\n")
    tell = """echo '{"dest": "n1", "body": {"type": "Tell", "count": 0}}'"""
    command = ["sh", "-c", f"read x; {tell}; {IDLE}; while read x; do {IDLE}; done"]
    answers = [run.judgement.trace for run in trials(prepare(command, text, nodes=1, seeds=4))]
    assert Conforms.NO not in {each.answer for each in answers}
    assert any("`on restart` and another step" in each.reason for each in answers)


STOPS_READING = {
    "paused.cjs": "process.stdin.once('data', () => process.stdin.pause());",
    "closed.cjs": "const rl = require('readline').createInterface(process.stdin); rl.on('line', () => rl.close());",
    "destroyed.cjs": "process.stdin.once('data', () => process.stdin.destroy());",
    "returned.py": "threading.Thread(target=input).start()",
}
READS_LATE = {
    "late.cjs": "const s = process.stdin.on('data', () => { s.pause(); setTimeout(() => s.resume(), 10) });",
    "late.py": "threading.Thread(target=lambda: [time.sleep(0.01) for _ in sys.stdin]).start()",
}
KEEPS_TELLING = {
    "cjs": """{reading}
setInterval(() => console.log('{{"dest": "n1", "body": {{"type": "Tell", "count": 0}}}}'), 500);""",
    "py": """import sys, threading, time
{reading}
while True:
    time.sleep(0.5)
    print('{{"dest": "n1", "body": {{"type": "Tell", "count": 0}}}}')""",
}


@pytest.mark.slow
@pytest.mark.parametrize("name", [*STOPS_READING, *READS_LATE])
def test_a_node_that_stops_reading_fails_although_its_timer_goes_on(tmp_path, name):
    suffix = name.partition(".")[2]
    (path := tmp_path / name).write_text(KEEPS_TELLING[suffix].format(reading=(STOPS_READING | READS_LATE)[name]))
    program, preload = (sys.executable, "python") if suffix == "py" else ("node", "node")
    failure = failure_of([program, str(path)], preload=preload, nodes=1, seconds=4, without=("crash",))
    assert (failure is not None and "leaves input unread" in failure.message) == (name in STOPS_READING)
    assert (failure is None) == (name in READS_LATE)


def test_only_a_crash_of_the_spec_breaks_connections():
    breaking = SPEC.replace("lossy, duplicating, reordering", "fifo, breaking")
    assert "crash" not in prepare(text=breaking).faults
    assert "crash" in prepare(text=breaking.replace("role Node", "role Node\n    fault crash")).faults


@pytest.mark.slow
def test_a_message_without_a_handler_is_no_step():
    (run,) = trials(prepare(text=SPEC.partition("    on Tell")[0], seeds=1, seconds=2))
    assert (run.judgement.trace.answer, run.coverage.steps) == (Conforms.YES, {"Node.tell"})


@pytest.mark.slow
def test_a_timer_that_is_due_with_a_request_is_an_input_of_its_own():
    campaign = prepare(calls=("bump",), nodes=2)
    plan = replace(campaign.first, items=(Request(1.0, "n1", "c1", {"type": "bump"}, "bump"),))
    record = simulation.simulate(campaign.subject.spec, campaign.subject.program, plan, until=1.0)
    assert [line.get("action") for line in record.trace.lines if line.get("node") == "n1"] == [None, "bump"]


def test_a_node_has_the_module_path_of_the_user(monkeypatch):
    monkeypatch.setenv("PYTHONPATH", os.curdir)
    monkeypatch.delenv("PYTHONSAFEPATH", raising=False)
    assert failure_of(["sh", "-c", 'read x; echo "$PYTHONPATH,$PYTHONSAFEPATH"; read x']).line == ".,"


@pytest.mark.parametrize(
    ("change", "message"),
    [
        ({"format": "other"}, "its `format`"),
        ({"version": 2}, "reads version 1, and not 2"),
        ({"seconds": 0}, "must be positive"),
        ({"calm": -1}, "a time must be"),
        ({"nodes": {"Node": "n1"}}, "lists of names"),
        ({"workload": "chess"}, "no workload"),
        ({"items": [3]}, "not a request or a fault"),
        ({"items": [{"kind": "crash", "at": 1, "node": "n9", "down": 0}]}, "not in `nodes`"),
        ({"items": [{"kind": "crash", "at": 99, "node": "n1", "down": 0}]}, "later than"),
        ({"workload": None}, "does not belong to the workload"),
    ],
)
def test_a_damaged_plan_is_refused(change, message, tmp_path):
    plan = replace(next(prepare(workload="lin-kv").plans()), rates={})
    (tmp_path / "plan.json").write_text(json.dumps(json.loads(plan_text(plan)) | change))
    with pytest.raises(quorate.SpecError, match=message):
        read_plan(str(tmp_path / "plan.json"))


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"nodes": {"Nodes": 2}}, "no role or sort `Nodes`"),
        ({"nodes": 0}, "at least one node"),
        ({"nodes": 10**9}, "at most 50"),
        ({"nodes": {"Node": ["a", "a"]}}, "cannot be the name"),
        ({"nodes": {"Node": ["c1"]}}, "cannot be the name"),
        ({"calls": ("jump",)}, "has an action `jump`"),
        ({"without": ("restart",)}, "no fault `restart`"),
        ({"seeds": 0}, "at least 1"),
        ({"seconds": float("nan")}, "must be from"),
        ({"workload": "chess"}, "no workload"),
        ({"replay": "plan.json", "seeds": 5}, "no effect with `--replay`"),
    ],
)
def test_wrong_options_are_refused(options, message):
    with pytest.raises(quorate.SpecError, match=message):
        prepare(**options)


def test_a_conditional_crash_is_not_injected():
    assert "crash" in prepare().faults
    assert "crash" in prepare(text=SPEC.replace("durable", "volatile")).faults
    assert "crash" not in prepare(text=SPEC.replace("role Node", "role Node\n    fault crash where count > 5")).faults


@pytest.mark.parametrize("needed", [set(), {7}, {0, 19}, {3, 4, 11, 12}])
def test_shrinking_keeps_only_what_a_failure_needs(needed):
    def attempt(best, plans):
        return (plan if needed <= {*plan} else None for plan in plans)

    *_, smallest = shrink(tuple(range(20)), deletions, attempt, tries=200)
    assert {*smallest} == needed


ECHO = """spec Echo
message Ping from Asker to Peer
message Pong from Peer to Asker
network lossy, duplicating, reordering
single role Asker
    timeout ask
        send Ping to Peer
single role Peer
    on Ping(m)
        send Pong to Asker
"""
POLLING = """
import json, os, sys
inbox = []
for line in map(json.loads, sys.stdin):
    if "body" in line:
        inbox += [line] * (line["body"]["type"] == "Ping" or sys.argv[1] == "unasked")
    elif os.environ["QUORATE_NODE"] == "Asker":
        sys.argv[1] == "unasked" or print('{"dest": "Peer", "body": {"type": "Ping"}}')
    elif inbox and inbox.pop():
        print('{"dest": "Asker", "body": {"type": "Pong"}}')
    print(json.dumps({"idle": int(line["now"]) + 1}), flush=True)
"""
LATE_GLUE = """
inbox = []
def events(step):
    if step.received and step.received.type == "Ping":
        inbox.append(step.received.id)
    elif step.node == "Peer" and step.sent:
        yield step.event(received=inbox.pop())
    else:
        yield step.event()
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("mode", "has_glue", "answer"),
    [("late", False, Conforms.UNKNOWN), ("late", True, Conforms.YES), ("unasked", False, Conforms.NO)],
)
def test_a_late_reply_is_no_deviation(mode, has_glue, answer, tmp_path):
    (glue := tmp_path / "glue.py").write_text(LATE_GLUE)
    command = [sys.executable, "-S", "-c", POLLING, mode]
    (run,) = trials(prepare(command, ECHO, glue=str(glue) if has_glue else None, seeds=1, seconds=6))
    assert run.judgement.trace.answer is answer


EPOCHS = """spec Epochs
order Epoch from zero
message Hello(epoch: Epoch) from Store to Monitor
network lossy, duplicating, reordering
single role Store
    fault crash
    durable epoch: Epoch = zero
    buffered epoch
    send Hello after sync
    on restart
        epoch := epoch.next
        send Hello(epoch) to Monitor
single role Monitor
    durable top: Epoch = zero
    on Hello(m)
        top := max(top, m.epoch)
invariant Known
    Monitor.top <= Store.epoch
"""
EPOCH_NODE = """
import json, os, pathlib, sys
disk = pathlib.Path(os.environ["QUORATE_DATA"], "epoch")
for body in (json.loads(line)["body"] for line in sys.stdin):
    if body["type"] == "init" and body["role"] == "Store":
        disk.write_text(str(epoch := int(disk.read_text()) + 1 if disk.exists() else 0))
        epoch and print(json.dumps({"dest": "Monitor", "body": {"type": "Hello", "epoch": epoch}}))
    print('{"idle": null}', flush=True)
"""


@pytest.mark.slow
def test_a_message_that_waits_for_the_disk_is_no_part_of_the_restart():
    runs = trials(prepare([sys.executable, "-S", "-c", EPOCH_NODE], EPOCHS, seed=6, seeds=3, seconds=4))
    assert {run.judgement.trace.answer for run in runs} == {Conforms.YES}
    assert any("Store.send Hello" in run.coverage.steps for run in runs)


def test_a_spec_that_starts_with_messages_is_refused():
    with pytest.raises(quorate.SpecError, match="`initially` sends"):
        prepare(text=ECHO + "initially send Ping from Asker to Peer\n")


def test_nodes_of_an_order_are_numbers():
    assert prepare(text=SPEC.replace("sort Node", "order Node")).first.groups == {"Node": ("0", "1", "2")}


@pytest.mark.slow
def test_each_input_is_an_event_if_a_silent_step_reads_shared_state():
    text = SPEC.replace("role Node", "shared open: Bool = false\nrole Node").replace("count > 900", "open", 1)
    silent = ["sh", "-c", f"while read x; do {IDLE}; done"]
    counts = [
        len(trials(prepare(silent, each, seeds=1, without=("crash",)))[0].record.trace.lines) for each in (SPEC, text)
    ]
    assert counts == [1, 4]


@pytest.mark.slow
def test_a_parameter_that_no_client_sends_is_named():
    spec = quorate.loads(SPEC.replace("action bump", "action bump(by in 1..2, peers in Set[Node])"))
    (warning,) = spec.test(["sh", "-c", "exit 1"], calls=["bump"], seeds=1, shrink=0, jobs=1).warnings
    assert warning.startswith("a call of `bump` has no `peers`, so")
