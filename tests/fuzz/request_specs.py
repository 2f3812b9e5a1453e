"""Random requests and replies on each kind of network, with rankings that are right unless a flaw was drawn."""

from random import Random

from tests.fuzz.generate import indented

NETWORKS = (
    *("fair lossy, duplicating, reordering", "fair lossy, reordering", "reordering", "fifo"),
    *("fair lossy, duplicating, reordering", "fair lossy, reordering", "lossy, reordering", "fifo, breaking"),
    *("fair lossy, duplicating, reordering", "fair lossy, fifo", "lossy, fifo", "lossy, duplicating, reordering"),
)


def requests_text(seed: int, number: int) -> str:
    """The text of a spec in which each node asks a server, and is done once it has an answer."""
    return _Requests(Random(f"requests {seed} {number}"), NETWORKS[number % len(NETWORKS)]).text()


def polls_text(seed: int, number: int) -> str:
    """A spec like those of `requests_text`, with changing messages on links that are fair by kind, or slow steps."""
    random = Random(f"polls {seed} {number}")
    text = _Requests(random, NETWORKS[number % 3]).text()
    if number % 2:
        slow = random.choice(("Node.ask", "Node.ask", "Node.ask requiring not Server.y", "Server.on Ask"))
        text = text.replace("liveness Served\n", f"liveness Served\n    assuming slow {slow}\n")
    if number % 4 != 3:
        text = text.replace("fair lossy", "fair lossy by kind").replace("Answer(true)", "Answer(y)")
        text = text.replace("Ask(true)", random.choice(("Ask(x)", "Ask(true)")))
    return text


class _Requests:
    def __init__(self, random: Random, network: str) -> None:
        self.random, self.network = random, network
        self.asks_once = self.usually(not network.startswith("fair"), network.startswith("fair"))
        self.counts = random.random() < 0.3
        self.fault = random.choice(("", "", self.usually("crash", "stop", "partition")))

    def usually(self, right, *flaws):
        return self.random.choice(flaws) if self.random.random() < 0.08 else right

    def text(self) -> str:
        bounds = ["Node = 1", "crashes <= 1", "partitions <= 1", "allow deadlock", *["Count <= 2"] * self.counts]
        lines = [
            *("spec Random", "sort Node", *["type Count = 0.."] * self.counts),
            *("message Ask(tag: Bool) from Node to Server", "message Answer(tag: Bool) from Server to Node"),
            *(f"network {self.network}", "fair handlers"),
            *("role Node", *indented(self.node()), "single role Server", *indented(self.server())),
            *self.claims(),
            *("instance i", *indented([*bounds, *["messages <= 2"] * ("duplicating" not in self.network)])),
        ]
        return "".join(f"{line}\n" for line in lines if line.strip())

    def node(self) -> list[str]:
        ask = [self.usually("fair", "", "strongly fair", "fair where x"), "require not done"]
        ask += ["require not asked", "asked := true"] * self.asks_once
        answer = [*self.handler_guards("x"), *self.sometimes("x", "m.tag", "done := true")]
        return [
            *(f"durable {name}: Bool = false" for name in ("done", "asked", "x")),
            *("action flip", *indented([self.usually("", "fair"), "x := not x"])),
            *("action ask", *indented([*ask, *self.sending("x", "x", "Ask", "Server")])),
            *("on Answer(m)", *indented(answer)),
        ]

    def server(self) -> list[str]:
        ask = [*self.handler_guards("y"), *self.sometimes("y", "m.tag", "heard := heard union {m.from}")]
        ask += [self.usually("count := count + 1", "count := 1 - min(count, 1)")] * self.counts
        kept = "volatile" if self.fault == "crash" else "durable"
        return [
            f"fault {self.fault}" * bool(self.fault),
            *(f"{kept} heard: Set[Node] = {{}}", "durable y: Bool = false", f"{kept} count: Count = 0" * self.counts),
            *self.random.choice(([], ["action flip", "    y := not y"])),
            *("on Ask(m)", *indented([*ask, *self.sending("y", "m.tag", "Answer", "m.from")])),
        ]

    def handler_guards(self, flag: str) -> list[str]:
        return [self.usually("", f"fair where {flag}", "fair where m.tag", f"require not {flag}", "require not m.tag")]

    def sometimes(self, flag: str, tag: str, statement: str) -> list[str]:
        """The statement, which may run only on some paths."""
        conditional = ([f"if {test}", f"    {statement}"] for test in (flag, f"not {flag}", tag))
        return self.usually([statement], *conditional, ["pick runs in Bool", "if runs", f"    {statement}"])

    def sending(self, flag: str, tag: str, kind: str, receiver: str) -> list[str]:
        value = self.usually("true", "false", flag, tag, "chosen")
        pick = ["pick chosen in Bool"] * (value == "chosen" or self.random.random() < 0.2)
        return [*pick, *self.sometimes(flag, tag, f"send {kind}({value}) to {receiver}")]

    def claims(self) -> list[str]:
        is_set = "duplicating" in self.network
        goals = self.random.sample(("n.done", "n.done or n in Server.heard"), self.random.choice((1, 1, 2)))
        work = ["{b in Bool | not n.done}", "{b in Bool | n not in Server.heard}", "{b in Bool | not n.asked}"]
        if self.asks_once and is_set:
            work.append("{b in Bool | not sent Answer to n}")
        elif self.asks_once:
            work += ["(1..copies(flying Ask from n))", "(1..copies(flying Answer to n))"]
        losses = ["lose Ask", "lose Answer"] * (self.asks_once and "lossy" in self.network and not is_set)
        excluded = [*losses, *[f"Server.{self.fault}"] * (self.fault == "crash")]
        lines = ["liveness Served", *indented([self.usually(f"assuming no {step}", "") for step in excluded])]
        waits = "sent Ask from n" if is_set else "(flying Ask from n or flying Answer to n)"
        premise = f"{waits} leads to" if self.asks_once else "eventually"
        lines += indented([f"forall n in Node: {premise} {goal}" for goal in goals])
        for _ in goals:
            lines += ["proof Served", f"    decreases {', '.join(work)}"]
        if self.counts:
            numbers = self.usually("{i in 0..k | i > Server.count}", "{i in Count | i > Server.count}")
            lines += ["liveness Counts", "    forall n in Node, k in Count: eventually n.done or Server.count >= k"]
            lines += ["proof Counts", f"    decreases {numbers}"]
        return lines
