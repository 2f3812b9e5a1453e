# Both patterns of `ahead` are evaluated, even if no message matches the first.
#
# command: check --no-deadlock
# engines: native
# status Undefined: violated
# steps Undefined: 0

spec T

message Work(k: 0..1) from Boss to Clerk
network fifo
single role Boss
    durable count: 0..1 = 0
single role Clerk
    on Work
        require false
invariant Sorted
    not ahead(flying Work(1), flying Work(1 % Boss.count))
instance i
