# No node is faulty.
#
# command: prove
# assurance: inconclusive
# status Done: unknown
# vacuous Done: yes

spec EmptyWhere

sort Node
constant faulty: Set[Node]
assume faulty == {}
state done: Bool = false

action toggle
    skip

liveness Done
    forall n in Node where n in faulty: eventually done

proof Done
    decreases {b in Bool | not done}

reachable R
    true
