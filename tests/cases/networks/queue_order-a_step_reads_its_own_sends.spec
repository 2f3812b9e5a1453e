# A step sees its earlier sends, but a loop of sends reads the queues before it. So the queue is 0, 1, 2.
#
# command: check --keep-going --no-deadlock
# engines: native
# states: 2
# status NotLast: violated
# steps NotLast: 1

spec T

message Work(k: 0..3) from Boss to Clerk
network fifo
single role Boss
    durable count: 0..3 = 0
single role Clerk
    on Work
        require false
define several = ahead(flying Work, flying Work)
action post
    require Boss.count == 0
    send Work(0) from Boss to Clerk
    forall k in 1..2: send Work(if several or 2 in positions(flying Work) then 3 else k) from Boss to Clerk
    require several
    pick i in positions(flying Work(2))
    Boss.count := i
invariant NotLast
    Boss.count != 3
instance i
