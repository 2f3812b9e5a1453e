# A record that no variable can hold is not skipped. Variant: outside of the range.
#
# command: check
# status Reaches: unknown

spec Climb
constant Low: Set[0..1]
record Mark(height: 0..1)
state x: 0..5 = 0
action climb
    fair
    require x < 1
    x := x + 1
liveness Reaches
    forall m in {Mark(0), Mark(3)}: initially x == 0: eventually x >= m.height
instance one
    Low = {1}
    allow deadlock
