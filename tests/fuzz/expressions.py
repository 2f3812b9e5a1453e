"""Random statements about one fixed state, whose types are at the edges of their representation in C.

A form has holes. `<T>` is an expression of type T. `@T` declares a name, `@` repeats it, and `<T+>` can read it.
"""

import re
from itertools import count
from random import Random

DECLARATIONS = """
sort Node
sort Single
order Round from zero
quorum Majority of Node
quorum Whole of Single
record Pair(k: 0..40, n: Node)
record Mark(k: 0..1, r: Round)
record Unit(k: 3..3, s: Single)
record Wide(a: Set[0..40], b: Set[0..40], k: -2..1)
constant off: Bool
constant evens: Set[0..40]
constant odds: Set[0..40]
constant first: Map[0..40, Bool]
constant other: Map[0..40, Bool]
state done: Bool = false
state p: Bool = any
state x: -3..3 = any
state y: 0..3 = any
state far: 40000..40002 = any
state n: Node = any
state single: Single = any
state r: Round = any
state q: Majority = any
state whole: Whole = any
state ob: Bool? = any
state oi: -1..2? = any
state on: Node? = any
state pair: Pair = any
state mark: Mark = any
state unit: Unit? = any
state nodes: Set[Node] = any
state ints: Set[-1..2] = any
state marks: Set[Mark] = any
state pairs: Set[Pair] = {}
state wide: Wide = Wide({}, {1}, 0)
state owide: Wide? = none
state flags: Map[Node, Bool] = any
state counts: Map[0..2, -1..1] = any
state groups: Map[1..2, Set[Node]] = any
state rows: Map[0..1, Set[Pair]] = [i in 0..1 -> {}]
state list: Seq[0..2, -1..1] = any
state log: Seq[Round, Bool] = any
state nil: Seq[0..0, Bool]? = any
define no_nodes(a in Bool): Set[Node] = {}
define no_ints(a in Round): Set[0..1] = {}
define no_int(a in Round): 0..1? = none
define no_list(a in Bool): Seq[0..2, -1..1] = []
define ignoring(a in Node, b in Int) = a in nodes or (off and b > 0)
define bottom: Round = zero
define no_pair(a in Bool): Pair? = none
define no_log(a in Int): Seq[Round, Bool] = []
define second(a in Round, b in Bool) = b
"""
INSTANCE = f"""instance small
    Node = 3
    Single = 1
    Round = 3
    off = false
    evens = {{0, 2, 4}}
    odds = {{1, 3}}
    first = [{", ".join(f"{k} -> {str(k == 0).lower()}" for k in range(41))}]
    other = [{", ".join(f"{k} -> {str(k == 1).lower()}" for k in range(41))}]
"""

NAMES = {
    "Bool": "p; true; false; off",
    "Int": "x; x; y; far; 0; 1; 2; (-1); 3; 4096; 40001",
    "Node": "n",
    "Round": "r; r; bottom",
    "Quorum": "q",
    "MaybeInt": "oi",
    "Pair": "pair",
    "Mark": "mark",
    "Unit": "Unit(3, single); (the unit)",
    "Wide": "wide; (the owide)",
    "Nodes": "nodes",
    "Ints": "ints; evens; odds",
    "Marks": "marks",
    "Pairs": "pairs",
    "List": "list",
    "Log": "log",
}
FORMS = {
    "Bool": """(not <Bool>); (<Bool> and <Bool>); (<Bool> or <Bool>); (<Bool> => <Bool>); (<Bool> <=> <Bool>)
        (<Int> < <Int>); (<Int> >= <Int>); (<Int> == <Int>); (<Int> >= 0); (<Int> > x); (<Round> < <Round>); (the ob)
        (<Node> == <Node>); (<Node> != <Node>); (<Pair> == <Pair>); (<Pair> != <Pair>); (<Mark> == <Mark>)
        (<Unit> == <Unit>); (<Wide> == <Wide>); (<MaybeInt> == <MaybeInt>); (<MaybeInt> != none); (<List> == <List>)
        (<Node> in <Nodes>); (<Node> in <Nodes>); (<Int> in <Ints>); (<Pair> in <Pairs>); (<Mark> in <Marks>)
        (<Node> in <Quorum>); (<Nodes> subset <Nodes>); (<Ints> subset <Ints>); (<Nodes> == {}); (<Ints> == <Ints>)
        (<Pairs> == <Pairs>); (<Int> in <List>); flags[<Node>]; <Log>[<Round>]; (<Log> == <Log>)
        ignoring(<Node>, <Int>); second(<Round>, <Bool>); (single in (if <Bool> then whole else whole))
        (exists @Node in Node: <Bool+>); (forall @Node in <Nodes>: <Bool+>); (exists @Node in <Quorum>: <Bool+>)
        (exists @Node in Node: <Pair> == Pair(0, @)); (forall @Node in Node: ignoring(@, <Int>))
        (exists @Node in Node: (@ in <Nodes> and y > 0 and x / y == <Int>) or <Bool+>)
        (forall @Int in <Ints> where <Bool+>: <Bool+>); (exists @Int in x..y: <Bool+>)
        (exists @Round in Round: <Bool+>); (if <Bool> then first else other)[<Pair>.k]
        (exists @Quorum in Majority: <Bool+>); (exists @Quorum in Majority: @ subset <Nodes>)
        (exists @Pair in <Pairs>: <Bool+>); (forall @Mark in <Marks>: <Bool+>)
        (forall @Nodes in subsets(<Nodes>): @ subset <Nodes>); (<MaybeInt> < <MaybeInt>); (<Int> in {<Int>, <Int>})
        ([@Node in Node -> <Bool+>] == flags); (if <Bool> then flags else [@Node in Node -> <Bool+>])[<Node>]
        (oi != none and the oi >= <Int>); (on == none or the on in <Nodes>)""",
    "Int": """(<Int> + <Int>); (<Int> - <Int>); (<Int> - <Int>); (<Int> * <Int>); (<Int> / <Int>); (<Int> % <Int>)
        (if <Bool> then 1 else 0); (if <Node> in nodes then 1 else 0); (if <Bool> then 0 else 1)
        ((if <Bool> then 4096 else 1) * 1024 * 1024); (<Int> * 0); (the <MaybeInt>); min(<Int>, <Int>)
        size(<Nodes>); size(<Ints>); size(<Nodes> union {<Node>}); size(<Pairs>); length(<List>); length(the nil)
        <Pair>.k; <Mark>.k; <Unit>.k; <Wide>.k; counts[<Int>]; <List>[<Int>]; [@Node in Node -> <Int+>][<Node>]
        (sum @Int in <Ints>: <Int+>); (sum @Node in <Nodes> where <Bool+>: <Int+>); (max @Int in <Ints>)
        (fold @Int in <List> from so_far_@ = <Int>: so_far_@ - <Int+>)""",
    "Node": "(the on); <Pair>.n; (min @Node in <Nodes> by <Int+>)",
    "Round": "<Round>.next; <Round>.next; <Round>.prev; <Mark>.r; length(<Log>); max(<Round>, <Round>)",
    "Quorum": "q",
    "MaybeInt": "no_int(<Round>); (if <Bool> then none else oi)",
    "Pair": """Pair(0, <Node>); Pair(<Int>, <Node>); Pair(y, <Node>); Pair(32, <Node>); (max @Pair in <Pairs> by @.k)
        (the no_pair(<Bool>))""",
    "Mark": "Mark(<Int>, <Round>); Mark(y, <Round>); Mark(0, <Round>)",
    "Unit": "Unit(<Int>, single)",
    "Wide": "Wide(<Ints>, evens, <Int>); Wide(odds, <Ints>, 0)",
    "Nodes": """{<Node>}; {<Node>, <Node>}; no_nodes(<Bool>); (<Nodes> union <Nodes>); (<Nodes> minus <Nodes>)
        (<Nodes> intersect <Nodes>); {@Node in Node | <Bool+>}; {@Node in <Nodes> | <Bool+>}; groups[<Int>]
        {@Node in Node | <Pair> != Pair(0, @)}; {@Node in Node | @ in <Nodes> and y > 0 and x / y == 1}
        {@Node in Node | @ in <Nodes> and on != none and the on in <Nodes>}
        {<Node+> for @Int in <Ints>}; (reach @Node in <Nodes> by <Nodes+>)""",
    "Ints": """{x}; {<Int> % 3, y}; no_ints(<Round>); (<Ints> union <Ints>); (<Ints> minus <Ints>); <Wide>.a
        {@Int in <Ints> | <Bool+>}; {<Int+> % 4 for @Node in <Nodes>}""",
    "Marks": """{<Mark>}; {<Mark>, <Mark>}; (<Marks> union <Marks>); (<Marks> minus <Marks>)
        {<Mark+> for @Round in Round}""",
    "Pairs": "{pair}; {Pair(y, <Node>)}; (<Pairs> union <Pairs>); (<Pairs> minus <Pairs>); rows[<Int>]",
    "List": "no_list(<Bool>); append(<List>, <Int>); <List>[..<Int>]; <List>[<Int>..]; (<List> + <List>); tail(<List>)",
    "Log": "no_log(<Int>); append(<Log>, <Bool>); <Log>[..<Round>]; (<Log> + <Log>)",
}
GUARDS = """require <Bool>; require <Bool>; require y > 0; require on != none; require oi != none; let @Int = <Int>
    let @Nodes = <Nodes>; pick @Node in <Nodes> where <Bool+>; pick @Int in <Ints>; pick @Node in Node"""
EFFECTS = """p := <Bool>; p := <Bool>; p := <Bool>; p := <Bool>; p := <Bool>; p := <Bool>; p := <Int> < <Int>
    x := <Int>; x := <Int> % 4; oi := <MaybeInt>; r := <Round>; pair := <Pair>; mark := <Mark>; mark.k := <Int>
    nodes := <Nodes>; ints := <Ints>; marks := <Marks>; marks := marks union <Marks>; pairs := pairs union <Pairs>
    wide := <Wide>; owide := <Wide>; wide.k := <Int>; flags[<Node>] := <Bool>; counts[<Int>] := <Int>; list := <List>
    list[<Int>] := <Int>; log := <Log>; groups[<Int>] := <Nodes>; rows[y] := <Pairs>
    forall @Node in <Nodes>: flags[@] := <Bool+>"""

Scope = tuple[tuple[str, str], ...]


def _listed(text: str) -> list[str]:
    return [form.strip() for form in re.split("[;\n]", text)]


class Statements:
    """Writes the bodies of actions."""

    def __init__(self, random: Random) -> None:
        self.random, self.numbers = random, count()

    def body(self) -> list[str]:
        guards = self.random.choices(_listed(GUARDS), k=self.random.choice([0, 0, 1, 2]))
        effects = self.random.choices(_listed(EFFECTS), k=self.random.choice([1, 1, 2]))
        lines: list[str] = []
        scope: Scope = ()
        for form in (*guards, *effects):
            line, inner = self.filled(form, scope, self.random.randint(1, 4))
            lines.append(line)
            scope = inner if form in guards else scope
        return lines

    def expression(self, type_: str, scope: Scope, depth: int) -> str:
        if depth <= 0 or self.random.random() < 0.15:
            bound = [name for name, its in scope if its == type_]
            return self.random.choice(bound if bound and self.random.random() < 0.7 else _listed(NAMES[type_]))
        chosen = self.random.random() < 0.08
        form = f"(if <Bool> then <{type_}> else <{type_}>)" if chosen else self.random.choice(_listed(FORMS[type_]))
        return self.filled(form, scope, depth - 1)[0]

    def filled(self, form: str, scope: Scope, depth: int) -> tuple[str, Scope]:
        """The form without holes, and the scope with its name."""
        name = f"v{next(self.numbers)}"
        inner = (*scope, *((name, type_) for type_ in re.findall(r"@(\w+)", form)))

        def fill(hole: re.Match[str]) -> str:
            return self.expression(hole[1], inner if hole[2] else scope, depth)

        return re.sub(r"<(\w+)(\+?)>", fill, re.sub(r"@\w*", name, form)), inner


def spec_text(bodies: list[list[str]]) -> str:
    """A spec with an action for each body."""
    actions = ("\n    ".join([f"action a{i}", *body, "done := not done\n"]) for i, body in enumerate(bodies))
    return "".join([DECLARATIONS, *actions, INSTANCE])
