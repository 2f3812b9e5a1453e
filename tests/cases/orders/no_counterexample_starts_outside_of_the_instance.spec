# No counterexample starts outside of the instance.
#
# command: check
# status L: holds
# bounded L: yes

spec T

order Term from zero
record Slot(b: Bool, t: Term)
state cur: Term = any
state waiting: Bool = true
action request
    require not waiting and seen == seen
    waiting := true
action serve(t in Term)
    fair
    require waiting and t > cur
    cur := t
    waiting := false
liveness L
    eventually not waiting
instance one
    Term = 2
    allow deadlock
state seen: Bool = false
