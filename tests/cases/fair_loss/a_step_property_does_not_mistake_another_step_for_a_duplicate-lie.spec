# A step property does not mistake another step for a duplicate. Variant: lie.
#
# command: check
# status OnlyLies: violated
# steps OnlyLies: 2

spec LieIdle
sort Node
constant faulty: Set[Node]
message M from Node to Node
network fair lossy, duplicating, reordering
role Node
    fault byzantine where self in faulty
    durable got: Bool = false
    on M(q)
        require false
        got := true
action idle
    require sent M
    skip
step OnlyLies
    taken Node.lie M
reachable R
    sent M
instance a
    Node = 1
    faulty = {n0}
    allow deadlock
    check OnlyLies, R
