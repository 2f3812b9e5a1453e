"""Random protocols, in which each reduction has something to reduce.

Nodes move through rounds, repeat messages, refuse old ones, and count answers. Some specs also have what defeats a
reduction: `sent` in each polarity, shared state, steps on two nodes, and operations that may be undefined.
"""

from collections.abc import Sequence
from random import Random

from tests.fuzz.generate import indented

MODES = ("idle", "busy", "done")
KINDS = ("Ask", "Tell", "Note")
SET = "lossy, duplicating, reordering"
NETWORKS = (*[SET] * 12, "lossy, reordering", "reordering", "fifo", "fifo, breaking")


def protocol_text(seed: int, number: int) -> str:
    """The text of a spec with one instance."""
    return _Writer(Random(f"protocol {seed} {number}")).spec(audited=number % 3 == 1)


def bounded_text(seed: int, number: int) -> str:
    """The text of such a spec with faults of links, constraints, or limits of zero."""
    return _BoundedWriter(Random(f"bounded {seed} {number}")).spec(audited=False)


class _Writer:
    """Writes one spec. `reads`, `shares` and `risks` are its chances of `sent`, shared state and partial operations."""

    def __init__(self, random: Random) -> None:
        self.random = random
        self.network = self.pick(NETWORKS)
        self.nodes = self.pick([2, 2, 3])
        self.kinds = KINDS[: self.pick([2, 3] if self.nodes == 2 else [1, 2, 2])]
        self.addressed = {kind for kind in self.kinds if self.network != SET or self.chance(0.6)}
        self.handled = [kind for kind in self.kinds if kind == "Ask" or self.chance(0.85)]
        self.reads = self.pick([0, 0, 0.2, 0.4])
        self.shares = self.pick([0, 0, 0, 0.2])
        self.risks = self.pick([0, 0, 0, 0.2])
        self.monotone = self.network != SET or self.chance(0.4)

    def pick[T](self, choices: Sequence[T]) -> T:
        return self.random.choice(choices)

    def chance(self, probability: float = 0.5) -> bool:
        return self.random.random() < probability

    def spec(self, *, audited: bool) -> str:
        lines = ["spec Random", "sort Node", "order Round from zero", "quorum Majority of Node"]
        lines += [f"enum Mode = {', '.join(MODES)}", "constant special: Node"][: 1 + (special := self.chance(0.15))]
        lines += [f"message {k}(round: Round) from Node{' to Node' * (k in self.addressed)}" for k in self.kinds]
        lines += [f"network {self.network}", "state flag: Bool = false", "ghost seen: Set[Round] = {}"]
        lines += ["record Deed(round: Round, mode: Mode, who: Node)", "ghost deed: Deed? = none"]
        lines += ["ghost best: Map[Node, Round] = [n in Node -> zero]", "role Node", *indented(self.role(special))]
        for name in ("meet", "mend")[: self.pick([1, 2]) if self.reads or self.shares else 0]:
            lines += self.outside(name)
        lines += self.ghosts() + self.properties() + (self.audit() if audited else []) + self.instance()
        return "\n".join(lines) + "\n"

    def instance(self) -> list[str]:
        lines = [f"Node = {self.nodes}", f"Round = {self.pick([2, 3] if self.nodes == 2 else [2])}"]
        lines += [f"{limit} <= {self.pick([1, 2])}" for limit in ("timeouts", "crashes") if self.chance(0.3)]
        if self.network != SET or self.chance(0.05):
            lines.append(f"messages <= {self.pick([2, 3])}")
        return ["instance small", *indented([*lines, "allow deadlock"])]

    # --- conditions

    def about(self, node: str, rounds: Sequence[str], nodes: Sequence[str]) -> str:
        """A condition on the fields of a node. `node` is its name and a dot, or empty in its role."""
        if self.chance(self.risks):
            return f"{node}round.{self.pick(['prev', 'next'])} == {self.pick(rounds)}"
        if node and self.chance(self.shares):
            return self.pick(["flag", "not flag"])
        choices = [
            f"{node}mode {self.pick(['==', '!='])} {self.pick(MODES)}",
            f"{node}round {self.pick(['==', '<=', '>=', '<', '>'])} {self.pick(rounds)}",
            f"{self.pick(nodes)} {self.pick(['in', 'not in'])} {node}heard",
        ]
        return self.pick(choices)

    def sent(self, rounds: Sequence[str], nodes: Sequence[str]) -> str:
        """A condition that more messages can only make true."""
        kind, round_, node = self.pick(self.kinds), self.pick(rounds), self.pick(nodes)
        choices = [
            f"sent {kind}({round_})",
            f"sent {kind}({self.pick([round_, '_'])}) from {node}",
            f"(exists x in sent {kind}: x.round >= {round_} and x.from != {node})",
            f"(exists y in Majority: forall x in y: sent {kind}(_) from x)",
            f"size({{x in Node | sent {kind}({round_}) from x}}) > {self.pick([0, 1])}",
        ]
        return self.pick(choices)

    def condition(self, node: str, rounds: Sequence[str], nodes: Sequence[str], *, guard: bool = True) -> str:
        def atom() -> str:
            if node and (guard or not self.monotone) and self.chance(2 * self.reads):
                return "not " * (not self.monotone and self.chance(0.3)) + f"({self.sent(rounds, nodes)})"
            return self.about(node, rounds, nodes)

        if self.chance(0.4 if node else 0.7):
            return atom()
        return f"({atom()} {self.pick(['and', 'or', 'or', 'or' if self.monotone else '=>'])} {atom()})"

    # --- steps

    def send(self, rounds: Sequence[str], nodes: Sequence[str], kinds: Sequence[str] = ()) -> str:
        kind = self.pick(kinds or self.kinds)
        receivers = ["each o in Node where o != self", *nodes[1:] * 3]
        return f"send {kind}({self.pick(rounds[1:])})" + f" to {self.pick(receivers)}" * (kind in self.addressed)

    def change(self, rounds: Sequence[str], nodes: Sequence[str]) -> str:
        choices = [f"mode := {self.pick(MODES)}", f"mode := {self.pick(MODES[1:])}"]
        choices += [f"heard := heard union {{{nodes[-1]}}}", f"round := max(round, {rounds[-1]})"]
        return self.pick(choices if len(nodes) > 1 else [*choices[:2], "heard := {}"])

    def effects(self, rounds: Sequence[str], nodes: Sequence[str]) -> list[str]:
        change, send = self.change(rounds, nodes), self.send(rounds, nodes)
        again = self.change(rounds, nodes)
        return self.pick([[change], [change, again], [send], [change, send], [send, change, again]])

    def handler(self, kind: str) -> list[str]:
        rounds, nodes = ["zero", "round", "m.round"], ["self", "m.from"]
        lines = ["require m.round >= round"] * self.chance(0.4) + ["round := max(round, m.round)"] * self.chance()
        if self.chance(0.4):
            lines.insert(0, f"require {self.condition('', rounds[::2], nodes)}")
        if self.chance():
            test = self.pick(["m.round == round", self.condition("", rounds[::2], nodes)])
            lines += [f"if {test}", *indented(self.effects(rounds, nodes))]
            lines += ["else", "    " + self.send(rounds[:2], nodes)] * self.chance()
        else:
            lines += self.effects(rounds, nodes)
        return [f"on {kind}(m)", *indented(lines)]

    def role(self, special: bool) -> list[str]:
        rounds, nodes = ["zero", "round"], ["self"]
        kept = [self.pick(["durable", "durable", "volatile"]) for _ in range(2)]
        lines = ["durable round: Round = zero", f"{kept[0]} mode: Mode = {'any' if self.chance(0.05) else 'idle'}"]
        lines.append(f"{kept[1]} heard: Set[Node] = {{}}")
        lines += self.faults(special)
        start = ["require self == special"] * (special and self.chance(0.3))
        start += ["round := round.next", f"mode := {self.pick(MODES)}", self.send(rounds, nodes, ["Ask"])]
        lines += ["timeout start", *indented(start)]
        if self.chance(0.7):
            repeat = [f"require {self.condition('', rounds[:1], nodes)}", self.send(rounds, nodes)]
            lines += ["action repeat", *indented(repeat)]
        if self.chance(0.6):
            enough = self.pick(
                ["require q subset heard union {self}", f"require {self.condition('', rounds[:1], nodes)}"]
            )
            lines += ["action decide(q in Majority)", *indented([enough, *self.effects(rounds, nodes)])]
        if self.chance(0.15):
            lines += ["action choose", *indented(["pick k in Node", *self.effects(rounds, ["self", "k"])])]
        return lines + [line for kind in self.handled for line in self.handler(kind)]

    def faults(self, special: bool) -> list[str]:
        faults = ["fault stop", "fault partition", *["fault byzantine where self == special"] * 6 * special]
        return [self.pick(faults)] * self.chance(0.5 if special else 0.06)

    def outside(self, name: str) -> list[str]:
        """An action outside of the role, which alone can read `sent` and shared state, and use two nodes."""
        rounds, nodes, lines = ["zero", "a.round"], ["a", "b"], []
        if self.reads and self.chance(0.3):
            lines.append(f"pick k in sent {self.pick(self.kinds)}")
            rounds, nodes = [*rounds, "k.round"], [*nodes, "k.from"]
        lines.append(f"require {self.condition(self.pick(['a.', 'a.', 'b.']), rounds, nodes)}")
        kind = self.pick(self.kinds)
        send = f"send {kind}({rounds[-1]}) from a" + " to b" * (kind in self.addressed)
        effects = [send, send, "a.mode := done", f"a.round := max(a.round, {rounds[-1]})", "a.heard := {b}"]
        effects += ["flag := true", "flag := not flag", "a.round := b.round"] * bool(self.shares)
        if self.chance(0.2):
            lines += [f"if {self.condition('a.', rounds, nodes, guard=False)}", "    " + self.pick(effects)]
        else:
            lines += self.random.sample(effects, self.pick([1, 1, 2]))
        return [f"action {name}(a, b in Node)", *indented(lines)]

    def audit(self) -> list[str]:
        """Messages that no node receives, which a step and a property read."""
        report = [f"require {self.about('a.', ['zero'], ['a'])}", "send Log(a.round) from a"]
        report += [f"a.mode := {self.pick(MODES)}"] * self.chance(0.7)
        lines = ["message Log(round: Round) from Node", "action report(a in Node)", *indented(report)]
        if self.chance():
            seen = f"{'not ' * (self.network == SET and self.chance(0.7))}sent Log({self.pick(['_', 'a.round'])})"
            lines += ["action inspect(a in Node)", *indented([f"require {seen}", "a.heard := {a}"])]
        witness = f"sent Log(r) from b and {self.about('a.', ['r'], ['a', 'b'])}"
        return [*lines, "reachable Logged", f"    exists a, b in Node, r in Round: {witness}"]

    def ghosts(self) -> list[str]:
        step = self.pick(["start", *(f"on {kind}" for kind in self.handled)])
        updates = ["seen := seen union {n.round}", "best[n] := old(n.round)", "deed := Deed(n.round, n.mode, n)"]
        return [f"after Node.{step}(n{', m' * (step != 'start')})", "    " + self.pick(updates)]

    # --- properties

    def situation(self, nodes: Sequence[str], *, ghosts: bool) -> str:
        """A conjunction about some nodes and the round `r`."""

        def atom() -> str:
            if self.chance(max(self.reads, 0.05)):
                return "not " * (not self.monotone and self.chance(0.3)) + f"({self.sent(['r', 'zero'], nodes)})"
            if ghosts and self.chance(0.2):
                deeds = ["deed != none and deed.round == r", f"deed == Deed(r, busy, {nodes[0]})"]
                return self.pick(["r in seen", f"best[{nodes[0]}] == r", f"({self.pick(deeds)})"])
            return self.about(f"{self.pick(nodes)}.", ["r", *(f"{node}.round" for node in nodes)], nodes)

        parts = [atom() if self.chance(0.85) else f"({atom()} or {atom()})" for _ in range(self.pick([1, 2, 2, 3]))]
        return " and ".join([f"{nodes[0]} != {other}" for other in nodes[1:]] + parts)

    def properties(self) -> list[str]:
        lines = []
        for i in range(2):
            nodes = ["a", "b", "c"][: self.pick([1, 2, 2, self.nodes])]
            bound = f"{', '.join(nodes)} in Node, r in Round"
            claim = self.about("a.", ["r"], nodes)
            lines += [f"invariant I{i}", f"    forall {bound}: {self.situation(nodes, ghosts=True)} => {claim}"]
            lines += [f"reachable R{i}", f"    exists {bound}: {self.situation(nodes, ghosts=False)}"]
        lines += ["reachable All", f"    forall a in Node: exists r in Round: {self.situation(['a'], ghosts=False)}"]
        if self.chance(0.7):
            nodes = ["a", "b"][: self.pick([1, 1, 2])]
            before = f"old({self.situation(nodes, ghosts=True)})"
            after = self.pick(["a.mode == old(a.mode)", "old(a.heard) subset a.heard", self.about("a.", ["r"], nodes)])
            lines += ["step S", f"    forall {', '.join(nodes)} in Node, r in Round: {before} => {after}"]
        return lines


class _BoundedWriter(_Writer):
    """`watches` is the chance that a formula observes the links."""

    def __init__(self, random: Random) -> None:
        super().__init__(random)
        self.nodes = 2 if len(self.kinds) > 1 else self.nodes
        self.links = self.pick([[], [], [], ["partition"], ["partition"], ["link"], ["partition", "link"]])
        self.watches = self.pick([0, 0, 0.15]) if self.links else 0

    def faults(self, special: bool) -> list[str]:
        wheres = [*[""] * 3, " where mode == busy", " where round == zero", " where round.prev == zero"]
        links = [f"fault {kind}{self.pick(wheres + [' where self == special'] * special)}" for kind in self.links]
        return links + ["fault stop"] * self.chance(0.1)

    def about(self, node: str, rounds: Sequence[str], nodes: Sequence[str]) -> str:
        if node and self.chance(self.watches):
            return f"{self.pick(['', '', 'not '])}{node}reaches({nodes[-1]})"
        return super().about(node, rounds, nodes)

    def ghosts(self) -> list[str]:
        if self.chance(self.watches):
            return ["after Node.start(n)", "    seen := {r in Round | forall o in Node: n.reaches(o)}"]
        return super().ghosts()

    def properties(self) -> list[str]:
        """One of them is false on some steps that change nothing, which often only a fault of a link can take."""
        same = " and ".join(f"a.{field} == old(a.{field})" for field in ("round", "mode", "heard"))
        claim = f"(forall a in Node: {same}) => exists a in Node: {self.about('a.', ['zero'], ['a'])}"
        idle = ["step Idle", "    " + self.pick([claim, f"{claim} or a.round != zero"])] * self.chance(0.5)
        apart = ["reachable Apart", "    exists a, b in Node: not a.reaches(b)"] * self.chance(2 * self.watches)
        modest = f"define modest(a in Node) = {self.about('a.', ['zero.next'], ['a'])}"
        return [*super().properties(), *idle, *apart, modest]

    def constraint(self) -> str:
        own = self.pick(["a.round <= zero.next", "a.mode != done", "size(a.heard) < 2", "a.round.next != zero"])
        either = f"({self.about('a.', ['zero'], ['a'])} or {self.about('a.', ['zero'], ['a'])} or a.round == zero)"
        choices = [
            f"forall a in Node: {own}",
            f"forall a in Node: {either}",
            "forall a in Node where a.round != zero: modest(a)",
            f"(forall a in Node: {own}) and {self.pick(['not flag', f'(forall a in Node: {either})'])}",
            f"forall b, a in Node: a != b => b not in a.heard or {own}",
            f"forall a in {{x in Node | {self.pick(['not flag', 'x.mode != idle'])}}}: {own}",
            f"forall a, b in Node: a == b or b.round == zero or {own}",
            f"forall {self.pick(['a, b', 'b, a'])} in Node: a.round <= b.round or b.mode != {self.pick(MODES[1:])}",
            f"forall {self.pick(['a, b', 'b, a'])} in Node: a.round == zero or b.round == zero or a.mode == b.mode",
            f"exists a in Node: {own}",
        ]
        return f"constraint {self.pick(choices)}"

    def instance(self) -> list[str]:
        lines = [f"Node = {self.nodes}", f"Round = {self.pick([2, 3] if self.nodes == 2 else [2])}"]
        lines += [f"crashes <= {self.pick([0, 0, 1, 2])}"] * self.chance()
        lines += [f"timeouts <= {self.pick([0, 1, 2, 2, 3, 3])}"] * self.chance(0.4)
        lines += [f"partitions <= {self.pick([0, 1, 1])}"] * (bool(self.links) and self.chance(0.6))
        lines += ["messages <= 2"] * (self.network != SET)
        lines += [self.constraint() for _ in range(self.pick([0, 0, 1] if self.links else [1, 1, 2]))]
        return ["instance small", *indented([*lines, "allow deadlock"])]
