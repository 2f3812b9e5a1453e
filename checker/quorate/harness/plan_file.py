"""A plan as a file. It has no command and no glue, so replaying it runs only what the user names."""

import json
from dataclasses import replace
from typing import Any

from quorate.files import read_text
from quorate.harness.faults import Crash, MessageFault, Partition
from quorate.harness.plan import Item, Plan, Request, item_to_json
from quorate.harness.system import all_nodes, is_client
from quorate.harness.workloads import WORKLOADS
from quorate.source import Diagnostic, SpecError
from quorate.support.checksums import CONDITION, with_checksum

FORMAT, VERSION = "quorate-plan", 1
MAX_SECONDS = 1e9


def plan_text(plan: Plan) -> str:
    """Return the JSON of a plan, with one item on each line. Its checksum shows a later edit."""
    members = {"format": FORMAT, "version": VERSION, "seed": plan.seed, "nodes": dict(plan.groups)}
    members |= {"seconds": plan.seconds, "calm": plan.calm, "workload": plan.workload, "calls": plan.calls}
    members |= {"topology": plan.topology} if plan.workload == "broadcast" else {}
    members |= {"keeps_order": True} if plan.keeps_order else {}
    members |= {"replaced": CONDITION}
    items = ",".join(f"\n  {json.dumps(item_to_json(item))}" for item in plan.items)
    return with_checksum(f'{json.dumps(members).removesuffix("}")}, "items": [{items}\n]}}\n')


def read_plan(path: str) -> Plan:
    """Raises SpecError (Q1403) if the file is not a valid plan."""
    try:
        return _parse_plan(json.loads(read_text(path)))
    except (ValueError, RecursionError) as error:
        hint = "give the `plan.json` that `quorate test` has saved for a failure"
        raise SpecError([Diagnostic("Q1403", f"`{path}` is not a valid plan: {error}", hint=hint)]) from None


def _parse_plan(data: Any) -> Plan:
    if not isinstance(data, dict) or data.get("format") != FORMAT:
        raise ValueError(f"its `format` must be `{FORMAT}`")
    if data.get("version") != VERSION:
        raise ValueError(f"this release reads version {VERSION}, and not {json.dumps(data.get('version'))}")
    match data:
        case {"seed": int(seed), "nodes": dict(nodes), "workload": str() | None as workload, "items": list(items)}:
            groups = {sort: _parse_names(names) for sort, names in nodes.items()}
            seconds, calm = _parse_time(data.get("seconds")), _parse_time(data.get("calm"))
            calls = _parse_names(data.get("calls"))
            plan = Plan(seed, groups, seconds, calm, workload, tuple(map(_parse_item, items)), calls)
        case _:
            raise ValueError("it needs `seed`, `nodes`, `workload` and `items`")
    if plan.workload == "broadcast":
        plan = replace(plan, topology=data.get("topology", "total"))
    if plan.topology not in ("grid", "total"):
        raise ValueError("`topology` must be `grid` or `total`")
    plan = replace(plan, keeps_order=data.get("keeps_order", False))
    if type(plan.keeps_order) is not bool:
        raise ValueError("`keeps_order` must be true or false")
    if not (plan.seconds and plan.calm):
        raise ValueError("`seconds` and `calm` must be positive")
    if plan.workload not in (None, *WORKLOADS):
        raise ValueError(f"there is no workload `{plan.workload}`")
    clients = [item.client for item in plan.items if isinstance(item, Request)]
    if len({"c0", *clients}) <= len(clients) or not all(map(is_client, clients)):
        raise ValueError("each request needs a client of its own: c1, c2 and so on")
    for item in plan.items:
        if not {*item.nodes} <= {*all_nodes(groups)}:
            raise ValueError(f"{json.dumps(item_to_json(item))} names a node that is not in `nodes`")
        if item.at > plan.seconds:
            raise ValueError(f"{json.dumps(item_to_json(item))} is later than `seconds`")
        if isinstance(item, Request) and not item.action and not _fits_workload(item, plan.workload):
            raise ValueError(f"the request of {item.client} does not belong to the workload")
    return plan


def _fits_workload(request: Request, workload: str | None) -> bool:
    return workload is not None and {*request.body} - {"type"} == WORKLOADS[workload].members.get(request.body["type"])


def _parse_item(data: Any) -> Item:
    match data:
        case {"kind": "request", "node": str(node), "client": str(client), "body": {"type": str()}, "action": str()}:
            return Request(_parse_time(data.get("at")), node, client, data["body"], data["action"])
        case {"kind": "crash", "at": at, "node": str(node), "down": down}:
            return Crash(_parse_time(at), node, _parse_time(down))
        case {"kind": "partition", "at": at, "lasts": lasts, "side": side, "one_way": bool(one_way)}:
            return Partition(_parse_time(at), _parse_time(lasts), frozenset(_parse_names(side)), one_way)
        case {
            "kind": "loss" | "duplication" | "delay",
            "sender": str(),
            "receiver": str(),
            "type": str(),
            "skip": int(),
        }:
            message = data["sender"], data["receiver"], data["type"], max(0, data["skip"])
            return MessageFault(_parse_time(data.get("at")), data["kind"], *message, _parse_time(data.get("late")))
        case _:
            raise ValueError(f"{json.dumps(data)[:200]} is not a request or a fault")


def _parse_time(value: Any) -> float:
    if type(value) not in (int, float) or not 0 <= value <= MAX_SECONDS:
        raise ValueError(f"a time must be a number from 0 to {MAX_SECONDS:,.0f}, got {json.dumps(value)[:40]}")
    return float(value)


def _parse_names(value: Any) -> tuple[str, ...]:
    if not isinstance(value, list) or not all(isinstance(name, str) for name in value):
        raise ValueError(f"nodes and calls must be lists of names, got {json.dumps(value)[:40]}")
    return tuple(value)
