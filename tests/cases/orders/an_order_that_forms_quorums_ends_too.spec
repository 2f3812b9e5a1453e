# An order that forms quorums ends too.
#
# command: prove
# status Finishes: not holds

spec Clock
order T from zero
state x: T = zero
state done: Bool = false
action tick
    fair
    x := x.next
liveness Finishes
    eventually done
proof Finishes
    decreases {t in T | x < t and t in q}
quorum Q of T
constant q: Q
