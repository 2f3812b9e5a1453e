"""Inputs whose size is proportional to a number. Each function returns the texts of its files, by name.

The relay hands numbered jobs to three workers, which finish them in order. It grows in states, and a pipeline in text.
"""

import json
import random
from collections.abc import Iterable, Iterator
from typing import Any

from bench import histories

Files = dict[str, str]

WORKERS = ("w0", "w1", "w2")
_RELAY_MODULE = r"""---- MODULE {name} ----
EXTENDS Naturals, Sequences
CONSTANTS Worker, Last, Weights
VARIABLES submitted, queue, held, finished
vars == <<submitted, queue, held, finished>>
Init == submitted = 0 /\ queue = <<>> /\ held = [w \in Worker |-> <<>>] /\ finished = 0
Submit(weight) == /\ submitted < Last /\ Len(queue) < 2
                  /\ submitted' = submitted + 1
                  /\ queue' = Append(queue, [id |-> submitted + 1, weight |-> weight])
                  /\ UNCHANGED <<held, finished>>
Take(w) == /\ held[w] = <<>> /\ queue # <<>>
           /\ held' = [held EXCEPT ![w] = <<Head(queue)>>] /\ queue' = Tail(queue)
           /\ UNCHANGED <<submitted, finished>>
Finish(w) == /\ held[w] # <<>> /\ held[w][1].id = finished + 1
             /\ held' = [held EXCEPT ![w] = <<>>] /\ finished' = finished + 1
             /\ UNCHANGED <<submitted, queue>>
Next == (\E weight \in 1..Weights : Submit(weight)) \/ \E w \in Worker : Take(w) \/ Finish(w)
Spec == Init /\ [][Next]_vars /\ WF_vars(Next)
OneHolder == \A a, b \in Worker : held[a] # <<>> /\ held[a] = held[b] => a = b
Unfinished == finished < Last
Finishes == <>(finished = Last)
====
"""
_RELAY_SPEC = """spec Relay

sort Worker

state submitted: 0..{last} = 0
state taken: 0..{last} = 0
state finished: 0..{last} = 0

role Worker
    durable held: 0..{last} = 0
    durable is_heavy: Bool = false

action submit
    require submitted < {last} and submitted < taken + 2
    submitted := submitted + 1

action take(w in Worker, heavy in Bool)
    require w.held == 0 and taken < submitted
    taken := taken + 1
    w.held := taken
    w.is_heavy := heavy

action finish(w in Worker)
    require w.held == finished + 1
    w.held := 0
    w.is_heavy := false
    finished := finished + 1

terminal
    finished == {last}

invariant OneHolder
    forall a, b in Worker: a.held != 0 and a.held == b.held => a == b
{more}
instance three
    Worker = 3
"""
_SPEC_LIVENESS = "\nfair submit\nfair take\nfair finish\n\nliveness Finishes\n    eventually finished == {last}\n"
_SPEC_BUG = "\ninvariant Unfinished\n    finished < {last}\n"
_VALIDATION = r"""---- MODULE Validation ----
EXTENDS Relay, Json, TLC
VARIABLE line
Log == ndJsonDeserialize("log.ndjson")
ASSUME TLCSet(1, 0)
LogInit == Init /\ line = 1
LogNext == /\ line <= Len(Log) /\ line' = line + 1
           /\ LET event == Log[line] IN
              CASE event.action = "Submit" -> Submit(event.args.weight)
                [] event.action = "Take" -> Take(event.args.w)
                [] event.action = "Finish" -> Finish(event.args.w)
KeepsLongest == IF line > TLCGet(1) THEN TLCSet(1, line) ELSE TRUE
Accepted == TLCGet(1) = Len(Log) + 1
====
"""


def relay_module(last: int, checks: str = "INVARIANT OneHolder", name: str = "Relay") -> Files:
    configuration = f"SPECIFICATION Spec\n{_relay_constants(last, 2)}\n{checks}\n"
    return {f"{name}.tla": _RELAY_MODULE.format(name=name), f"{name}.cfg": configuration}


def live_relay_module(last: int) -> Files:
    return relay_module(last, "PROPERTY Finishes")


def broken_relay_module(last: int) -> Files:
    return relay_module(last, "INVARIANT Unfinished")


def relay_modules(count: int) -> Files:
    return {file: text for n in range(count) for file, text in relay_module(3 + n % 5, name=f"Relay{n}").items()}


def relay_module_log(events: int) -> Files:
    """A log for `conform`, and a module with which TLC validates the same log."""
    constants = _relay_constants(events, 100)
    checks = "CONSTRAINT KeepsLongest POSTCONDITION Accepted"
    return {
        **relay_module(events),
        "Relay.cfg": f"SPECIFICATION Spec\n{constants}\n",
        "Validation.tla": _VALIDATION,
        "Validation.cfg": f"INIT LogInit NEXT LogNext\n{constants}\n{checks}\n",
        "log.ndjson": _json_lines({"action": action, "args": args} for action, args in _relay_steps(events)),
    }


def table_module(entries: int) -> Files:
    """A module that is mostly one literal, as generators write it."""
    rows = ",\n".join(f'  [id |-> {n}, owner |-> "w{n % 3}", weights |-> {{{n % 7}, 9}}]' for n in range(entries))
    body = (
        f"EXTENDS Naturals, Sequences\nVARIABLE at\nTable == <<\n{rows}>>\nInit == at = 1\n"
        "Next == at' = (at % Len(Table)) + 1\nNumbered == Table[at].id + 1 = at"
    )
    return {"Table.tla": f"---- MODULE Table ----\n{body}\n====\n", "Table.cfg": _configuration("Numbered")}


def pipeline_module(stages: int) -> Files:
    actions = [
        f"Pass{n} == at = {n} /\\ at' = {n + 1} /\\ load' \\in {{load, (load + {n}) % 3}}" for n in range(stages)
    ]
    steps = "".join(f"\n  \\/ Pass{n}" for n in range(stages))
    lines = ["---- MODULE Pipeline ----", "EXTENDS Naturals", "VARIABLES at, load", "Init == at = 0 /\\ load = 0"]
    lines += [*actions, f"Next =={steps}", "Light == load < 3", "====", ""]
    return {"Pipeline.tla": "\n".join(lines), "Pipeline.cfg": _configuration("Light")}


def pipeline_algorithm(stages: int) -> Files:
    labels = "".join(f"  pass{n}: if load < 2 then load := load + 1; else load := 0; end if;\n" for n in range(stages))
    algorithm = f"(* --algorithm Pipeline\nvariables load = 0;\nbegin\n{labels}end algorithm; *)"
    return {"Pipeline.tla": f"---- MODULE Pipeline ----\nEXTENDS Naturals\n{algorithm}\n====\n"}


def relay_spec(last: int, more: str = "") -> Files:
    return {"relay.spec": _RELAY_SPEC.format(last=last, more=more.format(last=last))}


def live_relay_spec(last: int) -> Files:
    return relay_spec(last, _SPEC_LIVENESS)


def broken_relay_spec(last: int) -> Files:
    return relay_spec(last, _SPEC_BUG)


def relay_specs(count: int) -> Files:
    return {f"relay{n}.spec": relay_spec(3 + n % 5)["relay.spec"] + f"# {n}\n" for n in range(count)}


def relay_spec_log(events: int) -> Files:
    def describe(action: str, args: dict[str, Any]) -> dict[str, Any]:
        arguments = {"Submit": {}, "Take": {**args, "heavy": False}, "Finish": args}
        return {"action": action.lower(), "args": arguments[action]}

    return {**relay_spec(events), "log.ndjson": _json_lines(describe(*step) for step in _relay_steps(events))}


def relay_session(steps: int) -> Files:
    """Commands for `explore`."""
    commands = (f"{action}({json.dumps(*args.values())})\n" for action, args in _relay_steps(steps, 2))
    return {**relay_module(steps), "commands": "".join(commands)}


def pipeline_spec(stages: int) -> Files:
    """Nodes pass through all stages under a lock. The proof needs a lemma, which `infer` finds."""
    names = ["idle", *(f"stage{n}" for n in range(stages))]
    passes = "".join(
        f"\n    action pass{n}\n        require at == stage{n}\n        at := stage{n + 1}\n" for n in range(stages - 1)
    )
    text = f"""spec Pipeline

sort Node

enum Place = {", ".join(names)}

state holder: Node? = none

role Node
    durable at: Place = idle
{passes}
action enter(n in Node)
    require holder == none and n.at == idle
    holder := n
    n.at := stage0

action leave(n in Node)
    require n.at == {names[-1]}
    holder := none
    n.at := idle

invariant OneInside
    forall a, b in Node: a.at != idle and b.at != idle => a == b

instance two
    Node = 2
"""
    return {"pipeline.spec": text}


def proved_pipeline_spec(stages: int) -> Files:
    lemma = "\nlemma Holds\n    forall n in Node: n.at != idle => holder == n\n"
    return {name: text + lemma for name, text in pipeline_spec(stages).items()}


def beacon_program(_seeds: int) -> Files:
    """A spec, and a node that sends its only message to `n1` once a second."""
    spec = """\
spec Beacon
sort Node
message Beat from Node to Node
network lossy, duplicating, reordering
role Node
    timeout beat(n in Node)
        send Beat to n
instance small
    Node = 2
"""
    node = """\
import json, sys
for line in map(json.loads, sys.stdin):
    if "body" not in line:
        print(json.dumps({"dest": "n1", "body": {"type": "Beat"}}))
    print(json.dumps({"idle": line["now"] // 1 + 1}), flush=True)
"""
    return {"beacon.spec": spec, "node.py": node}


def history(operations: int) -> Files:
    return {"history.ndjson": _json_lines(histories.events("kv", operations))}


def _relay_constants(last: int, weights: int) -> str:
    workers = ", ".join(f'"{each}"' for each in WORKERS)
    return f"CONSTANTS Worker = {{{workers}}} Last = {last} Weights = {weights}\nCHECK_DEADLOCK FALSE"


def _configuration(invariant: str) -> str:
    return f"INIT Init NEXT Next INVARIANT {invariant} CHECK_DEADLOCK FALSE\n"


def _relay_steps(count: int, weights: int = 100) -> Iterator[tuple[str, dict[str, Any]]]:
    """The actions and arguments of a random run."""
    rng, queued, busy = random.Random(1), 0, list[str]()
    for _ in range(count):
        free = [each for each in WORKERS if each not in busy]
        action = rng.choice(["Submit"] * (queued < 2) + ["Take"] * bool(queued and free) + ["Finish"] * bool(busy))
        if action == "Submit":
            queued += 1
            yield action, {"weight": rng.randint(1, weights)}
        elif action == "Take":
            queued -= 1
            busy.append(rng.choice(free))
            yield action, {"w": busy[-1]}
        else:
            yield action, {"w": busy.pop(0)}


def _json_lines(events: Iterable[dict[str, Any]]) -> str:
    return "".join(json.dumps(event) + "\n" for event in events)
