"""A replicated list of names on PySyncObj, which records each step of Raft.

The recording wraps methods of the journal and the transport, and adds an id to each message. The library's log begins
with an entry of term 0 at index 1, which is index zero in the spec.
"""

import pickle
from collections.abc import Callable, Mapping
from functools import cache, partial
from pathlib import Path
from typing import Any

from quorate.record import Recorder

Message = dict[str, Any]

MODES = ("follower", "candidate", "leader")
_HANDLERS = {"request_vote": "on RequestVote", "append_entries": "on AppendEntries", "next_node_idx": "on AppendReply"}
_NEVER = 10**9

PADDING = bytes(40_000)
"""The size of a large write. With the library's default batch size, a message has two of them."""


class Server:
    """One node. `applied` are the writes in its state machine, and `acknowledged` those that it has confirmed.

    `nodes` has the library's object for each name, and `settings` are for its `SyncObjConf`.
    """

    def __init__(
        self, library: Any, name: str, nodes: Mapping[str, Any], directory: Path, transport: Any = None, **settings: Any
    ) -> None:
        self.applied: list[str] = []
        self.acknowledged: list[str] = []
        conf = library.SyncObjConf(
            autoTick=False,
            journalFile=str(directory / f"{name}.journal"),
            logCompactionMinEntries=_NEVER,
            logCompactionMinTime=_NEVER,
            **settings,
        )
        others = [node for other, node in nodes.items() if other != name]
        self.raft = _store(library, self.applied.append)(nodes[name], others, conf, transport=transport)
        self.tracer = Tracer(self.raft, name, {node.id: other for other, node in nodes.items()}, directory)

    def write(self, value: str, large: bool = True) -> None:
        self.raft.write(value, PADDING if large else b"", callback=partial(self._answered, value))

    def _answered(self, value: str, _: object, error: int) -> None:
        if not error:
            self.acknowledged.append(value)

    def close(self) -> None:
        self.tracer.recorder.close()
        self.raft.destroy()


def _store(library: Any, apply: Callable[[str], None]) -> Any:
    class Store(library.SyncObj):  # type: ignore[misc]
        @library.replicated  # type: ignore[untyped-decorator]
        def write(self, value: str, padding: bytes) -> None:
            apply(value)

    return Store


class Tracer:
    """Writes the trace of a `SyncObj` that has not taken a step yet."""

    def __init__(self, raft: Any, name: str, names: Mapping[str, str], directory: Path) -> None:
        self._raft, self._names = raft, names
        self._journal = self._private("raftLog")
        self._saved_commit = self._journal.getRaftCommitIndex() - 1
        self._started = self._in_handler = False
        self._requests: dict[int, str] = {}  # the id of the request for votes in each term
        header = {"spec": "RaftPySyncObj", "nodes": {"Server": sorted(names.values())}}
        volatile = ("mode", "commit", "matched")
        self.recorder = Recorder(directory / f"{name}.ndjson", name, self.state, volatile=volatile, header=header)
        self._started = True
        if self._saved_commit:
            self.recorder.event("load_commit")
        self._install()

    def state(self) -> dict[str, Any]:
        """The fields of the spec."""
        mode = MODES[self._private("raftState")]
        matched = self._private("raftMatchIndex") if mode == "leader" else {}
        return {
            "term": self._private("raftCurrentTerm"),
            "voted_for": self._names.get(self._private("votedForNodeId")),
            "last": len(self._journal) - 1,
            "log": translate_entries(self._journal[1:]),
            "saved_commit": self._saved_commit,
            "mode": mode,
            "commit": self._private("raftCommitIndex") - 1 if self._started else 0,
            "matched": {self._names[node.id]: index - 1 for node, index in matched.items() if index > 1},
        }

    def _private(self, name: str) -> Any:
        return getattr(self._raft, f"_SyncObj__{name}")

    def _install(self) -> None:
        transport = self._private("transport")
        transport.setOnMessageReceivedCallback(self.receive)
        _wrap(transport, "send", self._send)
        _wrap(self._raft, "_SyncObj__setState", self._set_mode)
        _wrap(self._journal, "add", self._append)
        _wrap(self._journal, "setRaftCommitIndex", self._commit)
        _wrap(self._journal, "setCurrentTerm", self._save)
        _wrap(self._journal, "onOneSecondTimer", self._timer)

    def receive(self, sender: Any, message: Message) -> None:
        """Pass a message to the library."""
        handle = self._private("onMessageReceived")
        if message["type"] in _HANDLERS:
            with self.recorder.step(_HANDLERS[message["type"]], message["id"]):
                self._in_handler = True
                handle(sender, message)
                self._in_handler = False
            return
        if message["type"] == "response_vote":
            self.recorder.event("on Vote", message["id"])  # first, since the handler can take further steps
        handle(sender, message)

    def _send(self, send: Callable[[Any, Message], bool], node: Any, message: Message) -> bool:
        to = self._names[node.id]
        if message["type"] in ("response_vote", "next_node_idx"):
            self.recorder.current.defer(send, node, {**message, "id": self._reply(to, message)})
            return True
        if message["type"] == "request_vote":
            message = {**message, "id": self._request(message)}
        elif message["type"] == "append_entries":
            message = {**message, "id": self._replicate(to, message)}
        return send(node, message)

    def _reply(self, to: str, message: Message) -> str:
        step = self.recorder.current
        if message["type"] == "response_vote":
            return step.send("Vote", to, term=message["term"], granted=True)
        matched = message["next_node_idx"] - 2 if message["success"] else 0
        return step.send("AppendReply", to, success=message["success"], matched=matched)

    def _request(self, message: Message) -> str:
        term, index = message["term"], message["last_log_index"] - 1
        if term not in self._requests:
            with self.recorder.step("start_election") as step:
                sent = step.send("RequestVote", term=term, last_index=index, last_term=message["last_log_term"])
            self._requests[term] = sent
        return self._requests[term]

    def _replicate(self, to: str, message: Message) -> str:
        before = message["prevLogIdx"] - 1
        last = before + len(message["entries"])
        with self.recorder.step("send_entries", s=to, from_index=before, to_index=last) as step:
            return step.send(
                "AppendEntries",
                to,
                term=message["term"],
                prev_term=message["prevLogTerm"],
                entries=translate_entries(message["entries"]),
                leader_commit=message["commit_index"] - 1,
            )

    def _set_mode(self, set_mode: Callable[[int], None], mode: int) -> None:
        set_mode(mode)
        if MODES[mode] == "follower" and not self._in_handler:
            self.recorder.event("step_down")

    def _append(self, add: Callable[[bytes, int, int], None], command: bytes, index: int, term: int) -> None:
        if not self._in_handler and command_name(command) == "noop":
            self.recorder.event("become_leader")  # the first entry of a new leader
        add(command, index, term)
        if not self._in_handler:
            self.recorder.event("client_request", v=command_name(command))

    def _commit(self, commit: Callable[[int], None], index: int) -> None:
        commit(index)
        if not self._in_handler:
            self.recorder.event("advance_commit", n=index - 1)

    def _save(self, save: Callable[..., None], *args: object) -> None:
        save(*args)
        self._saved_commit = self._journal.getRaftCommitIndex() - 1

    def _timer(self, save: Callable[[], None]) -> None:
        before = self._saved_commit
        self._save(save)
        if self._saved_commit != before:
            self.recorder.event("save_commit")


def _wrap(target: object, method: str, wrapper: Callable[..., object]) -> None:
    """Replace a method by a function that gets the method as its first argument."""
    setattr(target, method, partial(wrapper, getattr(target, method)))


def translate_entries(entries: list[tuple[bytes, int, int]]) -> dict[int, object]:
    """Return entries of the library's log as those of the spec, by their index there."""
    return {index - 1: {"term": term, "value": command_name(command)} for command, index, term in entries}


@cache
def command_name(command: bytes) -> str:
    """Return the first argument of a replicated method. A command is a byte for its kind, and then the call."""
    return str(pickle.loads(command[1:])[1][0]) if command[0] == 0 else "noop"
