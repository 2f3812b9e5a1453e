"""Random specs that use the whole language. They are small and well typed, but have no purpose.

Spec `n` of a seed is always the same text. Most operations are guarded, so that most specs have long runs. Some specs
have undefined operations and integers out of range, because the engines must also find the same errors.
"""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from random import Random

from tests.fuzz.phrases import BOOL, NODE, QUORUM, RANK, Atom, Phrases, Scope, Stuck, Type

NETWORKS = (
    *("lossy, duplicating, reordering", "lossy, duplicating, reordering", "reordering", "lossy, reordering"),
    *("synchronous", "fifo", "lossy, fifo", "fifo, breaking", "lossy, fifo, breaking"),
)
SET_OF_NODES = Type("Set", parts=(NODE,))


def spec_text(seed: int, number: int) -> str:
    """The text of a spec with one instance. A few of these specs have errors."""
    random = Random(f"{seed} {number}")
    while True:
        try:
            return Writer(random).spec()
        except Stuck:
            continue


def indented(lines: Sequence[str]) -> list[str]:
    return ["    " + line for line in lines]


@dataclass(frozen=True)
class Step:
    """An action: its name in `after` blocks, and the names that its body can read."""

    name: str
    scope: Scope


class Writer(Phrases):
    """Writes one spec."""

    # --- steps ---------------------------------------------------------------------------------------------

    def heads(self) -> list[Atom]:
        """A bound name for each type without literals, so that every type has an expression."""
        return [Atom(self.fresh(), type_) for type_ in self.unwritten]

    def body(self, scope: Scope, places: Sequence[Atom], sender: str | None) -> list[str]:
        """Guards and choices, then effects."""
        lines = []
        for _ in range(self.pick([0, 1, 1, 2])):
            if self.chance(0.55):
                lines.append(f"require {self.condition(scope, 1)}")
                continue
            name = self.chosen(scope)
            domain, type_ = self.domain(scope)
            inner = scope.plus(Atom(name, type_))
            lines.append(
                f"pick {name} in {domain}" + (f" where {self.condition(inner, 0)}" if self.chance(0.3) else "")
            )
            scope = inner
        if self.guards and sender is not None and self.chance(0.7):
            lines.append(self.call(self.pick(self.guards), scope))
        return lines + self.effects(scope, places, sender, 1)

    def call(self, procedure: tuple[str, Type], scope: Scope) -> str:
        name, type_ = procedure
        return f"{name}({self.expression(type_, scope, 1)})"

    def chosen(self, scope: Scope) -> str:
        """The name of a choice: if possible, the one that a procedure uses for its own choice."""
        return "k" if self.guards and all(atom.text != "k" for atom in scope.atoms) else self.fresh()

    def effects(self, scope: Scope, places: Sequence[Atom], sender: str | None, depth: int) -> list[str]:
        lines = []
        for _ in range(self.random.randint(1, 2)):
            match self.random.randint(0, 7):
                case 0 if depth > 0:
                    lines += [f"if {self.condition(scope, 1)}", *indented(self.effects(scope, places, sender, 0))]
                    if self.chance():
                        lines += ["else", *indented(self.effects(scope, places, sender, 0))]
                case 1:
                    name, atom = self.fresh(), self.pick(scope.atoms)
                    lines.append(f"let {name} = {atom.text}")
                    scope = scope.plus(Atom(name, atom.type))
                case 2 | 3 if sender is not None and self.network:
                    lines.append(self.send(scope, sender))
                case 4 | 5 if self.procedures and sender is not None:
                    lines += [self.call(self.pick(self.procedures), scope)] * self.pick([1, 2])
                case _ if places:
                    lines.append(self.assignment(scope, self.pick(places)))
                case _:
                    lines.append("skip")
        return lines

    def assignment(self, scope: Scope, place: Atom) -> str:
        text, type_ = place.text, place.type
        if type_.kind == "Map" and self.chance(0.7):
            key, value = type_.parts
            text, type_ = f"{text}[{self.expression(key, scope, 0)}]", value
        elif type_.kind == "Seq" and not self.careful and self.chance():
            index, value = type_.parts
            text, type_ = f"{text}[{self.expression(index, scope, 0)}]", value
        elif type_.kind == "Order" and self.chance():
            return f"{text} := {text}.next"
        return f"{text} := {self.expression(type_, scope, 2)}"

    def send(self, scope: Scope, sender: str) -> str:
        head = f"send Note({', '.join(self.expression(type_, scope, 1) for type_ in self.fields)}){sender}"
        if not self.to:
            return head
        node = self.pick(scope.alike(NODE)).text
        return f"{head} to {node}" if self.chance() else f"{head} to each {self.fresh()} in Node"

    def procedure(self, scope: Scope, places: Sequence[Atom]) -> list[str]:
        name, parameter = self.fresh("f"), Atom(self.fresh(), self.type(0))
        inner = scope.plus(*self.parts(parameter))
        if self.chance():
            domain, type_ = self.domain(inner)
            body = [f"pick k in {domain}", *self.effects(inner.plus(Atom("k", type_)), places, None, 1)]
            self.guards = [(name, parameter.type)]
        else:
            maps = [place for place in places if place.type.kind == "Map"]
            body = [f"{place.text} := {self.mapped(place, inner)}" for place in maps]
            body += self.effects(inner, places, None, 1)
            self.procedures = [(name, parameter.type)]
        return [f"procedure {name}({parameter.text} in {parameter.type.text})", *indented(body)]

    def mapped(self, place: Atom, scope: Scope) -> str:
        """A map that is computed from its previous value."""
        key, value = place.type.parts
        name = self.fresh()
        other = self.expression(value, scope.plus(Atom(name, key)), 0)
        return f"[{name} in {key.text} -> (if {self.condition(scope, 0)} then {place.text}[{name}] else {other})]"

    # --- declarations --------------------------------------------------------------------------------------

    def variables(self, prefix: str, most: int) -> list[Atom]:
        types = [self.type() for _ in range(self.random.randint(1, most))]
        if self.chance(0.25):
            types.append(Type("Set", parts=(self.range(),)))  # steps may add integers out of range
        return [Atom(self.fresh(prefix), type_) for type_ in types]

    def declared(self, words: Sequence[str], variables: Sequence[Atom]) -> list[str]:
        return [f"{self.pick(words)} {v.text}: {v.type.text} = {self.initial(v.type)}" for v in variables]

    def initial(self, type_: Type) -> str:
        if type_.kind in ("Bool", "Int") and self.chance(0.1):
            return "any"
        match type_.kind:
            case "Bool":
                return "false"
            case "Int":
                return str(0 if type_.low <= 0 <= type_.high else type_.low)
            case _:
                return self.literal(type_, Scope()) or "any"

    def types(self) -> list[str]:
        lines = [f"sort {sort.name}" for sort in self.sorts]
        lines += [f"order {order.name}{' from zero' * (order is RANK)}" for order in self.orders]
        lines += ["quorum Quorum of Node"] * self.quorum
        lines += ["enum Colour = red, green, blue"]
        for name, fields in self.records.items():
            lines.append(f"record {name}({', '.join(f'{field}: {type_.text}' for field, type_ in fields)})")
        if self.network:
            fields_ = ", ".join(f"f{i}: {type_.text}" for i, type_ in enumerate(self.fields))
            lines += [f"message Note({fields_}) from Node{' to Node' * self.to}", f"network {self.network}"]
        return lines

    def constant(self) -> Type:
        options = [Type("Option", parts=(type_,)) for type_ in (NODE, *self.orders)]
        simple = [BOOL, NODE, SET_OF_NODES, SET_OF_NODES, self.range(), *options, *self.orders]
        maps = [Type("Map", parts=(NODE, BOOL)), *(r for r in map(self.record, self.records))]
        return self.pick([*simple, *maps])

    def assumption(self, constants: Sequence[Atom], fixed: Scope) -> tuple[list[str], list[str]]:
        """An optional assumption, and an optional property that holds because the assumption is defined."""
        options = [c for c in constants if c.type.kind == "Option"]
        if options and self.chance():
            some, name = self.pick(options), self.fresh()
            self.existing = some
            assumed = f"exists {name} in {some.type.parts[0].text}: the {some.text} == {name}"
            follows = [f"invariant {self.fresh('P')}", f"    {some.text} != none"] * self.chance()
            return ["assume", f"    {assumed}"], follows
        if not constants or self.chance():
            return [], []
        careful, self.careful = self.careful, self.careful and self.chance(0.7)
        lines = ["assume", *indented([self.closed(fixed, 1)])]
        self.careful = careful
        return lines, []

    def chosen_faults(self, constants: Sequence[Atom], fields: Sequence[str], ticking: bool) -> list[str]:
        some = [f"self in {c.text}" for c in constants if c.type == SET_OF_NODES]
        some += [f"self == {c.text}" for c in constants if c.type == NODE]
        crashes = any(field.startswith("volatile") for field in fields) or "breaking" in self.network
        chances = {"stop": 0.2}
        chances |= {"partition": 0.1, "link": 0.1} if self.network and self.to else {}
        chances |= {"crash": 0.15} if crashes else {}
        chances |= {"byzantine": 0.9 if ticking else 0.5} if some else {}
        faults = []
        for kind, probability in chances.items():
            where = f" where {self.pick(some)}" if some and (kind == "byzantine" or self.chance(0.3)) else ""
            faults += [f"fault {kind}{where}"] * self.chance(probability)
        return faults

    def role(self, fixed: Scope, own: Sequence[Atom], fields: Sequence[str], ticking: bool) -> list[str]:
        """The role of the nodes. A `ticking` node changes in each of its steps."""
        scope = fixed.plus(Atom("self", NODE), *(p for v in own for p in self.parts(v)))
        tick = ["tick := not tick"] * ticking
        lines = [*self.faults, *fields]
        lines += ["durable tick: Bool = false"] * ticking
        if self.chance(0.2):
            name = self.fresh("d")
            lines.append(f"define {name} = {self.condition(scope, 1)}")
            scope = scope.plus(Atom(name, BOOL))
        if self.network:
            others = [Atom(self.fresh(), type_) for type_ in self.unwritten if type_ != NODE]
            received = scope.plus(Atom("m.from", NODE), *self.received("m"), *others)
            picks = [f"pick {atom.text} in {atom.type.text}" for atom in others]
            lines += ["on Note(m)", *indented([*picks, *self.body(received, own, ""), *tick])]
        if self.network and ticking:  # messages that can be lost or repeated
            heads = self.heads()
            lines += [f"action {self.fresh('b')}({self.bindings(heads)})"]
            lines += indented([self.send(scope.plus(*heads), ""), *tick])
        if self.chance(0.6) or self.network == "synchronous":
            name, heads = self.fresh("b"), self.heads()
            word = "timeout" if self.chance(0.2) else "action"
            lines += [f"{word} {name}({self.bindings(heads)})"]
            lines += indented([*self.body(scope.plus(*heads), own, ""), *tick])
            names = ", ".join(["self_", *(atom.text for atom in heads)])
            self.steps.append(Step(f"Node.{name}({names})", Scope(tuple(heads))))
        return ["role Node", *indented(lines)]

    def bindings(self, atoms: Sequence[Atom]) -> str:
        return ", ".join(f"{atom.text} in {atom.type.text}" for atom in atoms)

    def actions(self, scope: Scope, places: Sequence[Atom], own: Sequence[Atom], ticking: bool) -> list[str]:
        lines = []
        for _ in range(self.pick([1, 1, 2])):
            heads = self.heads()
            node = heads[0].text
            fields = [Atom(f"{node}.{v.text}", v.type) for v in own]
            seen = scope.plus(*heads, *(p for v in fields for p in self.parts(v)))
            bindings = self.bindings(heads)
            if self.chance(0.3):
                name = self.fresh()
                domain, type_ = self.domain(seen)
                bindings, seen = f"{bindings}, {name} in {domain}", seen.plus(Atom(name, type_))
            name, word = self.fresh("a"), "timeout" if self.chance(0.1) else "action"
            tick = [f"{node}.tick := not {node}.tick"] * ticking
            lines += [f"{word} {name}({bindings})"]
            lines += indented([*self.body(seen, [*places, *fields], f" from {node}"), *tick])
            self.steps.append(Step(name, seen))
        return lines

    def ghost(self, scope: Scope) -> tuple[Atom, list[str]]:
        """Ghost state that records one action. Only properties read it."""
        type_ = self.pick([self.type(), self.range(), *self.orders, *self.orders])
        history, step = Atom(self.fresh("h"), type_), self.pick(self.steps)
        seen = replace(scope, old=True).plus(*step.scope.atoms, history)
        seen = replace(seen, atoms=tuple(dict.fromkeys(seen.atoms)))
        lines = [f"ghost {history.text}: {type_.text} = {self.initial(type_)}", f"after {step.name}"]
        return history, [*lines, *indented([self.assignment(seen, history)])]

    # --- properties ----------------------------------------------------------------------------------------

    def closed(
        self, scope: Scope, depth: int, own: Sequence[Atom] = (), word: str = "forall", lasting: bool = False
    ) -> str:
        """A formula that binds all names that it needs."""
        heads = self.heads()
        fields = [p for v in own for p in self.parts(Atom(f"{heads[0].text}.{v.text}", v.type))]
        inner = scope.plus(*heads, *fields)
        formula = self.condition(inner, depth)
        state = [atom for atom in (*scope.atoms, *fields) if atom.type.kind != "Sort"]
        if lasting and state and self.chance(0.6):
            formula = self.pick(["{0}", "{0}", "({0} or {1})", "({1} => {0})"]).format(
                self.unchanged(self.pick(state)), formula
            )
        return f"{word} {self.bindings(heads)}: {formula}"

    def properties(self, scope: Scope, own: Sequence[Atom], history: Sequence[Atom], ticking: bool) -> list[str]:
        lines: list[str] = []
        names = []
        for _ in range(self.random.randint(2, 4)):
            names.append(self.fresh("P"))
            seen = scope.plus(*history)
            lines += [f"{self.pick(['invariant', 'invariant', 'lemma'])} {names[-1]}"]
            lines += indented(
                [self.closed(seen, self.pick([0, 1, 1]), own, lasting=True) for _ in range(self.pick([1, 1, 1, 2]))]
            )
        if self.chance(0.1):
            lines.append(f"proof {names[-1]} from {names[0]}")
        if self.chance(0.4):
            seen = replace(scope.plus(*history), old=True)
            lines += [f"step {self.fresh('S')}", *indented([self.closed(seen, self.pick([0, 1]), own)])]
        if ticking:
            sent = f"sent Note() from n{' to m' * self.to}"
            new = f" or {sent} and not old({sent})" * bool(self.network)
            lines += ["step Ticks", f"    exists n, m in Node: n.tick != old(n.tick){new}"]
        if self.chance(0.3):
            lines += [f"reachable {self.fresh('R')}", *indented([self.closed(scope, 1, own, "exists")])]
        if self.chance(0.1):
            lines += ["terminal", *indented([self.closed(scope, 1, own)])]
        return lines

    # --- the whole -----------------------------------------------------------------------------------------

    def instance(self, constants: Sequence[Atom]) -> list[str]:
        nodes = self.pick([1, 2, 2, 2, 3])
        lines = [f"Node = {nodes}"]
        lines += [f"{type_.name} = {self.pick([1, 2])}" for type_ in self.sorts if type_ != NODE]
        lines += [f"{order.name} = {self.pick([2, 3])}" for order in self.orders]
        if self.quorum and self.chance(0.4):
            lines.append(f"Quorum = {self.pick(['majority', '2 of Node', '1 of Node', '{n0}', '{n0}, {n0, n1}'])}")
        for constant in constants:
            exists = constant == self.existing
            value = self.setting(constant.type.parts[0] if exists else constant.type, nodes)
            if value and (exists or self.chance(0.6)):
                lines.append(f"{constant.text} = {value}")
        for limit, probability in (("crashes", 0.5), ("timeouts", 0.3), ("partitions", 0.5), ("messages", 0.6)):
            if self.chance(probability):
                lines.append(f"{limit} <= {self.pick([0, 1, 2])}")
        return ["instance i", *indented([*lines, *["allow deadlock"] * self.chance(0.8)])]

    def setting(self, type_: Type, size: int) -> str | None:
        """The value of a constant in an instance of this size. A few values contain a node that does not exist."""
        names = [f"n{i}" for i in range(size + self.chance(0.03))]
        nodes = self.random.sample(names, min(len(names), self.pick([0, 1, 1, 2])))
        match type_.kind:
            case "Sort":
                return "n0"
            case "Set" if type_ == SET_OF_NODES:
                return f"{{{', '.join(nodes)}}}"
            case "Option":
                return self.pick(["none", "n0" if type_.parts[0] == NODE else "1"])
            case "Bool" | "Int":
                return self.literal(type_, Scope())
            case "Order":
                return "1"
            case _:
                return None

    def spec(self) -> str:
        for name in self.pick([(), (), ("Pair",), ("Pair", "Box")]):
            self.records[name] = tuple((self.fresh("e"), self.type(1)) for _ in range(self.pick([1, 2])))
        constants = [Atom(self.fresh("c"), self.constant()) for _ in range(self.pick([0, 0, 1, 2]))]
        with_role = self.chance(0.6)
        ticking = with_role and self.chance(0.25)
        if ticking and self.chance():
            constants.append(Atom(self.fresh("c"), SET_OF_NODES))
        if with_role and self.chance(0.75):
            self.network = self.pick(NETWORKS)
            self.to = "duplicating" not in self.network or self.chance(0.8)
            self.fields = () if ticking else tuple(self.type(1) for _ in range(self.pick([0, 1, 1, 2])))
        own = self.variables("r", 2) if with_role else []
        fields = self.declared(["durable"] if ticking else ["durable", "durable", "volatile"], own)
        if with_role:
            faults = self.chosen_faults(constants, fields, ticking)
            self.faults = [fault for fault in faults if "byzantine" in fault or not ticking]
        shared = self.variables("g", 3)
        if self.quorum and self.chance():
            shared += [Atom(self.fresh("g"), Type("Set", parts=(item,))) for item in (QUORUM, NODE)]
        fixed = Scope(tuple(p for c in constants for p in self.parts(c)))
        lines = ["spec Random", *self.types(), *(f"constant {c.text}: {c.type.text}" for c in constants)]
        assumed, follows = self.assumption(constants, fixed)
        lines += assumed
        lines += self.declared(["state"], shared)
        top = replace(fixed, sent=True).plus(*(p for v in shared for p in self.parts(v)))
        if self.chance(0.3):
            name, parameters = self.fresh("d"), [Atom(self.fresh(), self.type(0)) for _ in range(self.pick([0, 1, 2]))]
            head = f"({self.bindings(parameters)})" if parameters else ""
            lines.append(f"define {name}{head} = {self.closed(top.plus(*parameters), 1, own, 'exists')}")
            top = replace(top, definitions=((name, tuple(p.type for p in parameters)),))
        if with_role:
            lines += self.role(fixed, own, fields, ticking)
        if self.chance(0.25):
            lines += self.procedure(top, shared)
        lines += self.actions(top, shared, own, ticking)
        history: list[Atom] = []
        if self.chance(0.35):
            ghost, text = self.ghost(top)
            history, lines = [ghost], lines + text
        lines += self.properties(top, own, history, ticking)
        lines += follows
        if self.chance(0.3):  # violated as soon as an engine takes a step that changes the variable
            kept = self.pick(shared).text
            lines += ["step Still", f"    {kept} == old({kept})"]
        lines += self.instance(constants)
        guards = [i for i, line in enumerate(lines) if line.lstrip().startswith("require ")]
        if guards and self.chance(0.05):  # add a guard that is always false
            i = self.pick(guards)
            lines.insert(i + 1, lines[i][: lines[i].index("require")] + "require false")
        return "\n".join(lines) + "\n"
