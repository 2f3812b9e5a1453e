# A false liveness property is not proved, although its proof is plausible: the enabled choice keeps changing.
#
# command: prove --solver-limit 2
# assurance: inconclusive
# status Caught: unknown
# fails: catch stays helpful after move

spec Moving
state side: Bool = false
state done: Bool = false
action move
    side := not side
action catch(s in Bool)
    fair
    require s == side and not done
    done := true
liveness Caught
    eventually done
proof Caught
    decreases {b in Bool | b and not done}
