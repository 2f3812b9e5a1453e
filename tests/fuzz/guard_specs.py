"""Random protocols whose actions wait for votes with `sent`, so that votes die in the centre.

Nodes vote in rounds. A node or no node decides a round from its votes, behind guards that may stay false. Some specs
have what keeps a vote alive: a guard that opens again, an assignment or an undefined operation before the guard or the
`sent`, and a second reader.
"""

import re
from itertools import takewhile
from random import Random

from tests.fuzz.generate import indented

HEAD = """spec Random
sort Node
order Round from zero
quorum Majority of Node
message Vote(round: Round, yes: Bool) from Node
message Done(round: Round, yes: Bool)
message Moved
network lossy, duplicating, reordering
state flag: Bool = false
define voted(r in Round, n in Node) = sent Vote(r, _) from n
define many(voters in Set[Node]) = 2 * size(voters) > size(Node)
role Node
    durable round: Round = zero
    durable busy: Bool = false
    durable yes: Bool = false
    durable late: Bool = false"""


def guards_text(seed: int, number: int) -> str:
    """The text of a spec with one instance."""
    return _Writer(Random(f"guards {seed} {number}"), number).spec()


def signed_text(seed: int, number: int) -> str:
    """Like `guards_text`, with a handler that verifies votes."""
    return _Verifying(Random(f"signed {seed} {number}"), number).spec()


class _Writer:
    def __init__(self, random: Random, number: int) -> None:
        self.random = random
        self.monotone = self.chance(0.4)
        self.ordered = not self.monotone and self.chance()  # a decision records whether some node has moved on
        self.record = "flag" if number % 2 else "a.late"

    def one(self, *choices: str) -> str:
        return self.random.choice(choices)

    def chance(self, probability: float = 0.5) -> bool:
        return self.random.random() < probability

    def spec(self) -> str:
        lines = [HEAD, *indented(self.role())]
        writer = self.at_node if self.chance(0.6) else self.without_node
        lines += writer("decide")
        if self.chance(0.35):
            lines += self.random.choice([writer, self.at_node, self.without_node])("review")
        lines += ["action flip", "    flag := not flag"] * self.chance(0.15)
        lines += ["action finish(r in Round)", "    send Done(r, false)"] * self.chance(0.2)
        instance = ["Node = 2", "Round = 2", "allow deadlock"]
        return "\n".join([*lines, *self.properties(), "instance small", *indented(instance), ""])

    def role(self) -> list[str]:
        vote = ["require not busy", "busy := true", f"send Vote({self.one('round', 'round', 'zero')}, yes)"]
        if self.chance(0.2):
            vote = [f"require {self.one('busy', 'not busy')}", vote[-1]]
        advance = ["require busy"] * self.chance() + ["round := round.next", f"busy := {self.one('false', 'busy')}"]
        advance += ["send Moved"] * self.ordered
        lines = ["action vote", *indented(vote), "action advance", *indented(advance)]
        if self.chance(0.25):
            lines += ["action reset", "    require yes", "    " + self.one("round := zero", "busy := false")]
        if self.chance(0.7):
            lines += ["on Done(m)", f"    require m.round {self.one('==', '<=', '>=')} round", "    yes := not m.yes"]
        if self.chance(0.25):
            lines += ["on Vote(m)", "    require m.round == round and m.from != self", "    yes := true"]
        return lines

    def votes(self, round_: str) -> str:
        """A condition on the votes of a round."""
        more = [
            f"sent Vote({round_}, {self.one('_', 'true', 'false', 'v')})",
            f"(exists q in Majority: forall n in q: voted({round_}, n))",
            f"many({{n in Node | sent Vote({round_}, v) from n}})",
            f"(exists m in sent Vote: m.round {self.one('==', '<=', '>')} {round_} and m.yes == v)",
            f"(exists m in sent Vote: m.round == {round_} or m.yes)",
            f"(exists m in sent Vote: m.round.prev == zero and m.round == {round_})",
            f"(sent Vote({round_}, v) and {round_}.next != zero)",
        ]
        other = [
            f"not sent Vote({round_}, v)",
            f"(forall m in sent Vote: m.round == {round_} => m.yes == v)",
            f"(forall m in sent Vote: m.round == {round_} and m.yes == v)",
            f"size({{m in sent Vote | m.round == {round_}}}) == 1",
            f"not many({{n in Node | voted({round_}, n)}})",
        ]
        return self.one(*(more if self.monotone or self.chance(0.3) else other))

    def step(self, guard: str, round_: str, effects: list[str]) -> list[str]:
        """The guard and the votes in some order, with one of the effects perhaps between them."""
        votes, first = self.votes(round_), self.one(effects[0], self.one(*effects))
        then = "    " + self.one(*effects)
        shapes = [
            *[[f"require {guard}", f"require {votes}"]] * 3,
            [f"require {votes} and {guard}"],
            [f"require (exists m in sent Vote: (flag or m.round.prev == zero) and m.round == {round_}) and {guard}"],
            [f"require {guard} {self.one('or', '=>')} {votes}"],
            [f"require {guard}", first, f"if {votes}", then],
            [first, f"if {guard} and {votes}", then],
            [f"require {guard}", f"let k = {round_}", first, f"if {self.votes('k')}", then],
            [f"let enough = {votes}", f"require {guard}", f"require {self.one('enough', 'enough', 'not enough')}"],
            [f"require {guard}", f"pick k in sent Vote where k.round == {round_}", "require k.yes == v"],
            [f"if {guard}", f"    if {votes}", f"    {then}", f"elif {self.one('v', votes)}", f"    {first}"],
        ]
        shape = self.random.choice(shapes[:4] if self.monotone else shapes)
        return indented([*shape, *self.random.sample(effects, self.random.choice([0, 1] if then in shape else [1, 2]))])

    def closing(self, round_: str) -> str:
        closing = [f"not sent Done({round_}, {self.one('_', 'v')})", f"(forall d in sent Done: d.round < {round_})"]
        return self.one(*closing * 3, f"sent Done({round_}, _)", "not flag", f"not sent Vote({round_}, true)")

    def at_node(self, name: str) -> list[str]:
        round_ = self.one("a.round", "a.round", "r")
        guard = self.one("a.busy", "not a.yes", "a.round == r", "a.round <= r", "a.round == zero", self.closing("r"))
        effects = ["a.round := r", "a.yes := true", "a.yes := v", "a.round := max(a.round, r)", "a.busy := v"]
        effects += [f"send Done({round_}, v)", "send Vote(zero, v) from a"][: self.random.choice([0, 1, 1, 2])]
        body = self.step(guard, round_, effects) + [f"    {self.record} := sent Moved"] * self.ordered
        return [f"action {name}(a in Node, r in Round, v in Bool)", *body]

    def without_node(self, name: str) -> list[str]:
        effects = ["send Done(r, v)", self.one("send Done(r, v)", "send Done(zero, v)", "flag := v")]
        return [f"action {name}(r in Round, v in Bool)", *self.step(self.closing("r"), "r", effects)]

    def properties(self) -> list[str]:
        seen = self.one(*["a.busy"] * 4, "sent Done(a.round, true)", "sent Vote(zero, true)", "voted(a.round, a)")
        lines = ["reachable Seen", f"    exists a in Node: {seen} and a.yes and a.round != zero"]
        lines += ["invariant Same", "    forall a, b in Node: a.yes and b.yes => a.round == b.round or a.busy"]
        return lines + ["step Stays", "    forall a in Node: old(a.yes) => a.yes or a.busy"] * self.chance(0.3)


class _Verifying(_Writer):
    def role(self) -> list[str]:
        lines = [*takewhile(lambda line: not line.startswith("on "), super().role())]
        self.monotone, self.ordered = True, False
        for kind in self.random.sample(["Vote", "Done"], self.random.randint(1, 2)):
            guards = [self.one("busy", "not yes", "c.round == round"), self.votes(self.one("round", "c.round"))]
            effects = ["yes := not v", "round := c.round", "busy := false", "send Done(round, v)", "send Vote(zero, v)"]
            body = [*(f"require {each}" for each in self.random.sample(guards, 2)), *self.random.sample(effects, 2)]
            lines += [f"on {kind}(c)", *indented([re.sub(r"\bv\b", "c.yes", line) for line in body])]
        return lines
