"""Random specs with initial predicates, constraints, messages in transit, fair choices and all forms of liveness."""

from random import Random


def temporal_text(seed: int, number: int) -> str:
    """The text of a spec with one instance. Every second one has a network, and invariants in place of liveness."""
    writer = TemporalWriter(Random(f"temporal {seed} {number}"))
    return writer.with_network() if number % 2 else writer.with_liveness()


def _block(head: str, lines: list[str], indent: str = "") -> str:
    return f"{indent}{head}\n" + "".join(f"{indent}    {line}\n" for line in lines if line)


class TemporalWriter:
    def __init__(self, random: Random) -> None:
        self.random = random
        self.exportable = random.random() < 0.6  # TLC checks `taken` only after `always eventually`

    def one(self, *options: str) -> str:
        return self.random.choice(options)

    def maybe(self, text: str, chance: float = 0.5) -> str:
        return text if self.random.random() < chance else ""

    def atom(self, who: str = "") -> str:
        test = f"{self.one('==', '!=')} {self.one('0', '1', '2')}"
        atoms = [f"x {test}", f"{self.one('forall', 'exists')} q in Node: at[q] {test}"]
        return f"({self.one(*atoms, *[f'at[{who}] {test}'] * 2 * bool(who))})"

    def formula(self, who: str = "") -> str:
        return self.one(self.atom(who), f"({self.atom(who)} {self.one('and', 'or')} {self.atom(who)})")

    def start(self) -> str:
        """The variables `x` and `at`, and formulas in the shapes that are solved, and in others."""
        lines = (
            f"x == {self.one('0', '1', 'size({n in Node | at[n] == 1})')}",
            "x in {0, 2, 5}",
            f"forall n in Node: at[n] == {self.one('0', 'x', 'x - 1')}",
            "forall n in Node: at[n] in {0, x}",
            "forall m, n in Node where m != n: at[m] + at[n] <= 2",
            "exists n in Node: at == [m in Node -> if m == n then 1 else 0]",
            f"x == 1 or {self.formula()}",
            "x != 1 => at == [n in Node -> 2]",
        )
        at = self.one("any", "any", "[n in Node -> any]", "[n in Node -> 0]")
        head = f"spec Random\nsort Node\nstate x: 0..2 = any\nstate at: Map[Node, 0..2] = {at}\n"
        return head + _block("initially", self.random.sample(lines, self.random.choice((1, 1, 2))))

    # --- liveness

    def with_liveness(self, properties: int = 5, nodes: tuple[str, ...] = ("1", "2", "2", "3")) -> str:
        steps = [f"a{i}" for i in range(self.random.randint(3, 5))]
        chosen = self.random.sample(steps, self.random.choice((1, 2, 2, 3)))
        actions = [self.action(name, fair=name not in chosen) for name in steps]
        claims = [_block(f"liveness L{i}", self.claim(steps)) for i in range(properties)]
        constraint = self.maybe(f"constraint {self.one('x != 2', f'x == 0 or {self.atom()}')}", 0.3)
        instance = _block("instance i", [f"Node = {self.one(*nodes)}", constraint, "allow deadlock"])
        return "".join([self.start(), *actions, self.choice(chosen), *claims, instance])

    def action(self, name: str, *, fair: bool) -> str:
        effects = ("x := (if x == 2 then 0 else x + 1)", f"x := {self.one('0', '1', '2')}", "at[p] := x", "at[p] := k")
        lines = [self.one("", "fair", "fair", "strongly fair") * fair, self.maybe(f"require {self.formula('p')}", 0.6)]
        return _block(
            f"action {name}(p in Node, k in 0..1)", [*lines, *self.random.sample(effects, self.random.randint(1, 2))]
        )

    def steps(self, names: list[str], who: str) -> str:
        patterns = (f"({who}, _)", f"({who}, 1)") if who else ("", "", "(_, 0)")
        return " or ".join(name + self.one(*patterns) for name in names)

    def choice(self, names: list[str]) -> str:
        who = self.one("", "n")
        where = self.maybe(f" where {self.formula(who)}", 0.2)
        head = "forall n in Node: " * bool(who) + self.maybe("strongly ", 0.3)
        return f"{head}fair any {self.steps(names, who)}{where}\n"

    def claim(self, steps: list[str]) -> list[str]:
        who = self.one("", "n")
        head = "forall n in Node: " * bool(who)
        first = f"initially {self.formula(who)}: "
        if self.random.random() < 0.12:
            return [f"{head}{first}always {self.formula(who)}"]
        goal = self.one(
            self.formula(who), f"taken {self.steps(self.random.sample(steps, self.random.randint(1, 2)), who)}"
        )
        forms = ["always eventually", *["eventually", f"{self.formula(who)} leads to"] * self.random.randrange(2)]
        forms = forms[:1] if self.exportable and "taken" in goal else forms
        form = self.one(*forms, *["eventually always"] * 3 * ("taken" not in goal))
        assumed = (self.maybe(f"assuming {self.formula()}", 0.25), self.maybe("assuming no a0", 0.15))
        return [*assumed, f"{head}{self.maybe(first, 0.35)}{form} {goal}"]

    # --- messages in transit

    def transit(self) -> str:
        pattern = f"flying Work({self.one('_', '0', 'x')}){self.maybe(' from n')}{self.maybe(' to n')}"
        return self.one(
            f"({self.one('forall', 'exists')} n in Node: {self.maybe('not ')}({pattern}))",
            f"(forall n in Node: copies({pattern}) {self.one('<=', '!=')} {self.one('1', '2')})",
            "(forall m in flying Work: copies(m) == 1 or m.k != at[m.to])",
            f"(copies(flying Stop) + size(flying Work) <= {self.one('1', '2')})",
        )

    def with_network(self) -> str:
        network = f"network {self.maybe('lossy, ', 0.3)}{self.one('fifo', 'reordering')}\n"
        messages = "message Work(k: 0..2) from Node to Node\nmessage Stop from Node to Node\n"
        sends = f"initially forall n in Node: send Work({self.one('1', 'x', 'at[n]')}) from n to n\n"
        role = [
            _block("action post(n in Node)", [self.maybe("require not done"), "send Work(level) to n"], "    "),
            _block("on Work(m)", ["level := m.k", self.maybe("send Stop to m.from")], "    "),
            _block("on Stop(m)", ["done := true"], "    "),
        ]
        fields = "role Node\n    durable level: 0..2 = 0\n    durable done: Bool = false\n"
        claims = [_block(f"invariant I{i}", [self.transit()]) for i in range(3)]
        lines = ["Node = 2", "constraint copies(flying Work) + copies(flying Stop) <= 2", "allow deadlock"]
        instance = _block("instance i", [*lines, self.maybe(f"constraint {self.transit()}", 0.3)])
        return "".join([self.start(), messages, network, self.maybe(sends, 0.7), fields, *role, *claims, instance])
