# A bag delivers a message once, also one that a `forall` has sent initially.
#
# command: prove
# assurance: proved
# status ServedOnce: holds

spec T
sort Node
message Ticket to Node
network lossy, reordering
role Node
    durable served: 0..2 = 0
    on Ticket
        served := served + 1
initially forall n in Node: send Ticket to n
invariant ServedOnce
    forall n in Node: n.served <= 1
lemma OneTicket
    forall n in Node: n.served + copies(flying Ticket to n) <= 1
instance small
    Node = 2
    allow deadlock
