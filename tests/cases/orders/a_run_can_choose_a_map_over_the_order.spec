# A run can choose a map over the order.
#
# command: check

spec T

order Term from zero
record Slot(b: Bool, t: Term)
state cur: Term = zero
state phase: 0..3 = 0
action bump(t in Term)
    fair
    require phase == 1 and t > cur and seen == seen
    cur := t
action go(m in Map[Term, Bool])
    require phase < 3
    phase := phase + 1
action back
    fair
    require phase == 2
    phase := 0
liveness L
    phase > 0 leads to phase == 0
instance one
    Term = 2
    allow deadlock
    expect violated L
state seen: Bool = false
