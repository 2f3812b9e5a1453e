"""Transactions: the names of anomalies, and the answers compared with a search through all executions."""

import random
from collections import Counter
from collections.abc import Callable, Hashable, Sequence
from itertools import combinations, count, permutations
from typing import Any

import pytest
from quorate.history.transactions import isolation, write_order
from quorate.history.transactions.dependencies import Dependency, FoundAnomaly
from quorate.history.transactions.describe import MEANINGS, describe_anomalies
from quorate.history.transactions.isolation import find_anomalies
from quorate.history.transactions.levels import ISOLATION
from quorate.history.transactions.reading import KeyAccess, Transaction
from quorate.history.undecided import UndecidableHistory
from quorate.support.budget import Budget, Stopped

SERIAL, SNAPSHOT = "serializable", "snapshot-isolation"
WEAK = ("read-committed", "read-atomic")


def parsed(text: str) -> tuple[list[Transaction], bool]:
    """Transactions of different processes, one after the other, and whether they use lists.

    `a+1` appends, `a=1` writes, and `a?12` reads the list [1, 2] or the number 12. `fail` and `info` are outcomes.
    """
    lists, found = "+" in text, []
    for i, words in enumerate(part.split() for part in text.split(",")):
        outcome = words.pop() if words[-1] in ("fail", "info") else "ok"
        accesses = []
        for key, sign, digits in ((word[0], word[1], word[2:]) for word in words):
            value = tuple(map(int, digits)) if lists and sign == "?" else int(digits) if digits else None
            accesses.append(KeyAccess(sign == "?", key, value))
        found.append(Transaction(i, outcome, tuple(accesses), 2 * i, 2 * i + 1))
    return found, lists


def names(history: Sequence[Transaction], lists: bool, level: str) -> list[str]:
    return [
        anomaly.name for anomaly in describe_anomalies(find_anomalies(history, lists, ISOLATION[level]), history, lists)
    ]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("a+1 b+2, a+3 b+4, a?13, b?42", "G0"),
        ("a+1 a+2, a+3, a?132", "G0"),
        ("a+1, a+2 fail, a?12", "G1a"),
        ("a=1, a=2 fail, a?2", "G1a"),
        ("a+1, a+2 a+3, a?12", "G1b"),
        ("a=1, a=2 a=3, a?2", "G1b"),
        ("a+1 c?3, b+2 a?1, c+3 b?2", "G1c"),
        ("a=1 c?3, b=2 a?1, c=3 b?2", "G1c"),
        ("a+1 b+2 info, a?1 b?", "G-single"),
        ("a=1 b=2, a=3 b=4, a?1 b?4", "G-single"),  # read skew, whichever transaction wrote first
        ("a+1, b+2, a?1 b?, b?2 a?", "G-nonadjacent"),  # long fork
        ("a=1 b=2, a?1 a=3, b?2 b=4, a?3 b?2, a?1 b?4", "G-nonadjacent"),
        ("a? b? a+1, a? b? b+2", "G2-item"),  # write skew
        ("a=1 b=2, a?1 b=3, b?2 a=4", "G2-item"),
        ("a? b? a=1, b? b=2, a? b?2", "G2-item"),  # the read-only anomaly of Fekete, O'Neil and O'Neil
        ("a? a+1, a? a+2, a?12", "lost-update G-single"),
        ("a=1, a?1 a=2, a?1 a=3", "lost-update"),
        ("a+1, a+2, a?12, a?21", "incompatible-order"),
        ("a+1 a+2, a?2", "incompatible-order"),
        ("a+1, a?11", "duplicate-elements"),
        ("a+1 a?", "internal"),
        ("a=1, a? a?1", "internal"),
        ("a?1 a+1", "future-read"),
        ("a=1, a?2", "garbage-read"),
        ("a?7 a=1 b=2, a?7 b?2", "garbage-read G-single"),
        ("a+1 info, a+2 info, a?2", ""),
        ("a=1 fail, a=1, a?1", ""),
    ],
)
def test_anomalies_have_their_usual_names(text: str, expected: str) -> None:
    assert names(*parsed(text), SERIAL) == expected.split()
    assert names(*parsed(text), SNAPSHOT) == [name for name in expected.split() if name != "G2-item"]


@pytest.mark.parametrize(
    ("text", "committed", "atomic"),
    [
        ("a+1 b+2, a+3 b+4, a?13, b?42", "G0", "G0"),
        ("a=1, a=2 fail, a?2", "G1a", "G1a"),
        ("a=1, a=2 a=3, a?2", "G1b", "G1b"),
        ("a=1 c?3, b=2 a?1, c=3 b?2", "G1c", "G1c"),
        ("a=1, a=2 a?1", "internal", "internal"),
        ("a=1, a? a?1", "", "internal"),  # non-repeatable read
        ("a+1, a? a?1", "", "internal"),
        ("a+1 b+2, a?1 b?", "", "fractured-read"),
        ("a=1 b=2, a?1 a=3 b=4, a?1 b?4", "", "fractured-read"),
        ("a=1 b=2, a=3 b=4, a?1 b?4", "", "fractured-read"),
        ("a=1, a?1 a=2, a?1 a=3", "", ""),  # lost update
        ("a=1, a?1 b=2, b?2 a?", "", ""),  # not causal
    ],
)
def test_the_weak_levels_allow_more(text: str, committed: str, atomic: str) -> None:
    assert [names(*parsed(text), level) for level in WEAK] == [committed.split(), atomic.split()]


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("a+1 b+2, a+3 b+4, a?13, b?42", "G0"),
        ("a=1 b?4 b=2, b=4 a?1 a=3", "G0"),
        ("a=1, a?2", "garbage-read"),
        ("a+1 fail, a?11", "duplicate-elements"),
        ("a+1 fail, a?1, a+2 info, a?2, a+3, a?3", ""),
        ("a+1, a+2 info, a?12, a?21", "incompatible-order"),
        ("a+1, a+2 fail, a?12, a?2", "incompatible-order"),
        ("a+1, a+8 a+9 fail, a?18, a?9", "incompatible-order"),
        ("a+1 a+2 fail, a?21", "incompatible-order"),
        ("a=2 a=3, a?2", ""),
        ("a=1 b?2, b=2 a?1", ""),
    ],
)
def test_read_uncommitted_allows_dirty_reads_but_not_dirty_writes(text: str, expected: str) -> None:
    assert names(*parsed(text), "read-uncommitted") == expected.split()


def test_write_skew_is_forbidden_if_both_append_to_a_list_that_nobody_reads() -> None:
    assert names(*parsed("a? b+1 c+2, b? a+3 c+4"), SNAPSHOT) == ["G-single"]


def test_a_stale_read_violates_only_the_levels_with_an_order() -> None:
    history, _ = parsed("a+1, b+1, a?")
    assert [names(history, True, level) for level in ISOLATION] == 2 * [[], [], ["G-single-realtime"]] + 3 * [[]]
    alone = [t._replace(process=0) for t in history]
    assert [names(alone, True, level) for level in ISOLATION] == 2 * [[], *2 * [["G-single-process"]]] + 3 * [[]]


@pytest.mark.parametrize("text", ["a=1, a=1", "a+1 a+1", "a+1, a+1 info", "a=, a?"])
def test_repeated_values_are_not_decided(text: str) -> None:
    with pytest.raises(UndecidableHistory):
        names(*parsed(text), SERIAL)


def test_a_timeout_gives_no_answer() -> None:
    with pytest.raises(Stopped):
        find_anomalies(*parsed("a=1, a=2"), ISOLATION[SERIAL], Budget(0))


@pytest.mark.parametrize(
    ("text", "level", "order"),
    [
        ("a=1, a?1", SERIAL, [3, 1]),
        ("a=1, a?1", SERIAL, [1]),
        ("a=1, a=2", SNAPSHOT, [0, 2, 1, 3]),
        ("a=1, b=2", "strict-serializable", [3, 1]),
        ("a=1, b=2", "strong-snapshot-isolation", [0, 2, 1, 3]),
    ],
)
def test_a_wrong_order_is_not_believed(
    text: str, level: str, order: list[int], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(isolation, "find_schedule", lambda *_: order)
    with pytest.raises(AssertionError, match="does not explain"):
        names(*parsed(text), level)


# --- all executions -------------------------------------------------------------------------------


def value_after(accesses: Sequence[KeyAccess], key: Hashable, lists: bool) -> Any:
    written = tuple(a.value for a in accesses if not a.is_read and a.key == key)
    return written if lists else written[-1] if written else None


def fits_dirty(order: Sequence[Transaction], dirty: set[KeyAccess], lists: bool) -> bool:
    whole = [(t, a) for t in order for a in t.accesses]

    def fits(at: int, t: Transaction, read: KeyAccess) -> bool:
        own = [i for i, (u, a) in enumerate(whole) if u is t and a.key == read.key and not a.is_read]
        is_locked, value = bool(own) and own[0] < at, read.value
        if lists and len(set(value)) == len(value):
            value = tuple(v for v in value if (False, read.key, v) not in dirty)
        moments = [at] if is_locked else range((at if own else len(whole)) + 1)
        states = (value_after([a for _, a in whole[:n]], read.key, lists) for n in moments)
        return value in states or (not is_locked and (False, read.key, value) in dirty)

    return all(fits(at, t, a) for at, (t, a) in enumerate(whole) if a.is_read)


def has_one_order(history: Sequence[Transaction], key: Hashable) -> bool:
    """Whether the reads of a list and the appends to it fit one order, in which no read skips a committed element."""
    reads = [a.value for t in history if t.outcome == "ok" for a in t.accesses if a.is_read and a.key == key]
    kept = {value for t in history if t.outcome == "ok" for value in value_after(t.accesses, key, True)}
    appended = [value_after(t.accesses, key, True) for t in history]
    order = {pair for each in (*reads, *appended) for pair in combinations(each, 2)}
    while more := {(a, d) for a, b in order for c, d in order if b == c} - order:
        order |= more
    return all(a != b and (a not in kept or all(a in each for each in reads if b in each)) for a, b in order)


def is_possible(history: Sequence[Transaction], lists: bool, level: str) -> bool:
    """Try each order of commits, and for each transaction each earlier state as its snapshot."""
    if level == "read-uncommitted":
        if lists and not all(has_one_order(history, a.key) for t in history for a in t.accesses):
            return False
        dirty = {a for t in history if t.outcome != "ok" for a in t.accesses}
        return any(fits_dirty(order, dirty, lists) for order in permutations(t for t in history if t.outcome == "ok"))

    def precedes(a: Transaction, b: Transaction) -> bool:
        ordered = a.process == b.process if "session" in level else level.startswith(("strict", "strong"))
        return ordered and a.outcome == "ok" and a.end < b.begin

    def conflict(a: Transaction, b: Transaction) -> bool:
        return any(x.key == y.key and not x.is_read and not y.is_read for x in a.accesses for y in b.accesses)

    def fits(t: Transaction, seen: list[Transaction], missed: list[Transaction]) -> bool:
        before = [a for other in seen for a in other.accesses]
        return not any(precedes(other, t) or conflict(other, t) for other in missed) and all(
            a.value == value_after([*before, *t.accesses[:i]], a.key, lists)
            for i, a in enumerate(t.accesses)
            if a.is_read
        )

    def fits_weakly(t: Transaction, done: list[Transaction]) -> bool:
        def sees(i: int, seen: Sequence[Transaction]) -> bool:
            read, before = t.accesses[i], [a for other in seen for a in other.accesses]
            whole = value_after([a for other in (*done, t) for a in other.accesses], read.key, lists)
            is_prefix = not lists or read.value == whole[: len(read.value)]
            return is_prefix and read.value == value_after([*before, *t.accesses[:i]], read.key, lists)

        reads, sizes = [i for i, a in enumerate(t.accesses) if a.is_read], range(len(done) + 1)
        if level == "read-committed":
            return all(any(sees(i, done[:n]) for n in sizes) for i in reads)
        return any(all(sees(i, some) for i in reads) for n in sizes for some in combinations(done, n))

    def extends(done: list[Transaction], rest: list[Transaction]) -> bool:
        snapshots = range(len(done) + 1) if "snapshot" in level else [len(done)]
        return all(t.outcome == "info" for t in rest) or any(
            extends([*done, t], [other for other in rest if other is not t])
            for t in rest
            if not any(precedes(other, t) for other in rest)
            and (fits_weakly(t, done) if level in WEAK else any(fits(t, done[:n], done[n:]) for n in snapshots))
        )

    return extends([], [t for t in history if t.outcome != "fail"])


def random_history(rng: random.Random, lists: bool) -> list[Transaction]:
    """Each transaction sees some of the earlier ones. A few reads return arbitrary values."""
    keys, values, noise = "abcd"[: rng.randint(1, 4)], count(1), rng.choice([0, 0, 0.2])
    history: list[Transaction] = []
    free = [0, 1, 2]  # the times of each process have their own remainder
    for _ in range(rng.randint(2, 6)):
        seen = [a for t in history if t.outcome != "fail" and rng.random() < 0.6 for a in t.accesses]
        outcome, accesses = rng.choice(["fail", "info", *10 * ["ok"]]), list[KeyAccess]()
        for key in rng.choices(keys, k=rng.randint(1, 4)):
            if outcome != "ok" or rng.random() < 0.5:
                accesses.append(KeyAccess(False, key, next(values)))
            else:
                accesses.append(KeyAccess(True, key, value_after(seen + accesses, key, lists)))
        process = rng.randrange(3)
        begin = free[process] + 3 * rng.randint(1, 2)
        free[process] = begin + 3 * rng.randint(1, 4)
        history.append(Transaction(process, outcome, tuple(accesses), begin, free[process]))

    def changed(read: KeyAccess) -> KeyAccess:
        writes = [a for t in history for a in t.accesses if not a.is_read and a.key == read.key]
        some = rng.choices(writes or [KeyAccess(False, read.key, 0)], k=rng.randint(0, 3))
        return read._replace(value=value_after(some, read.key, lists))

    return [
        t._replace(accesses=tuple(changed(a) if a.is_read and rng.random() < noise else a for a in t.accesses))
        for t in history
    ]


def is_supported(edge: Dependency, history: Sequence[Transaction], lists: bool) -> bool:
    """Whether the transactions did what the report says."""
    a, b = history[edge.source], history[edge.target]

    def reads(t: Transaction) -> list[Any]:
        return [x.value if lists else (x.value,) for x in t.accesses if x.is_read and x.key == edge.key]

    old, new = KeyAccess(False, edge.key, edge.old), KeyAccess(False, edge.key, edge.new)
    return {
        "ww": old in a.accesses and new in b.accesses,
        "wr": old in a.accesses and any(edge.old in read for read in reads(b)),
        "rw": new in b.accesses and any(edge.new not in read for read in reads(a)),
        "process": a.end < b.begin and a.process == b.process,
        "realtime": a.end < b.begin,
    }[edge.kind]


def check_cycle(finding: FoundAnomaly, history: Sequence[Transaction], lists: bool) -> None:
    pairs = list(zip(finding.cycle, finding.cycle[1:] + finding.cycle[:1], strict=True))
    assert all(a.target == b.source and is_supported(a, history, lists) for a, b in pairs)
    if finding.name == "fractured-read":
        forced = [edge for edge in finding.cycle if edge.reader is not None]
        assert forced and all(KeyAccess(True, e.key, e.new) in history[e.reader].accesses for e in forced)
        return
    assert len(set(finding.transactions)) == len(pairs) > 1
    kinds = Counter(edge.kind for edge in finding.cycle)
    several = "G2-item" if any(a.kind == b.kind == "rw" for a, b in pairs) else "G-nonadjacent"
    assert finding.name.startswith({0: "G1c" if kinds["wr"] else "G0", 1: "G-single"}.get(kinds["rw"], several))


def starting_at(initial: Hashable, history: Sequence[Transaction]) -> list[Transaction]:
    def moved(access: KeyAccess) -> KeyAccess:
        return access._replace(value=initial) if access.value is None else access

    return [t._replace(accesses=tuple(map(moved, t.accesses))) for t in history]


def compare(seeds: range) -> Counter[str]:
    """Compare all levels on random histories. Returns how often each answer occurred."""
    seen: Counter[str] = Counter()
    for seed in seeds:
        lists = seed % 2 == 0
        history = random_history(random.Random(seed), lists)
        for level in ISOLATION:
            findings = find_anomalies(history, lists, ISOLATION[level])
            assert (not findings) == is_possible(history, lists, level), (seed, level)
            if not lists and seed % 4 == 1:
                assert bool(find_anomalies(starting_at(0.5, history), lists, ISOLATION[level], initial=0.5)) == bool(
                    findings
                )
            seen.update([finding.name for finding in findings] or ["holds"])
            for finding in findings:
                if finding.cycle:
                    check_cycle(finding, history, lists)
                    seen["assumed"] += any(edge.assumed for edge in finding.cycle)
    return seen


@pytest.mark.slow
def test_answers_agree_with_all_executions() -> None:
    seen = compare(range(300))
    assert 600 < seen["holds"] < 2200 and seen["assumed"]


@pytest.mark.costly
@pytest.mark.slow
def test_answers_agree_with_all_executions_for_each_anomaly() -> None:
    assert compare(range(300, 6000)).keys() >= MEANINGS.keys()


# --- hard and long histories ----------------------------------------------------------------------


def of_formula(clauses: Sequence[Sequence[int]]) -> list[Transaction]:
    """A history that is serializable exactly if a formula in conjunctive normal form is satisfiable.

    Each variable and each literal of a clause is a key with two writes, whose order is its truth value.
    """
    accesses: dict[Hashable, list[KeyAccess]] = {}

    def passes(writer: Hashable, reader: Hashable, key: Hashable) -> None:
        accesses.setdefault(writer, []).append(KeyAccess(False, key, writer))
        accesses.setdefault(reader, []).append(KeyAccess(True, key, writer))

    def edge(key: Hashable, truth: bool) -> tuple[Hashable, Hashable]:
        """The ends of the rw edge that exists if the key has this truth value."""
        if (key, "writer", truth) not in accesses:
            for each in (False, True):
                passes((key, "writer", each), (key, "reader", each), key)
        return (key, "reader", truth), (key, "writer", not truth)

    def forbid(*edges: tuple[Hashable, Hashable]) -> None:
        for (_, end), (start, _) in zip(edges, edges[1:] + edges[:1], strict=True):
            passes(end, start, (end, start))

    for i, clause in enumerate(clauses):
        forbid(*(edge((i, literal), False) for literal in clause))
        for literal in clause:
            forbid(edge((i, literal), True), edge(abs(literal), literal < 0))
    return [Transaction(i, "ok", tuple(some), 2 * i, 2 * i + 1) for i, some in enumerate(accesses.values())]


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("seeds", [range(12), pytest.param(range(12, 150), marks=pytest.mark.slow)], ids=str)
def test_the_search_reverses_wrong_decisions(seeds: range) -> None:
    answers = set()
    for rng in map(random.Random, seeds):
        clauses = [[rng.choice([v, -v]) for v in rng.sample(range(1, 5), rng.randint(2, 3))] for _ in range(12)]
        satisfiable = any(all(any(n >> abs(v) & 1 == (v > 0) for v in c) for c in clauses) for n in range(32))
        history = of_formula(clauses)
        assert [not names(history, False, level) for level in (SERIAL, SNAPSHOT)] == 2 * [satisfiable]
        answers.add(satisfiable)
    assert answers == {False, True}


def database(
    size: int, lists: bool, serial: bool, keys: int = 10, clients: int = 10, lag: int = 0
) -> list[Transaction]:
    """A history of a database with snapshot isolation, or a serial one. The keys in use change slowly.

    The clock of each client is wrong by up to `lag` events.
    """
    rng, clock = random.Random(size), count()
    data: dict[Hashable, Any] = {}
    history: list[Transaction] = []

    def client(process: int) -> Any:
        skew = rng.randint(0, lag)
        while True:
            begin, accesses, own = next(clock), list[KeyAccess](), dict[Hashable, Any]()
            yield
            used = [len(history) // 30 + rng.randrange(keys) for _ in range(rng.randint(1, 4))]
            snapshot = {key: data.setdefault(key, () if lists else None) for key in used}
            for key in used:
                present, is_read = own.get(key, snapshot[key]), rng.random() < 0.5
                accesses.append(KeyAccess(is_read, key, present if is_read else next(clock)))
                if not is_read:
                    own[key] = (*present, accesses[-1].value) if lists else accesses[-1].value
            if not serial:
                yield
            if commits := all(data[key] == snapshot[key] for key in own):
                data.update(own)
            yield
            outcome = "info" if rng.random() < 0.01 else "ok" if commits else "fail"
            known = tuple(a for a in accesses if outcome == "ok" or not a.is_read)
            history.append(Transaction(process, outcome, known, begin + skew, next(clock) + skew))
            if len(history) > size - clients:
                return

    running = [client(process) for process in range(clients)]
    while running:
        if next(chosen := rng.choice(running), True):
            running.remove(chosen)
    return history


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("size", [300, pytest.param(3000, marks=pytest.mark.slow)])
@pytest.mark.parametrize("serial", [False, True])
@pytest.mark.parametrize("lists", [False, True])
def test_long_histories_need_few_decisions(
    size: int, lists: bool, serial: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    attempts = count()
    attempt: Callable[..., Any] = write_order._WriteOrderSearch._try_decision

    def counted(*arguments: Any) -> Any:
        assert next(attempts) < 30 * size
        return attempt(*arguments)

    monkeypatch.setattr(write_order._WriteOrderSearch, "_try_decision", counted)
    history = database(size, lists, serial)
    for level in ISOLATION:
        found = {name.removesuffix("-realtime").removesuffix("-process") for name in names(history, lists, level)}
        assert found == (set() if serial or "snapshot" in level or "read" in level else {"G2-item"})
