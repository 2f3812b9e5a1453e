"""Histories from files to answers: both notations, the reported part, and errors."""

import heapq
import json
import random
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner
from quorate.cli.app import quorate
from quorate.cli.exit_codes import Exit
from quorate.history.check import check_history
from quorate.history.models import MODELS, levels_of
from quorate.history.operations import Operation
from quorate.history.orders.search import _OrderSearch
from quorate.history.parse_operations import parse_operations
from quorate.history.read import edn
from quorate.history.read.events import Log
from quorate.history.values import to_hashable, to_literal
from quorate.report.text.history import report
from quorate.report.text.style import Style
from quorate.source import SpecError
from quorate.verdict import Answered, Consistency

from tests.history.in_memory import check

STALE = """\
{:process 0, :type :invoke, :f :write, :value [x 1], :time 10}
{:process 0, :type :ok, :f :write, :value [x 1], :time 20}
{:process :nemesis, :type :info, :f :start, :value nil}
{:process 1, :type :invoke, :f :write, :value [x 2]}   ; never answered
#jepsen.history.Op{:process 2, :type :invoke, :f :read, :value [x nil]}
{:process 2, :type :ok, :f :read, :value [x 2]}
{:process 0, :type :invoke, :f :cas, :value [x [7 8]]}
{:process 0, :type :fail, :f :cas, :value [x [7 8]]}
{:process 0, :type :invoke, :f :read, :value [x nil]}
{:process 0, :type :ok, :f :read, :value [x 1]}
"""

TIMELINE = """\
inconsistent: stale is not linearizable: no order of these operations explains the reads of key x

  process 0  write x 1       |─────|
  process 1  write x 2                   |───────────────────────────────?
  process 2  read x gives 2                    |─────|
  process 0  read x gives 1                                |─────|  <

  4 operations on 1 key, <0.01 s"""


def history(tmp_path: Path, events: list[dict[str, Any]]) -> str:
    path = tmp_path / "history.ndjson"
    path.write_text("".join(json.dumps(event) + "\n" for event in events))
    return str(path)


def test_jepsen_notation_and_the_timeline(tmp_path: Path) -> None:
    path = tmp_path / "stale.edn"
    path.write_text(STALE)
    operations = parse_operations(Log([str(path)]), "kv", MODELS["kv"][0])
    assert [o.f for o in operations] == ["write", "write", "read", "read"]
    assert [o.is_completed for o in operations] == [True, False, True, True]
    answer = replace(check(operations, "kv", "linearizable"), file="stale")
    assert report(answer, Style(100)).splitlines()[:7] == TIMELINE.splitlines()[:7]


def test_a_single_vector_is_read_like_separate_lines(tmp_path: Path) -> None:
    path = tmp_path / "one.edn"
    path.write_text("[" + STALE + "]")
    assert len(parse_operations(Log([str(path)]), "kv", MODELS["kv"][0])) == 4


def test_edn_values() -> None:
    text = """
        1 -2 3.5 nil true :key "a\\n\\"b\\u0041" sym #{1 2} (3) {:a {:b [1]}} [#inst "2020"] \\c \\u0041 1.50M
        #_ #_ first second #tag #_ not this ##Inf ^{:doc "x"} with [#_ nothing] #jepsen.history.Op{:f :r} 7N
        #'some.space/name #<Object a@1> [#:n{:a 1, :b/c 2, :_/d 3}] ; end"""
    assert [to_literal(to_hashable(value), edn=True) for value, _ in edn.read_values(text)] == [
        *("1", "-2", "3.5", "nil", "true", ":key", '"a\\n\\"bA"', "sym", "#{1, 2}", "[3]", '{"a" {:b [1]}}'),
        *('[#inst "2020"]', "\\c", "\\A", "1.50M", "this", "##Inf", "with", "[]", '{"f" :r}', "7"),
        *("#'some.space/name", "#<Object a@1>", "[{:b/c 2, :d 3, :n/a 1}]"),
    ]


@pytest.mark.parametrize(
    "text", ["1\n[2\n3]\n#_4 5", "[1\n[2\n3]\n#_4 5]", "#jepsen.history.DenseHistory (1\n[2\n3]\n5)"]
)
def test_values_and_the_lines_they_begin_on(text: str) -> None:
    assert list(edn.read_values(text)) == [(1, 1), ((2, 3), 2), (5, 4)]


@pytest.mark.parametrize("text", ["1 [1", "]", "{:a}", '"open', "[" * 500, "#tag", "[1] 2", "[#tag]", "#_", "[1 #_]"])
def test_invalid_edn_is_refused(text: str) -> None:
    with pytest.raises(edn.EdnError):
        list(edn.read_values(text))


INVOKE = {"process": 0, "type": "invoke", "f": "write", "value": ["x", 1]}


@pytest.mark.parametrize(
    ("events", "code", "message"),
    [
        ([INVOKE, INVOKE], "Q1001", "before its last one has completed"),
        ([{**INVOKE, "type": "ok"}], "Q1001", "has not invoked"),
        ([{**INVOKE, "type": "done"}], "Q1001", "invoke, ok, fail or info"),
        ([{**INVOKE, "value": 3}], "Q1001", "must be a pair `.key, value.`"),
        ([{**INVOKE, "f": "push"}], "Q1006", "no operation `push`"),
        ([{**INVOKE, "f": "cas"}], "Q1006", "must be a pair `.old, new.`"),
        ([{**INVOKE, "process": True}], "Q1001", "must be an integer or a name, got true"),
        ([INVOKE, {**INVOKE, "type": "ok", "f": "read"}], "Q1001", "invoked `write`, but `read` completes"),
        ([INVOKE, {**INVOKE, "type": "ok", "value": ["y", 1]}], "Q1001", "result is for another key"),
        ([{**INVOKE, "index": 1}, {**INVOKE, "type": "ok", "index": 0}], "Q1001", "`index` 0 comes after 1"),
        (
            [{**INVOKE, "time": 15}, {**INVOKE, "type": "ok", "time": 20}, {**INVOKE, "time": 10}],
            "Q1001",
            "`time` 10 comes after 20",
        ),
        ([{**INVOKE, "value": ["x", float("nan")]}], "Q1001", "this line is not valid JSON"),
        ([{**INVOKE, "value": ["x", eval("[" * 150 + "]" * 150)]}], "Q1001", "nested too deeply"),
    ],
)
def test_invalid_histories_are_refused(tmp_path: Path, events: list[dict[str, Any]], code: str, message: str) -> None:
    with pytest.raises(SpecError, match=message) as error:
        check_history(history(tmp_path, events), "kv", "linearizable")
    assert error.value.diagnostics[0].code == code


def scarce(each: int) -> list[Operation]:
    """Return concurrent swaps of five values in a cycle, and reads that need one more of each value than there are."""
    spans = 10 * each
    found = [Operation(i, "cas", None, (i % 5, (i + 1) % 5), (i % 5, (i + 1) % 5), i, 900 + i) for i in range(spans)]
    found += [Operation(200 + i, "write", None, i % 5, i % 5, 300 + i, 1200 + i) for i in range(spans)]
    reads = random.Random(1).choices(range(5), k=4 * spans)
    found += [Operation(500, "read", None, None, v, 500 + 2 * i, 501 + 2 * i) for i, v in enumerate(reads)]
    return found


@pytest.fixture
def steps(monkeypatch: pytest.MonkeyPatch) -> Iterator[list[Operation]]:
    """Return the number of operations that a search has ordered so far, including those that it has undone."""
    done: list[Operation] = []
    do = _OrderSearch.apply_choice

    def noted(search: _OrderSearch, choice: tuple[bool, int]) -> None:
        done.append(search.operation(choice))
        do(search, choice)

    monkeypatch.setattr(_OrderSearch, "apply_choice", noted)
    yield done


def test_a_timeout_is_inconclusive(steps: list[Operation]) -> None:
    """The search checks the time often enough."""
    operations = scarce(4)
    answer = check(operations, "register", "linearizable", timeout=0.0)
    assert answer.answer == "inconclusive" and (answer.cut, answer.reason) == ("time", "out of time")
    assert len(steps) < 100 * len(operations)


def test_a_long_history_needs_few_attempts(steps: list[Operation]) -> None:
    """5,000 correct operations of five clients on one key."""
    rng, found, value, moment = random.Random(3), [], None, 0
    while len(found) < 5000:
        begins = list(range(moment, moment + 5))
        rng.shuffle(begins)
        for process in range(5):  # all overlap; they take effect in the order of the processes
            f = rng.choice(["read", "write"])
            value = len(found) if f == "write" else value
            argument = value if f == "write" else None
            found.append(Operation(process, f, None, argument, value, begins[process], moment + 10 + process))
        moment += 20
    assert check(found, "register", "linearizable").answer == "consistent"
    assert len(steps) <= 5 * len(found)


@pytest.mark.parametrize(("level", "code"), [("linearizable", 1), ("eventual", 4)])
def test_exit_codes(tmp_path: Path, level: str, code: int) -> None:
    path = tmp_path / "stale.edn"
    path.write_text(STALE)
    result = CliRunner().invoke(
        quorate, ["history", str(path), "--consistency", level, "--json"], standalone_mode=False
    )
    assert result.return_value is Exit(code)
    output = json.loads(result.output)
    assert output["format"] == "quorate-history" and output["answers"][0]["level"] == level


def answer_for(tmp_path: Path, text: str, name: str = "h.json", model: str = "register") -> str:
    path = tmp_path / name
    path.write_text(text)
    return check_history(str(path), model, "linearizable").answer


@pytest.mark.parametrize(
    ("written", "read"),
    [
        ("true", "1"),
        ("1", "true"),
        ('"1"', "1"),
        ('{"a": 1}', '[["a", 1]]'),
        ("[1, 2]", "[2, 1]"),
        ("0.10000000000000000001", "0.10000000000000000002"),
    ],
)
def test_values_of_different_types_are_different(tmp_path: Path, written: str, read: str) -> None:
    text = f"""{{"process": 0, "type": "invoke", "f": "write", "value": {written}}}
        {{"process": 0, "type": "ok", "f": "write", "value": {written}}}
        {{"process": 0, "type": "invoke", "f": "read", "value": null}}
        {{"process": 0, "type": "ok", "f": "read", "value": VALUE}}"""
    assert answer_for(tmp_path, text.replace("VALUE", read)) == "inconsistent"
    assert answer_for(tmp_path, text.replace("VALUE", written)) == "consistent"
    assert answer_for(tmp_path, f"[{','.join(text.replace('VALUE', written).splitlines())}]") == "consistent"


def test_edn_sets_are_unordered(tmp_path: Path) -> None:
    text = """{:process 0 :type :invoke :f :write :value #{1 2}} {:process 0 :type :ok :f :write :value #{1 2}}
        {:process 0 :type :invoke :f :read :value nil} {:process 0 :type :ok :f :read :value #{2 1}}"""
    assert answer_for(tmp_path, text, "h.edn") == "consistent"


UNKNOWN = """\
{:process 0, :type :invoke, :f :write, :value [1 5], :index 0, :time 10}
{:process 0, :type :info, :f :write, :value nil, :error :timeout, :index 1, :time 20}
{:process 4, :type :invoke, :f :read, :value [1 nil], :index 2, :time 30}
{:process 4, :type :ok, :f :read, :value [1 nil], :index 3, :time 40}
{:process :nemesis, :type :info, :f :kill, :value {"n1" :killed}, :index 4, :time 45}
{:process 4, :type :invoke, :f :read, :value [1 nil], :index 5, :time 50}
{:process 4, :type :ok, :f :read, :value [1 5], :index 6, :time 60}
"""


def test_an_unanswered_operation_can_take_effect_later(tmp_path: Path) -> None:
    assert answer_for(tmp_path, UNKNOWN, "h.edn", "kv") == "consistent"
    assert (
        answer_for(tmp_path, UNKNOWN.replace(":info, :f :write", ":fail, :f :write"), "h.edn", "kv") == "inconsistent"
    )
    back = UNKNOWN.replace(":value [1 nil], :index 3", ":value [1 5], :index 3").replace(
        "[1 5], :index 6", "[1 nil], :index 6"
    )
    assert answer_for(tmp_path, back, "h.edn", "kv") == "inconsistent"


def test_a_client_may_continue_after_an_unanswered_operation(tmp_path: Path) -> None:
    """The unanswered operation can take effect after the client's next ones."""
    path = tmp_path / "h.edn"
    path.write_text(UNKNOWN.replace(":process 4", ":process 0"))
    for level in levels_of("kv"):
        assert check_history(str(path), "kv", level).answer in ("consistent", "inconclusive"), level


def store(count: int, clients: int, seed: int, values: int | None = None, unknown: float = 0.01) -> list[Operation]:
    """A linearizable register: each operation takes effect between its begin and its end, or later if it is
    unanswered."""
    rng = random.Random(seed)
    queue: list[tuple[float, int, str, dict[str, Any]]] = [(rng.random(), c, "next", {}) for c in range(clients)]
    heapq.heapify(queue)
    state, begun, process, moments = None, list[dict[str, Any]](), [*range(clients)], 0
    while queue:
        now, client, what, op = heapq.heappop(queue)
        moments += 1
        match what:
            case "next" if len(begun) < count:
                f = rng.choice(["read", "write", "cas"])
                new = len(begun) if values is None else rng.randrange(values)
                value = {"read": None, "write": new, "cas": (state, new)}[f]
                op = {"process": process[client], "f": f, "value": value, "begin": moments, "end": None, "done": False}
                begun.append(op)
                takes = rng.expovariate(1) + 0.01
                heapq.heappush(queue, (now + rng.random() * takes, client, "do", op))
                if rng.random() < unknown:
                    process[client] += clients
                    heapq.heappush(queue, (now + takes, client, "next", {}))
                else:
                    heapq.heappush(queue, (now + takes, client, "answer", op))
            case "do":
                op["result"] = state if op["f"] == "read" else op["value"]
                op["done"] = op["f"] != "cas" or op["value"][0] == state
                if op["done"] and op["f"] != "read":
                    state = op["value"] if op["f"] == "write" else op["value"][1]
            case "answer":
                op["end"] = moments
                heapq.heappush(queue, (now + rng.random() / 10, client, "next", {}))
    return [
        Operation(op["process"], op["f"], "x", op["value"], op["result"], op["begin"], op["end"])
        for op in begun
        if op["done"] or op["end"] is None
    ]


@pytest.mark.costly(per_commit=2)
@pytest.mark.slow
@pytest.mark.parametrize("level", ["linearizable", "sequential"])
@pytest.mark.parametrize(("clients", "values"), [(10, None), (50, None), (10, 5)])
def test_long_histories_of_many_clients(clients: int, values: int | None, level: str, steps: list[Operation]) -> None:
    operations = store(5000, clients, 1, values)
    assert check(operations, "kv", level).answer == "consistent"
    assert len(steps) <= 5 * len(operations)


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize("level", ["linearizable", "sequential", "monotonic-reads"])
def test_a_stale_read_is_reported_with_few_operations(level: str) -> None:
    operations = store(5000, 20, 2)
    late = [i for i, o in enumerate(operations) if o.f == "read" and o.is_completed]
    early = next(o for o in operations[500:] if o.f == "write" and o.is_completed)
    at = late[-200]
    mine = next(
        o for o in reversed(operations[:at]) if o.process == operations[at].process and o.f == "read" and o.is_completed
    )
    operations[at] = replace(operations[at], result=early.value)
    assert mine.result != early.value
    answer = check(operations, "kv", level)
    assert answer.answer == "inconsistent"
    assert len(answer.part) <= 24
    (fault,) = (o for o in answer.part if o.at_fault)
    assert fault.text == f"read x gives {early.value}"
    assert fault.begin == operations[at].begin


def test_a_set_that_lost_an_element() -> None:
    operations = [Operation(i % 7, "add", None, i, i, 2 * i, 2 * i + 1) for i in range(3000)]
    found = tuple(i for i in range(3000) if i != 1234)
    operations.append(Operation(1, "read", None, None, found, 6001, 6002))
    answer = check(operations, "set", "linearizable")
    assert [o.text for o in answer.part] == ["add 1234", "read gives {}"]
    invented = [*operations[:-1], Operation(1, "read", None, None, (*range(3000), 9999), 6001, 6002)]
    assert check(invented, "set", "linearizable").message == "the value that was read had not been written"
    assert (
        check(
            [*operations[:-1], Operation(1, "read", None, None, tuple(range(3000)), 6001, 6002)], "set", "linearizable"
        ).answer
        == "consistent"
    )


def test_timelines_are_fitted_or_truncated() -> None:
    shown = tuple(Answered(i, f"write {'key' * 30} {i}", 2 * i, 2 * i + 3, i == 39) for i in range(40))
    found = Consistency("h", "kv", "linearizable", "inconsistent", 40, 1, shown, message="no order")
    lines = report(found, Style(80)).splitlines()
    assert max(map(len, lines)) <= 80
    assert "16 operations that began before these are not shown" in lines[2]
    assert len(lines) == 2 + 25 + 2


def test_nothing_to_check(tmp_path: Path) -> None:
    result = CliRunner().invoke(quorate, ["history", history(tmp_path, [])], standalone_mode=False)
    assert result.return_value is Exit.NOTHING
    assert "unknown: nothing to check, because the history has no operations" in result.output
