# A false liveness property is not proved, although its proof is plausible: the step is not fair.
#
# command: prove --solver-limit 2
# assurance: inconclusive
# status Finishes: unknown
# fails: a fair step is enabled and makes the ranking smaller

spec Voluntary
state done: Bool = false
action finish
    require not done
    done := true
liveness Finishes
    eventually done
proof Finishes
    decreases {b in Bool | b and not done}
