"""Correct programs are never violated: not by a limit of the harness, and not by what it lacks."""

import itertools
import sys
import time
from dataclasses import replace

import pytest
import quorate
from quorate.conform.runs import RunChecker
from quorate.harness import campaign, simulation
from quorate.harness.clients import Clients
from quorate.harness.judge import judge_run
from quorate.harness.options import HarnessOptions
from quorate.harness.plan import Plan, Request, kind_of
from quorate.harness.plan_file import plan_text, read_plan
from quorate.harness.recording import Recording
from quorate.harness.steps import Message
from quorate.harness.trials import try_job
from quorate.report.text import program
from quorate.verdict import Conforms

from tests.harness.running import SPEC, failure_of, prepare, python, trials

pytestmark = pytest.mark.slow

TELLS = '{"dest": "n1", "body": {"type": "Tell", "count": 0}}'
TO_ANY = SPEC.replace("require n != self", "require true")
ONCE = {"seeds": 1, "jobs": 1, "nodes": 1, "without": ["crash"]}
UNSIMULATED = {
    "python": (
        [sys.executable, "-c"],
        f"""import signal, socket, subprocess, sys, time
signal.alarm(0), time.process_time(), subprocess.run("true"), socket.socket().bind(("127.0.0.1", 0))
for line in sys.stdin: print('{TELLS}') if "init" in line else None""",
        ["`signal.alarm`", "`time.process_time`", "child processes", "sockets"],
    ),
    "node": (
        ["node", "-e"],
        f"""require("node:http").createServer().listen(0, "127.0.0.1"); process.cpuUsage();
require("node:dgram").createSocket("udp4").bind(0, "127.0.0.1"); require("node:child_process").execSync("true");
process.stdin.on("data", (line) => line.includes("init") && console.log('{TELLS}'));""",
        ["`cpuUsage`", "child processes", "sockets"],
    ),
}


@pytest.mark.parametrize("preload", UNSIMULATED)
def test_what_a_preload_cannot_simulate_is_named_and_no_hang(preload):
    command, text, names = UNSIMULATED[preload]
    verdict = quorate.loads(TO_ANY).test([*command, text], preload=preload, **ONCE)
    assert verdict.passed, quorate.as_text(verdict)
    assert [each.removeprefix("the program uses ").partition(",")[0] for each in verdict.warnings] == names


def test_a_wait_that_a_preload_cannot_simulate_is_unknown():
    node = ["node", "-e", "Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60000)"]
    verdict = quorate.loads(TO_ANY).test(node, preload="node", answer_limit=1, **ONCE)
    assert (verdict.outcome, "`Atomics.wait`" in verdict.reason) == (quorate.Outcome.UNKNOWN, True)


def test_a_pool_of_multiprocessing_is_named_and_unknown():
    node = [sys.executable, "-c", "import multiprocessing.pool as m, sys; pool = m.ThreadPool(1); sys.stdin.read()"]
    verdict = quorate.loads(TO_ANY).test(node, preload="python", answer_limit=1, **ONCE)
    assert (verdict.outcome, "`multiprocessing`" in verdict.reason) == (quorate.Outcome.UNKNOWN, True)


def test_a_reply_that_waits_for_an_alarm_is_unknown():
    text = """import json, signal, sys
signal.signal(signal.SIGALRM, lambda *_: print(json.dumps({"dest": "c1", "body": {"type": "bump_ok"}})))
for line in sys.stdin: signal.alarm(5)"""
    options = {"preload": "python", "calls": ["bump"], "operations": 1, "shrink": 0}
    verdict = quorate.loads(TO_ANY).test([sys.executable, "-c", text], **options, **ONCE)
    assert (verdict.outcome, "`signal.alarm`" in verdict.reason) == (quorate.Outcome.UNKNOWN, True)


TIGHT = """spec Tight
sort Node
message Sync(value: 1..20) from Node to Node
network lossy, duplicating, reordering
role Node
    action write(v in 1..20)
        send Sync(v) to self
"""
WRITES = """
if kind in ("write", "add"):
    state[body.get("key")] = body["value"] if kind == "write" else [*state.get(None, []), body["element"]]
    send(me, type="Sync", value=body.get("value", body.get("element")))
    reply()
elif kind == "read":
    reply(value=state.get(body.get("key")))
elif kind == "cas":
    reply(type="error", code=10)
"""


@pytest.mark.parametrize("workload", ["lin-kv", "g-set"])
def test_the_value_of_the_last_write_is_not_held_against_a_program(workload):
    (run,) = trials(prepare(python(WRITES), TIGHT, workload=workload, **ONCE))
    assert (run.judgement.fault, run.judgement.doubt) == ("", "")


@pytest.mark.parametrize("workload", ["lin-kv", "g-set"])
def test_a_last_write_is_judged(workload):
    node = python(WRITES.replace('type="Sync", value=', 'type="Sync", value=0 if now > 30 else '))
    (run,) = trials(prepare(node, TIGHT, workload=workload, **ONCE))
    assert run.judgement.fault.startswith("deviation")


@pytest.mark.parametrize(("added", "last"), [(4, [0, 0, 0]), (2, [1, 1, 0]), (-5, [1, 1, 1])])
def test_the_last_writes_take_a_counter_no_higher_than_the_operations_could(added, last):
    clients = Clients(Plan(0, {"Node": ("n1", "n2", "n3")}, 20, 10, "pn-counter"))
    amounts = []
    for requests in itertools.chain(
        [[Request(1, "n1", "c1", {"type": "add", "delta": added})]], clients.last_requests()
    ):
        for each in requests:
            clients.send(each, Message("", each.client, each.node, each.body | {"msg_id": 1}))
            reply = {"type": f"{each.body['type']}_ok", "in_reply_to": 1, "value": added}
            clients.receive(each.node, Message("", each.node, each.client, reply))
            amounts += [each.body["delta"]] if "delta" in each.body else []
    assert amounts == [added, *last]


@pytest.mark.parametrize(("operations", "nodes"), [(1, 1), (2, 3), (20, 7)])
def test_no_write_has_a_value_above_the_operations(operations, nodes):
    node = python(f'assert body.get("element", 0) <= {operations}{WRITES}')
    assert failure_of(node, workload="g-set", operations=operations, nodes=nodes, without=("crash",)) is None


def test_an_early_read_need_not_show_an_add():
    node = python(WRITES.replace("reply(value=", "reply(value=[] if now < 25 else "))
    (run,) = trials(prepare(node, TIGHT, workload="g-set", operations=2, **ONCE))
    assert (run.judgement.fault, run.judgement.doubt) == ("", "")


BEATS = """
if kind in ("init", None):
    wake = now + 0.25
    send("n1", type="Tell", count=0)
"""


@pytest.fixture
def tested(monkeypatch):
    """Tests a program without workers, so that a changed limit applies."""

    def try_jobs(pool, jobs):
        return (try_job(pool._subject, pool._subject.open_checker(), job) for job in jobs)

    monkeypatch.setattr(campaign.Pool, "try_jobs", try_jobs)
    spec = quorate.loads(TO_ANY).typed
    return lambda command, **options: campaign.run_campaign(spec, command, HarnessOptions(**ONCE | options))


@pytest.mark.parametrize(("limit", "value"), [("MAX_MESSAGES", 100), ("MAX_TICKS", 100), ("MAX_BYTES", 8000)])
def test_runs_that_reach_a_limit_are_shortened(tested, monkeypatch, limit, value):
    monkeypatch.setattr(simulation, limit, value)
    verdict = tested(python(BEATS), seeds=2, without=("crash", "duplication"))
    assert (verdict.passed, verdict.runs) == (True, 2), quorate.as_text(verdict)
    assert "s instead of 20 s" in verdict.warnings[0]
    assert "s instead of 20 s" in program.answer(verdict)[0]
    assert "s instead of 20 s" in program.to_json(verdict)["shortened"]


def test_a_run_that_cannot_be_shortened_is_unknown(tested, monkeypatch):
    monkeypatch.setattr(simulation, "MAX_MESSAGES", 20)
    verdict = tested(python(BEATS))
    assert verdict.outcome is quorate.Outcome.UNKNOWN
    assert "more than 20 messages" in verdict.run.judgement.doubt


def test_a_limit_in_the_last_write_does_not_hide_a_lost_add(tested, monkeypatch):
    monkeypatch.setattr(simulation, "MAX_MESSAGES", 127)
    node = python(f'{BEATS}elif kind in ("add", "read"): reply(value=0)')
    verdict = tested(node, workload="g-counter", shrink=0)
    assert (verdict.run.judgement.fault, verdict.shortened) == ("inconsistency", "")
    assert "more than 127 messages" in verdict.run.judgement.limit


ALARM = """import json, signal, sys
added, shown = [], []
signal.signal(signal.SIGALRM, lambda *_: shown.extend(added)), signal.alarm(60)
for line in map(json.loads, sys.stdin):
    body = line["body"]
    added += [body["element"]] if "element" in body else []
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "value": shown, "id": 1}
    print(json.dumps({"dest": line["src"], "body": reply}))"""


@pytest.mark.parametrize(("workload", "outcome"), [("g-set", "UNKNOWN"), ("unique-ids", "VIOLATED")])
def test_an_alarm_excuses_a_lack_of_convergence_but_no_wrong_result(tested, workload, outcome):
    verdict = tested([sys.executable, "-c", ALARM], preload="python", workload=workload, shrink=0)
    assert (verdict.run.judgement.fault, verdict.outcome.name) == ("inconsistency", outcome)


@pytest.mark.parametrize(
    ("preload", "command"),
    [
        ("python", [sys.executable, "-c", "open(0).close()"]),
        ("node", ["node", "-e", "fs.openSync('/dev/stdin')"]),
        ("node", ["node", "-e", "fs.readSync(process.stdin.fd, Buffer.alloc(0))"]),
    ],
)
def test_stdin_as_a_file_is_named_and_unknown(tested, preload, command):
    verdict = tested(command, preload=preload, shrink=0)
    assert (verdict.outcome, "stdin as a file" in verdict.reason) == (quorate.Outcome.UNKNOWN, True)


def test_a_late_storm_of_messages_is_not_hidden_by_shorter_runs(tested, monkeypatch):
    monkeypatch.setattr(simulation, "MAX_MESSAGES", 100)
    node = python("""
wake = 25 if now < 25 else None
for _ in range(2 * (now >= 25)):
    send("n1", type="Tell", count=0)
""")
    assert tested(node).outcome is quorate.Outcome.UNKNOWN


DIES_LATE = f"""
import asyncio, sys
async def fail():
    await asyncio.sleep(25)
    raise KeyError("peer")
async def main():
    kept = asyncio.create_task(fail()), asyncio.create_task(asyncio.to_thread(sys.stdin.readlines))
    while True:
        print('{TELLS}')
        await asyncio.sleep(0.5)
asyncio.run(main())
"""


def test_an_unhandled_exception_is_not_hidden_by_shorter_runs(tested, monkeypatch):
    monkeypatch.setattr(simulation, "MAX_MESSAGES", 100)
    verdict = tested([sys.executable, "-c", DIES_LATE], preload="python")
    assert verdict.outcome is quorate.Outcome.UNKNOWN
    assert "KeyError: 'peer'" in verdict.run.judgement.doubt


@pytest.mark.parametrize(
    ("answer", "clients", "most_messages", "sign"),
    [
        ('elif kind != "Tell" and now < 26: reply(id=now)', {"workload": "unique-ids"}, 140, "a last request"),
        ("elif kind == 'bump': state[line['src']] = now < 12 and reply()", {"calls": ("bump",)}, 116, "the call at"),
    ],
)
def test_an_overdue_reply_is_not_hidden_by_shorter_runs(tested, monkeypatch, answer, clients, most_messages, sign):
    monkeypatch.setattr(simulation, "MAX_MESSAGES", most_messages)
    verdict = tested(python(BEATS.replace("count=0", "count=len(state)") + answer), **clients)
    assert verdict.outcome is quorate.Outcome.UNKNOWN, quorate.as_text(verdict)
    assert sign in verdict.run.judgement.doubt


def test_a_doubtful_deviation_is_not_hidden_by_shorter_runs(tested, monkeypatch):
    monkeypatch.setattr(simulation, "MAX_MESSAGES", 100)
    monkeypatch.setattr(Recording, "describe_doubt", lambda *_: "the node may answer late")
    node = python(BEATS.replace("count=0", "count=-int(now > 22)"))
    assert tested(node).outcome is quorate.Outcome.UNKNOWN


def test_a_deviation_before_a_limit_counts(tested, monkeypatch):
    monkeypatch.setattr(simulation, "MAX_MESSAGES", 20)
    node = python(BEATS.replace("count=0", "count=int(now > 2)"))
    assert tested(node, calls=("bump",), operations=1, seconds=2000, shrink=0).outcome is quorate.Outcome.VIOLATED


@pytest.mark.parametrize(
    ("undecided", "seconds", "outcome"),
    [({3}, 30, "PASSED"), ({3}, 1, "UNKNOWN"), ({3, 4}, 30, "UNKNOWN"), ({3, 5}, 30, "UNKNOWN")],
)
def test_few_runs_that_are_too_long_for_the_check_count_with_their_first_half(
    tested, monkeypatch, undecided, seconds, outcome
):
    """The `undecided` checks run out of time, and others need `seconds`. The fourth has the first half of the third."""
    numbers, check = itertools.count(1), RunChecker.check

    def check_or_give_up(*arguments, **named):
        checked = check(*arguments, **named)
        unknown = replace(checked.answer, answer=Conforms.UNKNOWN, reason="out of time", cut="time", seconds=60)
        decided = replace(checked.answer, seconds=seconds)
        return replace(checked, answer=unknown if next(numbers) in undecided else decided)

    monkeypatch.setattr(RunChecker, "check", check_or_give_up)
    monkeypatch.setattr(campaign, "_RUNS_FOR_EACH_PARTIAL", 4)
    verdict = tested(python(BEATS), seeds=4, seconds=2)
    assert verdict.outcome is quorate.Outcome[outcome], quorate.as_text(verdict)
    assert not verdict.passed or "but only the first half of 1 run could be checked" in program.answer(verdict)[0]


def test_a_rejected_event_in_an_undecided_run_is_not_hidden_by_its_first_half(tested, monkeypatch):
    monkeypatch.setattr(campaign, "_RUNS_FOR_EACH_PARTIAL", 1)
    verdict = tested(python(BEATS.replace("count=0", "count=500 * (now > 2.5)")), seconds=2, max_states=5)
    assert verdict.outcome is quorate.Outcome.UNKNOWN, quorate.as_text(verdict)


@pytest.mark.usefixtures("tested")
@pytest.mark.parametrize(("most_messages", "seconds"), [(100, 40), (5, 60)])
def test_a_wrong_input_with_too_many_states_is_not_hidden_by_a_shorter_run(monkeypatch, most_messages, seconds):
    monkeypatch.setattr(simulation, "MAX_MESSAGES", most_messages)
    monkeypatch.setattr(campaign, "_RUNS_FOR_EACH_PARTIAL", 1)
    spec = quorate.loads("""spec Chosen
sort Node
message Tell(count: 0..99) from Node to Node
network reordering
role Node
    durable count: 0..99 = 0
    action choose(v in 0..20)
        count := v
    timeout tell(n in Node)
        send Tell(count) to n
""")
    text = """import json, sys
for line in map(json.loads, sys.stdin):
    if "body" not in line:
        print(json.dumps({"dest": "n1", "body": {"type": "Tell", "count": 77 * (line["now"] == 45)}}))
    print(json.dumps({"idle": (line["now"] // 9 + 1) * 9}), flush=True)"""
    options = HarnessOptions(max_states=10, seconds=seconds, calm=8, **ONCE)
    verdict = campaign.run_campaign(spec.typed, [sys.executable, "-c", text], options)
    assert (verdict.outcome, verdict.shortened) == (quorate.Outcome.UNKNOWN, "")


def test_the_load_of_the_machine_does_not_use_up_the_time_of_a_check(monkeypatch):
    clock = itertools.count(step=1000)
    prepared = prepare(python(BEATS), TO_ANY, workload="lin-kv", seconds=2, **ONCE)
    record = simulation.simulate(prepared.subject.spec, prepared.subject.program, prepared.first, until=2)
    history = [{"process": "c1", "type": kind, "f": "write", "key": 0, "value": 1} for kind in ("invoke", "ok")]
    history += [{"process": "c2", "type": kind, "f": "read", "key": 0, "value": 1} for kind in ("invoke", "ok")]
    monkeypatch.setattr(time, "monotonic", lambda: next(clock))
    judgement, _ = judge_run(prepared.subject.open_checker(), record.trace.lines, history)
    assert (judgement.trace.answer, judgement.history.answer) == (Conforms.YES, "consistent")


def test_a_hang_counts_only_if_it_comes_again(tmp_path):
    first = tmp_path / "started"
    script = f"""[ -e {first} ] || {{ : > {first}; sleep 600; }}; read x; echo '{TELLS}'
        echo '{{"idle": null}}'; while read x; do echo '{{"idle": null}}'; done"""
    verdict = quorate.loads(TO_ANY).test(["sh", "-c", script], answer_limit=1, **ONCE | {"seeds": 2})
    assert (verdict.passed, verdict.runs, "has not come again" in verdict.warnings[0]) == (True, 2, True)


def test_a_start_gets_more_time_in_the_second_try():
    verdict = quorate.loads(TO_ANY).test(["sleep", "600"], answer_limit=0.1, **ONCE)
    assert verdict.run.judgement.failure.message == "n1 does not print `idle` within 0.3 s of real time"


def test_a_service_of_maelstrom_is_refused_unless_the_program_plays_it():
    node = python('if kind == "init": send("seq-kv", type="read")')
    with pytest.raises(quorate.SpecError, match="`seq-kv`, which `quorate test` does not provide"):
        failure_of(node)
    assert failure_of(node, nodes={"Node": 1, "other": ["seq-kv"]}) is None


COUNTS = """
if kind in ("init", None):
    wake, state["sent"] = now + 0.5, state.get("sent", 0) + 1
    send("n1", type="Tell", count=0, msg_id=state["sent"])
elif kind == "Tell":
    assert state.get(line["src"], 0) <= body["msg_id"]
    state[line["src"]] = body["msg_id"]
"""


def test_without_reordering_each_link_keeps_its_order(tmp_path):
    def records(*without):
        prepared = prepare(python(COUNTS), TO_ANY, nodes=2, seeds=6, without=("crash", *without))
        return [simulation.simulate(prepared.subject.spec, prepared.subject.program, each) for each in prepared.plans()]

    assert any(each.failure for each in records())
    ordered = records("reordering")
    assert not any(each.failure for each in ordered)
    assert {kind_of(item) for each in ordered for item in each.plan.items} >= {"delay", "duplication", "partition"}
    (tmp_path / "plan.json").write_text(plan_text(ordered[0].plan))
    assert read_plan(str(tmp_path / "plan.json")).keeps_order


def test_without_reordering_duplicates_do_not_block_a_link_in_the_calm_phase():
    prepared = prepare(python(COUNTS), TO_ANY, nodes=1, without=("reordering",))
    plan = replace(prepared.first, rates={"duplication": 0.5}, mean_delay=4.0)
    lines = simulation.simulate(prepared.subject.spec, prepared.subject.program, plan).trace.lines
    sent = {message["id"] for line in lines[1:] if line["time"] <= plan.seconds for message in line["sent"]}
    assert sent <= {line.get("received") for line in lines[1:] if line["time"] < plan.seconds + 1}
