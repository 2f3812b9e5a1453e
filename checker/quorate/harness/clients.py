"""The clients of a run: the history of their operations, and the requests that must be answered."""

import itertools
import json
from collections.abc import Iterator

from quorate.harness.node import NodeFailed
from quorate.harness.plan import Plan, Request
from quorate.harness.steps import Message
from quorate.harness.workloads import MOST_ADDED, Json, find_workload

LAST_TRIES = 10


class Clients:
    """Each client makes one request, and takes the first message that it gets as the reply."""

    def __init__(self, plan: Plan) -> None:
        self.history: list[Json] = []
        self.has_last_reads = False  # the history ends with them, so that they can show all of its changes
        self.is_retrying = False  # a round of last requests has not been enough
        self._plan, self._workload = plan, find_workload(plan.workload)
        self._waiting: dict[str, Request] = {}  # by client
        self._ids: dict[str, int] = {}  # the `msg_id` of each client's request
        self._sent: list[Request] = []  # as in the saved plan, which lacks the requests to nodes that were down
        self._last_clients: set[str] = set()
        self._last_replies: dict[str, set[str]] = {}  # by node: ok, fail or info
        self._room = 0  # what the last writes may still add to a counter

    def send(self, request: Request, message: Message) -> None:
        self._sent.append(request)
        self._waiting[request.client], self._ids[request.client] = request, message.body["msg_id"]
        if self._workload is not None and self._is_recorded(request):
            self.history.append(self._workload.invocation(request.client, request.body))

    def receive(self, node: str, message: Message) -> None:
        """Raises NodeFailed if the reply does not fit its request."""
        request = self._waiting.pop(message.dest, None)
        if request is None or request.action or self._workload is None:
            return
        try:
            event = self._workload.completion(request.client, request.body, message.body)
            if message.body.get("in_reply_to") != (number := self._ids[request.client]):
                raise ValueError(f"the reply must have the `msg_id` of its request, {number}, as `in_reply_to`")
        except ValueError as error:
            raise NodeFailed("output", node, f"{node} replies wrongly: {error}", message.line) from None
        if self._is_recorded(request):
            self.history.append(event)
        if request.client in self._last_clients:
            self._last_replies.setdefault(request.node, set()).add(event["type"])

    def _is_recorded(self, request: Request) -> bool:
        """Whether the history has a request. It lacks early reads, which a check of convergence takes for last ones."""
        assert self._workload is not None
        is_early_read = request.body["type"] == "read" and request.client not in self._last_clients
        return not (request.action or self.has_last_reads or (is_early_read and self._workload.level == "eventual"))

    def give_up_calls(self, node: str) -> None:
        """Expect no reply to the calls of a node that has crashed."""
        self._waiting = {c: each for c, each in self._waiting.items() if each.node != node or not each.action}

    @property
    def unanswered_call(self) -> Request | None:
        return next((each for each in self._waiting.values() if each.action), None)

    def check_calls_answered(self) -> None:
        """Raises NodeFailed."""
        if (request := self.unanswered_call) is not None:
            raise _no_answer(request, f"never replies to the call at {request.at:g} s, even in the calm phase")

    def last_requests(self) -> Iterator[list[Request]]:
        """Return rounds of requests, of which the caller sends each before it asks for the next. Raises NodeFailed."""
        if self._workload is None:
            return
        highest = max((int(each.client[1:]) for each in self._sent), default=1)
        clients = (f"c{number}" for number in itertools.count(max(1000, highest) + 1))
        named = [each.body["key"] for each in self._sent if "key" in each.body and not each.action]
        keys = {json.dumps(key): key for key in named}
        for body in [self._workload.last | {"key": key} for key in keys.values()] or [self._workload.last]:
            yield from self._try_until_success([body], clients)
        self.has_last_reads = True
        written = [each.body.get(name) for each in self._sent for name in ("value", "to", "element", "message")]
        unused = (value for value in range(1, highest + 1) if value not in written)  # a spec can have a tight range
        added = sum(max(0, each.body.get("delta", 0)) for each in self._sent if not each.action)
        self._room = max(0, MOST_ADDED * highest - added)
        if self._workload.change and (values := [*itertools.islice(unused, len(self._plan.servers))]):
            yield from self._try_until_success([*map(self._workload.change, values)], clients)

    def _limit_last_add(self, body: Json) -> Json:
        """Return a last request that takes a counter no higher than the requests of the plan could have."""
        if "delta" not in body:
            return body
        delta = min(body["delta"], self._room)
        self._room -= delta
        return body | {"delta": delta}

    def _try_until_success(self, bodies: list[Json], clients: Iterator[str]) -> Iterator[list[Request]]:
        """Each node must succeed. A linearizable service needs one success, and a reply from each node."""
        assert self._workload is not None
        servers, end = self._plan.servers, self._plan.seconds + self._plan.calm
        body_of = dict(zip(servers, itertools.cycle(bodies)))
        silent = refusing = list(servers)
        self._last_clients, self._last_replies = set(), {}
        for _ in range(LAST_TRIES):
            requests = {
                node: Request(end, node, next(clients), self._limit_last_add(body_of[node])) for node in refusing
            }
            self._last_clients.update(each.client for each in requests.values())
            yield list(requests.values())
            silent = [node for node in servers if node not in self._last_replies]
            refusing = [node for node in servers if "ok" not in self._last_replies.get(node, ())]
            most_refusing = 0 if self._workload.level == "eventual" else len(servers) - 1
            self.is_retrying = bool(silent) or len(refusing) > most_refusing
            if not self.is_retrying:
                return
        what = "never replies to" if silent else "never succeeds with"
        raise _no_answer(
            requests[(silent or refusing)[0]], f"{what} a last request, in {LAST_TRIES} tries without faults"
        )


def _no_answer(request: Request, what: str) -> NodeFailed:
    line = Message("", request.client, request.node, request.body).line
    return NodeFailed("no answer", request.node, f"{request.node} {what}", line)
