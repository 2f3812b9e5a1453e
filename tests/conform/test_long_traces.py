"""Traces that start in the middle, or that are checked in pieces: no answer contradicts that of a full check."""

import random
from collections import Counter
from collections.abc import Iterable
from dataclasses import replace
from pathlib import Path

import pytest
from quorate.conform.read.events import TraceFiles
from quorate.report.text.conform import answer_sentence, report
from quorate.report.text.style import Style
from quorate.source import SpecError
from quorate.verdict import Conforms

from bench import runs
from models.plan import Features, planned
from models.protocols import PROTOCOLS
from models.simulator import simulate
from tests.conform.checking import HEAD, Json, apart, check, journal, raft, raft_log, share, store, write
from tests.conform.random_traces import observed

YES, NO, UNKNOWN = Conforms.YES, Conforms.NO, Conforms.UNKNOWN
FAR = 10**12
STATE = {"last": FAR, f"log[{FAR}]": f"v{FAR}"}
MIDDLE = {**HEAD, "base": {"Index": FAR}, "start": {"a": STATE, "b": {"last": FAR - 1}}}
TICK = {"node": "a", "action": "tick"}


@pytest.fixture
def in_pieces(monkeypatch: pytest.MonkeyPatch) -> None:
    """Check short traces in pieces, too."""
    monkeypatch.setattr(TraceFiles, "is_longer", lambda *_: True)


# --- the first state ------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("events", "expected"),
    [
        ([{**write(FAR + 1), "seq": 77}, share(FAR), store(FAR)], YES),
        ([write(FAR + 2)], NO),
        ([{**write(FAR + 2), "seq": 77}], NO),
        ([share(FAR, "other")], NO),
        ([share(FAR + 1)], NO),
        ([share(FAR - 1)], UNKNOWN),
        ([store(FAR)], UNKNOWN),
    ],
)
def test_a_trace_can_start_in_the_middle(events: list[Json], expected: Conforms, tmp_path: Path) -> None:
    answer = check(tmp_path, journal(), [MIDDLE, *events])
    assert answer.answer is expected
    assert expected is UNKNOWN or "from the given state" in answer_sentence(answer)


def test_only_the_first_restart_with_a_base_gives_the_state(tmp_path: Path) -> None:
    restart = {"node": "a", "action": "restart", "base": {"Index": FAR}, "set": STATE}
    assert check(tmp_path, journal(), [HEAD, restart, restart, write(FAR + 1)]).answer is YES
    assert check(tmp_path, journal(), [HEAD, restart, write(FAR + 1), restart]).answer is NO


def test_a_message_from_before_the_start_is_listed_or_counted_as_unchecked(tmp_path: Path) -> None:
    events = [store(FAR), write(FAR + 1), share(FAR + 1), store(FAR + 1)]
    assert "3 of 4 events are steps" in answer_sentence(check(tmp_path, journal(), [MIDDLE, *events]))
    assert check(tmp_path, journal(), [{**MIDDLE, "in_transit": []}, *events]).answer is NO
    for value, expected in (("", YES), ("other", NO)):
        head = {**MIDDLE, "in_transit": [{**share(FAR, value)["sent"][0], "from": "a"}]}
        answer = check(tmp_path, journal(), *apart([head, *events]))
        assert answer.answer is expected and not answer.assumed


@pytest.mark.parametrize(
    ("members", "code"),
    [
        ({"base": {"Index": 3}}, "Q1001"),
        ({"start": {"a": 3}}, "Q1001"),
        ({"start": {"c": {}}}, "Q1002"),
        ({"start": {}, "base": {"Node": 3}}, "Q1002"),
        ({"start": {}, "base": {"Index": "x"}}, "Q1003"),
        ({"start": {}, "in_transit": [{"type": "Copy"}]}, "Q1003"),
    ],
)
def test_an_invalid_start_is_refused(members: Json, code: str, tmp_path: Path) -> None:
    with pytest.raises(SpecError) as error:
        check(tmp_path, journal(), [HEAD | members, TICK])
    assert error.value.diagnostics[0].code == code


# --- folded orders --------------------------------------------------------------------------------


def probe(condition: str) -> str:
    return f"\n    action probe(v in Value)\n        require {condition}\n"


PROBE = {"node": "a", "action": "probe", "args": {"v": "v20"}}


@pytest.mark.parametrize(
    ("condition", "true"),
    [
        ("forall i in Index: log[i] != v", False),
        ("exists i in Index: log[i] == v", True),
        ("forall i in Index where log[i] != none: (the log[i]) not in {v}", False),
        ("v not in {the log[i] for i in Index where log[i] != none}", False),
        ("forall i in Index: zero < i <= last => log[i] != none", True),
        ("size({i in Index | log[i] != none}) < 60", False),
    ],
)
def test_folding_does_not_change_a_condition(condition: str, true: bool, in_pieces: None, tmp_path: Path) -> None:
    answer = check(tmp_path, journal(probe(condition)), [HEAD, *map(write, range(1, 61)), PROBE], window=1200)
    assert answer.answer is (YES if true else NO)


def test_an_order_is_not_folded_if_a_step_compares_pairs(tmp_path: Path) -> None:
    spec = journal(probe("exists i, j in Index: i < j and log[i] == log[j]"))
    with pytest.raises(SpecError, match="too large for Index") as error:
        check(tmp_path, spec, [MIDDLE, PROBE])
    assert "ranges over pairs" in str(error.value.diagnostics[0].hint)


# --- pieces ---------------------------------------------------------------------------------------


def test_an_entry_is_compared_until_it_leaves_the_window(tmp_path: Path) -> None:
    events = [HEAD, *map(write, range(1, 121)), share(40), share(41, "other"), share(3)]
    answer = check(tmp_path, journal(), events, window=100, all_deviations=True)
    assert [(each.first.line, bool(each.doubt)) for each in answer.deviations] == [(123, False), (124, True)]


@pytest.mark.parametrize("network", ["lossy, duplicating, reordering", "lossy, reordering"])
def test_a_message_is_compared_until_it_leaves_the_window(network: str, in_pieces: None, tmp_path: Path) -> None:
    for wait, value, expected in ((3, "", YES), (3, "other", NO), (12, "", UNKNOWN)):
        events = [HEAD, TICK, TICK, write(1), share(1), *[TICK] * wait, store(1, value)]
        assert check(tmp_path, journal("", network), events, window=10).answer is expected


def test_a_choice_in_an_earlier_piece_is_not_a_deviation(in_pieces: None, tmp_path: Path) -> None:
    head, unnamed = {**HEAD, "complete": []}, {"node": "a", "action": "write"}
    assert check(tmp_path, journal(), [head, unnamed, share(1)], window=20).answer is YES
    assert check(tmp_path, journal(), [head, unnamed, TICK, TICK, share(1)], window=20).answer is UNKNOWN


def test_a_report_has_the_numbers_of_the_trace(in_pieces: None, tmp_path: Path) -> None:
    lines = raft_log(140)
    at = max(i for i, line in enumerate(lines) if line.get("action") == "advance_commit")
    n = lines[at]["args"]["n"]
    lines[at]["set"]["commit"] = n - 1
    answer = check(tmp_path, raft(), *apart(lines), window=1000)
    assert answer.answer is NO and f"commit would be {n}; the trace has {n - 1}" in report(answer, Style())


def compared(seeds: Iterable[int], directory: Path) -> Counter[Conforms]:
    """Compare the answers for random traces in pieces with all behaviours of their specs."""
    answers = Counter[Conforms]()
    for seed in seeds:
        trace = observed(random.Random(seed))
        if (expected := trace.expected()) is not None:
            found = trace.found(directory, window=20 * (1 + seed % 3), all_deviations=True).answer
            assert found in (UNKNOWN, YES if expected[0] else NO), seed
            answers[found] += 1
    return answers


@pytest.mark.costly
@pytest.mark.slow
def test_random_traces_in_pieces(in_pieces: None, tmp_path: Path) -> None:
    answers = compared(range(150), tmp_path)
    assert answers[YES] >= 50 and answers[NO] >= 3


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize("features", [Features(snapshots=True), Features(membership=True)], ids=str)
def test_simulated_runs_conform_in_pieces(features: Features, in_pieces: None, tmp_path: Path) -> None:
    plan = replace(planned("raft", 3, 3, features), operations=25, end=1e6)
    lines = simulate(plan, PROTOCOLS["raft"], record=True).trace
    answer = check(tmp_path, runs.spec(lines[0]["spec"]), *apart(lines), window=3000)
    assert answer.answer is YES and answer.events > 600
    assert all(note.startswith("invariants not tested") for note in answer.notes)
