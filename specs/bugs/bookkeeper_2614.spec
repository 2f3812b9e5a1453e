# BookKeeper closes a ledger before an entry that its writer has seen confirmed.
#
# Reported in https://github.com/apache/bookkeeper/issues/2614. This is a model of the report, not
# of the code. A client that recovers a ledger first fences enough bookies to stop the writer. Then
# it reads on from the last confirmed entry, until enough bookies lack one. These need not be the
# fenced ones, so they can still store the entry afterwards. With `fixed`, each read also fences.

spec LateEntry

sort   Bookie                           # each entry is written to all of them
sort   Writer
sort   Reader                           # the client that recovers the ledger
order  Entry from zero
quorum Stores of Bookie meets Veto      # these bookies confirm an entry
quorum Veto of Bookie meets Stores      # without these, no entry is confirmed

constant fixed: Bool

enum Phase = waiting, fencing, reading, closed

message Write(entry: Entry, confirmed: Entry) from Writer
message Written(entry: Entry) from Bookie
message Fence from Reader
message Fenced(confirmed: Entry) from Bookie
message Read(entry: Entry) from Reader
message ReadReply(entry: Entry, found: Bool) from Bookie

network lossy, duplicating, reordering

role Bookie
    durable stored: Set[Entry] = {}
    durable confirmed: Entry = zero     # the highest confirmation that a write has mentioned
    durable fenced: Bool = false

    on Write(m)
        require not fenced
        stored := stored union {m.entry}
        confirmed := max(confirmed, m.confirmed)
        send Written(m.entry)

    on Fence
        fenced := true
        send Fenced(confirmed)

    on Read(m)
        if fixed
            fenced := true
        send ReadReply(m.entry, m.entry in stored)

role Writer
    durable last: Entry = zero
    durable confirmed: Entry = zero
    durable holders: Set[Bookie] = {}   # of the entry after `confirmed`

    action write
        last := last.next
        send Write(last, confirmed)

    on Written(m)
        require m.entry == confirmed.next
        holders := holders union {m.from}
        if exists q in Stores: q subset holders
            confirmed := m.entry
            holders := {}

role Reader
    durable phase: Phase = waiting
    durable end: Entry = zero           # the last entry of the ledger, as far as it is known
    durable answered: Set[Bookie] = {}

    define vetoed = exists q in Veto: q subset answered

    procedure read_next
        phase := reading
        answered := {}
        send Read(end.next)

    action recover
        require phase == waiting
        phase := fencing
        send Fence

    on Fenced(m)
        require phase == fencing
        end := max(end, m.confirmed)
        answered := answered union {m.from}
        if vetoed
            read_next()

    on ReadReply(m)
        require phase == reading and m.entry == end.next
        if m.found
            end := m.entry
            read_next()
        else
            answered := answered union {m.from}
            if vetoed
                phase := closed

invariant ConfirmedEntriesAreKept
    forall w in Writer, r in Reader: r.phase == closed => w.confirmed <= r.end

reachable ClosedAfterAnEntry
    exists r in Reader: r.phase == closed and r.end != zero

instance bug
    Bookie = 3
    Writer = 1
    Reader = 1
    Entry = 3
    Stores = 2 of Bookie
    Veto = 2 of Bookie
    fixed = false
    check ConfirmedEntriesAreKept
    expect violated ConfirmedEntriesAreKept after 14 steps

instance repaired
    Bookie = 3
    Writer = 1
    Reader = 1
    Entry = 3
    Stores = 2 of Bookie
    Veto = 2 of Bookie
    fixed = true
    allow deadlock
    expect states 23563
