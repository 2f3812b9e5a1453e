"""An endless log of three Raft servers that have already run for a long time, written in constant memory.

The leader replicates batches of commands. Messages are lost, repeated and late, followers restart, and leaders change.
This module does not import the checker.
"""

import random
from collections import deque
from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import count
from typing import Any

Json = dict[str, Any]

SERVERS = ("s0", "s1", "s2")
FIELDS = ("term", "voted_for", "log", "last", "mode", "commit", "votes", "before", "matched")
_KEPT = 1000  # entries


def _everywhere(index: int) -> dict[str, int]:
    return dict.fromkeys(SERVERS, index)


@dataclass
class _Server:
    name: str
    term: int
    last: int
    commit: int
    voted_for: str | None = None
    mode: str = "follower"
    votes: list[str] = field(default_factory=list)
    before: dict[str, int] = field(default_factory=lambda: _everywhere(0))
    matched: dict[str, int] = field(default_factory=lambda: _everywhere(0))

    def change(self, **fields: Any) -> Json:
        """Assign the fields, and return those that have changed."""
        changed = {name: value for name, value in fields.items() if getattr(self, name) != value}
        vars(self).update(changed)
        return changed

    def event(self, action: str, **members: Any) -> Json:
        return {"node": self.name, "action": action, **{name: value for name, value in members.items() if value}}


class RaftLog:
    """The log from the entry `index` and the term `term` on. Each server has a prefix of the same entries."""

    def __init__(self, seed: int = 0, index: int = 3_000_000_000, term: int = 40_000) -> None:
        self._random, self._ids = random.Random(seed), count()
        self._entries = {index: {"term": term, "value": "old"}}
        self._servers = [_Server(name, term, index, index) for name in SERVERS]
        self._late: deque[tuple[_Server, Json]] = deque()
        state = {"term": term, "last": index, "commit": index, f"log[{index}]": self._entries[index]}
        self.header: Json = {"trace": 1, "spec": "Raft", "nodes": {"Server": SERVERS}, "complete": FIELDS}
        self.header |= {"messages": True, "ordered": True, "in_transit": []}
        self.header |= {"base": {"Index": index}, "start": dict.fromkeys(SERVERS, state)}

    def events(self, rounds: int = 300) -> Iterator[Json]:
        """The events. Each leader replicates this number of batches."""
        while True:
            leader, *followers = self._random.sample(self._servers, len(SERVERS))
            if leader.mode != "leader":
                yield from self._election(leader, followers)
            for left in reversed(range(rounds)):
                yield from self._round(leader, followers, faults=left > 0)
            self._late.clear()
            yield self._restart(followers[0])

    def _message(self, kind: str, to: _Server | None, **fields: Any) -> Json:
        return {"id": f"m{next(self._ids)}", "type": kind, "to": to and to.name, "fields": fields}

    def _election(self, new: _Server, others: list[_Server]) -> Iterator[Json]:
        term, last_term = new.term + 1, self._entries[new.last]["term"]
        request = self._message("RequestVote", None, term=term, last_index=new.last, last_term=last_term)
        changes = new.change(term=term, mode="candidate", voted_for=new.name, votes=[new.name])
        yield new.event("start_election", set=changes, sent=[request])
        for other in others:
            vote, zero = self._message("Vote", new, term=term, granted=True), _everywhere(0)
            changes = other.change(term=term, voted_for=new.name, mode="follower", before=zero, matched=zero)
            yield other.event("on RequestVote", received=request["id"], set=changes, sent=[vote])
            yield new.event("on Vote", received=vote["id"], set=new.change(votes=[*new.votes, other.name]))
        yield new.event("become_leader", set=new.change(mode="leader", votes=[], before=_everywhere(new.last)))

    def _round(self, leader: _Server, followers: list[_Server], faults: bool) -> Iterator[Json]:
        for _ in range(self._random.choice((1, 1, 2))):
            i = leader.last + 1
            entry = self._entries[i] = {"term": leader.term, "value": f"put {i}"}
            self._entries.pop(i - _KEPT, None)
            changes = {f"log[{i}]": entry, **leader.change(last=i)}
            yield leader.event("client_request", args={"v": entry["value"]}, set=changes)
        for follower in followers:
            append = self._append(leader, follower)
            yield leader.event("send_entries", args={"s": follower.name, "to_index": leader.last}, sent=[append])
            if not faults or self._random.random() > 0.05:
                yield from self._deliver(leader, follower, append)
            if self._random.random() < 0.03:
                self._late.append((follower, append))
        while len(self._late) > 2:
            yield from self._deliver(leader, *self._late.popleft())
        if (n := max(leader.matched.values())) > leader.commit and self._entries[n]["term"] == leader.term:
            yield leader.event("advance_commit", args={"n": n}, set=leader.change(commit=n))

    def _append(self, leader: _Server, follower: _Server) -> Json:
        before = leader.before[follower.name]
        return self._message(
            "AppendEntries",
            follower,
            term=leader.term,
            prev_index=before,
            prev_term=self._entries[before]["term"],
            entries={str(i): self._entries[i] for i in range(before + 1, leader.last + 1)},
            last_index=leader.last,
            leader_commit=leader.commit,
        )

    def _deliver(self, leader: _Server, follower: _Server, append: Json) -> Iterator[Json]:
        last, commit, name = append["fields"]["last_index"], append["fields"]["leader_commit"], follower.name
        changes = {f"log[{i}]": self._entries[i] for i in range(follower.last + 1, last + 1)}
        changes |= follower.change(last=max(follower.last, last), commit=max(follower.commit, min(commit, last)))
        reply = self._message("AppendReply", leader, term=leader.term, success=True, matched=last)
        yield follower.event("on AppendEntries", received=append["id"], set=changes, sent=[reply])
        last = max(last, leader.matched[name])
        changed = leader.change(matched={**leader.matched, name: last}, before={**leader.before, name: last})
        yield leader.event("on AppendReply", received=reply["id"], set={f"{each}[{name}]": last for each in changed})

    def _restart(self, follower: _Server) -> Json:
        follower.commit, last = 0, follower.last
        disk = {"term": follower.term, "voted_for": follower.voted_for, "last": last}
        return follower.event("restart", base={"Index": last - 1}, set={**disk, f"log[{last}]": self._entries[last]})
