"""Unbounded types: the uses that are refused, the errors that lead to them, and their bound outside of instances."""

from pathlib import Path

import pytest
from quorate.conform.conformance import conform
from quorate.interpret.instance import instantiate, selected_instances
from quorate.interpret.metered import instantiate_metered
from quorate.interpret.watching import Watcher
from quorate.language import ir
from quorate.language.load import load_source
from quorate.prove.instance.induction import prove_instance
from quorate.refute.growing import ShortSearches
from quorate.search.check import check
from quorate.search.options import Options
from quorate.source import Source, SpecError
from quorate.support.work import Meter

COUNTER = "spec Counter\ntype Count = 0..\nstate n: Count = 0\naction add(x in Count)\n    n := n + x\n"
PORT = "type Port = 50..\nstate port: Port = any"


def loaded(more: str = "") -> ir.Spec:
    return load_source(Source("counter.spec", f"{COUNTER}{more}\n")).spec


@pytest.mark.parametrize(
    "text",
    [
        "invariant P\n    exists x in Count: forall y in Count: y <= x",
        "invariant P\n    forall x in Count: exists y in Count: y > x",
        "invariant P\n    (forall x in Count: x <= n) => n > 9",
        "define top = forall x in Count: x <= n\ninvariant P\n    top or not top",
        "invariant P\n    size({x in Count | x > n}) > 0",
        "invariant P\n    (sum x in Count: x) >= n",
        "invariant P\n    (max x in Count by x) >= n",
        "reachable P\n    forall x in Count: x <= n",
        "assume forall x in Count: x < 5",
        "record R(f: Count)\naction a\n    require exists r in R: r.f > n",
        "action a(x in Count, y in n+1..x)\n    n := y",
        "action a\n    if n > 0\n        pick x in Count\n        n := x\n    require n > 9",
        "fair add\nliveness L\n    eventually n > 9",
        "state m: Map[Count, Bool] = []",
    ],
)
def test_nothing_can_depend_on_the_bound(text: str) -> None:
    with pytest.raises(SpecError) as raised:
        loaded(text)
    assert {each.code for each in raised.value.diagnostics} == {"Q0323"}


@pytest.mark.parametrize(
    ("text", "hint"),
    [
        ("state m: 1.. = 1", "type Count = 1.."),
        ("state m: 5.. = 5", "Count <= 8"),
        ("state m: Int = 0", "type Count = 0.."),
        ("state m: Nat = 0", "type Nat = 0.."),
        ("state m: Seq[Bool] = []", "Seq[Length, Bool]"),
        ("state m: 0..size(Count) = 0", "a sort"),
        ("instance i\n    Count = 4", "Count <= 4"),
    ],
)
def test_other_spellings_get_a_fix(text: str, hint: str) -> None:
    with pytest.raises(SpecError) as raised:
        loaded(text)
    assert hint in (raised.value.diagnostics[0].hint or "")


def test_a_bound_can_be_set_from_outside() -> None:
    spec = loaded("instance i\n    Count <= 1")
    (decl,) = selected_instances(spec, [], {"Count": "4"})
    assert dict(check(spec, decl, Options()).census.bounds) == {"Count <= 4": 4}


@pytest.mark.parametrize("given", [{}, {"Port": "49"}])
def test_a_missing_or_small_bound_gets_a_fix_above_the_least_value(given: dict[str, str]) -> None:
    spec = loaded(f"{PORT}\ninstance i\n    Count <= 1")
    with pytest.raises(SpecError) as raised:
        instantiate(spec, spec.instances[0], given)
    assert "`Port <= 53`" in (raised.value.diagnostics[0].hint or "")


def test_a_made_up_bound_is_above_the_least_value() -> None:
    spec = loaded(PORT)
    (decl,) = ShortSearches(spec, seed=1).usable_instances([])
    assert dict(instantiate(spec, decl).sizes) == {"Count": "3", "Port": "53"}


def test_a_verdict_names_each_bound_once() -> None:
    spec = loaded(f"{PORT}\ninvariant Low\n    port <= 51\ninstance i\n    Count <= 1\n    Port <= 51")
    searched, proved = check(spec, spec.instances[0], Options()), prove_instance(spec, spec.instances[0], 1, 10)
    assert [note.split(";")[0] for note in searched.notes] == ["only within the limit Port <= 51"]
    assert "Count <= 1" in proved.notes[0] and "Port <= 51" in proved.notes[1]


def test_a_watch_follows_a_ghost_beyond_the_bound() -> None:
    text = """spec Watched
type Count = 0..
state k: 0..3 = 0
ghost ticks: Count = 0
ghost log: Seq[Count, Bool] = []
action tick
    k := min(k + 1, 3)
after tick
    ticks := ticks + 1
    log := append(log, true)
fair tick
liveness Back
    always eventually k == 0
instance i
    Count <= 1
"""
    spec = load_source(Source("watched.spec", text)).spec
    (violation,) = (
        Watcher(spec, ["ticks + length(log)"]).annotate_verdict(check(spec, spec.instances[0], Options())).violations
    )
    assert violation.trace is not None and violation.trace.watched[0].values[:4] == (0, 2, 4, 6)


@pytest.mark.parametrize(("first", "operator"), [("n + 2", "*"), ("append(q, true)", "+")])
def test_a_value_that_explodes_is_an_error(first: str, operator: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("quorate.interpret.operations.partial_operations._MAX_ITEMS", 1000)
    lets = "".join(f"    let x{i + 1} = x{i} {operator} x{i}\n" for i in range(40))
    action = f"action a\n    let x0 = {first}\n{lets}    require x40 != x0"
    spec = loaded(f"state q: Seq[Count, Bool] = []\n{action}\ninstance i\n    Count <= 1")
    with pytest.raises(SpecError, match="is too large"):
        check(spec, spec.instances[0], Options())


def test_an_initial_sequence_must_fit() -> None:
    spec = loaded("state q: Seq[Count, Bool] = [true, true]\ninstance i\n    Count <= 1")
    with pytest.raises(SpecError, match="length or number 2"):
        check(spec, spec.instances[0], Options())


def test_a_trace_has_no_bound(tmp_path: Path) -> None:
    trace = tmp_path / "trace.ndjson"
    trace.write_text('{"action": "add", "args": {"x": 9000000000}, "set": {"n": 9000000000}}\n')
    assert conform(loaded("instance i\n    Count <= 1"), [str(trace)]).accepted == 1


def test_the_bound_is_tested_on_an_initial_map_in_linear_time():
    text = "constant N: Int\nstate seen: Map[0..500, Count] = [k in 0..500 -> if k == 7 then N else 0]\ninstance i\n"
    fitting, exceeding = (loaded(f"{text}    N = {n}\n    Count <= 500") for n in (500, 501))
    assert len(instantiate_metered(fitting, fitting.instances[0], {}, Meter(20_000), 1).valuations) == 1
    with pytest.raises(SpecError, match="too small"):
        instantiate(exceeding, exceeding.instances[0])
