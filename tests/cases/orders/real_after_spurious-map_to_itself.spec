# A real counterexample is found after a spurious one. Variant: map to itself.
#
# command: check
# run L: go, go, go

spec T

order Term from zero
record Slot(b: Bool, t: Term)
state cur: Term = zero
state phase: 0..3 = 0
action bump(t in Term)
    fair
    require phase == 1 and t > cur and seen == seen
    cur := t
action go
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
state seen: Map[Term, Term] = [t in Term -> t]
