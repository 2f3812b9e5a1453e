"""Random modules over a set of nodes. Most are symmetric, and the others tell the nodes apart in some way."""

import random

_SETS = [
    "Node",
    "up",
    r"Node \ up",
    r"{j.from : j \in sent}",
    r"{j \in Node : count[j] > 0}",
    r"{boss[j] : j \in up} \cap Node",
]
_TESTS = [
    r"{n} \in {s}",
    r"{s} \subseteq {t}",
    r"count[{n}] < 1",
    r"boss[{n}] # {n}",
    r"Cardinality({s}) < 2",
    r"\E q \in Quorum : {n} \in q /\ q \subseteq {s}",
    r"\A k \in {s} : count[k] <= count[{n}]",
    r"\E k \in {s} : boss[k] = {n}",
    r"count \in [Node -> 0..1]",
    r"ENABLED (\E k \in {s} : count[k] = 0 /\ up' = {{k}})",
]
_PARTIAL_TESTS = [
    r"\E k \in {s} : count[k] = 1 \/ count[boss[k]] > 0",
    r"\A k \in {s} : count[k] = 0 /\ count[boss[k]] = 0",
    r"(CHOOSE k \in Node : k \in {s} \/ k = {n}) = {n}",
    r"FoldSet(LAMBDA k, r : k, {n}, {s}) = {n}",
    r"{n} # First",
    r"count[First] <= count[{n}]",
]
_UPDATES = {
    "up": [r"up \cup {{{n}}}", r"up \ {{{n}}}", "{s}"],
    "count": ["[count EXCEPT ![{n}] = (@ + 1) % 3]", r"[k \in Node |-> IF k \in {s} THEN 0 ELSE count[k]]"],
    "boss": ["[boss EXCEPT ![{n}] = other]", "[boss EXCEPT ![{n}] = Nil]"],
    "sent": ["{{[from |-> {n}, to |-> other]}}", r"{{m \in sent : m.to \in {s}}}"],
}
_CONSTANTS = [
    "Node = {a, b, c} Quorum = {{a, b}, {a, c}, {b, c}}",
    "Node = {a, b, c} Quorum = {{a, b}, {c}}",
    'Node = {"a", "b", "c"} Quorum = {{"a", "b", "c"}}',
]
LARGE_CONSTANTS = [
    "Node = {a, b, c, d, e} Quorum = {{a, b, c, d, e}}",
    'Node = {"a", "b", "c", "d", "e", "f"} Quorum = {{"a", "b", "c", "d", "e", "f"}}',
    "Node = {a, b, c, d, e, f} Quorum = {{a, b, c}, {d, e, f}}",
    "Node = {a, b, c, d, e, f} Quorum = {{a, b}, {c, d}, {e, f}}",
    "Node = {a, b, c, d, e, f, g} Quorum = {{a, b, c, d, e}, {f}}",
]
"""Their groups have from 48 to 720 permutations."""
VIEWS = [
    "<<up, count, boss, sent>>",
    "<<up, count, boss>>",
    "<<up, count, sent>>",
    "<<count, boss, sent>>",
    r"<<[k \in Node |-> <<k \in up, count[k], boss[k]>>], sent>>",
    "<<Cardinality(up), count, boss, sent>>",
    "<<up, count, boss, sent, count[First]>>",
]
"""Some hide nothing, some hide behaviour, and one tells the nodes apart."""


def summary(verdict):
    """Return the parts of a verdict about safety that no symmetry may change."""
    census = verdict.census
    results = [(each.name, each.status, each.trace and len(each.trace.steps)) for each in verdict.properties]
    taken, new = [each.taken for each in census.actions], sum(each.discovered for each in census.actions)
    return results, census.states, census.transitions, census.depth, census.frontier, census.bounds, taken, new


def random_symmetric_module(seed, constants=_CONSTANTS, view="up", section=""):
    chance = random.Random(seed)

    def fill(form, node):
        return form.format(n=node, s=f"({chance.choice(_SETS)})", t=f"({chance.choice(_SETS)})")

    def test(node):
        form = chance.choice(_PARTIAL_TESTS if chance.random() < 0.12 else _TESTS)
        return f"{'~' * chance.randrange(2)}({fill(form, node)})"

    def action(variable):
        kept = ", ".join(each for each in _UPDATES if each != variable)
        guard = f"(IF {test('n')} THEN TRUE ELSE {test('other')})"
        return f"({guard} /\\ {variable}' = {fill(chance.choice(_UPDATES[variable]), 'n')} /\\ UNCHANGED <<{kept}>>)"

    steps = r" \/ ".join(map(action, [*chance.sample(sorted(_UPDATES), 3), chance.choice(["up", "count"])]))
    bounds = chance.choice(["", "CONSTRAINT Few", "ACTION_CONSTRAINT Slow"])
    return f"""EXTENDS Integers, FiniteSets, FiniteSetsExt, TLC
CONSTANTS Node, Quorum, Nil
VARIABLES up, count, boss, sent
First == CHOOSE k \\in Node : TRUE
Init == up = {{}} /\\ count = [k \\in Node |-> 0] /\\ boss = [k \\in Node |-> Nil] /\\ sent = {{}}
Next == \\E n, other \\in Node : {steps}
Inv == \\A n \\in Node : count[n] < 2 \\/ {test("n")} \\/ {test("n")}
Step == [][\\A n \\in up : count'[n] >= count[n] \\/ {test("n")}]_<<up, count>>
Few == \\A k \\in up : count[k] < 2
Slow == \\A k \\in up : count'[k] <= count[k]
View == {view}
Swaps == Permutations(Node)
-- CONSTANTS {chance.choice(constants)} Nil = Nil INVARIANT Inv PROPERTY Step {bounds} {section}"""


_GUARDS = [
    "TRUE",
    "owner = Nil",
    "owner = n",
    "owner # n",
    r"owner \in {Nil, n}",
    r"\A k \in Node \ {n} : pc[k] # 2",
    r"\E k \in Node \ {n} : pc[k] = pc[n]",
    r"\A k \in Node : pc[k] >= pc[n]",
]
_OWNERS = ["owner' = owner", "owner' = n", "owner' = Nil", r"owner' \in Node \ {n}"]
_FAIRNESS = [
    "WF_vars(Next)",
    r"\A n \in Node : WF_vars(Step(n))",
    r"\A n \in Node : SF_vars(Step(n))",
    r"\A n \in Node : WF_vars(A0(n)) /\ SF_vars(A1(n)) /\ WF_vars(A2(n))",
    r"\A n \in Node : WF_pc(A1(n) \/ A2(n))",
    r"\A q \in Quorum : SF_vars(\E n \in q : Step(n))",
    r"\A n \in Node : \A k \in Node \ {n} : SF_vars(Step(n) /\ owner' = k) /\ WF_vars(Step(n))",
    r"\A n \in Node \ {First} : WF_vars(Step(n))",
]
_PROPERTIES = [
    r"\A n \in Node : {p} ~> {q}",
    r"\A n \in Node : []<>({p})",
    r"\A n \in Node : <>[]({p}) \/ []<>({q})",
    r"\E n \in Node : []<>({p})",
    r"[]<>(\E n \in Node : {p})",
    r"(\E n \in Node : {p}) ~> (\E n \in Node : {q})",
    r"\A n, k \in Node : (pc[k] = 1 /\ {p}) ~> (pc[k] # 1 \/ {q})",
    r"\A n \in Node : WF_vars(A1(n))",
    r"\A n \in Node : []<><<Step(n)>>_vars",
    r"\A n \in Node : [](({p}) => <>({q} /\ <>(pc[n] = 0)))",
    r"LET n == First IN {p} ~> {q}",
    r"[]<>(LET n == CHOOSE k \in Node : pc[k] < 3 IN {p})",
]
_CONDITIONS = ["pc[n] = 0", "pc[n] = 1", "pc[n] = 2", "pc[n] # 1", "owner = n", "owner # n"]


def random_fair_module(seed):
    """Return a module whose nodes go round three places, with fairness and a property of liveness."""
    chance = random.Random(seed)

    def action(place):
        guard = chance.choice(_GUARDS) if chance.random() < 0.6 else "TRUE"
        move = f"pc' = [pc EXCEPT ![n] = {chance.choice([(place + 1) % 3] * 5 + [place])}]"
        return f"A{place}(n) == pc[n] = {place} /\\ ({guard}) /\\ {move} /\\ {chance.choice(_OWNERS)}\n"

    p, q = chance.sample(_CONDITIONS, 2)
    constants = chance.choice([*_CONSTANTS, "Node = {a, b, c, d} Quorum = {{a, b}, {c, d}}"])
    section = chance.choice(["", "", "", "CONSTRAINT Few", "VIEW vars"])
    return f"""EXTENDS Integers, FiniteSets
CONSTANTS Node, Quorum, Nil
VARIABLES pc, owner
vars == <<pc, owner>>
First == CHOOSE k \\in Node : TRUE
{"".join(map(action, range(3)))}Step(n) == A0(n) \\/ A1(n) \\/ A2(n)
Next == \\E n \\in Node : Step(n)
Spec == pc = [n \\in Node |-> 0] /\\ owner \\in {chance.choice(["{Nil}", "Node"])} /\\ [][Next]_vars
    /\\ {chance.choice(_FAIRNESS)}
Live == {chance.choice(_PROPERTIES).format(p=p, q=q)}
Few == Cardinality({{n \\in Node : pc[n] = 2}}) < 3
-- SPECIFICATION Spec CONSTANTS {constants} Nil = Nil PROPERTY Live {section}"""
