# A false liveness property is not proved, although its proof is plausible: the step is fair only in other states.
#
# command: prove --solver-limit 2
# assurance: inconclusive
# status Finishes: unknown
# fails: a fair step is enabled and makes the ranking smaller

spec Conditional
state ready: Bool = false
state done: Bool = false
action prepare
    ready := true
action finish
    fair where ready
    require not done
    done := true
liveness Finishes
    eventually done
proof Finishes
    decreases {b in Bool | b and not done}
