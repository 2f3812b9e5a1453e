"""The messages and status of `node.py`, as events of `raft_pysyncobj.spec`. The library's indices are one higher."""

import pickle
import sys
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[2]))  # glue sees only its own directory and installed packages

from case_studies.pysyncobj.server import MODES, command_name, translate_entries

type Json = dict[str, Any]

states: dict[str, Json] = {}
"""The last state of each node."""


def translate(term: int, body: Json) -> Json | None:
    """Return the message of the spec. `term` is the sender's, which the replies of the released library lack."""
    message = pickle.loads(bytes.fromhex(body["pickle"]))
    match message["type"]:
        case "request_vote":
            kind = "RequestVote"
            fields = {"last_index": message["last_log_index"] - 1, "last_term": message["last_log_term"]}
        case "response_vote":
            kind, fields = "Vote", {"granted": True}
        case "append_entries":
            kind = "AppendEntries"
            fields = {
                "prev_index": message["prevLogIdx"] - 1,
                "prev_term": message["prevLogTerm"],
                "entries": translate_entries(message["entries"]),
                "last_index": message["prevLogIdx"] - 1 + len(message["entries"]),
                "leader_commit": message["commit_index"] - 1,
            }
        case "next_node_idx":
            kind = "AppendReply"
            fields = {
                "success": message["success"],
                "matched": message["next_node_idx"] - 2 if message["success"] else 0,
            }
        case _:
            return None
    return {"type": kind, "term": message.get("term", term), **fields}


def events(step: Any) -> Iterator[Json]:
    [status] = step.logged
    state = {
        "mode": MODES[status["state"]],
        "term": status["term"],
        "last": status["length"] - 1,
        "commit": status["commit"] - 1,
        "saved_commit": status["saved_commit"] - 1,
    }
    event = step.event(partial(translate, status["term"]))
    named: list[Json] = []
    if step.received and step.received.type == "init":
        named = [{"action": "load_commit"}]
    elif state["mode"] == "leader":
        names = (command_name(bytes.fromhex(command)) for command in status["appended"])
        named = [{"action": "client_request", "args": {"v": name}} for name in names]
    if named and "received" in event:
        yield {"received": event.pop("received")}
    if named or event["sent"] or "received" in event or state != states[step.node]:
        *earlier, last = named or [{}]
        yield from earlier
        yield event | last | {"is": state}
    states[step.node] = state
