# Mistake: the marker is deleted without comparing versions. A last edit made
# during a push is never indexed. Violates EditsBecomeSearchable.
spec OutboxCoalescedIndexBroken extends outbox_coalesced_index

replace action settle(d in Indexer.confirmed)
    fair
    outbox := outbox minus {d}
    Indexer.snapshot[d] := none
    Indexer.confirmed := Indexer.confirmed minus {d}

instance small
    Doc = 2
    Version = 3
    crashes <= 1
