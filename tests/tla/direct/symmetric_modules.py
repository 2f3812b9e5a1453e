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


def random_symmetric_module(seed):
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
    return f"""EXTENDS Integers, FiniteSets, FiniteSetsExt
CONSTANTS Node, Quorum, Nil
VARIABLES up, count, boss, sent
First == CHOOSE k \\in Node : TRUE
Init == up = {{}} /\\ count = [k \\in Node |-> 0] /\\ boss = [k \\in Node |-> Nil] /\\ sent = {{}}
Next == \\E n, other \\in Node : {steps}
Inv == \\A n \\in Node : count[n] < 2 \\/ {test("n")} \\/ {test("n")}
Step == [][\\A n \\in up : count'[n] >= count[n] \\/ {test("n")}]_<<up, count>>
Few == \\A k \\in up : count[k] < 2
Slow == \\A k \\in up : count'[k] <= count[k]
-- CONSTANTS {chance.choice(_CONSTANTS)} Nil = Nil INVARIANT Inv PROPERTY Step {bounds}"""
