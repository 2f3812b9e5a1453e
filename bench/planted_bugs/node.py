"""A key-value store on PySyncObj, as a node of `quorate test` with the workload `lin-kv`.

The library's messages are pickles, as on its own transport. After each input, the node prints its status for the glue.
"""

import json
import os
import pickle
import random
import sys
from typing import Any

from pysyncobj import SyncObj, SyncObjConf, replicated, syncobj
from pysyncobj.journal import MetaStorer
from pysyncobj.node import Node
from pysyncobj.transport import Transport

type Json = dict[str, Any]

TICK_SECONDS = 0.1
NO_SUCH_KEY, OTHER_VALUE = 20, 22


def emit(**line: object) -> None:
    print(json.dumps(line))


class Pipes(Transport):
    """A transport on stdin and stdout."""

    def send(self, node: Node, message: Json) -> bool:
        emit(dest=node.id, body={"type": message["type"], "pickle": pickle.dumps(message).hex()})
        return True

    def receive(self, sender: str, body: Json) -> None:
        self._onMessageReceived(Node(sender), pickle.loads(bytes.fromhex(body["pickle"])))


class Store(SyncObj):
    """The replicated state. `waiting` has the client of each request that this node must answer, by its name."""

    def __init__(self, name: str, names: list[str], pipes: Pipes) -> None:
        self.journal_file = os.path.join(os.environ["QUORATE_DATA"], "journal")
        conf = SyncObjConf(
            autoTick=False,
            journalFile=self.journal_file,
            appendEntriesPeriod=0.3,
            raftMinTimeout=1,
            raftMaxTimeout=2,
            leaderFallbackTimeout=random.choice([2, 30]),
            appendEntriesUseBatch=random.choice([False, True]),
            # The smaller size gives two entries. With room for only one, the library splits it, which the spec lacks.
            appendEntriesBatchSizeBytes=random.choice([128, 128, 2**16]),
        )
        others = [Node(other) for other in names if other != name]
        super().__init__(Node(name), others, conf, transport=pipes)
        for node in others:
            pipes._onNodeConnected(node)
        self.values: dict[int, int] = {}
        self.executed: set[str] = set()
        self.waiting: dict[str, str] = {}

    def submit(self, client: str, request: Json) -> None:
        name = f"{client}-{request['msg_id']}"
        self.waiting[name] = client
        self.execute(name, json.dumps(request))

    @replicated
    def execute(self, name: str, text: str) -> None:
        if name in self.executed:  # a forwarded request has arrived twice
            return
        self.executed.add(name)
        request = json.loads(text)
        reply = self._apply(request)
        if name in self.waiting:
            emit(dest=self.waiting.pop(name), body=reply | {"in_reply_to": request["msg_id"]})

    def _apply(self, request: Json) -> Json:
        kind, key = request["type"], request["key"]
        if kind != "write" and key not in self.values:
            return {"type": "error", "code": NO_SUCH_KEY}
        if kind == "read":
            return {"type": "read_ok", "value": self.values[key]}
        if kind == "cas" and self.values[key] != request["from"]:
            return {"type": "error", "code": OTHER_VALUE}
        self.values[key] = request["to" if kind == "cas" else "value"]
        return {"type": f"{kind}_ok"}

    def describe(self, known_entries: int) -> Json:
        """Return the status, with the commands in the log after its first `known_entries`."""
        return {
            "state": self._SyncObj__raftState,
            "term": self.raftCurrentTerm,
            "length": self._getRaftLogSize(),
            "commit": self.raftCommitIndex,
            "saved_commit": MetaStorer(f"{self.journal_file}.meta").getMeta().get("raftCommitIndex", 1),
            "appended": [command.hex() for command, _, _ in self._SyncObj__raftLog[known_entries:]],
        }


def main() -> None:
    random.seed(os.environ["QUORATE_SEED"])
    pipes = Pipes(None, None, ())
    message: Json = {}
    syncobj.monotonicTime = lambda: message["now"]
    for line in sys.stdin:
        message |= {"body": None} | json.loads(line)
        body = message["body"]
        if body is None or body["type"] == "init":
            due = message["now"] + TICK_SECONDS
        if body and body["type"] == "init":
            store = Store(body["node_id"], body["node_ids"], pipes)
        known_entries = store._getRaftLogSize()
        if body and "pickle" in body:
            pipes.receive(message["src"], body)
        elif body and "key" in body:
            store.submit(message["src"], body)
        store.doTick()
        emit(event=store.describe(known_entries))
        emit(idle=due)
        sys.stdout.flush()


if __name__ == "__main__":
    main()
