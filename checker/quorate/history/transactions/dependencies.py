"""The dependencies between transactions that follow from their reads, and the anomalies that are not cycles.

See Adya, "Weak Consistency" (1999), and Kingsbury and Alvaro, "Elle" (2020). A transaction is identified by its index.
A transaction without a known outcome counts as committed if one of its writes was read, and otherwise as aborted. This
loses no execution, because its reads are unknown, and no other transaction needs its writes.
"""

from collections import defaultdict
from collections.abc import Hashable, Iterator, Sequence
from itertools import pairwise, takewhile
from operator import itemgetter
from typing import Any, Literal, NamedTuple

from quorate.history.transactions.levels import ClientOrder, Visibility
from quorate.history.transactions.reading import Transaction
from quorate.history.undecided import UndecidableHistory
from quorate.history.values import show_key, show_value, to_literal
from quorate.support.budget import Budget


class Dependency(NamedTuple):
    """An edge from `source` to `target`. `old` is the value of the source, and `new` the one that the target wrote.

    `assumed`: the edge depends on an order of writes that no read shows. `reader`: the transaction whose reads are
    atomic only in this order.
    """

    source: int
    target: int
    kind: Literal["ww", "wr", "rw"] | ClientOrder
    key: Hashable = None
    old: Hashable = None
    new: Hashable = None
    assumed: bool = False
    reader: int | None = None


class FoundAnomaly(NamedTuple):
    """An anomaly with a `cycle`, or with a `text` in which T1, T2, ... are the `transactions`.

    `order` is the order of the clients on which the anomaly depends, if there is one.
    """

    kind: str
    transactions: tuple[int, ...]
    text: str = ""
    cycle: tuple[Dependency, ...] = ()
    order: ClientOrder | None = None

    @property
    def name(self) -> str:
        return self.kind if self.order is None else f"{self.kind}-{self.order}"


class Version(NamedTuple):
    """A written value and the transactions that read it. The initial value has no writer."""

    key: Hashable
    value: Hashable
    writer: int | None
    readers: Sequence[int]


Chain = Sequence[Version]
"""Versions of a key that directly follow each other."""


def overwrite_edges(old: Version, new: Version) -> Iterator[Dependency]:
    """The dependencies that exist if one version is older than another."""
    assert new.writer is not None
    if old.writer is not None and old.writer != new.writer:
        yield Dependency(old.writer, new.writer, "ww", new.key, old.value, new.value)
    for reader in old.readers:
        if reader != new.writer:
            yield Dependency(reader, new.writer, "rw", new.key, old.value, new.value)


class Dependencies:
    """The certain `edges` and `findings`, and for each key the chains whose order is not known (`unordered`).

    `initial` is the start value of registers. Raises UndecidableHistory and Stopped.
    """

    def __init__(
        self,
        transactions: Sequence[Transaction],
        lists: bool,
        reads: Visibility,
        initial: Hashable,
        budget: Budget,
    ) -> None:
        self.reads = reads
        self.initial = initial
        self.transactions = transactions
        self.budget = budget
        self.edges: list[Dependency] = []
        self.findings: list[FoundAnomaly] = []
        self.unordered: list[list[Chain]] = []
        self.committed = {i for i, t in enumerate(transactions) if t.outcome == "ok"}
        accesses: dict[Hashable, _Accesses] = defaultdict(lambda: defaultdict(list))
        for i, transaction in enumerate(transactions):
            budget.check_time()
            for is_read, name, value in transaction.accesses:
                accesses[name][i].append((is_read, value))
        keys = [(_ListWrites if lists else _RegisterWrites)(self, name, found) for name, found in accesses.items()]
        for key in keys:  # only now is it known which transactions committed
            self.add_chains(*key.chains())

    def add_chains(self, first: Chain, others: list[Chain]) -> None:
        """Add the edges of chains of one key. The first one is older than the others."""
        for chain in (first, *others):
            self.budget.check_time()
            for old, new in pairwise(chain if chain is first else (first[-1], *chain)):
                self.edges += overwrite_edges(
                    old if self.reads is Visibility.ONE_MOMENT else old._replace(readers=()), new
                )
        if len(others) > 1:
            self.unordered.append(others)

    def client_order_edges(self, order: ClientOrder) -> Iterator[Dependency]:
        """Edges whose transitive closure is the order. A transaction without a known outcome precedes nothing."""
        moments = [(self.transactions[i].begin, False, i) for i in self.committed]
        moments += [(t.end, True, i) for i, t in enumerate(self.transactions) if t.outcome == "ok"]
        latest: dict[Hashable, list[int]] = defaultdict(list)  # completed, and not before another completed one
        for _, is_end, i in sorted(moments):
            self.budget.check_time()
            group = self.transactions[i].process if order == "process" else 0
            if is_end:
                begin = self.transactions[i].begin
                latest[group] = [*(j for j in latest[group] if self.transactions[j].end > begin), i]
            else:
                yield from (Dependency(j, i, order) for j in latest[group])


_Accesses = dict[int, list[tuple[bool, Any]]]
"""The accesses of each transaction to one key: whether it is a read, and the value."""


class _KeyWrites:
    """The writes of one key."""

    def __init__(self, whole: Dependencies, key: Hashable, accesses: _Accesses) -> None:
        whole.budget.check_time()
        self.whole = whole
        self.key = key
        self.writes: dict[int, list[Hashable]] = {}
        self.writer: dict[Hashable, int] = {}
        self.aborted: dict[Hashable, int] = {}
        for i, mine in accesses.items():
            for value in (value for is_read, value in mine if not is_read):
                if whole.transactions[i].outcome == "fail":
                    self.aborted[value] = i
                elif value in self.writer:
                    raise self.ambiguity_error(f"the value {show_value(value)} is written twice")
                else:
                    self.writer[value] = i
                    self.writes.setdefault(i, []).append(value)

    def ambiguity_error(self, what: str) -> UndecidableHistory:
        return UndecidableHistory(f"{what} to key {show_key(self.key)}, so it is unknown which write a read saw")

    def report_anomaly(self, name: str, text: str, *transactions: int) -> None:
        self.whole.findings.append(FoundAnomaly(name, transactions, f"key {show_key(self.key)}: {text}"))

    def note_observed(self, reader: int, value: Hashable) -> None:
        """Record that the writer of a value committed, or report that it cannot have."""
        if value in self.writer:
            self.whole.committed.add(self.writer[value])
        elif value in self.aborted:
            self.report_anomaly(
                "G1a", f"T1 read {show_value(value)} from T2, which failed", reader, self.aborted[value]
            )
        else:
            self.report_anomaly("garbage-read", f"T1 read {show_value(value)}, which no transaction wrote", reader)

    def add_read_edge(self, reader: int, value: Hashable) -> bool:
        """Add the edge for a read of a value. Returns whether it is the last write of another transaction."""
        writer = self.writer.get(value)
        if writer == reader:
            self.report_anomaly("future-read", f"T1 read {show_value(value)} before it wrote this value", reader)
        elif writer is not None and self.whole.reads is Visibility.UNCOMMITTED:
            if reader in self.writes:  # a dirty read shows only the order of the writes
                self.whole.edges.append(Dependency(writer, reader, "ww", self.key, value, self.writes[reader][0]))
        elif writer is not None and (last := self.writes[writer][-1]) != value:
            self.report_anomaly(
                "G1b",
                f"T1 read {show_value(value)} from T2, but not its later write {show_value(last)}",
                reader,
                writer,
            )
        elif writer is not None:
            self.whole.edges.append(Dependency(writer, reader, "wr", self.key, value))
            return True
        return False

    def find_updater(self, value: Hashable, readers: Sequence[int]) -> int | None:
        """The transaction that read a value and then wrote the key. Two of them are an anomaly.

        The weak levels allow other writes between the read and the write, so they have no such transaction.
        """
        found = [i for i in readers if i in self.writes] if self.whole.reads is Visibility.ONE_MOMENT else []
        if len(found) > 1:
            self.report_anomaly(
                "lost-update", f"T1 and T2 both read {show_value(value)}, and both wrote the key", *found[:2]
            )
        return found[0] if len(found) == 1 else None


class _RegisterWrites(_KeyWrites):
    """A register. If a transaction reads a version and writes the key, its version is the next one."""

    def __init__(self, whole: Dependencies, key: Hashable, accesses: _Accesses) -> None:
        super().__init__(whole, key, accesses)
        if whole.initial in self.writer:
            raise self.ambiguity_error(f"the initial value `{to_literal(whole.initial)}` is written")
        self.readers: dict[Hashable, list[int]] = defaultdict(list)
        for i, mine in accesses.items():
            external = 1 if whole.reads.is_repeatable else len([*takewhile(itemgetter(0), mine)])
            for (_, before), (is_read, value) in pairwise(mine[max(0, external - 1) :]):
                if is_read and value != before:
                    self.report_anomaly(
                        "internal", f"T1 read {show_value(value)} after it had read or written {show_value(before)}", i
                    )
            for value in (value for is_read, value in mine[:external] if is_read):
                if value != whole.initial:
                    self.note_observed(i, value)
                if value not in self.writer or self.add_read_edge(i, value):
                    self.readers[value].append(i)

    def chains(self) -> tuple[Chain, list[Chain]]:
        """The chain that begins with the initial value, and the others."""
        following = {value: self.find_updater(value, readers) for value, readers in self.readers.items()}

        def chain(value: Hashable) -> Chain:
            values = [value]
            while (i := following.get(values[-1])) is not None:
                values.append(self.writes[i][-1])
            return [Version(self.key, v, self.writer.get(v), self.readers.get(v, ())) for v in values]

        for value in self.readers:
            # A value without a writer is already an anomaly, but there may be cycles as well.
            if value != self.whole.initial and value not in self.writer:
                self.whole.add_chains(chain(value), [])
        updaters = set(following.values())
        heads = [values[-1] for i, values in self.writes.items() if i in self.whole.committed and i not in updaters]
        return chain(self.whole.initial), [chain(value) for value in heads]


class _ListWrites(_KeyWrites):
    """A list. The longest read shows the order of its elements, and all other appends come later."""

    def __init__(self, whole: Dependencies, key: Hashable, accesses: _Accesses) -> None:
        super().__init__(whole, key, accesses)
        reads = [(i, *found) for i, mine in accesses.items() for found in self._snapshots(i, mine)]
        owner, _, self.longest = max(reads, key=lambda read: len(read[2]), default=(0, (), ()))
        self.is_ordered = self._check_elements(owner, self.longest)
        self.readers: dict[int, list[int]] = defaultdict(list)  # by the length of the snapshot
        for i, snapshot, last in reads:
            if last != self.longest[: len(last)]:
                self._check_elements(i, last)
                self._report_difference(i, last, owner)
            if (not snapshot or self.add_read_edge(i, snapshot[-1])) and snapshot == self.longest[: len(snapshot)]:
                self.readers[len(snapshot)].append(i)

    def _snapshots(self, i: int, mine: Sequence[tuple[bool, Any]]) -> list[tuple[tuple[Any, ...], tuple[Any, ...]]]:
        """The lists that a transaction saw before its appends, each with its last read. Empty if one is invalid."""
        own: tuple[Hashable, ...] = ()
        found: list[tuple[tuple[Any, ...], tuple[Any, ...]]] = []
        for is_read, value in mine:
            if not is_read:
                own += (value,)
                continue
            repeats = bool(found) and self.whole.reads.is_repeatable
            snapshot: tuple[Any, ...] = found.pop()[0] if repeats else value[: len(value) - len(own)]
            if value != snapshot + own:
                expected = show_value(snapshot + own) if repeats else f"a list that ends with {show_value(own)}"
                self.report_anomaly("internal", f"T1 read {show_value(value)} instead of {expected}", i)
                return []
            found.append((snapshot, value))
        for value in own:
            if any(value in snapshot for snapshot, _ in found):
                self.add_read_edge(i, value)
                return []
        return found

    def _check_elements(self, reader: int, elements: Sequence[Hashable]) -> bool:
        """Whether a read has no element twice, and the appends of each transaction in their order."""
        counts: dict[int, int] = defaultdict(int)
        seen: set[Hashable] = set()
        for value in elements:
            if value in seen:
                self.report_anomaly("duplicate-elements", f"T1 read {show_value(value)} twice in one list", reader)
                return False
            seen.add(value)
            self.note_observed(reader, value)
            if (writer := self.writer.get(value)) is not None:
                if (due := self.writes[writer][counts[writer]]) != value:
                    text = f"T1 read {show_value(value)} without {show_value(due)} before it, which T2 appended first"
                    self.report_anomaly("incompatible-order", text, reader, writer)
                    return False
                counts[writer] += 1
        return True

    def _report_difference(self, reader: int, elements: Sequence[Hashable], owner: int) -> None:
        at = next(at for at, value in enumerate(elements) if value != self.longest[at])
        text = f"element {at + 1} is {show_value(elements[at])} for T1, but {show_value(self.longest[at])} for T2"
        self.report_anomaly("incompatible-order", text, reader, owner)

    def chains(self) -> tuple[Chain, list[Chain]]:
        """The versions in the longest read, and one chain for each transaction with other appends."""
        for length, readers in self.readers.items():
            self.find_updater(self.longest[:length], readers)
        first = [Version(self.key, None, None, self.readers.get(0, ()))]
        if not self.is_ordered:
            return first, []
        for length, value in enumerate(self.longest, start=1):
            if value in self.writer:
                first.append(Version(self.key, value, self.writer[value], self.readers.get(length, ())))
        seen = set(self.longest)
        later = [(i, own[-1]) for i, own in self.writes.items() if i in self.whole.committed and own[-1] not in seen]
        return first, [[Version(self.key, value, i, ())] for i, value in later]
