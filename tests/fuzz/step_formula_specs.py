"""Random specs with parts of steps, several fairness conditions, recurrences, and formulas about steps."""

from random import Random

from tests.fuzz.combined_specs import text_with
from tests.fuzz.features import Feature
from tests.fuzz.refusals import is_allowed
from tests.fuzz.temporal_specs import TemporalWriter


def step_formulas_text(seed: int, number: int) -> str:
    return _Writer(Random(f"step formulas {seed} {number}")).with_liveness(properties=3, nodes=("1", "2"))


def paired_text(seed: int, number: int) -> str:
    """A protocol with a recurrence, and with each other feature in turn."""
    return text_with({Feature.RECURRENCE, [*Feature][number % len(Feature)]}, Random(f"paired {seed} {number}"))


def two_states_text(seed: int, number: int) -> str:
    """A protocol with a constraint on steps, with `taken` as a formula, or with both, and with each feature in turn."""
    random, other = Random(f"two states {seed} {number}"), [*Feature][number % len(Feature)]
    options = ({Feature.STEP_CONSTRAINT}, {Feature.TAKEN}, {Feature.STEP_CONSTRAINT, Feature.TAKEN})
    return text_with({other, *random.choice([each for each in options if is_allowed({other, *each})])}, random)


class _Writer(TemporalWriter):
    def change(self, who: str = "") -> str:
        value = self.one("x", f"at[{who}]" if who else "x")
        compared = f"{value} {self.one('>', '>=', '==', '!=')} old({value})"
        return self.one(compared, compared, f"(old{self.atom(who)} {self.one('and', 'or')} {self.atom(who)})")

    def either(self, who: str) -> str:
        return self.one(self.formula(who), self.change(who))

    def steps(self, names: list[str], who: str) -> str:
        node, whole = who or "r", super().steps
        parts = [f"({name}({node}, j) where {self.maybe('j == 1 or ', 0.2)}{self.either(node)})" for name in names]
        return " or ".join(self.one(part, part, whole([name], who)) for part, name in zip(parts, names, strict=True))

    def choice(self, names: list[str]) -> str:
        return super().choice(names) + super().choice(self.random.choices(["a0", "a1", "a2"], k=2))

    def goal(self, steps: list[str], who: str) -> str:
        return self.one(self.formula(who), self.change(who), f"taken {self.steps(self.random.sample(steps, 2), who)}")

    def recurrence(self, steps: list[str]) -> str:
        who = self.one("", "n")
        head = self.one("forall n in Node: ", "forall i in 0..1, n in Node where i == 1: ") * bool(who)
        return f"assuming {head}always eventually {self.goal(steps, who)}"

    def claim(self, steps: list[str]) -> list[str]:
        who = self.one("", "n")
        head, goal = "forall n in Node: " * bool(who), self.goal(steps, who)
        if not self.exportable and self.random.random() < 0.1:
            return [f"{head}initially {self.formula(who)}: always {self.change(who)}"]
        forms = [f"always eventually {goal}", f"eventually always {self.either(who)}"]
        forms += [f"eventually {goal}", *[f"{self.either(who)} leads to {goal}"] * 3] * (not self.exportable)
        assumed = (self.maybe(f"assuming {self.change()}", 0.25), self.maybe("assuming no a0", 0.1))
        return [*assumed, *(self.maybe(self.recurrence(steps), 0.4) for _ in range(2)), head + self.one(*forms)]
