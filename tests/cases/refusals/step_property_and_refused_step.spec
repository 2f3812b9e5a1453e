# A step property must hold for a refused step that changes nothing that it reads.
#
# command: prove --solver-limit 0.2
# status Flips: not holds
# status Any: holds

spec C
sort Node
state s: Set[Node] = any
state on: Bool = false
state done: Bool = false
action flip
    on := not on
action finish
    require (sum g in {s}: size(g)) % 2 > 0
    done := true
step Flips
    on != old(on)
invariant Any
    true
