# The early tests of a permutation keep each solution, also in the loops of native code.
#
# command: check
# engines: native
# status Apart: holds
spec Permutation

state at: Map[1..5, 1..5] = any
state spare: Map[1..2, 0..9] = any
initially
    size({at[i] for i in 1..5}) == 5
    (sum i in 1..2: spare[i]) == 1

action stay
    skip

invariant Apart
    at[1] != at[5]

instance only
    expect states 240
