# Each node collects times, and never loses one.

spec GrowingSets

sort Node
order Time from zero

state has: Map[Node, Set[Time]] = [x in Node -> {zero}]

action collect(n in Node, t in Time)
    has[n] := has[n] union {t}

invariant NeverEmpty
    forall x in Node: has[x] != {}
