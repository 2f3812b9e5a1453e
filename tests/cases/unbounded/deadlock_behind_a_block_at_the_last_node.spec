# The step past the last node follows the block of the choice.
#
# command: check
# assurance: inconclusive
# status Deadlock: unknown
spec U
type Count = 0..
order Node from zero
role Node
    durable seen: Bool = false
state leader: Node = zero
state n: Count = 0
action pass
    if n == 0
        pick x in Count where x > 5
        n := 0
    leader := leader.next
invariant I
    leader >= zero and n >= 0
instance i
    Node = 1
    Count <= 2
