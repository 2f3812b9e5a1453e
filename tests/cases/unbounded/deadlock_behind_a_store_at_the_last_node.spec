# A greater bound has room for the store, but the last node has no next one.
#
# command: check
# assurance: inconclusive
# status Deadlock: unknown
spec Unbounded
type Count = 0..
order Node from zero
role Node
    durable seen: Bool = false
state leader: Node = zero
state n: Count = 0
action pass
    n := n + 3
    leader := leader.next
invariant I
    leader >= zero and n >= 0
instance i
    Node = 1
    Count <= 2
