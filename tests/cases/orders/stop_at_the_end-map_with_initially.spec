# A run that stops at the end of an order is no counterexample. Variant: map with initially.
#
# command: check
# status L: holds
# message L: only within the bounds of Term

spec T

order Term from zero
record Slot(b: Bool, t: Term)
state cur: Term = zero
state waiting: Bool = false
action request
    require not waiting and seen == seen
    waiting := true
action serve(t in Term)
    fair
    require waiting and t > cur
    cur := t
    waiting := false
liveness L
    waiting leads to not waiting
instance one
    Term = 2
    allow deadlock
state seen: Map[Term, Bool] = any
initially
    forall t in Term: seen[t] == (t == zero)
