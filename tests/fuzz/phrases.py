"""Random types, expressions and formulas of the specification language. They are well typed, but have no purpose."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, replace
from random import Random
from typing import TYPE_CHECKING, Literal

if TYPE_CHECKING:
    from tests.fuzz.generate import Step

Kind = Literal["Bool", "Int", "Sort", "Order", "Quorum", "Enum", "Record", "Option", "Set", "Map", "Seq"]
FAR = 99
"""Larger than all integers in the specs."""


@dataclass(frozen=True)
class Type:
    """`parts`: the item of an option or set, key and value of a map, index and item of a sequence, fields of a record.

    `low` and `high` are the bounds of an integer range.
    """

    kind: Kind
    name: str = ""
    parts: tuple[Type, ...] = ()
    low: int = -FAR
    high: int = FAR

    @property
    def text(self) -> str:
        match self.kind:
            case "Int":
                return f"{self.low}..{self.high}"
            case "Option":
                return f"{self.parts[0].text}?"
            case "Set" | "Map" | "Seq":
                return f"{self.kind}[{', '.join(part.text for part in self.parts)}]"
            case "Bool":
                return "Bool"
            case _:
                return self.name

    @property
    def shape(self) -> str:
        """The type without the bounds of integers. Values of types with the same shape can be compared."""
        return f"{self.kind}{self.name}({', '.join(part.shape for part in self.parts)})"

    def within(self, other: Type) -> bool:
        """Whether all values of this type also belong to another type of the same shape."""
        bounds = self.kind != "Int" or other.low <= self.low <= self.high <= other.high
        return bounds and all(a.within(b) for a, b in zip(self.parts, other.parts, strict=True))


BOOL, INT, NODE, KEY = Type("Bool"), Type("Int"), Type("Sort", "Node"), Type("Sort", "Key")
RANK, STEP = Type("Order", "Rank"), Type("Order", "Step")  # only Rank is an order `from zero`
QUORUM, COLOUR = Type("Quorum", "Quorum"), Type("Enum", "Colour")
COLOURS = ("red", "green", "blue")


@dataclass(frozen=True)
class Atom:
    """A name or place that an expression can read, and that a step can usually assign."""

    text: str
    type: Type


@dataclass(frozen=True)
class Scope:
    """The names and definitions that an expression can use. `sent` and `old`: whether it can read messages, and the
    state before the step."""

    atoms: tuple[Atom, ...] = ()
    definitions: tuple[tuple[str, tuple[Type, ...]], ...] = ()
    sent: bool = False
    old: bool = False

    def plus(self, *more: Atom) -> Scope:
        return replace(self, atoms=(*self.atoms, *more))

    def alike(self, type_: Type) -> list[Atom]:
        return [atom for atom in self.atoms if atom.type.shape == type_.shape]

    def of(self, *kinds: Kind) -> list[Atom]:
        return [atom for atom in self.atoms if atom.type.kind in kinds]


DEEPEST = 8
"""The number of levels by which an expression can exceed its intended depth."""


class Stuck(Exception):
    """No expression of the wanted type is possible here."""


class Phrases:
    """Writes expressions of one spec. `careful`: partial operations are guarded, and integers stay in their ranges."""

    def __init__(self, random: Random) -> None:
        self.random = random
        self.careful = self.chance(0.8)
        self.counting = self.chance(0.15)  # proofs for every size do not count the elements of sets
        self.names = 0
        self.records: dict[str, tuple[tuple[str, Type], ...]] = {}
        self.fields: tuple[Type, ...] = ()
        self.network, self.to = "", True
        self.faults: list[str] = []
        self.procedures: list[tuple[str, Type]] = []
        self.guards: list[tuple[str, Type]] = []  # procedures with choices, which must come before effects
        self.steps: list[Step] = []
        self.existing: Atom | None = None  # a constant that is not none because of an assumption
        self.sorts = [NODE, *([KEY] if self.chance(0.2) else [])]
        self.orders = [order for order in (RANK, STEP) if self.chance(0.4 if order is RANK else 0.1)]
        self.quorum = self.chance(0.25)

    @property
    def unwritten(self) -> list[Type]:
        """The types without literals."""
        return [*self.sorts, *([STEP] if STEP in self.orders else []), *([QUORUM] if self.quorum else [])]

    # --- choices -------------------------------------------------------------------------------------------

    def chance(self, probability: float = 0.5) -> bool:
        return self.random.random() < probability

    def pick[T](self, options: Sequence[T]) -> T:
        return self.random.choice(options)

    def fresh(self, prefix: str = "v") -> str:
        self.names += 1
        return f"{prefix}{self.names}"

    # --- types ---------------------------------------------------------------------------------------------

    def type(self, depth: int = 2) -> Type:
        simple = [BOOL, BOOL, self.range(), self.range(), COLOUR, *self.unwritten, *self.orders, *self.orders]
        if depth <= 0 or self.chance(0.45):
            return self.pick(simple)
        match self.random.randint(0, 6 if self.records else 5):
            case 0 | 1:
                item = self.type(depth - 1)
                return item if item.kind == "Option" else Type("Option", parts=(item,))
            case 2 | 3:
                item = self.type(depth - 2)
                return Type("Set", parts=(item,))
            case 4:
                return Type("Map", parts=(self.pick([*self.sorts, *self.orders, COLOUR]), self.type(depth - 1)))
            case 5:
                index = RANK if RANK in self.orders and self.chance() else Type("Int", low=0, high=self.pick([1, 2]))
                return Type("Seq", parts=(index, self.type(depth - 2)))
            case _:
                return self.record(self.pick(list(self.records)))

    def range(self) -> Type:
        low, high = self.pick([(0, 1), (0, 2), (0, 3), (-1, 1), (-2, 0), (1, 2)])
        return Type("Int", low=low, high=high)

    def record(self, name: str) -> Type:
        return Type("Record", name, tuple(type_ for _, type_ in self.records[name]))

    def parts(self, atom: Atom) -> Iterable[Atom]:
        """The fields of a record, and of those in it."""
        yield atom
        if atom.type.kind == "Record":
            for name, type_ in self.records[atom.type.name]:
                yield from self.parts(Atom(f"{atom.text}.{name}", type_))

    # --- expressions ---------------------------------------------------------------------------------------

    def literal(self, type_: Type, scope: Scope) -> str | None:
        """A literal, or None for types without literals."""
        match type_.kind:
            case "Bool":
                return self.pick(["true", "false"])
            case "Int":
                near = [n for n in (-2, -1, 0, 1, 2, 3) if type_.low <= n <= type_.high]
                far = not self.careful or type_ == INT
                return str(self.pick([5, -4] if far and self.chance(0.15) else near))
            case "Order" if type_ is RANK:
                return "zero"
            case "Enum":
                return self.pick(COLOURS)
            case "Option":
                return "none"
            case "Set":
                return "{}"
            case "Seq":
                return "[]"
            case "Map":
                value = self.value(type_.parts[1], scope)
                return None if value is None else f"[{self.fresh()} in {type_.parts[0].text} -> {value}]"
            case "Record":
                values = [self.value(part, scope) for part in type_.parts]
                return None if None in values else f"{type_.name}({', '.join(map(str, values))})"
            case _:
                return None

    def value(self, type_: Type, scope: Scope) -> str | None:
        """Something short: a name or a literal."""
        names = [atom.text for atom in scope.alike(type_) if atom.type.within(type_) or not self.careful]
        literal = self.literal(type_, scope)
        return self.pick(names) if names and (literal is None or self.chance(0.6)) else literal

    def expression(self, type_: Type, scope: Scope, depth: int) -> str:
        if type_.kind == "Bool" and depth > 0:
            return self.condition(scope, depth)
        short = self.value(type_, scope)
        if short is not None and (depth <= 0 or self.chance(0.3)):
            return short
        if depth < -DEEPEST:  # types whose values can only be computed from each other
            raise Stuck
        options = [*self.taken_from(type_, scope, depth - 1), *self.made(type_, scope, depth - 1)]
        text = self.pick(options)() if options else short
        if text is None:
            raise Stuck
        if short is not None and self.chance(0.1):
            return f"(if {self.condition(scope, 0)} then {text} else {short})"
        return text

    def made(self, type_: Type, scope: Scope, depth: int) -> list[Callable[[], str]]:
        """Ways to compute a value of a type."""

        def sub(wanted: Type) -> str:
            return self.expression(wanted, scope, depth)

        match type_.kind:
            case "Int":
                return [lambda: self.fitted(self.integer(scope, depth), type_)]
            case "Order":
                known = [atom.text for atom in scope.alike(type_)]
                if not known:
                    return []
                found = [
                    lambda: f"{self.pick(known)}.next",
                    lambda: f"{self.pick(['max', 'min'])}({self.pick(known)}, {sub(type_)})",
                ]
                if type_ is RANK:
                    found.append(lambda: self.guarded("@ != zero", "@.prev", self.pick(known), type_, scope))
                lengths = [a.text for a in scope.of("Seq") if a.type.parts[0] == type_]
                return found + [lambda: f"length({self.pick(lengths)})"] * bool(lengths)
            case "Option":
                return [lambda: sub(type_.parts[0])]
            case "Set":
                return [lambda: self.set(type_, scope, depth)] * 2
            case "Map":
                key = Atom(self.fresh(), type_.parts[0])
                return [
                    lambda: (
                        f"[{key.text} in {key.type.text} -> {self.expression(type_.parts[1], scope.plus(key), depth)}]"
                    )
                ]
            case "Seq":
                return [lambda: self.sequence(type_, scope, depth)]
            case "Record":
                return [lambda: f"{type_.name}({', '.join(map(sub, type_.parts))})"]
            case _:
                return []

    def taken_from(self, type_: Type, scope: Scope, depth: int) -> list[Callable[[], str]]:
        """Ways to read a value of a type from the names in scope."""
        found: list[Callable[[], str]] = []

        def add(way: Callable[[Atom], str], atom: Atom, part: Type) -> None:
            if part.shape == type_.shape and (part.within(type_) or not self.careful):
                found.append(lambda: way(atom))

        for atom in scope.atoms:
            match atom.type.kind:
                case "Option":
                    add(lambda a: self.guarded("@ != none", "(the @)", a.text, type_, scope), atom, atom.type.parts[0])
                case "Map":
                    add(
                        lambda a: f"{a.text}[{self.expression(a.type.parts[0], scope, depth)}]",
                        atom,
                        atom.type.parts[1],
                    )
                case "Seq":
                    add(lambda a: self.item(a, type_, scope, depth), atom, atom.type.parts[1])
                case "Set":
                    add(lambda a: self.extreme(a, type_, scope, depth), atom, atom.type.parts[0])
        return found

    def guarded(self, guard: str, partial: str, operand: str, type_: Type, scope: Scope) -> str:
        """A partial operation, with another value if it is undefined. In both texts, `@` is the operand."""
        text, otherwise = partial.replace("@", operand), self.value(type_, scope)
        if otherwise is None or self.chance(0.05 if self.careful else 0.7):
            return text
        return f"(if {guard.replace('@', operand)} then {text} else {otherwise})"

    def item(self, sequence: Atom, type_: Type, scope: Scope, depth: int) -> str:
        index = sequence.type.parts[0]
        first = "zero" if index.kind == "Order" else "0"
        if self.careful:
            return self.guarded(f"length(@) != {first}", "@[length(@)]", sequence.text, type_, scope)
        return f"{sequence.text}[{self.expression(index, scope, depth)}]"

    def extreme(self, among: Atom, type_: Type, scope: Scope, depth: int) -> str:
        name, ordered = self.fresh(), type_.kind in ("Int", "Order")
        inner = scope.plus(Atom(name, among.type.parts[0]))
        key = "" if ordered and self.chance(0.7) else f" by {self.ordered(inner, depth)}"
        text = f"({self.pick(['max', 'min'])} {name} in @{key})"
        return self.guarded("size(@) == 1" if key and self.counting else "@ != {}", text, among.text, type_, scope)

    def ordered(self, scope: Scope, depth: int) -> str:
        known = scope.of("Int", "Order")
        return self.pick(known).text if known and self.chance(0.7) else f"({self.integer(scope, depth)})"

    def fitted(self, text: str, type_: Type) -> str:
        """An integer that is moved into a range if necessary."""
        return f"max({type_.low}, min({type_.high}, {text}))" if self.careful and type_ != INT else text

    def integer(self, scope: Scope, depth: int) -> str:
        sized = [f"size({a.text})" for a in scope.of("Set") if self.counting]
        sized += [f"length({a.text})" for a in scope.of("Seq") if a.type.parts[0].kind == "Int"]
        if sized and self.chance(0.3):
            return self.pick([*sized, f"size({self.pick(self.sorts).text})"])
        sides = [self.expression(INT, scope, depth) for _ in range(2)]
        return f"({sides[0]} {self.pick('+++++-----*')} {sides[1]})"

    def set(self, type_: Type, scope: Scope, depth: int) -> str:
        (item,) = type_.parts
        name = self.fresh()
        inner = scope.plus(Atom(name, item))
        domain = item.text if item.kind != "Int" or item != INT else "-1..3"
        listable = item.kind not in ("Set", "Map", "Seq")
        match self.random.randint(0, 4 if listable else 1):
            case 0:
                return f"{{{', '.join(self.expression(item, scope, depth) for _ in range(self.pick([1, 1, 2])))}}}"
            case 1 | 2:
                known = scope.alike(type_)
                left = self.pick(known).text if known else f"{{{self.expression(item, scope, 0)}}}"
                sign = self.pick(["union", "union", "minus", "intersect"])
                return f"({left} {sign} {self.set(type_, scope, depth - 1)})"
            case 3:
                return f"{{{name} in {domain} | {self.condition(inner, depth)}}}"
            case _:
                where = f" where {self.condition(inner, 0)}" if self.chance() else ""
                return f"{{{self.expression(item, inner, depth)} for {name} in {domain}{where}}}"

    def sequence(self, type_: Type, scope: Scope, depth: int) -> str:
        index, item = type_.parts
        known = [atom.text for atom in scope.alike(type_)]
        new = self.expression(item, scope, depth)
        if not known:
            return f"[{new}]"
        text = self.pick(known)
        if self.chance(0.4):
            return self.prefix(text, index, scope, depth)
        if index.kind == "Order":
            return f"append({text}, {new})"
        return self.guarded(f"length(@) < {index.high}", f"append(@, {new})", text, type_, scope)

    def prefix(self, sequence: str, index: Type, scope: Scope, depth: int) -> str:
        """A prefix of a sequence. Its end can be negative."""
        negative = index.kind == "Int" and self.chance(0.3)
        end = self.expression(self.range() if negative else index, scope, depth)
        return f"{sequence}[..{f'min(length({sequence}), {end})' if self.careful else end}]"

    # --- formulas ------------------------------------------------------------------------------------------

    def condition(self, scope: Scope, depth: int) -> str:
        if depth <= 0:
            return self.fact(scope, 0)
        match self.random.randint(0, 9):
            case 0:
                return f"not {self.condition(scope, depth - 1)}"
            case 1 | 2:
                sides = [self.condition(scope, depth - 1) for _ in range(2)]
                return f"({sides[0]} {self.pick(['and', 'or', '=>', '<=>'])} {sides[1]})"
            case 3 | 4:
                return self.quantified(scope, depth)
            case 5 if scope.sent and self.network:
                return self.message(scope)
            case 6 if scope.definitions:
                name, parameters = self.pick(scope.definitions)
                values = [self.expression(each, scope, 0) for each in parameters]
                return f"{name}({', '.join(values)})" if values else name
            case _:
                return self.fact(scope, depth - 1)

    def fact(self, scope: Scope, depth: int) -> str:
        """A formula about one name, as in many invariants."""
        known = [atom for atom in scope.atoms if atom.type.kind != "Sort" or len(scope.alike(atom.type)) > 1]
        known = known or list(scope.atoms)
        atom = self.pick(known[-2:] if self.chance(0.4) else known)  # prefer the name that was bound last
        text, type_ = atom.text, atom.type
        before = f"old({text})"
        if scope.old and self.chance():
            signs = {
                "Int": ["<=", "!=", "=="],
                "Order": ["<=", "!=", "<"],
                "Set": ["subset", "!="],
                "Bool": ["=>", "!="],
            }
            return f"({before} {self.pick(signs.get(type_.kind, ['==', '!=']))} {text})"
        match type_.kind:
            case "Bool":
                return self.pick([text, f"(not {text})"])
            case "Order" if self.chance(0.4):
                ways = [f"{text} < {text}.next", f"{text}.next != {text}"]
                ways += [f"{text}.prev < {text}", f"{text}.prev != {text}"] * (
                    type_ is RANK and (not self.careful or self.chance(0.3))
                )
                return f"({self.pick(ways)})"
            case "Int" | "Order":
                sign = self.pick(["==", "!=", "<", "<=", ">", ">="])
                return f"({text} {sign} {self.expression(INT if type_.kind == 'Int' else type_, scope, depth)})"
            case "Quorum":
                name, sets = self.fresh(), scope.alike(Type("Set", parts=(NODE,)))
                if sets and self.chance():
                    return f"({self.pick(['forall', 'exists'])} {name} in {text}: {name} in {self.pick(sets).text})"
                inner = scope.plus(Atom(name, NODE))
                formula = f"({self.pick(['forall', 'exists'])} {name} in {text}: {self.condition(inner, depth)})"
                return self.pick([formula, f"({self.expression(NODE, scope, 0)} in {text})"])
            case "Set" if self.chance(0.6):
                item = self.expression(type_.parts[0], scope, depth)
                sizes = [f"(size({text}) <= {self.pick([0, 1, 2])})"] * self.counting
                return self.pick([f"({item} in {text})", f"({item} not in {text})", *sizes])
            case "Seq" if self.chance(0.3):
                return f"({self.prefix(text, type_.parts[0], scope, depth)} {self.pick(['==', '!='])} [])"
            case "Option" if not self.careful and self.chance():
                return f"(the {text} == {self.expression(type_.parts[0], scope, depth)})"
            case "Option" if self.chance(0.4):
                return f"({text} {self.pick(['==', '!='])} none)"
            case _:
                return f"({text} {self.pick(['==', '!='])} {self.expression(type_, scope, depth)})"

    def unchanged(self, atom: Atom) -> str:
        """A formula that holds in most initial states."""
        text, type_ = atom.text, atom.type
        match type_.kind:
            case "Bool":
                return f"(not {text})"
            case "Int":
                return f"({text} {self.pick(['==', '<=', '>='])} {0 if type_.low <= 0 <= type_.high else type_.low})"
            case "Order" if type_ is RANK:
                return f"({text} == zero)"
            case "Option" | "Set" | "Seq":
                return f"({text} == {({'Option': 'none', 'Set': '{}', 'Seq': '[]'})[type_.kind]})"
            case "Map":
                key, value = type_.parts
                name = self.fresh()
                return f"(forall {name} in {key.text}: {self.unchanged(Atom(f'{text}[{name}]', value))})"
            case _:
                return f"({text} == {text})"

    def domain(self, scope: Scope) -> tuple[str, Type]:
        """The domain of a bound name. A set can contain integers outside the range of its type."""
        sets, options = scope.of("Set"), scope.of("Option")
        if options and self.chance(0.04):
            atom = self.pick(options)
            return f"{{the {atom.text}}}", atom.type.parts[0]
        quorums = [atom for atom in sets if atom.type.parts[0] == QUORUM]
        if quorums and self.chance(0.4):
            return self.pick(quorums).text, QUORUM
        match self.random.randint(0, 4):
            case 0 | 1 if sets:
                integers = [atom for atom in sets if atom.type.parts[0].kind == "Int"]
                atom = self.pick(integers if integers and self.chance() else sets)
                (item,) = atom.type.parts
                if item.kind == "Int" and self.chance():
                    return f"({atom.text} union {{{self.pick([-4, 4, 5])}}})", INT
                return atom.text, item
            case 2:
                low, high = self.pick([(0, 1), (-1, 1), (2, 4), (4, 5)])
                return f"{low}..{high}", Type("Int", low=low, high=high)
            case 3 if self.chance(0.3):
                return f"{{{self.pick([0, -4])}, {self.pick([1, 5])}}}", INT
            case _:
                type_ = self.pick([*self.unwritten, *self.unwritten, *self.orders, COLOUR, BOOL])
                return type_.text, type_

    def quantified(self, scope: Scope, depth: int) -> str:
        name = self.fresh()
        domain, type_ = self.domain(scope)
        inner = scope.plus(Atom(name, type_))
        where = f" where {self.condition(inner, 0)}" if self.chance(0.2) else ""
        return f"({self.pick(['forall', 'exists'])} {name} in {domain}{where}: {self.condition(inner, depth - 1)})"

    def message(self, scope: Scope) -> str:
        """A formula about messages, or about connections between nodes."""
        node = [atom.text for atom in scope.alike(NODE) if "." not in atom.text]
        if node and self.network == "synchronous" and self.chance(0.3):
            return f"{self.pick(node)}.moved"
        if node and self.cuts and self.chance(0.3):
            return f"{self.pick(node)}.reaches({self.pick(node)})"
        if node and "fault stop" in " ".join(self.faults) and self.chance(0.3):
            return f"{self.pick(node)}.stopped"
        word = "flying" if self.network == "synchronous" and self.chance() else "sent"
        if self.chance(0.2):
            name = self.fresh()
            inner = scope.plus(Atom(f"{name}.from", NODE), *self.received(name))
            return f"({self.pick(['forall', 'exists'])} {name} in {word} Note: {self.condition(inner, 0)})"
        values = ", ".join(self.pick(["_", self.expression(type_, scope, 0)]) for type_ in self.fields)
        ends = self.pick(["", f" from {self.pick(node)}", f" to {self.pick(node)}" * self.to]) if node else ""
        return f"({word} Note({values}){ends})"

    @property
    def cuts(self) -> bool:
        return any("partition" in fault or "link" in fault for fault in self.faults)

    def received(self, message: str) -> list[Atom]:
        return [p for i, type_ in enumerate(self.fields) for p in self.parts(Atom(f"{message}.f{i}", type_))]
