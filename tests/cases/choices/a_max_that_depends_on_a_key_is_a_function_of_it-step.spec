# A max that depends on a key is a function of it. Variant: step.
#
# command: prove
# assurance: proved
# status NotEmpty: holds
# status Grows: holds

spec Clocks
sort Node
order Time from zero
state told: Set[Map[Node, Time]] = {}
state seen: Map[Node, Set[Time]] = [n in Node -> {zero}]
state top: Map[Node, Time] = [n in Node -> zero]
state best: Node? = none
define newest(n in Node) = max t in seen[n]
action learn(n in Node, t in Time)
    seen[n] := seen[n] union {t}
    top[n] := max(top[n], t)
action announce
    told := told union {[n in Node -> newest(n)]}
lemma NotEmpty
    forall n in Node: zero in seen[n]
step Grows
    forall n in Node: [m in Node -> newest(m)][n] >= old([m in Node -> newest(m)])[n]
