# Proofs can use reachability. Variant: single links.
#
# command: prove
# assurance: not proved
# status TwoSides: not holds
# status NothingComesAcross: holds

spec Sides
sort Node
message Beat from Node to Node
network reordering
role Node
    fault link
    durable heard: Set[Node] = {}
    action beat(n in Node)
        send Beat to n
    on Beat(m)
        heard := heard union {m.from}
invariant TwoSides
    forall a, b in Node: a.reaches(b) => b.reaches(a)
    forall a, b, c in Node: a.reaches(b) and b.reaches(c) => a.reaches(c)
    forall a in Node: a.reaches(a)
step NothingComesAcross
    forall n, m in Node: m in n.heard and m not in old(n.heard) => old(m.reaches(n))
