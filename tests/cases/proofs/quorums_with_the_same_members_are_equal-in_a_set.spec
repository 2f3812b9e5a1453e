# Quorums with the same members are equal. Variant: in a set.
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
constant good: Set[Q]
initially last in good
action swap(q in Q)
    require alike(q, last)
    last := q
invariant P
    last in good
