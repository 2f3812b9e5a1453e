# An entry beyond the bound does not cut the step if it is replaced before the map is stored.
#
# command: check
# states: 2
# status Zero: violated
spec Unbounded
type Count = 0..
state m: Map[Bool, Count] = [b in Bool -> 0]
action set(b in Bool)
    m := updated(updated(m, true, 9), b, 1)
invariant Zero
    m[true] == 0
instance small
    Count <= 2
