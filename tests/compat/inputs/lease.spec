spec Lease

sort Server
sort Worker

message Offer from Server to Worker

network lossy, duplicating, reordering

role Server
    durable owner: Worker? = none

    action offer(w in Worker)
        require owner == none
        owner := w
        send Offer to w

    timeout revoke
        require owner != none
        owner := none

role Worker
    durable busy: Bool = false

    on Offer(m)
        busy := true

invariant OneBusy
    forall a, b in Worker: a.busy and b.busy => a == b

instance two
    Server = 1
    Worker = 2
