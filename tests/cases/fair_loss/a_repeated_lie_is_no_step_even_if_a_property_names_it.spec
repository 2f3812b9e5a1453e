# A repeated lie is no step, even if a property names it.
#
# command: check
# status Once: holds
# states: 2

spec GhostLie
sort Node
constant faulty: Set[Node]
message M from Node to Node
network fair lossy, duplicating, reordering
ghost lies: 0..2 = 0
role Node
    fault byzantine where self in faulty
    durable got: Bool = false
    on M
        got := true
after Node.lie M
    lies := min(lies + 1, 2)
invariant Once
    lies <= 1
step Harmless
    (taken Node.lie M) => true
instance i
    Node = 1
    faulty = 1 of Node
    check Once
    allow deadlock
