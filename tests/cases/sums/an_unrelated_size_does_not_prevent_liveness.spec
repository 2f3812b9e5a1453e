# The assumed size has nothing to do with the endless order.
#
# command: prove
# assurance: proved

spec Totals
constant N: Int
assume N >= 1
constant k: Int
constant S: Set[1..N]
assume size(S) <= k
order T from zero
state t: T = zero
state seen: Set[T] = any
initially forall u in T: u not in seen
state d: Bool = false
action tick
    t := t.next
action fin
    fair
    d := true
liveness L
    eventually d
proof L
    decreases {b in Bool | not d}
