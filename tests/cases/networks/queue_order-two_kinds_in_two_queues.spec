# `ahead` compares within one queue, and `positions` counts only one kind. One node gets Work(0), Stop, Work(1), Work(0),
# and the other one Work(2). After the start, there are 2 * 5 * 2 states, of which the two empty ones are the same.
#
# command: check --keep-going --no-deadlock
# engines: native
# states: 20
# status Full: holds
# status Apart: holds
# status MovesUp: holds
# status StaysSecond: violated
# steps StaysSecond: 2
# status StopLeads: violated
# steps StopLeads: 3

spec T

sort Node
message Work(k: 0..2) from Boss to Node
message Stop from Boss to Node
network fifo
single role Boss
    durable done: Bool = false
    action post(n in Node)
        require not done
        done := true
        send Work(0) to n
        send Stop to n
        send Work(1) to n
        send Work(0) to n
        send Work(2) to each o in Node where o != n
role Node
    on Work
        skip
    on Stop
        skip
define full = copies(flying Work) == 4
invariant Full
    full => positions(flying Work(0)) == {1, 3} and positions(flying Work) == {1, 2, 3}
    full => positions(flying Stop) == {1} and positions(flying Work(2)) == {1}
    full => ahead(flying Work(0), flying Stop) and ahead(flying Stop, flying Work(0))
    full => forall m in flying Work: ahead(m, m) == (m.k == 0)
invariant Apart
    not ahead(flying Work(2), flying Work) and not ahead(flying Work(1), flying Stop)
step MovesUp
    forall m in old(flying Work), i in positions(m): i in old(positions(m)) or i + 1 in old(positions(m))
invariant StaysSecond
    positions(flying Work(1)) subset {2}
invariant StopLeads
    forall m in flying Work where m.k == 1: ahead(flying Stop, m)
instance two
    Node = 2
