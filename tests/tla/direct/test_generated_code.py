"""Generated code does what the evaluator does, takes over during a long search, and is tested by the sample."""

import math
import os
import subprocess
from dataclasses import replace
from unittest.mock import patch

import pytest
from quorate.hunt.rounds import Hunt
from quorate.native.build import SOURCES, Compilation, find_compiler
from quorate.native.disk.storage import Storage
from quorate.search.options import Options
from quorate.support import processes
from quorate.support.budget import Budget
from quorate.support.store import Store
from quorate.tla.direct.check import DirectCheck
from quorate.tla.direct.compiler import entries
from quorate.tla.direct.disk import flat
from quorate.tla.direct.encoding.image import NO_OMISSIONS, Evaluator
from quorate.tla.direct.evaluator import acceleration
from quorate.tla.direct.evaluator.acceleration import HEADER, CompileMode, estimate_share_left, is_worth_compiling
from quorate.tla.direct.model.graph import Graph
from quorate.tla.direct.walks import hunting
from quorate.tla.errors import Difference
from quorate.tla.request import Request

from tests.catalogue import THOROUGH
from tests.edits import replaced
from tests.tla.direct.partial_code import omit_at_random
from tests.tla.importing import direct_verdict_of, models, result_of, written

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

MAILBOXES = r"""CONSTANT Node, None
VARIABLES box, sent, last
Init == box = [n \in Node |-> <<>>] /\ sent = {} /\ last = None
Send(n, k) == /\ Len(box[n]) < 2 /\ \A m \in sent : m.to = n => m.kind # k
              /\ box' = [box EXCEPT ![n] = Append(@, k)] /\ sent' = sent \cup {[to |-> n, kind |-> k]}
              /\ UNCHANGED last
Read(n) == /\ box[n] # <<>> /\ box' = [box EXCEPT ![n] = Tail(@)] /\ last' \in {n, None}
           /\ IF Head(box[n]) \in {"ask", "tell"} THEN sent' = {m \in sent : m.to # n \/ m.kind # Head(box[n])}
              ELSE UNCHANGED sent
Next == \E n \in Node : Read(n) \/ \E k \in {"ask", "tell"} : Send(n, k)
Inv == /\ \A n \in Node : {m.kind : m \in {x \in sent : x.to = n}} = {box[n][i] : i \in DOMAIN box[n]}
       /\ Cardinality(sent) \in 0..4 /\ ENABLED Next
-- CONSTANT Node = {a, b} None = None INVARIANT Inv
"""
MAILBOX_STATES = str(5 * 5 * 3)

_XY = "VARIABLES x, y\nInit == x = 0 /\\ y = 0\n"
_COUNT = "x' = (x + 1) % 3"
_COMPOSED = _XY + f"A == {_COUNT} /\\ UNCHANGED y\nB(i) == x' = x /\\ y' = (y + i) % 4\n"
_LATE_CHOICE = "A \\cdot ((x' = 1 \\/ x' = 2) /\\ x' > 1 /\\ y' = y)"
_CASES = {
    "clash": _XY + f'Next == {_COUNT} /\\ y\' = IF <<x, x>> = <<1, "a">> \\/ x \\in {{"b"}} \\cap {{}} THEN 1 ELSE 0',
    "clash_of_kept_values": _XY + f"Next == {_COUNT} /\\ (y' = \"a\" \\/ y' = 0) /\\ UNCHANGED y",
    "number_among_strings": _XY + f'Next == {_COUNT} /\\ y\' = (x \\in {{"a", "b"}})',
    "typed_model_values": "CONSTANT A, B\nVARIABLE x\nInit == x = A\nNext == x # B /\\ x' = B\n"
    "-- CONSTANT A = a_1 B = b_1",
    "missing_key": _XY + f"Next == {_COUNT} /\\ y' = [[a |-> x] EXCEPT ![x] = 1 \\div 0].a",
    "tie": _XY + f"Next == {_COUNT} /\\ y' = Len(CHOOSE s \\in {{ToString(x + 5), ToString(10 * x)}} : TRUE)",
    "error_before_a_tie": _XY
    + "Next == x' = x /\\ y' = (x = 0) + Len(CHOOSE s \\in {ToString(x + 5), ToString(10 * x)} : TRUE)",
    "large_numbers": _XY + "Next == x < 3 /\\ x' = x + 1 /\\ y' = y + 1000000000 - x /\\ y' > y /\\ y' \\in 0..y'",
    "settled_choice": _XY
    + f"Next == {_COUNT} /\\ y' = 0 /\\ (y' = 1 \\/ ((x' >= 0 \\/ x' \\div 0 = 1) /\\ x' # 2) \\/ x' = 2)",
    "all_branches_of_a_guard": _XY + f"Next == (x < 2 \\/ x = 2 \\/ 1 \\div (2 - x) = 0) /\\ {_COUNT} /\\ y' = y",
    "forgotten_variable": _XY + f"Next == {_COUNT} /\\ (x < 2 => y' = y)",
    "action_without_a_rule": _XY
    + f"A == {_COUNT} /\\ \\A i \\in 1..2 : y' = x\nB == x' = y /\\ y' = x\nNext == A \\/ B",
    "statement_without_a_rule_between_names": _XY
    + "A(i) == \\E j \\in 1..2 : \\A k \\in {i, j} : x' = (x + i + j) % 5\n"
    "Next == \\E i \\in 1..2 : A(i) /\\ \\E k \\in {i, 3} : y' = (y + k) % 4",
    "composition": _COMPOSED + "Next == A \\/ \\E i \\in 1..2 : y < 3 /\\ (B(i) \\/ (A \\cdot B(i)))",
    "composition_after_an_assignment": _COMPOSED + "Next == A \\/ (y' = (y + 1) % 4 /\\ (A \\cdot B(1)))",
    "composition_as_a_test": _COMPOSED + "Next == (A \\/ B(2)) /\\ (x' = 1 \\/ y' # y \\/ (A \\cdot A))",
    "composition_as_a_test_at_the_root": _COMPOSED + "Next == (A \\/ B(1)) /\\ ~(A \\cdot B(1))",
    "composition_as_a_condition": _COMPOSED + f"Next == IF {_LATE_CHOICE} THEN A ELSE B(1)",
    "composition_within_enabled": _COMPOSED + f"Next == (A \\/ B(2)) /\\ (x' = x \\/ ~ENABLED ~({_LATE_CHOICE}))",
    "composition_without_a_variable": _COMPOSED + f"Next == A \\/ (x = 2 /\\ (({_COUNT}) \\cdot A))",
    "enabled_composition": _COMPOSED
    + "Next == A \\/ B(1)\nInv == ENABLED (Next \\cdot (y = 0 /\\ A))\n-- INVARIANT Inv",
    "fairness_without_a_variable": _XY
    + f"Spec == Init /\\ [][{_COUNT} /\\ y' = y]_<<x, y>> /\\ WF_<<x, y>>({_COUNT})\nP == <>(x = 2)\n"
    "-- SPECIFICATION Spec PROPERTY P",
}
_ENDLESS = r"""VARIABLES x, f
Init == x = 0 /\ f = [i \in 1..3 |-> 0]
Next == \E i \in 1..3 : x' = x + 1 /\ f' = [f EXCEPT ![i] = @ + 1]
Inv == \A i \in 1..3 : f[i] <= x /\ \A a, b \in 1..9 : a + b + x > f[i]
-- INVARIANT Inv
"""
_RARE = replaced(
    _ENDLESS,
    (
        "Next ==",
        "Rare == x < 0 /\\ \\E i, j \\in 1..3 : x' = f[i] * f[j] /\\ f' = [k \\in 1..3 |-> f[k] + i - j]\n"
        "Next == Rare \\/",
    ),
)
_CYCLE = r"""VARIABLE x
Spec == x = 0 /\ [][x' = (x + 1) % 3 \/ (x = 2 /\ x' = 1)]_x /\ WF_x(x' = (x + 1) % 3)
P == []<>(x = 2)
-- SPECIFICATION Spec PROPERTY P
"""


@pytest.fixture
def at_once(monkeypatch):
    monkeypatch.setattr(acceleration, "COMPILE_MODE", CompileMode.AT_ONCE)


@pytest.fixture
def soon(monkeypatch):
    """Each search is long enough, and no code is known."""
    monkeypatch.setattr(acceleration, "is_worth_compiling", lambda *_: True)
    monkeypatch.setattr(acceleration, "_libraries", {})
    monkeypatch.setattr(acceleration, "_cached_library", lambda _: None)


def edit_sources(monkeypatch, edit):
    write = entries.write_source
    monkeypatch.setattr(acceleration, "_libraries", {})
    monkeypatch.setattr(entries, "write_source", lambda *arguments: edit(write(*arguments)))


def verdict_until(directory, is_enough, threads=1, text=_ENDLESS):
    """The verdict of an endless search that is interrupted at the second report for which `is_enough()`."""
    reports = []

    def progress(_):
        reports.append(bool(is_enough()))
        if sum(reports) == 2:
            raise KeyboardInterrupt

    return DirectCheck(Request(written(directory, text))).check(Options(threads=threads), progress)


def verdict_after_swap(directory, threads=1):
    with patch.object(Evaluator, "install", autospec=True, side_effect=Evaluator.install) as install:
        return verdict_until(directory, lambda: install.called, threads)


@pytest.mark.costly(per_commit=5)
@pytest.mark.parametrize("name", _CASES)
def test_it_has_the_verdict_and_the_warnings_of_the_evaluator(name, tmp_path, monkeypatch):
    def outcome(timing):
        monkeypatch.setattr(acceleration, "COMPILE_MODE", timing)
        check = DirectCheck(Request(written(tmp_path, _CASES[name])))
        return replace(check.check(Options(threads=1)), seconds=0), [each.message for each in check.warnings]

    expected = outcome(CompileMode.NEVER)
    assert outcome(CompileMode.AT_ONCE) == expected
    omit_at_random(monkeypatch, name)
    assert outcome(CompileMode.AT_ONCE) == expected


@pytest.mark.usefixtures("at_once")
def test_only_a_composition_is_left_to_the_evaluator(tmp_path, monkeypatch):
    sources = []
    edit_sources(monkeypatch, lambda source: sources.append(source) or source)
    assert result_of(direct_verdict_of(written(tmp_path, _CASES["composition"]))) == "12"
    assert (sources[0].count("rest->resume("), sources[0].count("services->execute(")) == (2, 1)


@pytest.mark.parametrize("seed", range(12 if THOROUGH else 2))
def test_partial_code_reaches_the_same_states(seed, tmp_path, monkeypatch):
    omit_at_random(monkeypatch, seed)
    assert result_of(direct_verdict_of(written(tmp_path, MAILBOXES))) == MAILBOX_STATES


@pytest.mark.usefixtures("at_once")
def test_each_construct_has_its_result(tmp_path):
    for model in [*models(), *models("direct/constructs.txt")][:: 1 if THOROUGH else 20]:
        assert result_of(direct_verdict_of(written(tmp_path, model.text))) == model.result, model.name


@pytest.mark.usefixtures("at_once")
def test_it_compiles_without_warnings(tmp_path, monkeypatch):
    sources = []
    edit_sources(monkeypatch, lambda source: sources.append(source) or source)
    assert result_of(direct_verdict_of(written(tmp_path, MAILBOXES))) == MAILBOX_STATES
    flags = ["-std=gnu11", "-fsyntax-only", "-Wall", "-Wextra", "-Werror", f"-I{SOURCES}", "-include", HEADER]
    ran = subprocess.run(
        [*find_compiler().command, *flags, "-xc", "-"], input=sources[0], capture_output=True, text=True
    )
    assert (ran.returncode, ran.stderr) == (0, "")


@pytest.mark.usefixtures("at_once")
@pytest.mark.parametrize("faulty", [0, -1], ids=["safety", "liveness"])
def test_the_sample_finds_a_step_that_it_lacks(faulty, tmp_path, monkeypatch):
    """All states are still reached."""
    path, sources = written(tmp_path, _CYCLE), []
    edit_sources(monkeypatch, lambda source: sources.append(source) or source)
    assert result_of(direct_verdict_of(path)) == "3"
    right = sources[faulty]
    before, step, after = right.rpartition("rest->resume(m, rest);")
    edit_sources(monkeypatch, lambda source: before + after if source == right else source)
    with pytest.raises(Difference, match="generated code has other steps"):
        direct_verdict_of(path)
    assert step


@pytest.mark.usefixtures("at_once")
def test_a_limit_ends_a_long_loop(tmp_path):
    text = _XY + "Next == x' = x /\\ y' = y /\\ \\A a, b, c, d, e \\in 1..1000 : a + b + c + d + e + x > 0"
    path = written(tmp_path, text)
    direct_verdict_of(path, Options(threads=1, depth=0))  # it compiles
    assert direct_verdict_of(path, Options(threads=1, budget=Budget(seconds=0.3))).cut == "time"


def test_a_hunt_takes_the_same_walks_also_with_an_emptied_heap(tmp_path, monkeypatch):
    def census(timing):
        monkeypatch.setattr(acceleration, "COMPILE_MODE", timing)
        return DirectCheck(Request(written(tmp_path, MAILBOXES))).hunt(Hunt(3, 4, 500), Options(threads=1)).census

    plain = census(CompileMode.NEVER)
    monkeypatch.setattr(hunting, "HEAP_BYTES", 0)
    with patch.object(Evaluator, "install", autospec=True, side_effect=Evaluator.install) as install:
        assert census(CompileMode.AT_ONCE) == plain
    assert install.call_count > 2


@pytest.mark.usefixtures("at_once")
def test_a_search_on_disk_keeps_it_when_the_heap_is_emptied(tmp_path, monkeypatch):
    run, used = flat.FlatEvaluator.run, []

    def run_and_empty(self, task):
        used.append(self._evaluator.has_generated_code)
        result = run(self, task)
        self._is_loaded = False
        return result

    monkeypatch.setattr(flat.FlatEvaluator, "run", run_and_empty)
    check = DirectCheck(Request(written(tmp_path, MAILBOXES)))
    storage = Storage(tmp_path / "states", resume=True, interval=0.0)
    check.check(Options(threads=1, depth=2), storage=storage)  # a resumed search is on disk
    assert result_of(check.check(Options(threads=1), storage=storage)) == MAILBOX_STATES
    assert len(used) > 2 and all(used)


@pytest.mark.usefixtures("soon")
def test_it_takes_over_in_a_running_search(tmp_path):
    verdict = verdict_after_swap(tmp_path, threads=2)
    assert (verdict.cut, verdict.violations) == ("interrupted", ())


def test_code_of_an_earlier_command_takes_over_although_compiling_would_not_pay(tmp_path, monkeypatch):
    monkeypatch.setattr(acceleration, "is_worth_compiling", lambda *_: True)
    monkeypatch.setattr(acceleration, "_libraries", {})
    verdict_after_swap(tmp_path)
    monkeypatch.setattr(acceleration, "is_worth_compiling", lambda *_: False)
    monkeypatch.setattr(acceleration, "_libraries", {})
    assert verdict_after_swap(tmp_path).cut == "interrupted"


def test_rare_actions_are_compiled_later_and_then_replace_the_cached_code(tmp_path, monkeypatch):
    def code_after(is_enough):
        monkeypatch.setattr(acceleration, "_libraries", {})
        verdict = verdict_until(tmp_path, lambda: any(map(is_enough, [*acceleration._libraries.values()])), text=_RARE)
        assert (verdict.cut, verdict.violations) == ("interrupted", ())
        ((key, _),) = acceleration._libraries.items()
        return acceleration._cached_library(key)

    monkeypatch.setattr(acceleration, "cache_store", lambda: Store(tmp_path / "cache"))
    monkeypatch.setattr(acceleration, "is_worth_compiling", lambda *_: True)
    monkeypatch.setattr(acceleration, "_SPARE_SHARE", -math.inf)
    assert len(code_after(bool).omissions.nodes) > 10
    monkeypatch.setattr(acceleration, "_SPARE_SHARE", math.inf)
    assert code_after(lambda code: code.omissions == NO_OMISSIONS).omissions == NO_OMISSIONS


@pytest.mark.usefixtures("soon")
def test_a_compiler_that_fails_leaves_the_evaluator_at_work(tmp_path, monkeypatch):
    edit_sources(monkeypatch, lambda source: replaced(source, ("const Entry", "no Entry")))
    direct_verdict_of(written(tmp_path, _ENDLESS), Options(threads=1, depth=0))  # it compiles the evaluator
    with patch.object(Compilation, "close", autospec=True, side_effect=Compilation.close) as close:
        verdict = verdict_until(tmp_path, lambda: close.called)
    assert (verdict.cut, verdict.violations, acceleration._libraries) == ("interrupted", (), {})


@pytest.mark.usefixtures("soon")
def test_the_compiler_ends_with_the_search(tmp_path, monkeypatch):
    os.mkfifo(tmp_path / "silent.h")
    edit_sources(monkeypatch, lambda _: f'#include "{tmp_path}/silent.h"\n')
    others = {*processes.running_pids()}
    assert verdict_until(tmp_path, lambda: {*processes.running_pids()} - others).cut == "interrupted"
    assert {*processes.running_pids()} <= others


@pytest.mark.parametrize(
    ("compiler_seconds", "seconds", "share_left", "is_due"),
    [
        (0.1, 1.5, 1, False),
        (0.7, 2, 1, True),
        (7, 3, 1, False),
        (7, 20, 1, True),
        (0.7, 3, 0.1, False),
        (0.7, 0.7, 8, True),
        (0.1, 0.4, 8, False),
    ],
)
def test_only_a_search_that_repays_it_is_compiled(compiler_seconds, seconds, share_left, is_due):
    assert is_worth_compiling(compiler_seconds, seconds, share_left) is is_due


@pytest.mark.parametrize(
    ("waiting", "most_waiting", "levels_left", "share"),
    [(0, 0, None, 1), (10, 10, None, 1), (10, 40, None, 0.25), (1000, 1000, None, 7), (3000, 3000, 1, 1), (9, 9, 0, 0)],
    ids=["no queue", "narrow", "shrinking", "growing", "last level", "at the limit"],
)
def test_the_queue_predicts_the_rest_of_a_search(waiting, most_waiting, levels_left, share):
    assert estimate_share_left(1000, waiting, most_waiting, levels_left) == share


def test_the_order_of_a_set_in_python_does_not_change_the_program():
    first, second = frozenset([0, 8]), frozenset([8, 0])
    assert [*first] != [*second]
    assert len({(*(part.detail for part in Graph().literal(each).parts),) for each in (first, second)}) == 1


@pytest.mark.usefixtures("at_once")
def test_a_chain_of_shared_definitions_keeps_its_memos(tmp_path):
    levels = "".join(f"A{i + 1} == (A{i} + B{i} + 1) % 7\nB{i + 1} == (A{i} - B{i} + 1) % 5\n" for i in range(90))
    text = f"VARIABLE x\nA0 == x\nB0 == x + 1\n{levels}Init == x = 0\nNext == x' = (x + 1) % 4\nInv == A90 < 7\n"
    options = Options(threads=1, budget=Budget(seconds=120))
    assert result_of(direct_verdict_of(written(tmp_path, text + "-- INVARIANT Inv"), options)) == "4"


def test_it_leaves_the_frames_of_a_recursion_to_the_evaluator(tmp_path, monkeypatch):
    text = """VARIABLE x
RECURSIVE Depth(_)
Depth(n) == IF n = 0 THEN x ELSE 1 + Depth(n - 1)
Init == x = 0
Next == x' = 1 - x
Inv == Depth(110000 + x) > 0
-- INVARIANT Inv"""
    monkeypatch.setattr(acceleration, "COMPILE_MODE", CompileMode.AT_ONCE)
    assert result_of(direct_verdict_of(written(tmp_path, text))) == "2"
