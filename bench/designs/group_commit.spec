# An audit service buffers entries, writes them in one batch, and then confirms
# them. Producers retry until confirmed, and the service ignores what it has.
spec GroupCommit

sort Entry
type Count = 0..

message Submit(entry: Entry) from Producer to Service
message Saved(entry: Entry) from Service to Producer

network lossy, duplicating, reordering

single role Producer
    durable confirmed: Set[Entry] = {}

    timeout submit(e in Entry)
        require e not in confirmed
        send Submit(e) to Service

    on Saved(m)
        confirmed := confirmed union {m.entry}

single role Service
    fault crash

    volatile batch: Seq[Count, Entry] = []
    durable journal: Seq[Count, Entry] = []

    on Submit(m)
        if m.entry in journal
            send Saved(m.entry) to Producer
        elif m.entry not in batch
            batch := append(batch, m.entry)

    timeout flush
        require batch != []
        journal := journal + batch
        forall e in batch: send Saved(e) to Producer
        batch := []

invariant ConfirmedIsDurable
    forall e in Producer.confirmed: e in Service.journal

invariant NoDuplicates
    forall i, j in 1..length(Service.journal): Service.journal[i] == Service.journal[j] => i == j

reachable AllConfirmed
    Producer.confirmed == Entry

instance small
    Entry = 3
    Count <= 3
    expect states 218
