# An outbox with one marker per document feeds a search index, so quick edits
# merge into one update. It makes progress because the indexer repeats a snapshot
# until it is confirmed, keeps the marker if there is a newer edit, and crashes end.
spec OutboxCoalescedIndex

sort Doc
order Version from zero

message Put(doc: Doc, version: Version) from Indexer to Search
message Stored(doc: Doc, version: Version) from Search to Indexer
network fair lossy, duplicating, reordering

state current: Map[Doc, Version] = []
state outbox: Set[Doc] = {}

single role Indexer
    fault crash
    volatile snapshot: Map[Doc, Version?] = []
    volatile confirmed: Set[Doc] = {}

    timeout push(d in Doc)
        fair
        require snapshot[d] != none and d not in confirmed
        send Put(d, the snapshot[d]) to Search

    on Stored(m)
        if snapshot[m.doc] == m.version
            confirmed := confirmed union {m.doc}

single role Search
    durable indexed: Map[Doc, Version] = []

    on Put(m)
        indexed[m.doc] := max(indexed[m.doc], m.version)
        send Stored(m.doc, m.version) to Indexer

action edit(d in Doc)
    current[d] := current[d].next
    outbox := outbox union {d}

action load(d in outbox)
    fair
    require Indexer.snapshot[d] == none
    Indexer.snapshot[d] := current[d]

action settle(d in Indexer.confirmed)
    fair
    if Indexer.snapshot[d] == current[d]
        outbox := outbox minus {d}
    Indexer.snapshot[d] := none
    Indexer.confirmed := Indexer.confirmed minus {d}

invariant IndexIsNeverAhead
    forall d in Doc: Search.indexed[d] <= current[d]

liveness EditsBecomeSearchable
    assuming no Indexer.crash
    forall d in Doc, v in Version: current[d] == v leads to Search.indexed[d] >= v

instance small
    Doc = 2
    Version = 3
    crashes <= 1
