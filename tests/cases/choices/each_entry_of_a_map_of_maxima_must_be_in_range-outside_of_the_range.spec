# Each entry of a map of maxima must be in range. Variant: outside of the range.
#
# command: prove
# status NotEmpty: holds
# failed: sum_up: `top := [n in Node -> max i in seen[n]]` is in range

spec Counts
sort Node
state seen: Map[Node, Set[0..3]] = [n in Node -> {0}]
state top: Map[Node, 0..2] = [n in Node -> 0]
action learn(n in Node, i in 0..3)
    seen[n] := seen[n] union {i}
action sum_up
    top := [n in Node -> max i in seen[n]]
invariant NotEmpty
    forall n in Node: 0 in seen[n]
