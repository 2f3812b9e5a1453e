# The interpreter must confirm the assumption, but cannot build the map.
#
# command: prove
# assurance: proved

spec Totals
constant ok: Set[0..3]
constant k: 1..2
assume size(ok) >= k
state x: Bool = false
state m: Map[0..1000000, Bool] = [i in 0..1000000 -> false]
action go
    x := false
invariant I
    not x
