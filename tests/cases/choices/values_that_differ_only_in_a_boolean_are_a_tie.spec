# Values that differ only in a boolean are a tie.
#
# command: prove
# status I: not holds
# failed: I is defined initially

spec S
order T
record V(t: T, ok: Bool)
invariant I
    forall t in T: (max v in V by v.t).t >= t
