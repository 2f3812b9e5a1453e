"""Random specs with fairness, limits, liveness properties and rankings."""

import re
from random import Random

from tests.edits import replaced
from tests.fuzz.generate import Writer, indented
from tests.fuzz.phrases import Scope, Stuck
from tests.prove.random_rankings import Generator
from tests.search.random_liveness import random_spec

TICK = "clock := clock.next"
JUMP = "pick later in Time where later > clock\n    clock := later"
"""The two ways in which a step uses up the order `Time`. No guard and no property reads `clock`."""


def liveness_text(seed: int, number: int) -> str:
    """The text of a spec with one instance: half have rankings, and a quarter use the whole language."""
    random = Random(f"liveness {seed} {number}")
    if number % 2 == 0:
        return Ranked(random.getrandbits(64)).whole()
    if number % 4 == 1:
        return replaced(random_spec(random), ("Process", "Node"))
    while True:
        try:
            return Fair(random).spec()
        except Stuck:
            continue


class Fair(Writer):
    """Writes a spec in the whole language, with liveness properties in place of the others."""

    def properties(self, scope, own, history, ticking):
        lines = []
        for _ in range(3):
            lines.append(f"liveness {self.fresh('L')}")
            lines += indented([f"assuming {self.formula(scope, own)}"] * self.chance(0.2))
            claim = self.pick(["eventually", "always eventually", f"{self.formula(scope, own)} leads to"])
            lines += indented([f"{claim} {self.formula(scope, own)}"])
        return lines

    def formula(self, scope: Scope, own) -> str:
        text = self.closed(scope, 0, own, self.pick(["forall", "exists"]), lasting=True)
        return self.pick([f"({text})", f"(not ({text}))"])

    def fair_groups(self, text: str) -> str:
        """Lines for all handlers, or all steps of a role. The text is their seed, so other choices stay the same."""
        random, steps = Random(text), r"^role (\w+)\n(?:(?: .*)?\n)*? +(?:action|timeout|on (?!restart))"
        groups = re.findall(steps, text, flags=re.MULTILINE)
        groups += ["handlers"] * bool(re.search(r"^ +on [A-Z]", text, flags=re.MULTILINE))
        lines = (f"{random.choice(['fair', 'strongly fair'])} {name}\n" for name in groups if random.random() < 0.25)
        return "\n" + "".join(lines)

    def spec(self) -> str:
        def fair(step: re.Match[str]) -> str:
            word = self.pick(["", "fair", "fair", "strongly fair"])
            return f"{step[0]}{step[1]}    {word}\n" if word and self.network != "synchronous" else step[0]

        text = re.sub(r"^( *)(?:action|timeout|on) .*\n", fair, super().spec(), flags=re.MULTILINE)
        text += self.fair_groups(text)
        few = "messages <=" in text  # fair runs have a state for each set of lost messages
        return text.replace("network lossy", "network fair lossy") if few and self.chance(0.7) else text


def links_text(seed: int, number: int) -> str:
    """The text of a spec with fair-lossy links. Its steps send two kinds of messages, once or again and again."""
    random = Random(f"links {seed} {number}")

    def atom(node: str = "") -> str:
        return f"{random.choice(('', 'not '))}{node}{random.choice('xy')}"

    def step(head: str, fairness: tuple[str, ...], *sends: str) -> str:
        lines = [random.choice(fairness), f"require {atom()}" * (random.random() < 0.5), "skip"]
        lines += [f"{random.choice('xy')} := {random.choice(('true', 'true', atom()))}" * (random.random() < 0.7)]
        return _block(head, [*lines, random.choice(sends)])

    fair, given = ("", "fair", "fair", "fair", "strongly fair"), ("", "", "", "fair", f"fair where {atom()}")
    steps = step("action a", fair, "send Ask") + step("action b", fair, "", "send Ask", "send Answer to self")
    steps += step("on Ask(m)", given, "", *["send Answer to m.from"] * 3) + step("on Answer(m)", given, "", "send Ask")
    role = ["durable x: Bool = false", "durable y: Bool = false", *steps.splitlines()]
    kinds = ("eventually", "always eventually", f"{atom('n.')} leads to")
    claims = [_block(f"liveness L{i}", [f"forall n in Node: {kind} {atom('n.')}"]) for i, kind in enumerate(kinds * 2)]
    instance = _block("instance i", [f"Node = {random.choice((1, 1, 2))}", "allow deadlock"])
    return "".join([_LINKS, _block("role Node", role), *claims, instance])


_LINKS = """spec Random
sort Node
message Ask from Node
message Answer to Node
network fair lossy, duplicating, reordering
"""

_HEAD = """spec Random
sort Node
enum Mode = low, middle, high
message Ping from Node
network lossy, duplicating, reordering
state flag: Map[Node, Bool] = [n in Node -> false]
state done: Bool = false
state mode: Mode = low
"""

PROGRESS = (
    ("not flag[n]", "flag[n] := true", "(forall x in Node: flag[x])", "{q in Node | not flag[q]}"),
    ("not done", "done := true", "done", "{b in Bool | b and not done}"),
    ("mode != high", "mode := high", "mode == high", "{m in Mode | m == high and mode != high}"),
    ("not (sent Ping from n)", "send Ping from n", "(sent Ping)", "{q in Node | not (sent Ping from q)}"),
)
"""The guard and the effect of a step, a goal that such steps reach, and a ranking for it."""


class Ranked(Generator):
    """Writes a spec whose rankings are often right, or wrong only because of one step or one line."""

    def whole(self) -> str:
        self.advance = self.one("", TICK, TICK, JUMP)
        self.rivals = self.random.random() < 0.35  # only the owner makes progress, and each node can become the owner
        progress = self.random.sample(PROGRESS, self.random.randint(1, 2))
        steps = [self.helpful(number, guard, effect) for number, (guard, effect, _, _) in enumerate(progress)]
        steps += [self.action(len(steps) + number) for number in range(self.random.choice((0, 0, 1, 2)))]
        steps = [self.bounded(step, 0.3) for step in steps]
        if self.rivals:
            guard = f"require owner != n and not ({progress[0][2]})"
            steps.append(self.bounded(_block("action seize(n in Node)", ["fair", guard, "owner := n"]), 0.9))
        if self.advance and self.random.random() < 0.35:
            steps.append(self.bounded("action wait\n    fair\n", 1.0))
        claims = [self.claim(number, goal, set_) for number, (_, _, goal, set_) in enumerate(progress)]
        claims.append(self.maybe(self.liveness("Other"), 0.3))
        declared = ["order Time from zero\n", "state clock: Time = zero\n"] * bool(self.advance)
        declared += ["state owner: Node? = none\n"] * self.rivals
        declared += ["constant cost: Map[Node, 0..1]\n"] * any("least" in claim for claim in claims)
        instance = [f"Node = {self.one('1', '2', '2')}", self.advance and f"Time = {self.one('2', '3', '4')}"]
        instance += [self.maybe(f"timeouts <= {self.one('0', '1', '2')}"), "allow deadlock"]
        return "".join([_HEAD, *declared, *steps, *claims, _block("instance i", instance)])

    def helpful(self, number: int, guard: str, effect: str) -> str:
        lines = [self.one("fair", "fair", "fair", "strongly fair", ""), f"require {guard}"]
        lines += ["require owner == n"] * self.rivals
        lines += [self.maybe(f"require {self.atom('n')}", 0.25), effect, self.maybe(self.update(["n"]), 0.25)]
        return _block(f"action step{number}(n in Node)", lines)

    def bounded(self, step: str, chance: float) -> str:
        """The step, perhaps as a timeout, and with this `chance` of advancing the clock."""
        if self.advance and self.random.random() < chance:
            head = re.match(r".*\n( +(fair|strongly|require|pick).*\n)*", step)[0]
            step = f"{head}    {self.advance}\n{step.removeprefix(head)}"
        return replaced(step, ("action", "timeout"), count=1) if self.random.random() < 0.25 else step

    def claim(self, number: int, goal: str, set_: str) -> str:
        kind = self.one("eventually", "eventually", "always eventually", f"{self.formula()} leads to")
        if self.rivals and self.advance == JUMP:  # at the end of `Time`, no node can become the first owner
            kind = "owner != none leads to"
        lines = [self.maybe(f"assuming {self.formula()}", 0.1), self.maybe("assuming no step0", 0.05), f"{kind} {goal}"]
        ends = ("{t in Time | t > clock}", "{t in Time | clock < t <= (max u in Time)}") if self.advance else ()
        sets = [self.one(set_, *ends), self.maybe(self.one(self.set(()), *ends), 0.3)]
        proof = [f"decreases {', '.join(filter(None, sets))}"]
        for _ in range(self.random.choice((0, 0, 0, 0, 0, 1, 2, 2))):
            proof.append(f"least i, j in {{q in Node | not flag[q]}} by cost[i] {self.one('<=', '>=', '<')} cost[j]")
        return _block(f"liveness Claim{number}", lines) + _block(f"proof Claim{number}", proof)


def _block(head: str, lines: list[str]) -> str:
    return f"{head}\n" + "".join(f"    {line}\n" for line in lines if line)
