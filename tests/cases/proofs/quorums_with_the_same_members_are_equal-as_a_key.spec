# Quorums with the same members are equal. Variant: as a key.
#
# command: prove
# assurance: proved
# status P: holds

spec S
sort Node
quorum Q of Node
define alike(p, q in Q) = forall n in Node: n in p <=> n in q
state last: Q = any
state mark: Bool = false
constant rank: Map[Q, Bool]
initially rank[last]
action swap(q in Q)
    require alike(q, last)
    last := q
invariant P
    rank[last]
