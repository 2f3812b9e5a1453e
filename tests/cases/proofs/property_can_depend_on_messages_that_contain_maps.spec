# Property can depend on messages that contain maps.
# Maps in messages are represented by elements. Unlike greatest elements, these need no proof of existence.
#
# command: prove
# assurance: proved
# status SendersKnowThemselves: holds
# status KnowsItself: holds

spec Tables
sort Node
message Table(seen: Map[Node, Bool]) from Node
network lossy, duplicating, reordering
role Node
    durable seen: Map[Node, Bool] = [n in Node -> n == self]
    durable is_fine: Bool = true
    action tell
        send Table(seen)
    on Table(m)
        is_fine := m.seen[m.from]
invariant SendersKnowThemselves
    forall n in Node: n.is_fine
lemma KnowsItself
    forall n in Node: n.seen[n]
    forall m in sent Table: m.seen[m.from]
reachable Told
    sent Table
