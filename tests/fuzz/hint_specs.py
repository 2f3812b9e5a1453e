"""Random specs with assertions, and with proofs whose hints are chosen without regard to what is true."""

from collections.abc import Iterator, Sequence
from random import Random

HEAD = """spec Random
sort Node
order Term from zero
constant first: Node
state done: Set[Term] = {zero}
state at: Map[Node, Term] = [x in Node -> zero]
state last: Term? = none
"""
EFFECTS = ("done := done union {a}", "done := done minus {a}", "at[p] := a", "last := a")
DEFINITIONS = 3


def hints_text(seed: int, number: int) -> str:
    return HEAD + "\n".join(_Hints(Random(f"hints {seed} {number}")).lines()) + "\n"


class _Hints:
    """Each lemma is about two terms and a node. Its formulas are total; the arguments of hints need not be."""

    def __init__(self, random: Random) -> None:
        self.random = random
        self.defined = 0

    def lines(self) -> Iterator[str]:
        random = self.random
        for i in range(DEFINITIONS):
            quantifier = random.choice(("forall", "exists"))
            yield f"define d{i}(v in Term) = {quantifier} w in Term: {self.formula('vw', ['first'])}"
            self.defined += 1
        yield "folded " + ", ".join(f"d{i}" for i in random.sample(range(DEFINITIONS), 2))
        lemmas = [f"L{i}" for i in range(3)]
        for i, effect in enumerate(random.sample(EFFECTS, 2)):
            yield from (f"action a{i}(a in Term, p in Node)", f"    require {self.atom('a', 'p')}", f"    {effect}")
            yield from (f"after a{i}", f"    assert A{i}: forall t in Term: {self.formula('at', 'p', old=True)}")
            yield f"proof A{i} {self.hints(lemmas, 'at', 'p')}"
        for i, name in enumerate(lemmas):
            yield f"{random.choice(('lemma', 'explicit lemma', 'invariant'))} {name}"
            yield f"    {self.binders()}: {self.formula('tu', 'n')}"
            if i and random.random() < 0.5:
                yield f"proof {name} {self.hints(lemmas[:i], 'tu', 'n')}"
            else:
                yield f"proof {name} by every step {self.hints(lemmas, 'tu', 'n')}"
                yield f"proof {name} by a0 {self.hints(lemmas, 'tua', 'np')}"
        yield from ("step S", f"    {self.binders()}: {self.formula('tu', 'n', old=True)}")
        yield f"proof S by every step {self.hints(lemmas, 'tu', 'n')}"
        yield from ("instance i", "    Node = 2", "    Term = 3", "    allow deadlock")

    def binders(self) -> str:
        forms = (
            "t, u in Term, n in Node",
            "t in done, u in Term, n in Node",
            "t, u in Term where u <= t: forall n in Node",
        )
        return f"forall {self.random.choice(forms)}"

    def atom(self, terms: Sequence[str], nodes: Sequence[str]) -> str:
        x, y, node = self.random.choice(terms), self.random.choice([*terms, "zero"]), self.random.choice(nodes)
        calls = (f"d{i}({x})" for i in range(self.defined))
        atom = self.random.choice((f"{x} in done", f"{x} <= {y}", f"at[{node}] <= {x}", f"last == {x}", *calls))
        return atom if self.random.random() < 0.6 else f"not ({atom})"

    def formula(self, terms: Sequence[str], nodes: Sequence[str], old: bool = False) -> str:
        atoms = [self.atom(terms, nodes) for _ in range(self.random.randint(2, 3))]
        if old:
            atoms[0] = f"not old({self.random.choice(atoms)})"
        return " or ".join(f"({atom})" for atom in atoms)

    def hints(self, lemmas: Sequence[str], terms: Sequence[str], nodes: Sequence[str]) -> str:
        random = self.random

        def term() -> str:
            x = random.choice(terms)
            partial = (f"{x}.next", f"{x}.prev", "the last", f"(max z in done where z < {x})")
            return random.choice((x, x, x, "_", "zero", f"at[{random.choice(nodes)}]", random.choice(partial)))

        def premise() -> str:
            arguments = f"({term()}, {term()}, {random.choice([*nodes, '_', 'first'])})"
            return random.choice(lemmas) + (arguments if random.random() < 0.6 else "")

        parts = ["from " + ", ".join(premise() for _ in range(random.randint(1, 3)))]
        parts += [f"unfolding d{random.randrange(DEFINITIONS)}"] * (random.random() < 0.4)
        names = [name for name in "tu" if name in terms]
        parts += [f"induction on {', '.join(random.sample(names, random.randint(1, len(names))))}"] * (
            random.random() < 0.3
        )
        return " ".join(parts)
