# Each level would double the size of a copy. The prover has to expand them, and says so.
#
# command: check --keep-going
# status InRange: holds
# status NeverThree: violated
# engines: native
# command: prove
# error: Q0417

spec Nested
state x: 0..5 = 1
action put(n in 0..5)
    x := max(min(max(min(max(min(max(min(max(min(max(min(max(min(max(min(max(min(max(min(max(min(max(min(max(min(max(min(max(min(n, 3), 1), 3), 1), 3), 1), 3), 1), 3), 1), 3), 1), 3), 1), 3), 1), 3), 1), 3), 1), 3), 1), 3), 1), 3), 1), 3), 1), 3), 1)
invariant InRange
    1 <= x and x <= 3
invariant NeverThree
    x != 3
instance only
