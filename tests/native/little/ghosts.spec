spec Ghosts                         # history, updates after steps, old values

sort Node
order Time from zero

state now: Time = zero
state holder: Node? = none
ghost held: Map[Node, Time?] = [n in Node -> none]

action tick
    now := now.next

action take(n in Node)
    require holder == none
    holder := n

action free
    require holder != none
    holder := none

after take(n)
    held[n] := now

after free
    held[the old(holder)] := none

invariant History
    holder != none => held[the holder] != none

step Alternating
    holder == none or old(holder) == none or holder == old(holder)

instance two
    Node = 2
    Time = 3
    allow deadlock
