# A phone app saves edits of a note locally. Its outbox has one slot, with a snapshot that it
# uploads until the cloud confirms it. Later edits are merged into the next snapshot.
# BUG: the cloud drops a repeated upload without an answer. It stores version 1, the confirmation is
# lost, and the user edits again. The phone uploads version 1 forever, so the slot is never free for
# version 2.
spec OutboxOfflineSyncBroken

order Version from zero

message Upload(version: Version) from Phone to Cloud
message Saved(version: Version) from Cloud to Phone
network fair lossy, duplicating, reordering
fair heal

single role Phone
    fault partition
    durable version: Version = zero
    durable confirmed: Version = zero
    durable slot: Version? = none
    volatile syncing: Bool = false

    action edit
        version := version.next

    action start_sync
        fair
        require not syncing and confirmed < version
        if slot == none
            slot := version
        syncing := true

    timeout upload
        fair
        require syncing and slot != none
        send Upload(the slot) to Cloud

    on Saved(m)
        if slot == m.version
            confirmed := m.version
            slot := none
            syncing := false

single role Cloud
    durable stored: Version = zero

    on Upload(m)
        if m.version > stored           # BUG: a duplicate needs an answer too
            stored := m.version
            send Saved(m.version) to Phone

invariant ConfirmedIsStored
    Phone.confirmed <= Cloud.stored and Cloud.stored <= Phone.version

reachable EditedDuringUpload
    Phone.confirmed > zero and Phone.confirmed < Phone.version

liveness EditsReachTheCloud
    assuming no partition
    assuming no Phone.crash
    forall v in Version: Phone.version >= v leads to Cloud.stored >= v

instance small
    Version = 4
    partitions <= 1
    crashes <= 1
