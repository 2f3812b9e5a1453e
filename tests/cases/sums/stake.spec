# Two sets with more than half of all weight intersect. This relates three sums.
#
# command: prove
# assurance: proved

spec Stake
sort Node
sort Value
constant weight: Map[Node, 0..2]
state vote: Map[Node, Value?] = []
define wins(v in Value) = 2 * (sum n in Node where vote[n] == v: weight[n]) > sum n in Node: weight[n]
action cast(n in Node, v in Value)
    vote[n] := v
invariant OneWinner
    forall v, w in Value: wins(v) and wins(w) => v == w
