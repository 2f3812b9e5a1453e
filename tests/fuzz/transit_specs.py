"""Random specs for proofs on bags, queues and rounds, with many types of nodes and fields, and many ways to send."""

from random import Random

from tests.fuzz.generate import indented

NODES = ("sort Node", "sort Node", "order Node from zero")
NETWORKS = ("fifo", "fifo", "lossy, fifo", "fifo, breaking", "reordering", "lossy, reordering", "synchronous")
FIELDS = {
    "0..1": ("0", "1"),
    "Bool": ("false", "true"),
    "Node?": ("none", "n"),
    "0..1?": ("none", "level"),
    "Set[Node]": ("{}", "held union {n}"),
    "Wide?": ("none", "Wide(n, level == 0, none)"),
    "Note": ("blank", "about(n)"),
}
"""Types, each with a first and a later value."""


def transit_text(seed: int, number: int) -> str:
    """The text of a spec with one instance."""
    return _Writer(Random(f"transit {seed} {number}")).spec()


class _Writer:
    def __init__(self, random: Random) -> None:
        self.random = random
        self.node, self.network, self.field = (self.one(*each) for each in (NODES, NETWORKS, FIELDS))
        self.has_rounds, self.has_queues = self.network == "synchronous", "fifo" in self.network
        self.own = [] if self.has_rounds else self.some(0.2, f"network {self.one(*NETWORKS[:-1])} for Stop")
        self.faults = self.some(0.2, "crash", "stop", "partition", "link")
        self.lies, self.disk = self.some(0.15, "byzantine where self == liar"), self.some(0.25, "buffered held")

    def one(self, *options: str) -> str:
        return self.random.choice(options)

    def some(self, probability: float, *lines: str) -> list[str]:
        return [line for line in lines if self.random.random() < probability]

    def spec(self) -> str:
        lines = ["spec Random", self.node, "enum Note = blank, about(node: Node)"]
        lines += ["record Wide(node: Node?, low: Bool, other: Node?)"]
        lines += ["constant liar: Node"] * len(self.lies)
        lines += [f"message Work(x: {self.field}, k: 0..1) from Node to Node", "message Stop from Node to Node"]
        lines += [f"network {self.network}", *self.own, "role Node", *indented(self.role())]
        first = (f"initially forall a in Node: send {m} from a to a" for m in ("Stop", "Work(a.held, 1)", "Stop"))
        lines += self.some(0.15, *first)
        if not self.lies and self.random.random() < 0.5:
            look = self.one(f"require {self.formula()}", f"a.level := if {self.formula()} then 1 else 0")
            send = self.one(
                "send Stop from a to b",
                f"forall o in Node: send Work(o.held, 0) from o to {self.one('b', 'each p in Node where p != o')}",
                "forall o, p in Node where not flying Stop from p to o: send Stop from o to p",
            )
            lines += ["action look(a in Node, b in Node)", *indented([*self.some(0.6, send), look, "b.level := 0"])]
        for i in range(3):
            lines += [f"invariant I{i}", f"    forall a, b in Node: {self.formula()} or {self.formula()}"]
        lines += ["step Stays", f"    forall a, b in Node: old({(same := self.formula())}) => {same}"]
        return "\n".join([*lines, "instance small", *indented(["Node = 2", "messages <= 6", "allow deadlock"])]) + "\n"

    def role(self) -> list[str]:
        lines = [f"durable held: {self.field} = {FIELDS[self.field][0]}", "durable level: 0..1 = 0", *self.disk]
        lines += [f"fault {each}" for each in (*self.faults, *self.lies)]
        sync = self.some(0.6 * len(self.disk), "sync")
        post = [f"held := {FIELDS[self.field][1]}", *self.sends("n"), *sync, *self.sends("n")]
        lines += ["action post(n in Node)", *indented(post)]
        lines += ["on Work(m)", *indented(["held := m.x", "level := m.k", *self.sends("m.from")])]
        lines += ["on Stop(m)", *indented([self.one("require level == 1", "level := 0")])]
        return lines + ["on restart", "    send Stop to each o in Node"] * ("crash" in self.faults)

    def sends(self, to: str) -> list[str]:
        def send() -> str:
            late = "".join(self.some(0.3 * len(self.disk) * (not self.has_rounds), " after sync"))
            whom = self.one(to, to, "self", f"each o in Node where o != {to}")
            return f"send {self.one('Stop', 'Work(held, level)', 'Work(held, 1)')} to {whom}{late}"

        loops = [f"forall o in {{self, {to}}} where level == 0 or o != self: send Work(held, 1 / level) to o"]
        loops += ["forall o in Node: send Stop to o"]
        if not self.has_queues:
            loops += [f"forall j in 0..level: send Work(held, j) to {self.one(to, 'each o in Node')}"]
        branches = ["if level == 0", *indented([send(), send()]), "else", f"    {send()}"]
        return self.random.choice([[], [send()], [send()], [send(), send()], branches, [self.one(*loops)]])

    def ends(self) -> str:
        return self.one("", " from a", " from a") + self.one("", " to b", " to b", " to a")

    def pattern(self, *others: str) -> str:
        work = f"Work({self.one('_', 'a.held', FIELDS[self.field][0])}, {self.one('_', '1', 'b.level', 'b.level + 1')})"
        return f"flying {self.one('Work', work, *others)}{self.ends()}"

    def formula(self) -> str:
        some, work = self.pattern("Stop"), "flying Work"
        which = self.one("", " where m.from == a", " where m.to == b and m.from == a", " where m.x == a.held")
        each = self.one("copies(m) == 1", "m.x == m.to.held", "m in sent Work", "1 / m.k == 1", "a.level == 0")
        claims = [
            some,
            f"copies({some}) <= {self.one('1', 'a.level', f'copies({work})')}",
            f"size(flying {self.one('Work', 'Stop')}) <= 1",
            f"forall m in {work}{which}: {each}",
            f"(sum m in {work}{which}: {self.one('copies(m) * m.k', 'copies(m)', 'm.k')}) == a.level",
            f"flying Work {self.one('==', 'subset')} {self.one('{}', 'sent Work')}",
            f"{{m.x for m in {work}{which}}} == {{b.held}}",
        ]
        if self.has_queues:
            first, second = (self.pattern(*["Stop"] * 2 * (not self.own)) for _ in range(2))
            claims += [
                *[f"ahead({first}, {second})"] * 2,
                f"exists m, o in {work}: ahead(m, o) and {self.one('m.x != o.x', 'm.k < o.k', 'm == o')}",
                f"exists m in {work}{which}: ahead(m, {second})",
                f"{self.one('1', '2', 'a.level')} in positions({first})",
                f"forall m in {work}, i in positions(m): i == m.k + 1",
            ]
        return f"({self.one('', 'not ')}({self.one(*claims)}))"
