"""`initially`, initial messages, and `any` inside of initial values."""

from pathlib import Path
from random import Random
from textwrap import dedent

import pytest
from quorate.check.engines import engine
from quorate.interpret.initial.steps import Tries
from quorate.verdict import Conforms, Status

from tests.conform.checking import check
from tests.prove.proving import verdict as proof_of
from tests.search.exploring import codes_of, interpreter_of, result, spec_of, verdict_of

HEAD = """
sort Node
record Pair(a: 0..2, b: Bool)
enum Place = floor(level: 1..3), outside
"""
INSTANCE = "\ninstance i\n    Node = 3\n    allow deadlock\n"


def initial(text: str) -> list[tuple]:
    return [state[:-1] for state in interpreter_of(HEAD + dedent(text) + INSTANCE).initial()]


@pytest.mark.parametrize(
    ("type_", "formula", "count"),
    [
        ("Map[0..40, 0..9]", "forall i in 0..40: x[i] == 7", 1),
        ("Map[0..40, 0..9]", "forall i in 0..40: if i < 2 then x[i] in {1, 2, 77} else x[i] == x[0]", 4),
        ("Map[0..40, Bool]", "forall i in 0..40: not x[i]", 1),
        ("Set[0..50]", "x subset {1, 2, 3}", 8),
        ("Set[0..50]", "x == {} or x == {1} or {1} == x", 2),
        ("Set[0..50]", "exists i in 0..4: x == {i, 50}", 5),
        ("Seq[0..30, Node]", "x == [] or exists n in Node: x == [n, n]", 4),
        ("Map[Node, Seq[0..30, Node]]", "exists n in Node: forall m in Node: x[m] == [n, m]", 3),
        ("Map[Node, Set[0..50]]", "forall n in Node: size(x[n]) < 2 and x[n] subset {4, 5}", 27),
    ],
)
def test_types_that_are_too_large_to_enumerate_are_solved(type_: str, formula: str, count: int) -> None:
    found = initial(f"state x: {type_} = any\ninitially {formula}")
    assert len(found) == len(set(found)) == count


@pytest.mark.parametrize(
    ("type_", "value", "count"),
    [
        ("Pair", "Pair(any, true)", 3),
        ("Map[Node, Pair]", "[n in Node -> Pair(1, any)]", 8),
        ("Map[0..2, 0..4]", "[i in 0..2 -> if i == 1 then any else i]", 5),
        ("Place", "floor(any)", 3),
    ],
)
def test_any_leaves_a_part_of_a_value_open(type_: str, value: str, count: int) -> None:
    assert len(initial(f"state x: {type_} = {value}")) == count


def test_a_solution_is_a_value_of_its_type() -> None:
    found = initial("state x: 0..2 = any\nstate y: 0..2 = any\ninitially y == x + 1")
    assert found == [(0, 1), (1, 2)]


def test_an_earlier_line_protects_a_later_one() -> None:
    text = "state x: 0..2? = any\ninitially\n    {}\n    the x > 1"
    assert initial(text.format("x != none")) == [(2,)]
    assert codes_of(text.format("true") + "\ninstance i") == ["Q0601"]


def test_a_crash_chooses_the_open_parts_again() -> None:
    text = "role Node\n    volatile p: Pair = Pair(any, true)\ninitially forall n in Node: n.p.a == 0"
    assert verdict_of(HEAD + text + INSTANCE).census.states == 27


@pytest.mark.parametrize(
    ("text", "code"),
    [
        ("state x: Bool = false\ninitially x", "Q0512"),
        ("state x: Set[0..50] = any\ninitially size(x) == 1", "Q0508"),
        ("state x: Bool = [n in Node -> any]", "Q0306"),
        ("state y: Bool = true\nstate x: Pair = Pair(any, y)", "Q0409"),
    ],
)
def test_errors(text: str, code: str) -> None:
    assert codes_of(HEAD + text + INSTANCE) == [code]


def test_random_and_replayed_states_satisfy_the_predicate() -> None:
    text = "state x: 0..9 = any\nstate y: 0..9 = any\nstate free: Bool = any\ninitially x + y == 1"
    interpreter = interpreter_of(text)
    assert set(interpreter.sample_initial(60, Random(0))) == set(interpreter.initial())
    assert interpreter.is_initial((0, 1, True, 0)) and not interpreter.is_initial((1, 1, True, 0))


RELAY = """
sort Node
message Wake(level: 0..20) from Node to Node
network {network}
state first: Node = any
role Node
    durable level: 0..20 = 0
    on Wake(m)
        level := m.level
initially
    {sends}
invariant OnlyFirst
    forall n in Node: n.level > 0 => n == first
lemma ToFirst
    forall m in sent Wake: m.to == first
"""
ONE = "send Wake(1) from first to first"


@pytest.mark.slow
def test_initial_messages_keep_their_order_beyond_the_first_room_of_a_queue() -> None:
    sends = "\n    ".join(f"send Wake({i}) from first to first" for i in range(1, 21))
    step = "step InOrder\n    forall n in Node: n.level - old(n.level) in {0, 1}"
    text = RELAY.format(network="fifo", sends=sends) + step + INSTANCE + "    expect states 21 up to symmetry"
    verdict = verdict_of(text, engine("auto"))
    assert [e.met for e in verdict.expectations] == [True] and not verdict.violations


def test_a_count_up_to_symmetry_is_not_compared_with_a_count_of_all_states() -> None:
    verdict = verdict_of(RELAY.format(network="fifo", sends=ONE) + INSTANCE + "    expect states 2 up to symmetry")
    assert (verdict.census.states, [e.met for e in verdict.expectations]) == (6, [None])


def test_initial_messages_are_in_transit_on_fair_lossy_links() -> None:
    text = RELAY.format(network="fair lossy, duplicating, reordering", sends=ONE)
    claim = "liveness Wakes\n    initially true: always first.level <= 1"
    lost = "\nliveness Sleeps\n    eventually always first.level == 0"
    verdict = verdict_of(text + claim + lost + INSTANCE)
    assert (result(verdict, "Wakes").status, result(verdict, "Sleeps").status) == (Status.HOLDS, Status.VIOLATED)


@pytest.mark.parametrize(("receiver", "proved"), [("first", True), ("each n in Node", False)])
def test_a_proof_starts_with_the_initial_messages(receiver: str, proved: bool) -> None:
    found = proof_of("spec T" + RELAY.format(network="reordering", sends=f"send Wake(1) from first to {receiver}"))
    assert (result(found, "OnlyFirst").status is Status.HOLDS) is proved


@pytest.mark.parametrize(("count", "accepted"), [(2, True), (1, False)])
def test_a_trace_starts_in_an_initial_state(tmp_path: Path, count: int, accepted: bool) -> None:
    spec = spec_of("""
        sort Node
        message Wake to Node
        network reordering
        role Node
            durable count: 0..3 = any
            on Wake(m)
                count := count + 1
        initially
            forall n in Node: n.count in {1, 2}
            send Wake to each n in Node
        """)
    events = [{"trace": 1, "nodes": {"Node": ["a", "b"]}}, {"node": "a", "action": "on Wake", "set": {"count": count}}]
    assert (check(tmp_path, spec, events).answer is Conforms.YES) is accepted


@pytest.mark.parametrize(
    ("formula", "count"),
    [
        ("size({x[i] for i in 1..5}) == 5", 120),
        ("2 > size({x[i] for i in 1..5})", 5),
        ("{x[i] for i in 1..5} == 1..5", 120),
        ("(2..6) subset {x[i] + 1 for i in 1..5}", 120),
        ("forall v in 1..5: exists i in 1..5: x[i] == v", 120),
        ("forall i, j in 1..5 where i != j: x[i] != x[j]", 120),
    ],
)
def test_different_values_are_counted_before_a_map_is_complete(formula: str, count: int, monkeypatch) -> None:
    tries = []
    monkeypatch.setattr(Tries, "spend", lambda _: tries.append(None))
    assert len(set(initial(f"state x: Map[1..5, 1..5] = any\ninitially {formula}"))) == count
    assert len(tries) < 5**5 / 2


@pytest.mark.parametrize("sign", ["==", "<", "<=", ">", ">=", "!=", "subset"])
def test_early_tests_lose_no_initial_state(sign: str) -> None:
    image, start = "{x[i] for i in 1..3}", "state x: Map[1..3, 1..3] = any\ninitially "
    for sides in ((image, f"(1..{n})") if sign == "subset" else (f"size({image})", str(n)) for n in range(4)):
        for formula in (f" {sign} ".join(sides), f" {sign} ".join(reversed(sides))):
            assert initial(start + formula) == initial(f"{start}not not {formula}")
