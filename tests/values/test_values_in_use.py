"""What users see of the operations on values: faults, counterexamples, proofs, refusals and traces."""

import json
from pathlib import Path
from typing import Any

import pytest
from quorate.conform.conformance import ConformanceOptions, conform
from quorate.interpret.display import from_value, to_value
from quorate.interpret.instance import instantiate
from quorate.language import types as ty
from quorate.language.load import load_source
from quorate.native.engine import explore as compiled
from quorate.prove.instance.induction import prove_instance
from quorate.prove.options import ProofOptions
from quorate.prove.prove import prove
from quorate.search.interpreted.reference import explore
from quorate.search.options import Options
from quorate.source import Source, SpecError
from quorate.verdict import Conformance, Conforms, Status, show

from tests.edits import replaced
from tests.fuzz.case import Case, check_few
from tests.native.agreeing import both, question_of

SETTING = """
spec Setting
sort Node
enum Place = floor(n: 1..2), waiting(wish: Node?), outside
state n: 0..2 = 0
state queue: Seq[0..2, 0..2] = []
state at: Place = outside
state m: Map[0..1, Bool] = [k in 0..1 -> false]
define stays(k in 0..2): Int = if k == 0 then 0 else stays(k)
    decreases k
define drops(k in Int): Int = if k == 0 then 0 else drops(k - 2)
    decreases k
action count
    n := (n + 1) % 3
action try
    {}
instance i
    Node = 1
"""

FAULTS = {
    "queue := tail(queue)": "`tail(queue)` cannot start at position 2: the length of the sequence is 0",
    "n := head(queue)": "`queue` has no position 1: its length is 0",
    "queue := queue + [1, 2]": "`queue + [1, 2]` is longer than 2",
    "queue := [1 for k in 0..n]": "is longer than 2",
    "n := 2 / (1 - n)": "is 0, but a divisor must be positive",
    "n := at.n": "the case of `at` has no field `n`",
    "require at.wish == none": "the case of `at` has no field `wish`",
    "at := floor(n)": "outside",
    "n := stays(n)": "`stays(k)` changes the measure `k` from 1 to 1",
    "n := drops(n)": "`drops(k - 2)` changes the measure `k` from 1 to -1",
    "forall k in 0..n: m[k] := true": "`k` is 2, which is not a key",
    "pick s in subsets({k in 0..20 | true})": "has 21 elements",
}


@pytest.mark.parametrize("line", FAULTS)
def test_an_undefined_operation_is_reported_in_the_words_of_the_spec(line: str) -> None:
    case = Case(replaced(SETTING, ("{}", line)))
    assert FAULTS[line] in repr(check_few(case.spec, case.decl).violations)


@pytest.mark.slow
@pytest.mark.parametrize("line", FAULTS)
def test_native_code_finds_the_same_fault(line: str) -> None:
    case = Case(replaced(SETTING, ("{}", line)))
    interpreted, native = both(case.spec, case.decl)
    assert interpreted.runs == native.runs != ()


def test_a_recursion_that_is_too_deep_is_an_error_with_its_place() -> None:
    case = Case(replaced(SETTING, ("{}", "n := drops(100000)")))
    with pytest.raises(SpecError, match="this recursion is too deep"):
        check_few(case.spec, case.decl)


INBOX = """
spec Inbox
record Vote(round: 1..10, yes: Bool)
state inbox: Set[Vote] = {Vote(1, true), Vote(1, false)}
state seen: Set[Vote] = {}
action receive
    pick s in Set[Vote] where s subset inbox union {Vote(11, true)}
    seen := seen union s
instance i
"""


def test_a_pick_of_a_subset_tries_only_the_subsets_that_its_type_has() -> None:
    case = Case(INBOX)
    answer = explore(question_of(case.spec, case.decl, Options()), Options())
    assert (answer.states, answer.transitions, answer.found) == (4, 16, ())


@pytest.mark.slow
def test_sums_unions_and_graphs_keep_symmetry() -> None:
    case = Case(
        "spec Links\nsort Node\nenum Link = off, to(other: Node)\n"
        "state link: Map[Node, Link] = [n in Node -> off]\n"
        "define seen(n in Node) = reach m in {n} by {k in Node | link[m] == to(k)}\n"
        "action attach(s in subsets({n in Node | link[n] is off}), p in Node)\n"
        "    require (sum n in s where n in seen(p): 1) == 0\n"
        "    forall n in s: link[n] := to(p)\n"
        "instance i\n    Node = 4\n"
    )
    counts = [compiled(question_of(case.spec, case.decl, o), o).states for o in map(symmetric, (False, True))]
    assert counts == [125, 9]  # the rooted forests with four labelled nodes, and with four unlabelled ones


def symmetric(chosen: bool) -> Options:
    return Options(symmetry=chosen)


def test_the_values_of_a_union_are_shown_as_they_are_written() -> None:
    case = Case(replaced(SETTING, ("{}", "skip")))
    domains, place = instantiate(case.spec, case.decl).valuations[0].domains, ty.Record("Place")
    values = domains.values(place, case.spec.span)
    shown = [to_value(domains, place, value) for value in values]
    assert [show(each).partition("(")[0] for each in shown] == ["floor", "floor", "waiting", "waiting", "outside"]
    assert tuple(from_value(domains, place, each) for each in shown) == values


# --- proofs -----------------------------------------------------------------------------------------

PROVED = """
spec Proved
sort Node
constant N: Int
assume N > 1
enum Job = idle, run(by: Node, step: 0..N)
state queue: Seq[0..N, 0..N] = []
state clock: 0..N = 0
state job: Job = idle
state up: Map[Node, Bool] = [n in Node -> false]
state ready: Set[Node] = {}
action put
    require length(queue) < N
    queue := queue + [clock]
action take
    require queue != []
    queue := tail(queue)
action tick(to in clock..N)
    clock := to
action start(n in ready, k in 0..N)
    job := run(n, k / 2 * 2)
action wake
    pick some in subsets({n in Node | not up[n]})
    forall n in some: up[n] := true
    ready := ready union some
invariant Past
    forall x in queue: x <= clock
invariant Even
    job is run => job.step % 2 == 0 and job.by in ready
invariant Up
    forall n in Node: up[n] <=> n in ready
"""


def statuses(text: str) -> dict[str, Status]:
    spec = load_source(Source("proved.spec", text)).spec
    verdict = prove(spec, ProofOptions(timeout=10.0, explore=0.0, cache=False, jobs=1))
    return {result.name: result.status for result in verdict.properties}


@pytest.mark.slow
def test_queues_division_unions_and_subsets_are_proved_for_every_size() -> None:
    assert statuses(PROVED) == dict.fromkeys(("Past", "Even", "Up"), Status.HOLDS)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "old", "new"),
    [("Past", "[clock]", "[N]"), ("Even", "k / 2 * 2", "k / 2"), ("Up", "n in some:", "n in Node:")],
)
def test_a_mistake_in_these_operations_is_not_proved(name: str, old: str, new: str) -> None:
    assert statuses(replaced(PROVED, (old, new)))[name] is not Status.HOLDS


BANK = """
spec Bank
sort Node
state money: Map[Node, 0..4] = [n in Node -> 2]
state wire: Seq[0..1, 1..2] = []
action give(n in Node, k in 1..min(2, money[n]))
    require wire == []
    money[n] := money[n] - k
    wire := [k]
action take(n in Node, k in wire)
    money[n] := money[n] + k
    wire := tail(wire)
invariant Kept
    (sum n in Node: money[n]) + (sum k in wire: k) == 2 * size(Node)
instance i
    Node = 2
"""


@pytest.mark.slow
@pytest.mark.parametrize(("received", "kept"), [("+ k", True), ("+ 1", False)])
def test_a_sum_is_inductive_for_an_instance_if_it_is_kept(received: str, kept: bool) -> None:
    case = Case(replaced(BANK, ("+ k", received)))
    verdict = prove_instance(case.spec, case.decl, 1, 10.0)
    assert [result.status is Status.HOLDS for result in verdict.properties if result.name == "Kept"] == [kept]


# --- traces -----------------------------------------------------------------------------------------

LIFT = """
spec Lift
sort Node
enum Place = floor(n: 1..2), outside
message Go(place: Place) from Node to Node
network fifo
role Node
    durable route: Seq[0..3, Place] = []
    action plan(p in Place)
        route := route + [p]
    action tell(n in Node)
        forall p in route where p is floor: send Go(p) to n
        route := tail(route)
    on Go(m)
        route := [m.place] + route
"""
UP, DOWN = ({"case": "floor", "n": n} for n in (2, 1))


def trace(directory: Path, last: dict[str, Any], more: str = "") -> Conformance:
    sent = [{"id": i, "type": "Go", "to": "b", "fields": {"place": p}} for i, p in zip("xy", (UP, DOWN), strict=True)]
    events = [
        {"trace": 1, "nodes": {"Node": ["a", "b"]}, "ordered": True, "messages": True},
        *({"node": "a", "action": "plan", "args": {"p": place}} for place in (UP, "outside", DOWN)),
        {"node": "a", "action": "tell", "args": {"n": "b"}, "set": {"route": ["outside", DOWN]}, "sent": sent},
        {"node": "b", "action": "on Go", **last},
    ]
    (directory / "t.ndjson").write_text("".join(json.dumps(event) + "\n" for event in events))
    spec = load_source(Source("lift.spec", LIFT + more)).spec
    return conform(spec, [str(directory / "t.ndjson")], None, ConformanceOptions())


def test_a_trace_with_unions_and_many_messages_conforms(tmp_path: Path) -> None:
    assert trace(tmp_path, {"received": "x", "set": {"route": [UP]}}).answer is Conforms.YES


@pytest.mark.parametrize("last", [{"received": "y"}, {"received": "x", "set": {"route": [DOWN]}}])
def test_a_trace_with_another_order_or_field_does_not(tmp_path: Path, last: dict[str, Any]) -> None:
    assert trace(tmp_path, last).answer is Conforms.NO


def test_a_trace_of_a_spec_without_an_initial_state_is_an_error(tmp_path: Path) -> None:
    with pytest.raises(SpecError, match="no initial state"):
        trace(tmp_path, {"received": "x"}, "initially size(Node) > 2\n")
