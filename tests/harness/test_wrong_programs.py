"""Small programs with one bug each do not pass, and pass without it."""

import json
import sys
from dataclasses import replace

import pytest
import quorate
from quorate.harness.faults import Crash
from quorate.harness.plan import Request
from quorate.harness.plan_file import plan_text, read_plan
from quorate.harness.simulation import simulate
from quorate.harness.trials import Job, try_job

from tests.harness.running import SPEC, failure_of, prepare, python, trials

pytestmark = pytest.mark.slow


def faults(command, text, **options):
    return {run.judgement.fault.partition(" ")[0] for run in trials(prepare(command, text, **options))} - {""}


ECHO = """spec Echo
message Ping(FIELD: 0..9) from Asker to Peer
message Pong(in_reply_to: 0..9) from Peer to Asker
network lossy, duplicating, reordering
single role Asker
    timeout ask
        send Ping(1) to Peer
single role Peer
    on Ping(m)
        send Pong(m.FIELD) to Asker
"""
ASKS = """
if kind == "init" and me == "Asker":
    send("Peer", type="Ping", msg_id=1)
"""


@pytest.mark.parametrize("field", ["msg_id", "number"])
@pytest.mark.parametrize(("answer", "expected"), [(1, set()), (6, {"deviation"})])
def test_a_field_with_a_name_of_the_envelope_is_checked(field, answer, expected, tmp_path):
    (names := tmp_path / "map.toml").write_text(f'[fields]\n"Ping.msg_id" = "{field}"\n')
    node = python(f'{ASKS}if kind == "Ping": send("Asker", type="Pong", in_reply_to={answer}, msg_id=77)')
    options = {"seeds": 1, "without": ("loss", "partition"), "map": None if field == "msg_id" else str(names)}
    (run,) = trials(prepare(node, ECHO.replace("FIELD", field), **options))
    assert {run.judgement.fault.partition(" ")[0]} - {""} == expected
    assert run.record.trace.given_fields == {"Ping": {"msg_id"}, "Pong": {"in_reply_to"}}


def test_a_call_has_a_parameter_with_a_name_of_the_envelope():
    text = SPEC.replace("action bump", "action bump(msg_id in 500..500)")
    node = python('if kind == "bump": assert body["msg_id"] == 500; reply()')
    assert faults(node, text, calls=("bump",), seeds=1, nodes=1, without=("crash",)) == set()


DYING = """
import asyncio, concurrent.futures, sys
def fail():
    {}["peer"]
async def work():
    await asyncio.sleep(1)
    fail()
async def handle_late(task):
    await asyncio.sleep(4)
    await asyncio.gather(task, return_exceptions=True)
async def refuse():
    await asyncio.sleep(1)
    raise ConnectionError
async def cancel_late(task):
    await asyncio.sleep(1.5)
    task.cancel()
async def handle_after_timeout(task):
    try:
        await asyncio.wait_for(asyncio.shield(task), 0.5)
    except TimeoutError:
        await handle_late(task)
async def main():
    loop, pool = asyncio.get_running_loop(), concurrent.futures.ThreadPoolExecutor()
    START
    while await asyncio.to_thread(sys.stdin.readline):
        pass
asyncio.run(main())
"""


@pytest.mark.parametrize(
    ("start", "kind"),
    [
        ("kept = asyncio.create_task(work())", "exception"),
        ("kept = asyncio.gather(work())", "exception"),
        ("pool.submit(fail)", "exception"),
        ("kept = loop.run_in_executor(pool, fail)", "exception"),
        ("loop.run_in_executor(pool, lambda: __import__('time').sleep(1) or fail()).cancel()", None),
        ("asyncio.create_task(work())", "exit"),
        ("loop.call_later(1, fail)", "exit"),
        ("kept = asyncio.create_task(handle_late(asyncio.create_task(work())))", None),
        ("kept = asyncio.create_task(handle_late(loop.run_in_executor(pool, fail)))", None),
        ("loop.set_exception_handler(lambda *_: None); asyncio.create_task(work())", None),
        ("loop.create_future().set_exception(TimeoutError()); asyncio.create_task(work()).cancel()", None),
        ("asyncio.run_coroutine_threadsafe(work(), loop)", "exception"),
        ("asyncio.run_coroutine_threadsafe(work(), loop).cancel()", None),
        ("pool.submit(asyncio.run_coroutine_threadsafe(work(), loop).exception)", None),
        ("kept = asyncio.Task(work())", "exception"),
        ("kept = asyncio.create_task(cancel_late(asyncio.gather(asyncio.sleep(9))))", None),
        ("kept = asyncio.gather(asyncio.sleep(9)); loop.call_later(1, kept.cancel)", None),
        ("kept = asyncio.create_task(handle_after_timeout(asyncio.create_task(work())))", None),
        ("kept = asyncio.create_task(work()); loop.call_later(0.5, asyncio.shield(kept).cancel)", "exception"),
    ],
)
def test_an_exception_that_ends_a_task_fails_the_node_unless_it_is_handled(start, kind):
    command = [sys.executable, "-c", DYING.replace("START", start)]
    failure = failure_of(command, preload="python", nodes=1, seconds=2, without=("crash",))
    assert (failure and failure.kind) == kind
    assert kind != "exception" or failure.line == "KeyError: 'peer', at <string>:4"


@pytest.mark.parametrize(
    ("start", "error"),
    [
        ("task = loop.create_task(work())", "KeyError"),
        ("task = loop.create_task(refuse())", "ConnectionError"),
        ("task = loop.run_in_executor(pool, fail)", "KeyError"),
        ("task = pool.submit(fail)", "KeyError"),
        ("loop.set_task_factory(asyncio.eager_task_factory); task = loop.create_task(work())", "KeyError"),
        ("task = loop.create_task(refuse()); kept = loop.create_task(handle_late(task))", ""),
    ],
)
def test_to_cancel_a_task_that_has_failed_leaves_a_doubt(start, error):
    text = DYING.replace("START", f"{start}; other = loop.create_task(cancel_late(task)); del task")
    (run,) = trials(prepare([sys.executable, "-c", text], preload="python", seeds=1, seconds=2, **ALONE))
    doubt = run.judgement.doubt
    assert (run.judgement.fault, "only cancelled" in doubt, error in doubt) == ("", bool(error), True)


@pytest.mark.parametrize(("task", "fault"), [("work()", "exception"), ("handle_late(loop.create_task(work()))", "")])
def test_a_crash_does_not_hide_an_exception(task, fault):
    start = f"import os; disk = os.environ['QUORATE_DATA']; kept = os.listdir(disk) or loop.create_task({task})"
    text = DYING.replace("START", f"{start}; open(disk + '/started', 'w').close()")
    prepared = prepare([sys.executable, "-c", text], preload="python", nodes=1, seconds=4)
    plan = replace(prepared.first, items=(Crash(2, "n1", 0), Crash(3, "n1", 0)))
    run = try_job(prepared.subject, prepared.subject.open_checker(), Job(plan))
    assert (run.judgement.fault, run.record.plan.items) == (fault, () if fault else plan.items)


def test_an_exception_during_the_last_requests_fails_the_node():
    text = """import concurrent.futures, json, sys
pool = concurrent.futures.ThreadPoolExecutor()
for number, line in enumerate(map(json.loads, sys.stdin)):
    body = {"type": "generate_ok", "id": number, "in_reply_to": line["body"]["msg_id"]}
    print(json.dumps({"dest": line["src"], "body": body}))
    pool.submit(lambda: 1 / (number - 2))"""
    failure = failure_of([sys.executable, "-c", text], preload="python", workload="unique-ids", operations=1, **ALONE)
    assert failure.message == "n1 never handles the exception that ended a task at 30 s"


def test_nodes_that_only_reply_to_clients_do_not_pass():
    node = python('if kind == "bump": reply()')
    verdict = quorate.loads(SPEC).test(node, calls=["bump"], seeds=1, jobs=1, without=["crash"])
    assert (verdict.outcome, "no node has sent a message" in verdict.reason) == (quorate.Outcome.NOTHING, True)


def test_a_node_that_never_answers_a_message_does_not_pass():
    spec = quorate.loads(ECHO.replace("FIELD", "msg_id"))
    verdict = spec.test(python(ASKS), seeds=1, jobs=1, without=["loss", "partition"])
    assert (verdict.outcome, "`Ping` has reached Peer" in verdict.reason) == (quorate.Outcome.UNKNOWN, True)


PAYMENTS = """spec Payments
sort Key
message Charge(key: Key) from Shop to Bank
network lossy, reordering
single role Shop
    volatile seen: Set[Key] = {}
    action pay(key in Key, amount in 1..50)
        if key not in seen
            seen := seen union {key}
            send Charge(key) to Bank
single role Bank
    volatile charged: Set[Key] = {}
    on Charge(m)
        charged := charged union {m.key}
"""
SHOP = """
if kind == "pay":
    if IS_NEW:
        send("Bank", type="Charge", key=body["key"])
    state[body["key"]] = state.get(body["key"], []) + [body["amount"]]
    reply()
"""


@pytest.mark.parametrize(
    ("is_new", "expected"),
    [
        ('body["key"] not in state', set()),
        ('body["key"] not in state or body["amount"] in state[body["key"]]', {"deviation"}),
        ('body["amount"] not in state.get(body["key"], ())', {"deviation"}),
    ],
)
def test_clients_retry_calls_and_reuse_keys(is_new, expected):
    node = python(SHOP.replace("IS_NEW", is_new))
    assert faults(node, PAYMENTS, calls=("pay",), seeds=3, operations=12, without=("crash",)) == expected


STORE = """spec Store
sort Node
message Sync from Node to Node
network lossy, duplicating, reordering
role Node
    durable heard: Bool = false
    timeout sync(n in Node)
        send Sync to n
    on Sync(m)
        heard := true
"""
ALONE = {"nodes": 1, "without": ("crash",)}
COUNTER = """
if kind == "add":
    state["sum"] = state.get("sum", 0) + AMOUNT
    reply()
if kind == "read":
    reply(value=state.get("sum", 0))
"""


@pytest.mark.parametrize("workload", ["g-counter", "pn-counter"])
@pytest.mark.parametrize(
    ("amount", "expected"), [('body["delta"]', set()), ('max(-1, min(1, body["delta"]))', {"inconsistency"})]
)
def test_a_counter_gets_several_amounts(workload, amount, expected):
    assert faults(python(COUNTER.replace("AMOUNT", amount)), STORE, workload=workload, seeds=2, **ALONE) == expected


def test_a_counter_is_also_read_before_the_end():
    node = COUNTER.replace("AMOUNT", 'body["delta"]').replace("value=", 'value=state.setdefault("cached", ')
    assert faults(python(f"{node.rstrip()})"), STORE, workload="g-counter", seeds=1, **ALONE) == {"inconsistency"}


BROADCAST = """
own, heard = state.setdefault("own", set()), state.setdefault("heard", set())
if kind == "topology":
    peers, wake = body["topology"][me], 2
elif kind == "broadcast":
    own.add(body["message"])
    reply()
elif kind == "read":
    reply(messages=[*own | heard])
elif kind == "sync":
    heard.update(body["values"])
elif kind is None:
    wake += 2
    for peer in peers:
        send(peer, type="sync", values=[*VALUES])
"""


@pytest.mark.parametrize(("values", "expected"), [("own | heard", set()), ("own", {"inconsistency"})])
def test_a_broadcast_must_be_relayed(values, expected, tmp_path):
    (glue := tmp_path / "glue.py").write_text("def events(step):\n    yield step.event(lambda _: {'type': 'Sync'})\n")
    options = {"workload": "broadcast", "glue": str(glue), "seeds": 1, "without": ("crash",)}
    assert faults(python(BROADCAST.replace("VALUES", values)), STORE, **options) == expected


def test_a_saved_plan_keeps_its_topology(tmp_path):
    saved, path = json.loads(plan_text(prepare(workload="broadcast", nodes=4).first)), tmp_path / "plan.json"
    path.write_text(json.dumps(saved))
    assert read_plan(str(path)).neighbours["n1"] == ["n2", "n3"]
    del saved["topology"]
    path.write_text(json.dumps(saved))
    assert read_plan(str(path)).neighbours["n1"] == ["n2", "n3", "n4"]


REGISTERS = """
key, disk = KEY, os.environ["QUORATE_DATA"] + "/values"
if kind == "init" and (has_restarted := os.path.exists(disk)):
    state = dict(json.load(open(disk)))
elif kind == "read":
    reply(value=state.get(key))
elif kind in ("write", "cas") and (REFUSES or state.get(key) != body.get("from", state.get(key))):
    reply(type="error", code=22)
elif kind in ("write", "cas"):
    state[key] = body.get("value", body.get("to"))
    reply()
with open(disk, "w") as file:
    json.dump([*state.items()], file)
"""


def registers(key='body.get("key")', refuses="False"):
    return python(REGISTERS.replace("KEY", key).replace("REFUSES", refuses))


@pytest.mark.parametrize(("key", "expected"), [('body.get("key")', set()), ("0", {"inconsistency"})])
def test_a_store_gets_several_keys(key, expected):
    assert faults(registers(key), STORE, workload="lin-kv", nodes=1, seeds=4) == expected


def test_each_key_is_read_at_the_end():
    for run in trials(prepare(registers(), STORE, workload="lin-kv", seeds=4, **ALONE)):
        reads = {each["key"] for each in run.record.history if len(each["process"]) > 3 and each["f"] == "read"}
        assert reads == {each["key"] for each in run.record.history}


def test_the_saved_plan_has_the_same_last_requests_as_its_run():
    prepared = prepare(registers(), STORE, workload="lin-kv", nodes=1)
    writes = (Request(at, "n1", f"c{at}", {"type": "write", "key": at, "value": at}) for at in (1, 3))
    plan = replace(prepared.first, items=(*writes, Crash(2, "n1", 2)))
    first = simulate(prepared.subject.spec, prepared.subject.program, plan)
    again = simulate(prepared.subject.spec, prepared.subject.program, first.plan)
    assert (len(first.plan.items), first.history, first.messages) == (2, again.history, again.messages)


def test_a_write_must_succeed_after_the_calm_phase():
    runs = trials(prepare(registers(refuses="has_restarted"), STORE, workload="lin-kv", nodes=1, seeds=3))
    failures = [run.judgement.failure for run in runs if run.judgement.fault]
    assert failures
    assert all("never succeeds" in each.message and '"write"' in each.line for each in failures)


def test_an_add_must_succeed_after_the_calm_phase():
    node = COUNTER.replace("AMOUNT", 'body["delta"]').replace('kind == "add"', 'kind == "add" and now < 25')
    assert "never replies to a last request" in failure_of(python(node), workload="g-counter", **ALONE).message
