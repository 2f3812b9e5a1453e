# A writer reports the length of its log to a mirror, which seals what it has stored.
spec Mirror

sort Node
constant writer: Node

message Stored(index: 0..2) from Node to Node

network lossy, duplicating, reordering

role Node
    durable last: 0..2 = 0
    durable known: 0..2 = 0
    durable sealed: 0..2 = 0
    volatile found: 0..2 = top

    buffered last
    buffered known

    define top = last

    action write
        require self == writer and last < 2
        last := last + 1
        send Stored(last) to each n in Node where n != self after sync

    procedure seal(i in 0..2)
        if sealed < i
            sync known
            sealed := i

    on Stored(m)
        known := max(known, m.index)
        seal(m.index)

    on restart
        if last > 0
            send Stored(last) to each n in Node where n != self

invariant KnownIsStored
    forall n in Node: n.known <= synced(writer.top)

invariant SealedIsKnown
    forall n in Node: n.sealed <= synced(n.known)

invariant FoundIsStored
    forall n in Node: n.found <= synced(n.last)

lemma DiskIsBehind
    forall n in Node: synced(n.last) <= n.last and synced(n.known) <= n.known
    forall n in Node: n != writer => n.last == 0

lemma QueuedIsWritten
    forall n in Node, m in n.queued(Stored): n == writer and m.index <= n.last

lemma SentIsStored
    forall m in sent Stored: m.index <= synced(writer.last)

reachable StoredButNotSealed
    exists n in Node: n.sealed < synced(n.known)

instance two
    Node = 2
    writer = n0
    crashes <= 2
    allow deadlock
