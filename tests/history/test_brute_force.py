"""Answers about small histories are compared with a search through all orders, which is too simple to be wrong."""

import random
from collections.abc import Callable, Hashable, Iterator, Sequence
from dataclasses import replace
from itertools import chain, combinations, permutations, product
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from quorate.history.models import MODELS, levels_of
from quorate.history.objects.base import ObjectModel
from quorate.history.objects.mutex import drop_first_pairs
from quorate.history.objects.register import REGISTER
from quorate.history.operations import Operation
from quorate.history.orders import register_search
from quorate.history.orders.linearizability import general_search, try_quick_check
from quorate.history.orders.sequential_consistency import is_sequential
from quorate.history.orders.session_guarantees import SESSIONS
from quorate.history.orders.shrink import shrink_history
from quorate.history.undecided import UndecidableHistory

from tests.history.in_memory import check

KEYS = ("x", "y")


def is_linearizable(operations: Sequence[Operation], of: ObjectModel) -> bool:
    """The answer of the general search, with which the shortcuts must agree."""
    answer = general_search(operations, of)
    assert try_quick_check(operations, of) in (answer, None)
    assert not (answer and of.find_fault(operations))
    return answer


# --- histories ------------------------------------------------------------------------------------


@st.composite
def intervals(draw: st.DrawFn, most: int) -> list[tuple[int, int, int | None]]:
    """Return process, begin and end of operations. A process has one operation at a time, and none after an unanswered
    one."""
    found: list[tuple[int, int, int | None]] = []
    pending: dict[int, int] = {}
    silent: set[int] = set()
    moment = 0
    while len(found) < most:
        process = draw(st.sampled_from([p for p in range(3 + len(silent)) if p not in silent]))
        if process in pending:
            unknown = draw(st.integers(0, 4)) == 0
            found.append((process, pending.pop(process), None if unknown else moment))
            if unknown:
                silent.add(process)
        else:
            pending[process] = moment
        moment += 1
    return sorted(found, key=lambda each: each[1])


@st.composite
def registers(draw: st.DrawFn, once: bool = False, keys: tuple[str, ...] = KEYS, most: int = 5) -> list[Operation]:
    """Return reads, writes and cas operations. With `once`, each value is written only once, and there is no cas."""
    found = []
    for number, (process, begin, end) in enumerate(draw(intervals(draw(st.integers(1, most))))):
        f = draw(st.sampled_from(["read", "write"] if once else ["read", "read", "write", "cas"]))
        value: Hashable = number + 1 if once else draw(st.integers(1, 2))
        key = draw(st.sampled_from(keys))
        if f == "cas":
            value = (draw(st.sampled_from([None, 1, 2])), value)
        result = draw(st.sampled_from([None, *range(1, most + 1)] if once else [None, 1, 2])) if f == "read" else value
        found.append(Operation(process, f, key, None if f == "read" else value, result, begin, end))
    return found


@st.composite
def queues(draw: st.DrawFn) -> list[Operation]:
    found = []
    for process, begin, end in draw(intervals(draw(st.integers(1, 5)))):
        f = draw(st.sampled_from(["enqueue", "dequeue"]))
        value = draw(st.sampled_from([None, 1, 2]))
        result = draw(st.sampled_from([None, 1, 2])) if f == "dequeue" else value
        found.append(Operation(process, f, None, None if f == "dequeue" else value, result, begin, end))
    return found


@st.composite
def sets(draw: st.DrawFn) -> list[Operation]:
    found = []
    for process, begin, end in draw(intervals(draw(st.integers(1, 5)))):
        f = draw(st.sampled_from(["add", "add", "read"]))
        value = draw(st.sampled_from([1, 2, 3]))
        result = tuple(sorted(draw(st.sets(st.sampled_from([1, 2, 3]))))) if f == "read" else value
        found.append(Operation(process, f, None, None if f == "read" else value, result, begin, end))
    return found


# --- all orders -----------------------------------------------------------------------------------


def orders(operations: Sequence[Operation]) -> Iterator[tuple[Operation, ...]]:
    """Return all orders of the answered operations, with any of the unanswered ones among them."""
    known = [o for o in operations if o.is_completed]
    unknown = [o for o in operations if not o.is_completed]
    for some in chain.from_iterable(combinations(unknown, n) for n in range(len(unknown) + 1)):
        yield from permutations([*known, *some])


def explains(order: Sequence[Operation], of: ObjectModel) -> bool:
    states: dict[Hashable, Hashable] = {}
    for operation in order:
        found = of.step(states.get(operation.key, of.initial), operation)
        if found is None:
            return False
        states[operation.key] = found[0]
    return True


def in_time(order: Sequence[Operation]) -> bool:
    return not any(b.precedes(a) for a, b in combinations(order, 2))


def in_program_order(order: Sequence[Operation]) -> bool:
    """Whether an order respects each process. An unanswered operation may take effect after the next ones of its
    process."""
    return not any(a.process == b.process and b.is_completed and b.begin < a.begin for a, b in combinations(order, 2))


def explained(operations: Sequence[Operation], of: ObjectModel, kept: Callable[[Sequence[Operation]], bool]) -> bool:
    return any(kept(order) and explains(order, of) for order in orders(operations))


def patterns(count: int) -> Iterator[list[tuple[int, int | None]]]:
    """Return all ways in which operations can overlap, as pairs of begin and end, in the order in which they begin."""

    def extend(events: list[int], begun: int) -> Iterator[list[int]]:
        if begun == count:
            yield events
        for over in range(begun):
            if over + count not in events:
                yield from extend([*events, over + count], begun)
        if begun < count:
            yield from extend([*events, begun], begun + 1)

    for events in extend([], 0):
        yield [(events.index(i), events.index(i + count) if i + count in events else None) for i in range(count)]


KINDS: list[tuple[str, Hashable, Hashable]] = [
    *(("read", None, value) for value in (None, 1, 2)),
    *(("write", value, value) for value in (1, 2)),
    *(("cas", pair, pair) for pair in ((None, 1), (1, 2))),
]


@pytest.mark.costly
@pytest.mark.slow
def test_all_histories_of_three_operations() -> None:
    """On one register, with three clients that have one operation each, or with two clients."""
    for spans in patterns(3):
        for kinds in product(KINDS, repeat=3):
            for processes in ((0, 1, 2), (0, 1, 0), (0, 0, 1)):
                operations = [
                    Operation(process, f, "x", value, result, begin, end)
                    for process, (f, value, result), (begin, end) in zip(processes, kinds, spans, strict=True)
                ]
                if processes == (0, 1, 2):
                    assert is_linearizable(operations, REGISTER) == explained(operations, REGISTER, in_time)
                else:
                    assert is_sequential(operations, REGISTER) == explained(operations, REGISTER, in_program_order)


@pytest.mark.costly
@given(registers(keys=("x",)))
@settings(max_examples=400)
@pytest.mark.slow
def test_linearizable_registers(operations: list[Operation]) -> None:
    assert is_linearizable(operations, REGISTER) == explained(operations, REGISTER, in_time)


@pytest.mark.costly
@pytest.mark.slow
@given(registers(once=True, keys=("x",), most=6))
@settings(max_examples=300)
def test_registers_with_unique_values(operations: list[Operation]) -> None:
    assert is_linearizable(operations, REGISTER) == explained(operations, REGISTER, in_time)


def test_an_element_with_an_unanswered_add() -> None:
    growing, _ = MODELS["set"]
    unknown = Operation(0, "add", None, 1, 1, 0, None)
    without, having = (Operation(1, "read", None, None, r, b, b + 1) for r, b in (((), 2), ((1,), 4)))
    assert is_linearizable([unknown, without, having], growing)
    assert not is_linearizable([unknown, replace(having, begin=1, end=2), replace(without, begin=3, end=4)], growing)


@pytest.mark.slow
@given(sets())
@settings(max_examples=400)
def test_linearizable_sets(operations: list[Operation]) -> None:
    growing, _ = MODELS["set"]
    assert is_linearizable(operations, growing) == explained(operations, growing, in_time)


def test_states_differ_by_their_unanswered_operations() -> None:
    """The same operations can lead to the same state, but with different unanswered operations left."""
    operations = [
        Operation(0, "cas", "x", (1, 2), (1, 2), 0, 7),
        Operation(1, "cas", "x", (1, 3), (1, 3), 1, 4),
        Operation(2, "cas", "x", (None, 1), (None, 1), 2, None),
        Operation(3, "write", "x", 1, 1, 3, None),
    ]
    assert is_linearizable(operations, REGISTER)


def test_a_value_that_only_an_unanswered_swap_uses() -> None:
    operations = [
        Operation(0, "write", "x", 1, 1, 0, 1),
        Operation(1, "write", "x", 9, 9, 2, 9),  # not needed by others, and must come after the swap
        Operation(2, "cas", "x", (1, 3), (1, 3), 3, None),
        Operation(3, "read", "x", None, 3, 4, 5),
        Operation(4, "write", "x", 3, 3, 20, None),
    ]
    assert explained(operations, REGISTER, in_time)
    assert is_linearizable(operations, REGISTER)


def test_a_queue_with_equal_items() -> None:
    """The dequeue that began first gets the second item."""
    operations = [
        Operation(0, "enqueue", None, 1, 1, 0, 1),
        Operation(1, "dequeue", None, None, 1, 2, 9),
        Operation(2, "dequeue", None, None, 1, 3, 4),
        Operation(3, "enqueue", None, 1, 1, 5, 6),
    ]
    assert is_linearizable(operations, MODELS["queue"][0])


def test_a_queue_item_can_be_null() -> None:
    """A dequeue that returned null used to mean that the queue was empty, if this was possible."""
    operations = [
        Operation(0, "dequeue", None, None, None, 0, 9),
        Operation(1, "enqueue", None, None, None, 1, 2),
        Operation(1, "enqueue", None, 1, 1, 3, 4),
        Operation(1, "dequeue", None, None, 1, 5, 6),
    ]
    assert is_linearizable(operations, MODELS["queue"][0])


@pytest.mark.slow
@given(queues())
@settings(max_examples=300, deadline=None)
def test_sequential_queues(operations: list[Operation]) -> None:
    queue, _ = MODELS["queue"]
    assert is_sequential(operations, queue) == explained(operations, queue, in_program_order)


@pytest.mark.slow
@given(queues())
@settings(max_examples=300)
def test_linearizable_queues(operations: list[Operation]) -> None:
    queue, _ = MODELS["queue"]
    assert is_linearizable(operations, queue) == explained(operations, queue, in_time)


@pytest.mark.slow
@given(registers())
@settings(max_examples=300)
def test_keys_can_be_checked_separately(operations: list[Operation]) -> None:
    answer = check(operations, "kv", "linearizable").answer
    assert (answer == "consistent") == explained(operations, REGISTER, in_time)


@pytest.mark.costly
@pytest.mark.slow
@given(registers())
@settings(max_examples=300)
def test_sequential(operations: list[Operation]) -> None:
    assert is_sequential(operations, REGISTER) == explained(operations, REGISTER, in_program_order)


@given(registers(keys=("x",)))
@settings(max_examples=150)
def test_the_reported_part_fails_on_its_own(operations: list[Operation]) -> None:
    if is_linearizable(operations, REGISTER):
        return
    broken = shrink_history(operations, REGISTER, lambda part, _: is_linearizable(part, REGISTER), "")
    assert not explained(broken.operations, REGISTER, in_time)


# --- locks, lists and strings ---------------------------------------------------------------------


def random_run(rng: random.Random, model: str, size: int) -> list[Operation]:
    """Operations that are correct in one order, at times that roughly follow this order."""
    of, keyed = MODELS[model]
    values = ["a", "b", "ab", ""] if model == "kv-string" else [None, 1, 2, 3]
    states, found = dict[Hashable, Hashable](), list[Operation]()
    for i in range(size):
        key, f = rng.choice("xxy") if keyed else None, rng.choice(sorted(of.operations))
        state = states.get(key, of.initial)
        value: Hashable = None if f in ("read", "get") or model == "mutex" else rng.choice(values)
        value = (state, value) if f == "cas" else value
        begin = 2 * (size * (i + rng.randrange(6)) + i)
        end = None if rng.random() < 0.2 else begin + 2 * size * rng.randrange(5) + 1
        found.append(Operation(rng.randrange(2), f, key, value, state if f in ("read", "get") else value, begin, end))
        (states[key],) = of.step(state, found[-1]) or (state,)
    return sorted(found, key=lambda o: o.begin)


RUNS = [80, pytest.param(2000, marks=pytest.mark.slow)]


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("runs", RUNS)
@pytest.mark.parametrize("model", ["mutex", "list", "kv-list", "kv-string"])
def test_locks_lists_and_strings_agree_with_all_orders(model: str, runs: int) -> None:
    answers = set()
    for seed in range(runs):
        operations = random_run(random.Random(seed), model, 4 + seed % 3)
        for level, kept in (("linearizable", in_time), ("sequential", in_program_order)):
            expected = explained(operations, MODELS[model][0], kept)
            assert check(operations, model, level).answer == ("consistent" if expected else "inconsistent"), seed
            answers.add(expected)
    assert answers == {False, True}


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("runs", RUNS)
def test_the_shortcuts_agree_with_the_general_search_on_longer_histories(runs: int) -> None:
    answers = {is_linearizable(random_run(random.Random(seed), "register", 25), REGISTER) for seed in range(runs)}
    assert answers == {False, True}


def correct_run(rng: random.Random, size: int) -> list[Operation]:
    """A linearizable register with few values."""
    found, state = [], None
    for i in range(size):
        f, new = rng.choice(["read", "write", "cas"]), rng.randrange(3)
        value = {"read": None, "write": new, "cas": (state, new)}[f]
        begin, end = 2 * (size * (i - rng.randrange(3)) + i), 2 * (size * (i + rng.randrange(3)) + i) + 1
        state = state if f == "read" else new
        found.append(
            Operation(i, f, None, value, state, begin + 4 * size, end + 4 * size if rng.random() < 0.9 else None)
        )
    return found


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("runs", RUNS)
def test_a_search_in_pieces_agrees_with_the_general_search(runs: int, monkeypatch: pytest.MonkeyPatch) -> None:
    answers = []
    for rng in map(random.Random, range(runs)):
        monkeypatch.setattr(register_search, "_PIECE_SIZE", rng.choice([1, 3, 10, 20]))
        operations = correct_run(rng, 40)
        at = rng.randrange(40)
        operations[at] = replace(operations[at], result=rng.randrange(3))
        answers.append((is_linearizable(operations, REGISTER), try_quick_check(operations, REGISTER)))
    assert answers.count((True, True)) > runs / 3 and (False, None) in answers


@pytest.mark.slow
@given(registers(keys=("x",)) | registers(once=True, most=6))
@settings(max_examples=100)
def test_a_start_value_takes_the_place_of_null(operations: list[Operation]) -> None:
    def moved(value: Any) -> Any:
        return tuple(map(moved, value)) if isinstance(value, tuple) else "start" if value is None else value

    others = [replace(o, value=moved(o.value), result=moved(o.result)) for o in operations]
    for level in levels_of("kv"):
        assert (
            check(others, "kv", level, of=REGISTER.with_initial("start")).answer
            == check(operations, "kv", level).answer
        )


def test_omitting_the_first_pairs_of_a_lock_causes_no_fault() -> None:
    lock, _ = MODELS["mutex"]
    runs = [random_run(random.Random(seed), "mutex", 10) for seed in range(200)]
    correct = [run for run in runs if is_linearizable(run, lock)]
    assert len(correct) > 20
    assert all(is_linearizable(drop_first_pairs(run, count), lock) for run in correct for count in (1, 2, 9))


# --- sessions -------------------------------------------------------------------------------------


def versions(operations: Sequence[Operation]) -> Iterator[list[Hashable]]:
    """Return all orders of the written values that respect real time. The initial value comes first."""
    seen = {o.result for o in operations if o.f == "read" and o.is_completed}
    writes = [o for o in operations if o.f == "write" and (o.is_completed or o.value in seen)]
    for order in permutations(writes):
        if in_time(order):
            yield [None, *(o.value for o in order)]


def sessions(operations: Sequence[Operation]) -> Iterator[list[Operation]]:
    for process in {o.process for o in operations}:
        yield [o for o in operations if o.process == process]


def sane(operations: Sequence[Operation]) -> bool:
    """Whether each read returns a value whose write had begun."""
    begun = {o.value: o.begin for o in operations if o.f == "write"}
    reads = [o for o in operations if o.f == "read" and o.end is not None]
    return all(o.result is None or begun.get(o.result, 99) < (o.end or 0) for o in reads)


def own(session: Sequence[Operation], order: list[Hashable]) -> bool:
    return all(
        order.index(a.value) <= order.index(b.result)
        for a, b in combinations(session, 2)
        if a.f == "write" and a.is_completed and b.f == "read" and b.is_completed
    )


def forward(session: Sequence[Operation], order: list[Hashable]) -> bool:
    reads = [o.result for o in session if o.f == "read" and o.is_completed]
    return all(order.index(a) <= order.index(b) for a, b in combinations(reads, 2))


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize(("level", "kept"), [("read-your-writes", own), ("monotonic-reads", forward)])
def test_orders_of_versions(level: str, kept: Callable[[Sequence[Operation], list[Hashable]], bool]) -> None:
    @given(registers(once=True, keys=("x",), most=6))
    @settings(max_examples=400)
    def agrees(operations: list[Operation]) -> None:
        expected = sane(operations) and any(
            all(kept(session, order) for session in sessions(operations)) for order in versions(operations)
        )
        assert (SESSIONS[level](operations)) == expected

    agrees()


Pair = tuple[Operation, Operation]
"""A write and an earlier one, in an order of versions."""


def missing(operations: Sequence[Operation], pairs: Sequence[Pair]) -> Iterator[tuple[Operation, Operation]]:
    """Return reads after the later write of a pair was seen, that lack the earlier one on the key that is read."""
    for session in sessions(operations):
        reads = [o for o in session if o.f == "read" and o.is_completed]
        for seen, read in combinations(reads, 2):
            for older, newer in pairs:
                if (seen.key, seen.result) == (newer.key, newer.value) and read.key == older.key:
                    yield read, older


def sees_reversed_pair(operations: Sequence[Operation], pairs: Sequence[Pair]) -> bool:
    """Whether a process sees the later write of a pair on the same key, and then the earlier one."""
    for session in sessions(operations):
        reads = [o for o in session if o.f == "read" and o.is_completed]
        for seen, read in combinations(reads, 2):
            for older, newer in pairs:
                one_key = older.key == newer.key == seen.key == read.key
                if one_key and (seen.result, read.result) == (newer.value, older.value):
                    return True
    return False


def is_ordered(operations: Sequence[Operation], pairs: Sequence[Pair]) -> bool:
    """Whether each process sees the writes of each pair in their order."""
    per_key = {key: [o for o in operations if o.key == key] for key in KEYS}
    if not all(map(sane, per_key.values())) or sees_reversed_pair(operations, pairs):
        return False
    expected = list(missing(operations, pairs))
    return all(
        any(
            all(order.index(w.value) <= order.index(r.result) for r, w in expected if r.key == key)
            for order in versions(found)
        )
        for key, found in per_key.items()
    )


@pytest.mark.costly
@pytest.mark.slow
@given(registers(once=True, most=7))
@settings(max_examples=600)
def test_monotonic_writes(operations: list[Operation]) -> None:
    pairs = [
        (a, b)
        for session in sessions(operations)
        for a, b in combinations([o for o in session if o.f == "write"], 2)
        if a.is_completed
    ]
    assert SESSIONS["monotonic-writes"](operations) == is_ordered(operations, pairs)


@pytest.mark.costly
@pytest.mark.slow
@given(registers(once=True, most=7))
@settings(max_examples=600)
def test_writes_follow_reads(operations: list[Operation]) -> None:
    writers = {(o.key, o.value): o for o in operations if o.f == "write"}
    pairs = [
        (writers[a.key, a.result], b)
        for session in sessions(operations)
        for a, b in combinations(session, 2)
        if a.f == "read" and a.is_completed and (a.key, a.result) in writers and b.f == "write"
    ]
    assert SESSIONS["writes-follow-reads"](operations) == is_ordered(operations, pairs)


def story(*steps: tuple[int, str, str, int | None]) -> list[Operation]:
    """Return operations that do not overlap."""
    return [
        Operation(process, f, key, None if f == "read" else value, value, 2 * i, 2 * i + 1)
        for i, (process, f, key, value) in enumerate(steps)
    ]


def test_an_answer_is_seen_without_its_question() -> None:
    """The example of Terry et al.: a reader sees the answer to a message, but not the message."""
    answered = story((0, "write", "x", 1), (1, "read", "x", 1), (1, "write", "y", 2), (2, "read", "y", 2))
    lost = [*answered, Operation(2, "read", "x", None, None, 8, 9)]
    assert SESSIONS["writes-follow-reads"](answered)
    assert not SESSIONS["writes-follow-reads"](lost)
    assert SESSIONS["monotonic-writes"](lost)


def test_a_second_write_is_seen_without_the_first() -> None:
    lost = story((0, "write", "x", 1), (0, "write", "y", 2), (1, "read", "y", 2), (1, "read", "x", None))
    assert not SESSIONS["monotonic-writes"](lost)
    assert SESSIONS["writes-follow-reads"](lost)
    assert SESSIONS["monotonic-reads"](lost)


@pytest.mark.parametrize(
    ("steps", "broken"),
    [
        ([(0, "write", "x", 1), (0, "write", "x", 2), (1, "read", "x", 2), (1, "read", "x", 1)], "monotonic-writes"),
        # This was accepted if even more was missing: the state before the earlier write.
        ([(0, "write", "x", 1), (0, "write", "x", 2), (1, "read", "x", 2), (1, "read", "x", None)], "monotonic-writes"),
        (
            [
                *((0, "write", "x", 1), (1, "read", "x", 1), (1, "write", "x", 2)),
                *((2, "read", "x", 2), (2, "read", "x", None)),
            ],
            "writes-follow-reads",
        ),
        # A later write is not ordered before.
        ([(0, "write", "y", 1), (0, "write", "x", 2), (1, "read", "y", 1), (1, "read", "x", None)], ""),
        # A swap reads before it writes.
        (
            [(0, "write", "x", 1), (1, "cas", "x", (1, 2)), (2, "read", "x", 2), (2, "read", "x", 1)],
            "writes-follow-reads",
        ),
    ],
)
def test_writes_in_and_out_of_order(steps: Any, broken: str) -> None:
    operations = story(*steps)
    for level in ("monotonic-writes", "writes-follow-reads"):
        assert SESSIONS[level](operations) == (level != broken)


def test_two_concurrent_writes_are_both_ordered_before_a_third() -> None:
    """Each of the two is the later one for some client. A client that has seen the third write may see either, but not
    both."""
    operations = [
        Operation(0, "write", "x", 1, 1, 0, 2),
        Operation(1, "write", "x", 2, 2, 1, 3),
        Operation(2, "read", "x", None, 1, 4, 5),
        Operation(2, "read", "x", None, 2, 6, 7),
        Operation(2, "write", "y", 3, 3, 8, 9),
        Operation(3, "read", "y", None, 3, 10, 11),
        Operation(3, "read", "x", None, 1, 12, 13),
    ]
    assert SESSIONS["writes-follow-reads"](operations)
    assert not SESSIONS["writes-follow-reads"]([*operations, Operation(3, "read", "x", None, 2, 14, 15)])


@pytest.mark.parametrize("level", ["read-your-writes", "monotonic-writes"])
def test_an_unanswered_write_can_take_effect_later(level: str) -> None:
    """The client continues with the same process number."""
    operations = [
        Operation(0, "write", "x", 1, 1, 0, None),
        Operation(0, "read", "x", None, None, 2, 3),
        Operation(0, "write", "x", 2, 2, 4, 5),
        Operation(1, "read", "x", None, 2, 6, 7),
        Operation(1, "read", "x", None, 1, 8, 9),
    ]
    assert SESSIONS[level](operations)


def converges(operations: Sequence[Operation]) -> bool | None:
    """Return None if the answer is unknown."""
    compared, agreed = False, True
    for key in KEYS:
        found = [o for o in operations if o.key == key]
        if not sane(found):
            return False
        writes = [o for o in found if o.f == "write"]
        late = [
            o for o in found if o.f == "read" and o.is_completed and not any(o.begin < (w.end or -1) for w in writes)
        ]
        last = [max((o for o in late if o.process == p), key=lambda o: o.begin) for p in {o.process for o in late}]
        compared = compared or len(last) > 1
        match [*{o.result for o in last}]:
            case [value]:
                begun = {w.value: w for w in writes}
                if any(w.is_completed and (value is None or begun[value].precedes(w)) for w in writes):
                    return False
            case [_, *_]:
                if all(w.is_completed for w in writes):
                    return False
                agreed = False
    return True if compared and agreed else None


@pytest.mark.slow
@given(registers(once=True, most=7))
@settings(max_examples=400)
def test_eventual_convergence(operations: list[Operation]) -> None:
    answer = check(operations, "kv", "eventual").answer
    assert {"consistent": True, "inconsistent": False, "inconclusive": None}[answer] == converges(operations)


@pytest.mark.slow
@given(registers(once=True, most=6))
@settings(max_examples=200)
def test_strong_implies_weak(operations: list[Operation]) -> None:
    answers = {level: check(operations, "kv", level).answer for level in levels_of("kv")}
    if answers["linearizable"] == "consistent":
        assert "inconsistent" not in answers.values()


def test_values_that_are_written_twice_are_inconclusive() -> None:
    twice = [Operation(0, "write", "x", 1, 1, 0, 1), Operation(0, "write", "x", 1, 1, 2, 3)]
    with pytest.raises(UndecidableHistory, match="written twice"):
        SESSIONS["monotonic-reads"](twice)
    assert check(twice, "kv", "monotonic-reads").answer == "inconclusive"
