# The value of the counter of gossip_counter.spec: the sum of all increments minus the sum of all
# decrements. The language has no sums, but sets have sizes, so each operation is an element of a
# set.

spec GossipValue extends gossip_counter without proof

record Tick(node: Node, number: 0..up+down)

role Node
    define raised = size({Tick(n, i) for n in Node, i in 1..up where i <= ups[n]})
    define lowered = size({Tick(n, i) for n in Node, i in 1..down where i <= downs[n]})
    define value = raised - lowered

# The totals over all nodes, without any delay.
define all_raised = size({Tick(n, i) for n in Node, i in 1..up where i <= n.ups[n]})
define all_lowered = size({Tick(n, i) for n in Node, i in 1..down where i <= n.downs[n]})

invariant ValueConverges
    told and heard => forall n in Node: n.value == all_raised - all_lowered

invariant CountsAreNotTooHigh
    forall n in Node: n.raised <= all_raised and n.lowered <= all_lowered

step SumsGrow
    forall n in Node: old(n.raised) <= n.raised and old(n.lowered) <= n.lowered

reachable ValuesDiffer
    exists m, n in Node: m.value < n.value

# No node made more decrements than increments, but some node shows a negative value:
reachable BelowZero
    exists n in Node: n.value < 0 and forall m in Node: m.downs[m] <= m.ups[m]

instance up_and_down
    Node = 2
    up = 1
    down = 1
    expect states 20564

instance grows
    Node = 2
    up = 3
    down = 0
    expect states 277620
    expect unreachable BelowZero
    expect unreachable DecrementBeforeItsIncrement
