# No counterexample uses members that a constant does not have.
#
# command: check
# status L: unknown
# says L: `traps`

spec T

order Level from zero
constant traps: Set[Level]
state now: Level = zero
state stuck: Bool = false
state done: Bool = false
action fall(b in traps)
    require b > now and not done
    stuck := true
action finish
    fair
    require not stuck
    done := true
liveness L
    eventually done
instance short
    Level = 2
    traps = {0}
    allow deadlock
