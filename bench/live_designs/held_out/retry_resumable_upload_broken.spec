# Mistake: the app never moves its offset backwards. After the ingest server restarts and loses its chunks,
# the app sends a chunk that the server cannot use, forever.
spec RetryResumableUploadBroken

define Chunks = 2
type Offset = 0..Chunks
order RequestId from zero

message Put(id: RequestId, offset: Offset) from App to Ingest
message Progress(id: RequestId, have: Offset) from Ingest to App

network fair lossy, duplicating, reordering

single role App
    durable request: RequestId = zero
    durable offset: Offset = 0
    durable finished: Bool = false

    timeout put
        fair
        require not finished
        send Put(request, offset) to Ingest

    on Progress(m)
        if not finished and m.id == request
            if m.have == Chunks
                finished := true
            else
                offset := max(offset, m.have)
                request := request.next

single role Ingest
    fault crash
    durable stored: Bool = false        # the whole file is in object storage
    volatile received: Offset = 0

    on Put(m)
        if not stored and m.offset == received
            received := received + 1
            stored := received == Chunks
        send Progress(m.id, if stored then Chunks else received) to App

invariant FinishedIsStored
    App.finished => Ingest.stored

reachable Uploaded
    App.finished

liveness UploadFinishes
    assuming no Ingest.crash
    eventually App.finished

instance small
    RequestId = 4
    crashes <= 2
