# Every operation on the replicated counter eventually reaches every node.
#
# This is the delivery part of eventual consistency in Shapiro et al. (2011): a count that one node
# has reached does not stay unknown to another. Assumptions: each node keeps sending its
# counts, and a message that is sent again and again arrives.

spec GossipCounterLiveness extends gossip_counter

fair Node.gossip
fair Node.on State

liveness IncrementsReachAll
    forall m, n in Node, k in 1..up: k <= m.ups[m] leads to k <= n.ups[m]

proof IncrementsReachAll
    decreases {x in {m} | not exists s in sent State: s.from == m and k <= s.ups[m]}

instance up_and_down
    Node = 2
    up = 1
    down = 1
    expect states 20564
