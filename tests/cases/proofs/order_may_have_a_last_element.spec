# Order may have a last element.
# An assumption about a last element does not contradict the axioms about next elements.
#
# command: prove
# status Stays: not holds
# status Grows: holds
# failed: Stays by step

spec Ends
order Index from zero
constant last: Index
assume forall i in Index: i <= last
state x: Index = zero
action step
    x := x.next
invariant Stays
    x == zero
step Grows
    old(x) < x
reachable Moved
    x != zero
