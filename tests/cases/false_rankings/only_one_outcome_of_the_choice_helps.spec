# A false liveness property is not proved, although its proof is plausible: only one outcome of the choice helps.
#
# command: prove --solver-limit 2
# assurance: inconclusive
# status Finishes: unknown
# fails: a fair step is enabled and makes the ranking smaller

spec Dice
state last: 1..6 = 1
state done: Bool = false
action roll
    fair
    require not done
    pick n in 1..6
    last := n
    if n == 6
        done := true
liveness Finishes
    eventually done
proof Finishes
    decreases {b in Bool | b and not done}
