# The step past the last node follows the procedure with the choice.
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
procedure draw
    pick x in Count where x > 5
    n := 0
action pass
    draw()
    leader := leader.next
invariant I
    leader >= zero and n >= 0
instance i
    Node = 1
    Count <= 2
