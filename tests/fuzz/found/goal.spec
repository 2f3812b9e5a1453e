# A property has the name that a solver's text could give to the negated goal and its Skolem constants.
spec Random

sort Node

constant first: Node

state up: Set[Node] = {first}
state broken: Set[Node] = {}

action spoil(n in Node)
    require n not in up
    broken := broken union {n}

invariant goal
    (exists n in Node: n in up) and (forall n in Node: n not in broken)

instance i
    Node = 2
    allow deadlock
