# A false liveness property is not proved, although its proof is plausible: the excluded step is the one that helps.
#
# command: prove --solver-limit 2
# assurance: inconclusive
# status Finishes: unknown
# fails: a fair step is enabled and makes the ranking smaller

spec Excluded
state done: Bool = false
action finish
    fair
    require not done
    done := true
liveness Finishes
    assuming no finish
    eventually done
proof Finishes
    decreases {b in Bool | b and not done}
