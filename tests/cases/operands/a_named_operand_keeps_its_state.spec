# A name has the value from outside of `old`, and one inside has the old value.
#
# command: check --keep-going
# status Rises: holds
# status Stays: violated
# engines: native
# command: prove
# status Rises: not violated
# status Stays: violated

spec Rising
state x: 0..3 = 0
action up
    x := min(x + 1, 3)
step Rises
    forall k in 0..3: min(max(x, k), 3) >= old(min(max(x, k), 3))
step Stays
    forall k in 0..3: max(min(x, k), old(x)) == old(x)
instance only
