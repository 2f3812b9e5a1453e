# An etcd server considers an entry stored, although a later write has replaced it on the disk.
#
# Described as a hazard, and avoided, in https://github.com/etcd-io/raft/pull/8. This is a model of
# the report, not of the code. With asynchronous writes, a server keeps entries in memory until its
# storage reports that they are on the disk. A report names the index and the term of the last
# entry. A second leader can replace an entry A by B, and a third one can send A again. Then a late
# report about the first write of A matches the log, but the disk has B. This needs five servers.
# With `fixed`, a server ignores reports about the writes of its earlier terms.

spec LateWriteReport extends ../raft without proof

constant fixed: Bool

# From the storage of a server to the server itself. `term` is its term when it began the write.
message Stored(index: Index, entry_term: Term, term: Term) from Server to Server

role Server
    buffered log, last

    volatile stable: Index = last       # it reads the entries up to here from the disk

    procedure start_write
        send Stored(last, term_at(last), term) to self after sync

    extend action client_request
        start_write()

    extend on AppendEntries(m)
        let previous = log
        inherited
        if log != previous
            stable := min(stable, m.prev_index)
            start_write()

    on Stored(m)
        require has(m.index, m.entry_term) and (m.term == term or not fixed)
        stable := max(stable, m.index)

invariant StableIsOnDisk
    forall n in Server, i in Index: i <= n.stable => synced(n.log[i]) == n.log[i]

reachable FollowerHasStableEntry
    exists n in Server: n.mode == follower and n.stable != zero

instance bug
    Server = 5
    Value = 1
    Term = 4
    Index = 2
    fixed = false
    timeouts <= 3
    crashes <= 0
    allow deadlock
    allow unchecked errors
    check StableIsOnDisk
    expect violated StableIsOnDisk by hunt

instance repaired
    Server = 2
    Value = 1
    Term = 3
    Index = 2
    fixed = true
    timeouts <= 2
    crashes <= 1
    allow deadlock
    allow unchecked errors
    check StableIsOnDisk, FollowerHasStableEntry
    expect states 425614
