# The test for vacuity keeps the first argument of a definition while the second calls the same definition.
#
# command: check
# states: 3
# status Fine: holds
spec Nested
state x: 0..2 = 0
define ok(d in Int, b in Bool) = (b and 6 / d > 0) => d < 100
action add
    x := (x + 1) % 3
invariant Fine
    ok(x + 1, ok(0, false))
instance only
