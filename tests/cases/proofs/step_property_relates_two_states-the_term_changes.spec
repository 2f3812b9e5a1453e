# Step property relates two states. Variant: the term changes.
#
# command: prove
# assurance: not proved
# status Grows: not holds
# failed: Grows by advance

spec Terms
order Term from zero
state term: Term = zero
action advance(t in Term)
    require t < term or term < t
    term := t
step Grows
    old(term) <= term
reachable Advanced
    term != zero
