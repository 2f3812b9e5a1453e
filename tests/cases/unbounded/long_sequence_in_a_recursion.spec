# A recursion can build a sequence that is longer than the bound. Only the step that stores it is cut.
#
# command: check
# engines: native
# states: 2
# status Long: holds
spec Unbounded
type Count = 0..
state q: Seq[Count, Bool] = []
define ones(n in 0..3): Seq[Count, Bool] = if n == 0 then [] else append(ones(n - 1), true)
    decreases n
action fill
    q := q + ones(2)
invariant Long
    length(ones(3) + q) >= 3
instance small
    Count <= 2
