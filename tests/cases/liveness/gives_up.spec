# A client gives up one timeout beyond the limit.
#
# command: check
# status Confirmed: violated
# says Confirmed: beyond the bounds

spec GivesUp

message Order from Client to Shop
message Confirm from Shop to Client
network fair lossy, reordering

single role Client
    durable tries: 0..3 = 0
    durable confirmed: Bool = false

    timeout retry
        fair
        require not confirmed and tries < 3
        tries := tries + 1
        send Order to Shop

    on Confirm
        confirmed := true

single role Shop
    on Order
        send Confirm to Client

liveness Confirmed
    eventually Client.confirmed

reachable Done
    Client.confirmed

instance small
    timeouts <= 2
    allow deadlock
