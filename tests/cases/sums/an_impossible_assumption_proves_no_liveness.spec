# The sum is even, which no law of sums shows.
#
# command: prove
# status L: unknown
# vacuous L: yes

spec Totals
sort Node
state w: Map[Node, 0..3] = any
state done: Bool = false
action a(n in Node)
    w[n] := 1
action fin
    fair
    require (sum n in Node: 2 * w[n]) == 7
    done := true
liveness L
    assuming (sum n in Node: 2 * w[n]) == 7
    eventually done
proof L
    decreases {b in Bool | not done}
