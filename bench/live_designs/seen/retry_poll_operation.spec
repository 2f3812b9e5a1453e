# A client starts an export, gets an operation id and polls it. A server restart
# forgets a running export, and the client then submits again. It makes progress
# because every request is repeated, late replies run out, and crashes end.
spec RetryPollOperation

order Id from zero
enum Outcome = pending, ready, not_found

message Submit from Client to Server
message Accepted(id: Id) from Server to Client
message Poll(id: Id) from Client to Server
message Status(id: Id, outcome: Outcome) from Server to Client
network fair lossy, reordering

single role Client
    durable operation: Id? = none
    durable done: Bool = false

    timeout retry
        fair
        require not done
        if operation == none
            send Submit to Server
        else
            send Poll(the operation) to Server

    on Accepted(m)
        if operation == none
            operation := m.id

    on Status(m)
        if m.id == operation and m.outcome == ready
            done := true
        elif m.id == operation and m.outcome == not_found
            operation := none

single role Server
    fault crash
    durable last: Id = zero
    durable stored: Bool = false
    volatile running: Bool = false

    on Submit
        if not running and not stored
            last := last.next
            running := true
        send Accepted(last) to Client

    action finish
        fair
        require running
        running := false
        stored := true

    on Poll(m)
        if m.id == last and (running or stored)
            send Status(m.id, if stored then ready else pending) to Client
        else
            send Status(m.id, not_found) to Client

invariant ResultExists
    Client.done => Server.stored and Client.operation == Server.last

terminal
    Client.done

liveness ExportCompletes
    assuming no Server.crash
    eventually Client.done

instance small
    Id = 4
    messages <= 3
    crashes <= 2
