spec Constants                      # open constants, constants that name elements, and functions as constants

sort Node
order Slot
enum Mode = fast, slow

constant leader: Node
constant mode: Mode
constant limit: Int
constant weight: Map[Node, 0..2]
constant start: Slot?

assume limit > 0
assume heavy
    exists n in Node: weight[n] == 2
    forall n in Node: weight[n] > 0 or n != leader

state load: Map[Node, 0..4] = [n in Node -> weight[n]]
state owner: Node = leader
state at: Slot? = start

action work(n in Node)
    require load[n] + weight[n] <= limit
    load[n] := load[n] + (if mode == fast then weight[n] else min(1, weight[n]))

action pass(n in Node)
    require n != owner and load[n] > 0
    owner := n
    at := if at == none then none else the at

invariant Limited
    forall n in Node: load[n] <= max(limit, weight[n])

reachable Passed
    owner != leader and load[owner] == limit

instance open
    Node = 2
    Slot = 2
    mode = slow
    limit = 3
    start = none
    allow deadlock

instance given
    Node = 3
    Slot = 2
    leader = n1
    mode = fast
    limit = 4
    allow deadlock
