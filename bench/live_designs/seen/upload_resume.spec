# A resumable upload over TCP. After a timeout, the client asks the store for its offset and continues there.
# After the last crash, each message arrives. The client probes until it is done, and each answer names the stored offset.
# The client then sends the chunk after it, so the offset grows to the end, and the client learns of that.
spec UploadResume

constant chunks: Int
assume chunks > 0
type Offset = 0..chunks

message Probe from Client to Store
message Chunk(number: Offset) from Client to Store
message Have(offset: Offset) from Store to Client
network fifo, breaking

single role Client
    fault crash
    volatile confirmed: Offset = 0
    durable complete: Bool = false

    timeout probe
        fair
        require not complete
        send Probe to Store

    on Have(m)
        fair
        confirmed := m.offset
        if m.offset == chunks
            complete := true
        else
            send Chunk(m.offset + 1) to Store

single role Store
    fault crash
    durable stored: Offset = 0

    on Probe
        fair
        send Have(stored) to Client

    on Chunk(m)
        fair
        if m.number == stored + 1
            stored := m.number
            send Have(stored) to Client

invariant ConfirmedIsStored
    Client.confirmed <= Store.stored
    Client.complete => Store.stored == chunks

reachable Uploaded
    Client.complete

liveness UploadCompletes
    assuming no Client.crash
    assuming no Store.crash
    eventually Client.complete

instance small
    chunks = 3
    crashes <= 1
    messages <= 3
    allow deadlock
