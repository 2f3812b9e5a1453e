# Nodes join one at a time, and never leave.

spec Joining

sort Node

state joined: Set[Node] = {}
state begun: Bool = false

action join(n in Node)
    joined := joined union {n}
    begun := true

invariant BegunByJoining
    begun <=> joined != {}
