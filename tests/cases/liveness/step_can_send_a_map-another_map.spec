# Step can send a map. Variant: another map.
#
# command: prove --solver-limit 1
# assurance: not proved
# status KnowledgeIsSaid: not holds
# fails: KnowledgeIsSaid: a fair step is enabled and makes the ranking smaller

spec Tell
sort Node
message Say(known: Map[Node, Bool]) from Node
network lossy, duplicating, reordering
role Node
    durable known: Map[Node, Bool] = [n in Node -> false]
    action learn(n in Node)
        known[n] := true
    action say
        fair
        send Say([x in Node -> false])
liveness KnowledgeIsSaid
    forall m, n in Node: m.known[n] leads to exists s in sent Say: s.from == m and s.known[n]
proof KnowledgeIsSaid
    decreases {x in {m} | not exists s in sent Say: s.from == x and s.known[n]}
