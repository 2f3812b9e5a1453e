# A partition cuts a link that only a constraint reads.
#
# command: check --keep-going --no-deadlock
# status Twice: reached
# steps Twice: 3

spec T

sort Node
sort Client
message Hi from Node to Node
network lossy, duplicating, reordering
role Node
    fault partition
    on Hi
        skip
role Client
    durable tries: 0..2 = 0
    action retry
        require tries < 2
        tries := tries + 1
reachable Twice
    exists c in Client: c.tries == 2
instance two
    Node = 2
    Client = 1
    constraint forall c in Client: c.tries > 0 => exists n in Node: not c.reaches(n)
