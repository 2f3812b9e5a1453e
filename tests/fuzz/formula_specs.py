"""Random specs whose formulas stress generated text: long ones for TLA+, and quantified ones for SMT-LIB."""

from random import Random

from tests.fuzz.generate import SET_OF_NODES, Writer, indented
from tests.fuzz.phrases import BOOL, INT, NODE, Atom, Scope, Stuck, Type

TRUTHS = Type("Set", parts=(BOOL,))


def formulas_text(seed: int, number: int) -> str:
    """The text of a spec with one instance."""
    random = Random(f"formulas {seed} {number}")
    while True:
        try:
            return Formulas(random).spec()
        except Stuck:
            continue


def quantifiers_text(seed: int, number: int) -> str:
    """The text of a small spec whose proof has bound variables and Skolem constants of the types of its state."""
    random = Random(f"quantifiers {seed} {number}")

    def atom(node: str) -> str:
        tests = (f"{node} in up", f"{node} not in up", f"{node} not in down", f"{node} == owner", f"{node} != owner")
        return random.choice(tests)

    def clause() -> str:
        parts = (
            f"exists m in Node: {atom('m')}",
            f"forall m in Node: {atom('m')}",
            f"forall m in Node: {atom('m')} or {atom('m')}",
            f"forall k in noted: k {random.choice(('==', '<='))} {random.choice(('0', 'count'))}",
        )
        return " and ".join(f"({part})" for part in random.sample(parts, random.randint(1, 3)))

    effects = ("up := up union {n}", "down := down union {n}", "owner := n", "noted := noted union {count}")
    lines = [
        *("spec Random", "sort Node", "constant first: Node", "state owner: Node = first", "state count: 0..2 = 0"),
        *("state up: Set[Node] = {first}", "state down: Set[Node] = {}", "state noted: Set[0..2] = {}"),
        *("action raise", "    count := min(2, count + 1)"),
    ]
    for i, effect in enumerate(random.sample(effects, 2)):
        lines += [f"action a{i}(n in Node)", *indented([f"require {atom('n')}", effect])]
    for i in range(random.randint(1, 2)):
        lines += [f"invariant P{i}", f"    {clause()}"]
    return "\n".join([*lines, "instance i", "    Node = 2", "    allow deadlock", ""])


class Formulas(Writer):
    """Writes chains of operators, with operands that extend to the right or look like binders."""

    def variables(self, prefix: str, most: int) -> list[Atom]:
        more = [self.range(), BOOL, SET_OF_NODES, TRUTHS] if prefix == "g" else []
        return [*super().variables(prefix, 1), *(Atom(self.fresh(prefix), type_) for type_ in more)]

    def initial(self, type_: Type) -> str:
        return "any" if type_ in (BOOL, SET_OF_NODES) else super().initial(type_)

    def properties(self, scope, own, history, ticking):
        lines = []
        for word in ("invariant",) * 10 + ("step", "reachable"):
            seen = Scope(scope.atoms, scope.definitions, scope.sent, old=word == "step")
            lines += [f"{word} {self.fresh('P')}", *indented([self.closed(seen, 2, own)])]
        return lines

    def chain(self, type_: Type, signs: tuple[str, ...], scope: Scope, depth: int) -> str:
        def operand() -> str:
            one, other = (self.expression(type_, scope, depth - 1) for _ in range(2))
            return f"(if {self.condition(scope, 0)} then {one} else {other})" if self.chance() else one

        text = operand()
        for _ in range(self.pick([1, 2, 3])):
            text = f"({text} {self.pick(signs)} {operand()})"
        return text

    def fact(self, scope: Scope, depth: int) -> str:
        if depth > 0 and self.chance(0.3):
            return f"({self.chain(INT, ('+', '+', '-', '*'), scope, depth)} {self.pick(['<', '>='])} 1)"
        if depth > 0 and self.chance(0.2) and (sets := scope.alike(SET_OF_NODES)):
            name = self.fresh()
            item = f"{name} in {self.pick(sets).text}"
            item = self.pick([item, f"{item} or {self.condition(scope.plus(Atom(name, NODE)), 0)}"])
            return f"({self.pick(['true', 'false'])} in {{({item}) for {name} in Node}})"
        return super().fact(scope, depth)
