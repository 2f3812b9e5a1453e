# A loop with a step that the instance disables says so.
#
# command: check
# says L: beyond the bounds of this instance

spec T

order Index from zero
state log: Seq[Index, Bool] = []
state done: Bool = false
action finish
    fair
    require not done
    done := true
action undo
    require length(append(log, true)) != zero
    done := false
liveness L
    eventually always done
instance short
    Index = 1
    allow deadlock
    expect violated L
