# A false liveness property is not proved, although its proof is plausible: the condition becomes false.
#
# command: prove --solver-limit 2
# assurance: inconclusive
# status Finishes: unknown
# fails: the condition stays true after disarm

spec Disarmed
state armed: Bool = true
state done: Bool = false
action disarm
    armed := false
action finish
    fair
    require armed and not done
    done := true
liveness Finishes
    eventually done
proof Finishes
    while armed
    decreases {b in Bool | b and not done}
