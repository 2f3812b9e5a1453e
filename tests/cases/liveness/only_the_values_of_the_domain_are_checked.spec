# Only the values of the domain are checked.
#
# command: check
# status Reaches: holds

spec Climb
constant Low: Set[0..1]
record Mark(height: 0..1)
state x: 0..5 = 0
action climb
    fair
    require x < 1
    x := x + 1
liveness Reaches
    forall i in Low union {3}: initially x == 0: eventually x + i in {2, 4}
instance one
    Low = {1}
    allow deadlock
