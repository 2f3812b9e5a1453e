# The element that represents a map keeps the bounds of its keys. Variant: a lower bound.
# For a greater bound, its axiom would contradict extensionality.
#
# command: prove --solver-limit 1
# assurance: not proved
# status I: not holds

spec Votes
sort Node
constant N: Int
assume N == 1
state s: Set[Map[N..1, Bool]] = any
state b: Bool = false
action go
    require forall q in 2..3: [k in N..1 -> k + q == 2] in s
    b := true
invariant I
    b => size(Node) < 5
