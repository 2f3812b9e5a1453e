"""Processes and calls: their errors, their description for tools, and their use in extensions and components.

`tests/cases/processes/` has their meaning.
"""

import textwrap

import pytest
from quorate.harness.system import check_nodes
from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.threads import thread_notes
from quorate.language.load import load_source
from quorate.search.check import check
from quorate.search.options import Options
from quorate.source import Diagnostic, Source, SpecError
from quorate.verdict import Status

from tests.search.exploring import engine_named, first

HEAD = """spec Service
sort Node
constant N: 1..3
type Count = 0..
order Epoch from zero
state count: 0..2 = 0
procedure get(): 0..2
    return count
procedure put(v in 0..2)
    count := v
single role Db
    durable rows: 0..2 = 0
    procedure add()
        rows := min(rows + 1, 2)
    procedure flush()
        sync
    procedure slow()
        wait
    process serve
        wait
role Node
    volatile x: 0..2 = 0
    volatile upto: 0..N = 0
    volatile many: Count = 0
    volatile b: Bool = false
    procedure guarded()
        require b
    procedure rest()
        wait until b
"""


def source(body: str, more: str = "") -> Source:
    return Source("service.spec", f"{HEAD}    process run\n{textwrap.indent(body, ' ' * 8)}\n{more}\n")


def errors(spec: Source) -> tuple[Diagnostic, ...]:
    with pytest.raises(SpecError) as error:
        load_source(spec)
    return error.value.diagnostics


IN_A_PROCESS = {
    "put(1)": "Q0418 write `call put(1)`",
    "let v = get()": "Q0418 write `call get()`",
    "x := count": "Q0418 declare a `procedure`",
    "wait until count == 1": "Q0418 has the condition as a `require`",
    "x := Db.rows": "Q0401 `let x = call n.get()`",
    "x := get()": "Q0304 `let x = call get(…)`",
    "wait\nrequire b": "Q0471 write `wait until b`, or `if`",
    "wait\npick e in Epoch where e > zero": "Q0471 use `.next`",
    "wait\npick d, e in Epoch where e > d": "Q0471 use `.next`",
    "wait\nguarded()": "Q0471 write `wait until b`",
    "while true\n    require b\n    wait": "Q0471 write `wait until b`",
    "while true\n    if b\n        wait": "Q0472 on this path, `b` is false",
    "for n in Node\n    if n == self\n        continue\n    wait": "Q0472 on this path, `n == self` is true",
    "while b\n    for i in 1..x\n        wait": "Q0472 add `wait`",
    "call Db.serve()": "Q0473 puts the request into a field",
    "call Db.slow()": "Q0473 puts the request into a field",
    "call rest()": "Q0473 delete `call`",
    "call add()": "Q0201 `call Db.add()`",
    "call Db.ad()": "Q0206 did you mean `add`?",
    "call Db.flush()": "Q0474 split it",
    "call put(1) on timeout\n    sync\n    crash": "Q0474 add `wait`",
    "let v = call put(1)": "Q0304 delete the `let`",
    "let v = call get() on timeout skip": "Q0475 write a value after `on timeout`",
    "let v = 1 on timeout 2": "Q0475 delete `on timeout`",
    "guarded() on timeout retry": "Q0475 write `call guarded()`",
    "rest() on timeout return": "Q0475 after the `wait` itself",
    "call put(1) without faults on timeout retry": "Q0475 delete one of them",
    "call put(1) on timeout stop": "Q0475 add `fault stop`",
    "retry": "Q0475 only after `on timeout`",
    "break": "Q0475 only in a `while` or `for`",
    "return 1": "Q0475 a process has no result",
    "wait\nvolatile y: Bool = false": "Q0475 the first lines of a `process`",
    "let v = 1\nv := 2": "Q0408 `volatile v: … = …`",
    "run := run": "Q0408 only the thread itself",
    "idle: wait": "Q0204 choose another label",
    "let v = many - 1\nwait\nmany := v": "Q0476 a variable of the thread",
    "let v = x\nwait\nx := run.v": "Q0477 only lemmas and proofs",
    "require run is workin\nworking: wait": "Q0201 did you mean `working`?",
    "while true:\n    wait": "Q0110 delete the colon",
    "while True\n    wait": "Q0201 write `true`",
    "for i in range(3)\n    wait": "Q0201 `0..n - 1`",
    "for {\n    wait\n}": "Q0114 write `while true`",
    "while b do\n    wait": "Q0114 indent the block",
    "await put(1)": "Q0114 write `call` for a procedure",
    "await x > 0": "Q0114 write `wait until",
    "wait for b": "Q0114 write `wait until",
    "v = await get()": "Q0114 write `let v = call",
    "v, err := get()": "Q0114 after `on timeout`",
    "x := call get()": "Q0114 and below it `x := answer`",
    "if call get() > 0\n    skip": "Q0114 in the line above",
    "await asyncio.sleep(1)": "Q0114 write `wait`",
    "time.Sleep(1)": "Q0111 write `wait`",
    "sleep(1)": "Q0201 write `wait`",
    "call put(1) else retry": "Q0114 write `on timeout`",
    "call put(1)\non timeout retry": "Q0114 to the end of the line",
    "try:\n    call put(1)\nexcept:\n    call put(0)": "Q0114 end the `call` with `on timeout`",
    "defer put(0)": "Q0114 clean up below it",
    "async with lock:\n    wait": "Q0114 with a `call` each",
    "go put(0)": "Q0114 `process name(t in Thread)`",
    "goto again": "Q0106 use `while`",
    "either\n    wait\nor\n    skip": "Q0111 `pick first in Bool`",
    "L1: x := 1": "Q0114 write `L1: wait`",
    "Db.add()": "Q0111 write `call` before",
}
AFTER_A_PROCESS = {
    "    action a\n        call put(1)": "Q0470 write a `process`",
    "    action a\n        rest()": "Q0470 `rest` pauses here",
    "action a\n    while true\n        skip": "Q0470 an action is atomic",
    "procedure p()\n    wait": "Q0470 move it into the role",
    "procedure p(): Bool\n    if count == 0\n        return true": "Q0475 can end without a result",
    "    procedure p()\n        wait\n        p()": "Q0406 calls itself",
    "    async def handle(self):\n        skip": "Q0114 write `process name`",
    "    fair process other\n        skip": "Q0114 as the first line",
    "procedure p() -> Bool\n    return true": "Q0114 write `:`",
    "process other\n    skip": "Q0106 into a `role`",
    "    fault timeout": "Q0419 each `call` can time out",
    "    fault byzantine where N == 1": "Q0474 use messages and handlers",
    "network synchronous": "Q0474 write an action for each round",
    "    process other(n in {self})\n        wait": "Q0313 write a type",
    "    action timeout\n        skip": "Q0204 rename it",
    "    require b except guarded": "Q0201 unknown step `guarded`",
    "    process other\n        fair\n        call put(1) on timeout\n            wait\n            crash": (
        "Q0426 write `crash` before the pause"
    ),
    "    process other\n        wait on timeout\n            call put(1)\n            crash\nfair Node": (
        "Q0426 write `crash` before the pause"
    ),
    "fair Node.timeout": "Q0426 a fault may happen",
    "fair any put": "Q0423 write `fair put`",
    "fair any Node.run or get": "Q0423 write `fair get`",
    "    volatile seen: Set[Ballot] = {}\n"
    "    process other\n        let k = size(seen)\n        wait\n        b := k > 1\norder Ballot": (
        "Q0476 assign it to a variable of the thread"
    ),
    "invariant I\n    forall n in Node: n.run.v < 2": "Q0477 only lemmas and proofs",
    "    process other\n        busy: wait\ninvariant I\n    forall n in Node: n.other == busy": "Q0201 other is busy",
    "invariant I\n    not sent put": "Q0477 only lemmas and proofs",
    "invariant I\n    not flying get": "Q0422 has no late requests",
    "lemma L\n    forall n in Node: n.run.w < 2": "Q0206 keeps no `w`",
}
CALLS = "let v = call get()\ncall put(v)\nx := v"


@pytest.mark.parametrize("text", [*IN_A_PROCESS, *AFTER_A_PROCESS])
def test_a_mistake_gets_its_repair(text: str) -> None:
    code, _, repair = (IN_A_PROCESS | AFTER_A_PROCESS)[text].partition(" ")
    error = errors(source(text) if text in IN_A_PROCESS else source(CALLS, text))[0]
    assert (error.code, repair in " ".join(error.render().split())) == (code, True), error.render()


@pytest.mark.parametrize(
    ("value", "stored"),
    [
        ("x + 1", "1..3"),
        ("x - 3", "-3..-1"),
        ("if b then 5 else x", "0..5"),
        ("{x, 7}", "Set[0..7]"),
        ("upto + 1", "1..(N + 1)"),
        ("size({n in Node | b})", "0..size(Node)"),
        ("many + 1", "Count"),
        ("self", "Node"),
    ],
)
def test_a_local_gets_a_type_with_all_its_values(value: str, stored: str) -> None:
    spec = load_source(source(f"let v = {value}\nwait\nb := v == v")).spec
    assert [t.show(field.type) for field in spec.processes[-1].fields] == [stored]


def test_the_table_describes_positions_and_steps() -> None:
    spec = load_source(source("let v = call get()\nlet unused = v\nsaving: call put(x)\nx := v")).spec
    assert [(each.name, each.kind, each.procedure, each.live) for each in spec.processes[-1].positions] == [
        ("idle", "idle", None, ()),
        ("get", "call", "get", ()),
        ("get", "done", "get", ("Node.run.get.result",)),
        ("saving", "call", "put", ("Node.run.v", "Node.run.saving.v")),
        ("saving", "done", "put", ("Node.run.v",)),
    ]
    steps = (action.process_step for action in spec.actions)
    own = [(s.kind, s.name, s.position, s.targets) for s in steps if s and s.process != "Db.serve"]
    assert own[:4] == [
        ("start", "Node.run", ir.IDLE, (1,)),
        ("procedure", "get", 1, (2,)),
        ("timeout", "Node.timeout", 1, (ir.IDLE,)),
        ("reply", "Node.run", 2, (3,)),
    ]
    assert own[-1] == ("late", "put", ir.IDLE, ())
    assert [(each.name, each.messages) for each in spec.called_procedures] == [("get", ()), ("put", ("put",))]


def test_a_verdict_says_which_threads_never_overlap() -> None:
    spec = load_source(source("skip", "    process handle(k in Bool)\n        wait")).spec
    assert [*thread_notes(spec)] == [
        "`Db` runs one `serve` at a time",
        "each `Node` runs one `handle` at a time for each `k`",
    ]


def test_a_test_of_programs_refuses_a_spec_with_calls() -> None:
    with pytest.raises(SpecError, match="controls messages, and not calls"):
        check_nodes(load_source(source(CALLS)).spec, {"Node": ("n1",), "Db": ("db",)})


ONCE = "    durable started: Bool = false\n"


@pytest.mark.parametrize(
    ("body", "limits", "warns"),
    [
        ("call put(1)", "crashes <= 1", True),
        ("call put(1)", "messages <= 1", False),
        ("call put(1)", "crashes <= 1\n    timeouts <= 1", False),
        ("call get()", "crashes <= 1", False),
        ("call put(1) without faults", "crashes <= 1", False),
        ("require not started\nstarted := true\ncall put(1)", "crashes <= 1", False),
        ("require not started\nstarted := true\ncall put(1) on timeout retry", "crashes <= 1", True),
    ],
)
def test_late_requests_without_a_limit_get_a_warning(body: str, limits: str, warns: bool) -> None:
    loaded = load_source(source(body, f"{ONCE}instance i\n    Node = 1\n    Count <= 1\n    {limits}"))
    assert ("Q0823" in [each.code for each in loaded.warnings]) == warns


LOCKS = """spec Locks
sort Client
enum Phase = idle, busy
state holder: Client? = none
procedure acquire(c in Client): Bool
    if holder != none
        return false
    holder := c
    return true
single role Log
    durable phase: Phase = idle
    procedure note()
        phase := busy
role Client
    procedure enter(): Bool
        let got = call acquire(self) on timeout false
        return got
    process run
        let entered = enter()
        if entered
            working: wait
            call Log.note()
invariant Holds
    forall c in Client: c.run is working => holder == c
    forall c in Client: c.run is note or c.run is idle or c.run is acquire or c.run is working
    flying note => holder != none
lemma Answered
    forall c in Client: c.run.acquire.done and c.run.acquire.result => holder == c
"""
INSTANCE = "instance i\n    {} = {}\n    messages <= {}\n    allow deadlock\n"


def statuses(text: str) -> dict[str, Status]:
    spec = load_source(Source("whole.spec", text), read=lambda name: Source(name, LOCKS)).spec
    verdict = check(spec, first(spec), Options(threads=1, stop_at_first=False), engine=engine_named("interpreter"))
    return {result.name: result.status for result in verdict.properties if result.name != "Deadlock"}


def test_an_extension_can_replace_a_process() -> None:
    text = "spec Whole extends locks without Answered\nrole Client\n    replace process run\n"
    text += "        enter()\n        working: wait\n        call Log.note()\n"
    assert statuses(text + INSTANCE.format("Client", 2, 0)) == {"Holds": Status.VIOLATED}


def test_lines_added_to_a_procedure_also_run_after_its_return() -> None:
    text = "spec Whole extends locks\nstate asked: Set[Client] = {}\nextend procedure acquire(who)\n"
    text += (
        "    asked := asked union {who}\ninvariant Asked\n    forall c in Client: c.run.acquire.done => c in asked\n"
    )
    assert set(statuses(text + INSTANCE.format("Client", 2, 0)).values()) == {Status.HOLDS}


def test_each_use_of_a_component_has_its_own_threads_and_late_requests() -> None:
    text = "spec Whole\nsort App\ncomponent a of locks\n    Client = App\ncomponent b of locks\n    Client = App\n"
    text += "role App\n    process both\n        wait until a::run is working\n        call b::acquire(self)\n"
    text += "invariant Apart\n    flying b::acquire => forall n in App: n.a::run is idle\n"
    found = statuses(text + INSTANCE.format("App", 1, 1))
    assert found.pop("Apart") is Status.VIOLATED
    assert found == dict.fromkeys(("a::Holds", "a::Answered", "b::Holds", "b::Answered"), Status.HOLDS)


@pytest.mark.parametrize(
    ("line", "rest"),
    [("assert Few: count < 2", ""), ("assert(count < 2)", ""), ("skip", "liveness Uses\n    eventually taken use\n")],
)
def test_a_request_that_changes_nothing_is_late_if_it_can_be_noticed(line: str, rest: str) -> None:
    text = f"{HEAD}    process run\n        call use()\nprocedure use()\n    {line}\n{rest}"
    assert [each.messages for each in load_source(Source("use.spec", text)).spec.called_procedures] == [("use",)]


PICKING = """spec Picking
single role Api
    durable jobs: Set[0..1] = {{}}
    durable took: Bool = false
    procedure take(least in 0..1)
        pick job in jobs where job >= least
    procedure take_any()
        take(0)
    action submit
        jobs := {{1}}
    process run
{}
instance i
    allow deadlock
"""


@pytest.mark.parametrize(
    ("lines", "fails"),
    [
        ("wait\ntook := true\npick job in jobs", True),
        ("wait\npick job in 0..1 where job in jobs", True),
        ("wait\nif not took\n    take_any()", True),
        ("wait until took on timeout take(1)", True),
        ("while true\n    pick job in jobs\n    jobs := {}\n    wait", True),
        ("pick job in jobs\ntake_any()\nwait", False),
        ("wait until jobs != {}\npick job in jobs\ntake(job)", False),
        ("wait\npick a, b in 0..1 where a < b", False),
        ("wait\nfor job in jobs\n    wait", False),
    ],
)
def test_a_pick_without_a_choice_after_a_pause_is_an_error_of_the_run(lines: str, fails: bool) -> None:
    spec = load_source(Source("picking.spec", PICKING.format(textwrap.indent(lines, " " * 8)))).spec
    verdict = check(spec, first(spec), Options(threads=1), engine=engine_named("interpreter"))
    assert ["has no choice after a pause" in each.message for each in verdict.violations] == [True] * fails


def test_a_procedure_that_picks_after_a_pause_counts_as_used() -> None:
    loaded = load_source(Source("picking.spec", PICKING.format("        wait\n        take_any()")))
    assert [each.message for each in loaded.warnings if each.code == "Q0806" and "procedure" in each.message] == []
