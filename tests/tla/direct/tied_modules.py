"""Random modules over a set of nodes whose choices have ties. Some ties are harmless, and others decide a verdict."""

import random

_SETS = ["Node", r"up \cup {n}", r"(Node \ up) \cup {n}", r"{j \in Node : count[j] >= count[n]}"]
_NODES = [
    r"Best({s})",
    r"(CHOOSE k \in {s} : count[k] < 3)",
    r"FoldSet(LAMBDA k, r : k, n, {s})",
    r"(CHOOSE k \in (CHOOSE some \in SUBSET ({s}) : Cardinality(some) = 1) : count[k] < 3)",
]
_NUMBERS = [r"count[Best({s})]", r"count[Best({s})]", r"Sum({s})", r"Top({s})", r"Odd({s})", "count[{node}]"]
_TESTS = [
    "TRUE",
    r"n \in up",
    "count[n] < 2",
    "boss # n",
    "{number} < 2",
    "{number} < 2",
    r"{node} \in Node",
    r"{node} \in up",
    "{node} = boss",
]
_UPDATES = {
    "up": [r"up \cup {{n}}", r"up \ {{n}}", r"up \cup {{{node}}}"],
    "count": ["[count EXCEPT ![n] = (@ + 1) % 3]", "[count EXCEPT ![n] = ({number} + 1) % 3]"],
    "boss": ["n", "Nil", "{node}"],
}
_RARE_TESTS = [
    r"Cardinality(up) < 2 \/ 2 \div (2 - count[{node}]) > 0",
    r"boss \in up \cup {{Nil}}",
    "boss # Nil => {node} = boss",
]


_CONSTANTS = {
    3: "Node = {a, b, c} Racks = {{a, b, c}}",
    5: "Node = {a, b, c, d, e} Racks = {{a, b, c, d, e}}",
    6: "Node = {a, b, c, d, e, f} Racks = {{a, b, c}, {d, e, f}}",
}
"""A group that is listed, one with a block, and one that also swaps two blocks."""


def random_tied_module(seed, *, is_declared, size=3):
    chance = random.Random(seed)

    def fill(form):
        node = chance.choice(_NODES).format(s=chance.choice(_SETS))
        number = chance.choice(_NUMBERS).format(s=chance.choice(_SETS), node=node)
        return form.format(node=node, number=number)

    def test():
        return f"({fill(chance.choice(_RARE_TESTS if chance.random() < 0.1 else _TESTS))})"

    def action(name, variable):
        kept = ", ".join(each for each in _UPDATES if each != variable)
        update = fill(chance.choice(_UPDATES[variable]))
        step = f"{test()} /\\ {variable}' = {update} /\\ UNCHANGED <<{kept}>>"
        if seed % 4 != "ABCD".index(name):
            return f"{name}(n) == {step}"
        retry = f"RECURSIVE Retry(_, _)\nRetry(n, tries) == IF tries = 0 THEN {step} ELSE Retry(n, tries - 1)"
        return f"{retry}\n{name}(n) == Retry(n, count[n])"

    actions = "\n".join(map(action, "ABCD", [*_UPDATES, chance.choice([*_UPDATES])]))
    sections = chance.choice(["", "", "CONSTRAINT Few", "PROPERTY Step", "CHECK_DEADLOCK TRUE"])
    return rf"""EXTENDS Integers, FiniteSets, FiniteSetsExt, TLC
CONSTANTS Node, Racks, Nil
VARIABLES up, count, boss
Best(S) == CHOOSE k \in S : \A j \in S : count[j] <= count[k]
RECURSIVE Sum(_), Top(_), Odd(_)
Sum(S) == IF S = {{}} THEN 0 ELSE LET k == CHOOSE k \in S : TRUE IN count[k] + Sum(S \ {{k}})
Top(S) == IF S = {{}} THEN 0 ELSE LET k == CHOOSE k \in S : TRUE r == Top(S \ {{k}})
    IN IF count[k] > r THEN count[k] ELSE r
Odd(S) == IF S = {{}} THEN 0 ELSE LET k == CHOOSE k \in S : count[k] < 3 IN count[k] - Odd(S \ {{k}})
Init == up = {{}} /\ count = [k \in Node |-> 0] /\ boss = Nil
{actions}
Next == \E n \in Node : A(n) \/ B(n) \/ C(n) \/ D(n)
Inv == \A rack \in Racks : \A n \in rack : count[n] < 2 \/ {test()} \/ {test()} \/ {test()}
Step == [][\A n \in up : count'[n] >= count[n] \/ {test()}]_count
Few == \A n \in up : {test()}
Swaps == Permutations(Node)
-- CONSTANTS {_CONSTANTS[size]} Nil = Nil INVARIANT Inv {sections} {"SYMMETRY Swaps" * is_declared}"""
