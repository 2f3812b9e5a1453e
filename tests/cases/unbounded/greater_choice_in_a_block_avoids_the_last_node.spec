# A greater choice in an earlier block takes the branch without `.next`.
#
# command: check
# status Deadlock: holds
spec U
type Count = 0..
order Node from zero
role Node
    durable seen: Bool = false
state leader: Node = zero
state n: Count = 0
action pass
    if n >= 0
        pick x in Count
        n := x
    if n <= 5
        leader := leader.next
invariant I
    leader >= zero and n >= 0
instance i
    Node = 1
    Count <= 2
