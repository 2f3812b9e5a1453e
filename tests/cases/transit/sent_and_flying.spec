# A proof knows that the messages in transit were sent, so lemmas about `sent` still help.
#
# command: prove
# assurance: proved
# status Asked: holds

spec T
sort Node
message Ask from Node to Node
network fifo
role Node
    durable asked: Bool = false
    durable heard: Set[Node] = {}
    action ask(n in Node)
        asked := true
        send Ask to n
    on Ask(m)
        heard := heard union {m.from}
invariant Asked
    forall a, b in Node: a in b.heard => a.asked
invariant NotLost
    forall m in sent Ask: m in flying Ask or m.from in m.to.heard
lemma SenderAsked
    forall m in sent Ask: m.from.asked
instance small
    Node = 2
    messages <= 2
    allow deadlock
