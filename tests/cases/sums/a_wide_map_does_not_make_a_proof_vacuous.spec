# A finite scope lacks most keys of the map, whose entries must still be in range.
#
# command: prove
# assurance: proved

spec Totals
sort Node
constant w: Map[1..30, 5..9]
constant S: Set[1..30]
assume (sum k in S: k) >= 1
state x: 0..30 = 0
action a(k in S)
    x := k
invariant I
    x == 0 or x in S
