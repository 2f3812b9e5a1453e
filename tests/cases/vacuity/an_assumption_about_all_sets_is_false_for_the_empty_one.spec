# A finite scope has only some sets, and so satisfies this contradiction.
#
# command: prove
# assurance: inconclusive
# status Agreement: unknown
# vacuous Agreement: yes

spec ContradictionPasses

sort Node
sort Value

assume forall a, b in Set[Node]: a intersect b != {}    # meant: any two quorums

state vote: Map[Node, Value?] = [n in Node -> none]
state decided: Set[Value] = {}

action cast(n in Node, v in Value)
    require vote[n] == none
    vote[n] := v

action decide(q in Set[Node], v in Value)
    require forall n in q: vote[n] == v
    decided := decided union {v}

lemma Backed
    forall v in decided: exists q in Set[Node]: forall n in q: vote[n] == v

invariant Agreement
    forall v, w in decided: v == w

reachable Decided
    decided != {}

instance three
    Node = 3
    Value = 2
