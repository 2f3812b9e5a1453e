# The element that represents a map keeps the bounds of its keys. Variant: a size.
# For a greater bound, its axiom would contradict extensionality.
#
# command: prove --solver-limit 1
# assurance: not proved
# status I: not holds

spec Votes
sort Node
constant N: Int
assume N == 1
state s: Set[Map[0..size(Node) - size(Node), Bool]] = any
state b: Bool = false
action go
    require forall q in 2..3: [k in 0..size(Node) - size(Node) -> k == q] in s
    b := true
invariant I
    b => size(Node) < 5
