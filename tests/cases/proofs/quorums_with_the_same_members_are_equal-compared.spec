# Quorums with the same members are equal. Variant: compared.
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
action swap(q in Q)
    require alike(q, last)
    last := q
invariant P
    forall p, q in Q: alike(p, q) => p == q
