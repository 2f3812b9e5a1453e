"""Random small specs with a liveness property and a ranking, as text."""

from random import Random

_HEAD = """\
spec Random
sort Node
enum Mode = low, middle, high
state flag: Map[Node, Bool] = [n in Node -> false]
state done: Bool = false
state mode: Mode = low
state at: Map[Node, Mode] = [n in Node -> low]
"""

_INSTANCE = """
instance two
    Node = 2
    allow deadlock
"""


class Generator:
    def __init__(self, seed: int) -> None:
        self.random = Random(seed)

    def spec(self, claims: int, choices: int = 0) -> str:
        """A spec with liveness properties `Claim0`, `Claim1`, and so on. With `choices`, few steps are fair alone."""
        count = self.random.randint(1, 4)
        actions = "".join(self.action(i, may_be_fair=not choices or i == 3) for i in range(count))
        actions += "".join(self.choice(count) for _ in range(choices))
        return _HEAD + actions + "".join(self.liveness(f"Claim{i}") for i in range(claims)) + _INSTANCE

    def slow_spec(self, claims: int, choices: int = 0) -> str:
        """A spec whose properties assume that some steps are slow."""
        first, *properties = self.spec(claims, choices).split("\nliveness ")
        names = [f"step{i}" for i in range(first.count("\naction "))]

        def lines() -> str:
            slow = self.random.sample(names, self.random.randint(1, max(1, len(names) - 1)))
            return "".join(f"    assuming slow {x}{self.maybe(f' requiring {self.formula()}', 0.2)}\n" for x in slow)

        return "\nliveness ".join([first, *(each.replace("\n", f"\n{lines()}", 1) for each in properties)])

    def one(self, *choices: str) -> str:
        return self.random.choice(choices)

    def maybe(self, text: str, chance: float = 0.5) -> str:
        return text if self.random.random() < chance else ""

    def atom(self, *names: str) -> str:
        """A literal over the state and bound names."""
        found = ["done", "not done", *(f"mode {s} {m}" for s in ("==", "!=") for m in ("low", "middle", "high"))]
        found += [f"{sign}flag[{name}]" for name in names for sign in ("", "not ")] * 3
        return self.random.choice([*found, "(forall x in Node: flag[x])", "(exists x in Node: flag[x])"])

    def formula(self, *names: str) -> str:
        parts = [f"({self.atom(*names)})" for _ in range(self.random.randint(1, 2))]
        return self.one(" and ", " and ", " or ").join(parts)

    def choice(self, actions: int) -> str:
        """A line `fair any`, for all nodes together or for each one."""
        names = self.random.choice([(), ("p",)])
        argument = "p" if names else "x0"
        members = [
            self.one(
                *[f"step{i}({'p' if names else '_'})"] * 4,
                f"(step{i}({argument}) where {self.atom(argument)})",
                f"(step{i}({argument}) where flag[{argument}] != old(flag[{argument}]))",
            )
            for i in self.random.choices(range(actions), k=self.random.randint(1, 3))
        ]
        return f"{'forall p in Node: ' if names else ''}{self.maybe('strongly ', 0.2)}fair any {' or '.join(members)}\n"

    def action(self, number: int, may_be_fair: bool = True) -> str:
        chosen = self.random.random() < 0.25
        names = ["n", "m"] if chosen else ["n"]
        lines = [self.one("fair", "fair", "fair", "strongly fair", "", f"fair where {self.formula('n')}")]
        lines *= may_be_fair
        lines.append(self.maybe(f"require {self.formula('n')}", 0.8))
        if chosen:
            lines.append("pick m in Node" + self.maybe(f" where {self.atom('m', 'n')}"))
        lines += [self.update(names) for _ in range(self.random.randint(1, 2))]
        if self.random.random() < 0.2:
            lines += [f"if {self.atom(*names)}", "    " + self.update(names)]
        return f"action step{number}(n in Node)\n" + "".join(f"    {line}\n" for line in lines if line)

    def update(self, names: list[str]) -> str:
        value = self.one("true", "true", "true", "true", "false")
        return self.one(
            f"flag[{self.one(*names)}] := {value}", f"done := {value}", f"mode := {self.one('low', 'middle', 'high')}"
        )

    def liveness(self, name: str) -> str:
        bound = self.random.random() < 0.5
        names = ("p",) if bound else ()
        claim = self.one("eventually", "always eventually", f"{self.formula(*names)} leads to")
        goal = self.one("done", "mode == high", "(forall x in Node: flag[x])", "flag[p]" if bound else "done")
        goal = self.one(goal, goal, f"{goal} or {self.atom(*names)}", self.formula(*names))
        lines = [self.maybe(f"assuming {self.formula()}", 0.25), self.maybe("assuming no step0", 0.15)]
        lines.append(f"{'forall p in Node: ' if bound else ''}{claim} {goal}")
        sets = ", ".join(self.set(names) for _ in range(self.random.randint(1, 3)))
        proof = [self.maybe(f"while {self.formula(*names)}", 0.25), f"decreases {sets}"]
        return (
            f"liveness {name}\n" + "".join(f"    {line}\n" for line in lines if line)
            + f"proof {name}\n" + "".join(f"    {line}\n" for line in proof if line)
        )  # fmt: skip

    def set(self, names: tuple[str, ...]) -> str:
        return self.one(
            "{q in Node | not flag[q]}",
            "{b in Bool | b and not done}",
            "{m in Mode | m != high and mode != high}",
            f"{{q in Node | {self.formula('q', *names)}}}",
            f"{{q in Node | {self.atom('q')}}}",
            f"{{b in Bool | b and ({self.formula(*names)})}}",
        )


class LabelGenerator(Generator):
    """Its steps move a label of a node, or of another one, and its formulas test these labels."""

    def label(self) -> str:
        return self.one("low", "middle", "high")

    def atom(self, *names: str) -> str:
        if not names or self.random.random() < 0.3:
            return self.one(super().atom(*names), f"(forall x in Node: at[x] == {self.label()})")
        place, label = f"at[{self.one(*names)}]", self.label()
        return self.one(
            f"{place} == {label}", f"{place} != {label}", f"{place} in {{{label}, high}}", f"{place} == mode"
        )

    def action(self, number: int, may_be_fair: bool = True) -> str:
        old, new = self.one("low middle", "middle high", "low high", f"{self.label()} {self.label()}").split()
        lines = ["fair" * may_be_fair, "pick m in Node", f"require at[n] == {old}"]
        lines += [self.maybe(f"require {self.atom('n', 'm')}", 0.2), f"at[{self.one(*'nnnm')}] := {new}"]
        lines.append(self.maybe(self.update(["n"])))
        return f"action step{number}(n in Node)\n" + "".join(f"    {line}\n" for line in lines if line)

    def set(self, names: tuple[str, ...]) -> str:
        tests = ("at[q] == low", "at[q] == low", "at[q] == middle", "at[q] != high", self.atom("q", *names))
        return f"{{q in Node | {self.one(*tests)}}}"
