"""The steps of a leader.

ZooKeeper logs proposals, acknowledgments and commits under one lock, so their lines are in the order of the steps.
It logs a packet later, when the thread of its socket sends it.
"""

from collections.abc import Sequence

from case_studies.zookeeper.recording import Kind, Line, Unsupported
from case_studies.zookeeper.trace import Json, Origin, Term, counter, epoch

LOGGED, MOVED, INFERRED = Origin


class Leader:
    def __init__(self, term: Term, terms: Sequence[Term]) -> None:
        self.term = term
        self.candidates = [each for each in terms if each.leader == term.server]
        self.sockets: dict[str, Term] = {}
        self.followers = {term.server: term}
        self.uptodate: set[Term] = set()
        self.joining: dict[str, tuple[Line, list[Line]]] = {}
        """By socket: the follower's answer, and the packets up to NEWLEADER."""
        self.moved: set[Line] = set()
        self.unlogged: dict[int, Line] = {}
        self.commit = self.applied = term.vote.zxid
        self.discovered = False

    def translate(self) -> None:
        for line in self.term.lines:
            self._read(line)
            if line.kind in (Kind.ESTABLISHED, Kind.APPLIES):
                self.applied = line.zxid
        for zxid, line in list(self.unlogged.items()):
            if zxid in self.term.stored:  # the leader has died between the write and its line
                self._log(INFERRED, line)

    def _read(self, line: Line) -> None:
        term = self.term
        match line.kind:
            case Kind.ELECTED:
                term.receive(INFERRED, line, term.id("CEpoch"))
            case Kind.CONNECTED:
                self._connect(line)
            case Kind.ANSWERED:
                self._answer(line)
            case Kind.SENT_NEWLEADER if line.socket in self.joining:
                self._synchronise(LOGGED, line.socket)
            case Kind.SENT_NEWLEADER if line in self.moved:
                pass
            case Kind.SYNCHRONISED:
                peer = self._peer(line)
                peer.acknowledged = True
                term.receive(LOGGED, line, peer.id("AckLeader"), self._admit([peer] if term in self.uptodate else []))
            case Kind.ESTABLISHED:
                sent = self._admit([peer for peer in self.followers.values() if peer.acknowledged])
                term.step(LOGGED, line, "establish", sent, set={"epoch": epoch(line.zxid)})
                term.receive(INFERRED, line, term.id("CommitLeader"))
            case Kind.PROPOSES:
                self.unlogged[line.zxid] = line
                sent = self._broadcast("Propose", Kind.SENT_PROPOSAL, line.zxid)
                term.step(LOGGED, line, "propose", sent, args={"v": line.request})
            case Kind.ACK if counter(line.zxid) == 0:
                term.unused["answer to UPTODATE, which the leader ignores"] += 1
            case Kind.ACK if line.socket:
                term.receive(LOGGED, line, self._peer(line).id("Ack", line.zxid))
            case Kind.ACK:
                self._log(LOGGED, line)
            case Kind.APPLIES if line.zxid != self.applied + 1:
                raise Unsupported(f"{line.place}: the leader applies {line.zxid:#x} out of sequence")
            case Kind.APPLIES | Kind.SENT_COMMIT if line.zxid > self.commit:
                self.commit = line.zxid
                sent = self._broadcast("Commit", Kind.SENT_COMMIT, line.zxid)
                term.step(LOGGED, line, "advance_commit", sent, args={"i": term.index(line.zxid)})
            case Kind.DISCONNECTED if self.sockets.get(line.socket) in self.followers.values():
                peer = self.followers.pop(self._peer(line).server)
                term.step(LOGGED, line, "disconnect", args={"s": peer.server})
            case Kind.DISCONNECTED:
                term.unused["end of a connection that gets no proposals"] += 1
            case Kind.APPLIES | Kind.SENT_COMMIT | Kind.SENT_PROPOSAL | Kind.NEW_FILE:
                term.unused["further line about a step"] += 1
            case _:
                raise Unsupported(f"{line.place}: the adapter does not expect this line from a leader")

    def _peer(self, line: Line) -> Term:
        if line.socket not in self.sockets:
            raise Unsupported(f"{line.place}: no line shows the start of this connection")
        return self.sockets[line.socket]

    def _connect(self, line: Line) -> None:
        """A follower does not log its port, so the common clock identifies its term."""
        term, first = self.term, not self.sockets
        earlier = [each for each in self.candidates if each.server == line.server and each.vote.time <= line.time]
        if not earlier:
            raise Unsupported(f"{line.place}: no line shows that {line.server} has elected {term.server}")
        peer = self.sockets[line.socket] = earlier[-1]
        self.followers.pop(peer.server, None)
        term.receive(LOGGED, line, peer.id("CEpoch"), [] if first else [peer.from_leader("NewEpoch")])
        if first:  # two of three servers are a quorum
            term.step(INFERRED, line, "new_epoch", [each.from_leader("NewEpoch") for each in (term, peer)])
            term.receive(INFERRED, line, term.id("NewEpoch"), [term.to_leader("AckEpoch"), term.to_leader("LastZxid")])
            term.receive(INFERRED, line, term.id("AckEpoch"))

    def _answer(self, line: Line) -> None:
        term, peer = self.term, self._peer(line)
        if self.discovered:
            term.unused["ACKEPOCH after discovery, of which only the zxid counts"] += 1
        else:
            self.discovered = term.acknowledged = True
            term.receive(LOGGED, line, peer.id("AckEpoch"))
            term.step(INFERRED, line, "new_leader", set={"log_last": term.index(term.vote.zxid)})
            term.receive(INFERRED, line, term.id("LastZxid"), [term.from_leader("NewLeader")], args={"oldest": 0})
            term.receive(INFERRED, line, term.id("NewLeader"))
            term.step(INFERRED, line, "store_epoch")
            term.step(INFERRED, line, "acknowledge", [term.to_leader("AckLeader")])
            term.receive(INFERRED, line, term.id("AckLeader"))
        packets = [each for each in term.lines[term.lines.index(line) :] if each.socket == line.socket]
        kinds = [each.kind for each in packets]
        if Kind.SENT_NEWLEADER in kinds:
            self.joining[line.socket] = (line, packets[: kinds.index(Kind.SENT_NEWLEADER) + 1])

    def _synchronise(self, origin: Origin, socket: str) -> None:
        term, peer = self.term, self.sockets[socket]
        answer, packets = self.joining.pop(socket)
        start = term.index(answer.zxid)
        last = start + sum(each.kind is Kind.SENT_PROPOSAL for each in packets)
        message = peer.from_leader("NewLeader", epoch=epoch(packets[-1].zxid), way="diff", start=start, last=last)
        term.receive(origin, packets[-1], peer.id("LastZxid"), [message], args={"oldest": 0})
        self.followers[peer.server] = peer

    def _admit(self, peers: Sequence[Term]) -> list[Json]:
        self.uptodate.update(peers)
        return [peer.from_leader("CommitLeader") for peer in peers]

    def _broadcast(self, kind: str, packet: Kind, zxid: int) -> list[Json]:
        """The copies of a message. If a socket has it after NEWLEADER, then NEWLEADER was queued before this step."""
        for socket, (_, packets) in list(self.joining.items()):
            if not any((each.kind, each.zxid) == (packet, zxid) for each in packets):
                self.moved.add(packets[-1])
                self._synchronise(MOVED, socket)
        for peer in set(self.followers.values()) - self.uptodate:
            peer.before_uptodate += 1
        index = self.term.index(zxid)
        return [peer.from_leader(kind, zxid, epoch=epoch(zxid), index=index) for peer in self.followers.values()]

    def _log(self, origin: Origin, line: Line) -> None:
        self.unlogged.pop(line.zxid, None)
        self.term.receive(origin, line, self.term.id("Propose", line.zxid), set=self.term.written(line.zxid))
