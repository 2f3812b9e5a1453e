# Step property relates two states. Variant: the term grows.
#
# command: prove
# assurance: proved
# status Grows: holds
# failed: none

spec Terms
order Term from zero
state term: Term = zero
action advance(t in Term)
    require term < t
    term := t
step Grows
    old(term) <= term
reachable Advanced
    term != zero
