"""The steps of a follower. It logs the packets that it receives, but not those that it sends, nor its writes."""

from dataclasses import dataclass

from case_studies.zookeeper.recording import Kind, Line, Unsupported
from case_studies.zookeeper.trace import Origin, Term, epoch

LOGGED, MOVED, INFERRED = Origin


@dataclass
class Follower:
    """One process, with the epochs on its disk. `excused` moves the write of an epoch behind those of the DIFF."""

    accepted: int
    current: int
    excused: bool

    def translate(self, term: Term) -> None:
        difference: list[Line] = []
        packets: list[Line] = []
        newleader = stores_epoch = None
        late_files: list[int] = []
        for line in term.lines:
            match line.kind:
                case Kind.ELECTED:
                    pass  # `adapter` has translated it
                case Kind.LEADERINFO:
                    self._accept(term, line)
                case Kind.PROPOSAL if not newleader:
                    difference.append(line)
                case Kind.COMMIT if not newleader:
                    term.unused["COMMIT within a DIFF, which CommitLeader covers"] += 1
                case Kind.NEWLEADER if not newleader:
                    newleader = line
                    state = {"accepted": epoch(line.zxid), "received": term.index(term.vote.zxid) + len(difference)}
                    term.receive(LOGGED, line, term.id("NewLeader"), set=state)
                case Kind.SYNCHRONISING if newleader and not stores_epoch:
                    stores_epoch = line  # `Learner.syncWithLeader` logs this just after `setCurrentEpoch`
                case Kind.PROPOSAL | Kind.COMMIT | Kind.UPTODATE if stores_epoch:
                    packets.append(line)
                case Kind.NEW_FILE | Kind.SYNCHRONISING:
                    if line.kind is Kind.NEW_FILE and stores_epoch:
                        late_files.append(line.zxid)
                    term.unused["further line about a step"] += 1
                case Kind.APPLIES:
                    term.unused["a follower applies a transaction"] += 1
                case _:
                    raise Unsupported(f"{line.place}: the adapter does not expect this line from a follower")
        written = [line for line in difference if stores_epoch and line.zxid in term.stored]
        term.unused["proposal that did not reach the disk"] += len(difference) - len(written)
        if stores_epoch:
            self._store(term, stores_epoch, written, late_files)
            if term.acknowledged or packets:
                _acknowledge(term, stores_epoch, written)
            _follow(term, packets)

    def _accept(self, term: Term, line: Line) -> None:
        answers = ["AckEpoch", "LastZxid"] if self.accepted < epoch(line.zxid) else ["LastZxid"]
        self.accepted = epoch(line.zxid)
        sent = [term.to_leader(kind) for kind in answers]
        term.receive(LOGGED, line, term.id("NewEpoch"), sent, set={"accepted": self.accepted})

    def _store(self, term: Term, stores_epoch: Line, written: list[Line], late_files: list[int]) -> None:
        """A transaction is written before the epoch, unless the log shows that its file was created afterwards."""
        early = next((count for count, line in enumerate(written) if line.zxid in late_files), len(written))
        position = len(written) if self.excused else early
        for line in written[:position]:
            term.step(INFERRED, line, "log_transaction", set=term.written(line.zxid))
        if self.current == self.accepted:
            term.unused["a follower stores the epoch that it has"] += 1
        else:
            self.current = self.accepted
            term.step(
                LOGGED if position == early else MOVED, stores_epoch, "store_epoch", set={"current": self.current}
            )
        for line in written[position:]:
            term.step(INFERRED, line, "log_transaction", set=term.written(line.zxid))


def _acknowledge(term: Term, stores_epoch: Line, written: list[Line]) -> None:
    term.step(INFERRED, stores_epoch, "acknowledge", [term.to_leader("AckLeader")])
    for line in written:
        sent = [term.to_leader("Ack", line.zxid)]
        term.step(INFERRED, line, "acknowledge_transaction", sent, args={"i": term.index(line.zxid)})


def _follow(term: Term, packets: list[Line]) -> None:
    """The spec sends CommitLeader in the step that allows it. ZooKeeper queues UPTODATE later, and without a lock."""
    ordered = [line for line in packets if line.kind is not Kind.UPTODATE]
    ordered[term.before_uptodate : term.before_uptodate] = [line for line in packets if line.kind is Kind.UPTODATE]
    for line, logged in zip(ordered, packets, strict=True):
        if line.kind is Kind.UPTODATE:
            term.receive(LOGGED if line is logged else MOVED, line, term.id("CommitLeader"), set={"phase": "broadcast"})
        elif line.kind is Kind.COMMIT:
            term.receive(LOGGED, line, term.id("Commit", line.zxid))
        elif line.zxid in term.stored:
            sent = [term.to_leader("Ack", line.zxid)]
            term.receive(LOGGED, line, term.id("Propose", line.zxid), sent, set=term.written(line.zxid))
        else:
            term.unused["proposal that did not reach the disk"] += 1
