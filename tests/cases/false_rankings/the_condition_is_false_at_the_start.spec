# A false liveness property is not proved, although its proof is plausible: the condition is false at the start.
#
# command: prove --solver-limit 2
# assurance: inconclusive
# status Finishes: unknown
# fails: the condition of `while` is true from the start

spec NeverArmed
state armed: Bool = false
state done: Bool = false
action arm
    armed := true
action finish
    fair
    require armed and not done
    done := true
liveness Finishes
    eventually done
proof Finishes
    while armed
    decreases {b in Bool | b and not done}
