# A spec can declare `ahead` and `positions`.
#
# command: check --no-deadlock
# status Own: holds

spec T

message Work(k: 0..1) from Boss to Clerk
network fifo
single role Boss
    durable count: 0..1 = 0
single role Clerk
    on Work
        require false
state positions: Set[0..1] = {1}
define ahead(a in 0..1, b in 0..1) = a > b
invariant Own
    forall i in positions: ahead(i, Boss.count)
instance i
