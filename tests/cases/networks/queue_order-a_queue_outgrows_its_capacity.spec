# A position can be greater than the first capacity of a queue in native code.
#
# command: check --keep-going --no-deadlock
# engines: native
# states: 21
# status Numbered: holds
# status Short: violated
# steps Short: 19

spec T

message Work(k: 0..20) from Boss to Clerk
network fifo
single role Boss
    durable count: 0..20 = 0
single role Clerk
    on Work
        require false
action post
    require Boss.count < 20
    Boss.count := Boss.count + 1
    send Work(Boss.count) from Boss to Clerk
invariant Numbered
    forall m in flying Work: positions(m) == {m.k} and ahead(m, flying Work) == (m.k < Boss.count)
invariant Short
    19 not in positions(flying Work)
instance i
