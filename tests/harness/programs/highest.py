"""A node of highest.spec that speaks the protocol itself. It also keeps registers. Its argument plants a bug."""

import json
import os
import sys

BUG = sys.argv[1] if len(sys.argv) > 1 else ""
DISK = os.path.join(os.environ["QUORATE_DATA"], "state")
state = {"count": 0}
if os.path.exists(DISK) and BUG != "forgets":
    with open(DISK) as file:
        state = json.load(file)


def send(dest, **body):
    if dest == message.get("src"):
        body["in_reply_to"] = message["body"]["msg_id"]
    print(json.dumps({"src": me, "dest": dest, "body": body}))


def save(**changes):
    state.update(changes)
    with open(DISK, "w") as file:
        json.dump(state, file)


for line in sys.stdin:
    message = json.loads(line)
    match message.get("body"):
        case {"type": "init", "node_id": me, "node_ids": nodes}:
            wake = message["now"] + 1
        case {"type": "bump"} if BUG == "refuses":
            send(message["src"], type="error", code=11)
        case {"type": "bump"}:
            save(count=state["count"] + 1)
            if BUG != "mute":
                send(message["src"], type="bump_ok")
        case {"type": "Tell", "count": count}:
            print(f"told {count}", file=sys.stderr)
            save(count=count if BUG == "overwrites" else max(count, state["count"]))
        case {"type": "read", "key": key} if BUG != "mute":
            send(message["src"], type="read_ok", value=state.get(f"key {key}"))
        case {"type": "write", "key": key, "value": value} if BUG != "refuses early" or len(message["src"]) > 3:
            save(**{f"key {key}": value})
            send(message["src"], type="write_ok")
        case {"type": "write" | "cas"}:
            send(message["src"], type="error", code=10)
        case None if BUG != "idle":
            wake += 2 + (int.from_bytes(os.urandom(4)) / 2**40 if BUG == "unseeded" else 0)
            for node in nodes:
                if node != me:
                    send(node, type="tell" if BUG == "renames" else "Tell", count=state["count"])
    print(json.dumps({"idle": None if BUG == "idle" else wake}), flush=True)
