# A false liveness property is not proved, although its proof is plausible: the order of `least` is not transitive.
#
# command: prove --solver-limit 2
# assurance: inconclusive
# status Finishes: unknown
# fails: the order of `least` is transitive

spec Circle
sort Item
constant beats: Map[Item, Set[Item]]
state done: Bool = false
action finish(a in Item)
    fair
    require not done and forall b in Item: a == b or b in beats[a]
    done := true
assume SomeoneWins
    forall a, b in Item: a == b or a in beats[b] or b in beats[a]
liveness Finishes
    eventually done
proof Finishes
    least m, n in Item by m == n or n in beats[m]
    decreases {b in Bool | b and not done}
