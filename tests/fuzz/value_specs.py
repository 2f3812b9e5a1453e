"""Random specs with queues, division, folds, subsets, unions, graphs, recursion and `forall` statements."""

from collections.abc import Callable
from random import Random

from tests.fuzz.generate import SET_OF_NODES, Writer
from tests.fuzz.phrases import INT, NODE, RANK, Atom, Scope, Stuck, Type

SHAPE = Type("Enum", "Shape")
SMALL = Type("Int", low=0, high=2)
DECLARATIONS = (
    "enum Shape = dot, line(width: 0..2), owned(width: 0..2, owner: Node?)",
    "define triangle(n in Int): Int = if n <= 0 then 0 else n + triangle(n - 1)",
    "    decreases n",
    "define halves(n in Int): Int = if n == 0 then 0 else 1 + halves(n - 2)",  # undefined for odd numbers
    "    decreases n",
)


def values_text(seed: int, number: int) -> str:
    """The text of a spec with one instance."""
    random = Random(f"values {seed} {number}")
    while True:
        try:
            return Values(random).spec()
        except Stuck:
            continue


class Values(Writer):
    """`repeating`: the spec also has the constructs that the prover refuses."""

    def __init__(self, random: Random) -> None:
        super().__init__(random)
        self.repeating = self.chance()
        self.in_quantifier = False

    # --- declarations --------------------------------------------------------------------------------------

    def types(self) -> list[str]:
        return [*super().types(), *DECLARATIONS[: None if self.repeating else 1]]

    def type(self, depth: int = 2) -> Type:
        return SHAPE if self.chance(0.15) else super().type(depth)

    def variables(self, prefix: str, most: int) -> list[Atom]:
        ordered = RANK in self.orders and self.repeating and self.chance()
        queue = Type("Seq", parts=(RANK if ordered else SMALL, self.type(0)))
        more = [queue, self.pick([self.range(), SHAPE, SET_OF_NODES, Type("Map", parts=(NODE, self.range()))])]
        return [*super().variables(prefix, 1), *(Atom(self.fresh(prefix), type_) for type_ in more)]

    def initial(self, type_: Type) -> str:
        if type_ == SHAPE or (type_.kind == "Seq" and type_.parts[1].kind in ("Bool", "Sort")):
            return self.pick(["any", "dot" if type_ == SHAPE else "[]"])
        return super().initial(type_)

    # --- expressions ---------------------------------------------------------------------------------------

    def literal(self, type_: Type, scope: Scope) -> str | None:
        if type_ != SHAPE:
            return super().literal(type_, scope)
        width, owner = self.value(SMALL, scope), self.pick(["none", *(atom.text for atom in scope.alike(NODE))])
        return self.pick(["dot", f"line({width})", f"owned(owner: {owner}, width: {width})"])

    def taken_from(self, type_: Type, scope: Scope, depth: int) -> list[Callable[[], str]]:
        found = super().taken_from(type_, scope, depth)
        queues = [a.text for a in scope.of("Seq") if a.type.parts[1] == type_]
        if queues:
            found.append(lambda: self.guarded("@ != []", "head(@)", self.pick(queues), type_, scope))
        if type_.kind == "Int" and SMALL.within(type_) and (shapes := scope.alike(SHAPE)):
            found.append(lambda: self.guarded("@ is not dot", "@.width", self.pick(shapes).text, type_, scope))
        return found

    def integer(self, scope: Scope, depth: int) -> str:
        match self.random.randint(0, 5 if self.repeating else 2):
            case 0 | 1:
                dividend, divisor = self.expression(INT, scope, depth), self.expression(INT, scope, 0)
                divisor = self.pick(["2", "3", f"max(1, {divisor})" if self.careful else divisor])
                return f"({dividend} {self.pick('/%')} {divisor})"
            case 3:
                name, (domain, type_) = self.fresh(), self.domain(scope)
                inner = scope.plus(Atom(name, type_))
                where = f" where {self.condition(inner, 0)}" * self.chance()
                return f"(sum {name} in {domain}{where}: {self.expression(INT, inner, depth)})"
            case 4:
                return self.fold(INT, "1", scope, depth)
            case 5:
                name = "triangle" if self.careful else self.pick(["triangle", "halves"])
                return f"{name}({self.expression(self.range(), scope, 0)})"
            case _:
                return super().integer(scope, depth)

    def in_order(self, scope: Scope) -> tuple[str, Type]:
        """A sequence, or a range with bounds that vary."""
        if (queues := scope.of("Seq")) and self.chance(0.6):
            queue = self.pick(queues)
            return queue.text, queue.type.parts[1]
        low, high = (self.expression(self.range(), scope, 0) for _ in range(2))
        return f"{low}..{high}", INT

    def fold(self, type_: Type, initial: str, scope: Scope, depth: int) -> str:
        name, so_far, (domain, item) = self.fresh(), self.fresh(), self.in_order(scope)
        body = self.expression(type_, scope.plus(Atom(name, item), Atom(so_far, type_)), max(1, depth))
        return f"(fold {name} in {domain} from {so_far} = {initial}: {body})"

    def set(self, type_: Type, scope: Scope, depth: int) -> str:
        known = scope.alike(type_)
        if not (known and self.repeating and self.chance(0.4)):
            return super().set(type_, scope, depth)
        start, name, other = self.pick(known).text, self.fresh(), self.fresh()
        if type_.parts[0].kind in ("Set", "Map", "Seq") or self.chance():
            return self.fold(type_, start, scope, 0) if depth >= 0 else start
        edge = self.condition(scope.plus(Atom(name, type_.parts[0]), Atom(other, type_.parts[0])), 1)
        return f"(reach {name} in {start} by {{{other} in {type_.parts[0].text} | {edge}}})"

    def sequence(self, type_: Type, scope: Scope, depth: int) -> str:
        known = [atom.text for atom in scope.atoms if atom.type == type_]
        if not known:
            return super().sequence(type_, scope, depth)
        (index, item), one, other, name = type_.parts, self.pick(known), self.pick(known), self.fresh()
        match self.random.randint(0, 4 if self.repeating else 3):
            case 0:
                return self.guarded("@ != []", "tail(@)", one, type_, scope)
            case 1:
                start = self.expression(index, scope, 0)
                return self.guarded(f"zero < {start} <= length(@)", f"@[{start}..]", one, type_, scope)
            case 2:
                other = self.pick([other, f"[{self.expression(item, scope, depth)}]"])
                room = "true" if index == RANK else f"length(@) + length({one}[..0] + {other}) <= {index.high}"
                return self.guarded(room, self.pick([f"(@ + {other})", f"({other} + @)"]), one, type_, scope)
            case 4:
                inner = scope.plus(Atom(name, item))
                return f"[{self.expression(item, inner, 0)} for {name} in {one} where {self.condition(inner, 0)}]"
            case _:
                return super().sequence(type_, scope, depth)

    def domain(self, scope: Scope) -> tuple[str, Type]:
        sets = [atom for atom in scope.of("Set") if atom.type.parts[0].kind in ("Sort", "Bool", "Int")]
        if sets and not self.in_quantifier and self.chance(0.3):
            whole = self.pick(sets)
            return f"subsets({whole.text})", whole.type
        if self.chance(0.3):
            return self.in_order(scope)
        return (SHAPE.text, SHAPE) if self.chance(0.1) else super().domain(scope)

    def quantified(self, scope: Scope, depth: int) -> str:
        """A quantifier, but not over subsets: the prover's models need not have all of them, so they are not exact."""
        outer, self.in_quantifier = self.in_quantifier, True
        text = super().quantified(scope, depth)
        self.in_quantifier = outer
        return text

    def fact(self, scope: Scope, depth: int) -> str:
        queues, shapes = scope.of("Seq"), scope.alike(SHAPE) + scope.alike(Type("Option", parts=(SHAPE,)))
        if queues and self.chance(0.15):
            queue = self.pick(queues)
            return f"({self.expression(queue.type.parts[1], scope, depth - 1)} in {queue.text})"
        if shapes and self.chance(0.3):
            text = self.pick(shapes).text
            guard = f"{text} is owned and " * self.careful
            return self.pick([f"({text} is line)", f"({text} is not dot)", f"({guard}{text}.owner != none)"])
        return super().fact(scope, depth)

    # --- statements ----------------------------------------------------------------------------------------

    def assignment(self, scope: Scope, place: Atom) -> str:
        if place.type.kind != "Map" or self.chance(0.3):
            return super().assignment(scope, place)
        key, value = place.type.parts
        name = self.fresh()
        inner, sets = scope.plus(Atom(name, key)), scope.alike(Type("Set", parts=(key,)))
        domain = self.pick([key.text, *(atom.text for atom in sets)])
        where = f" where {self.condition(inner, 0)}" * self.chance()
        return f"forall {name} in {domain}{where}: {place.text}[{name}] := {self.expression(value, inner, 1)}"

    def send(self, scope: Scope, sender: str) -> str:
        if self.chance():
            return super().send(scope, sender)
        name = self.fresh()
        domain, type_ = self.in_order(scope) if "fifo" in self.network else self.domain(scope)
        inner = scope.plus(Atom(name, type_))
        where = f" where {self.condition(inner, 0)}" * self.chance()
        return f"forall {name} in {domain}{where}: {super().send(inner, sender)}"
