# Services stay in a registry by renewing a lease. It makes progress because a
# live service is told of an expired lease and registers again, while the messages
# of a dead one run out and its lease counts down to nothing.
spec LeaseServiceRegistry

sort Service
order Id from zero
define Ttl = 2

message Register from Service to Registry
message Granted(id: Id) from Registry to Service
message Renew(id: Id) from Service to Registry
message Expired(id: Id) from Registry to Service
network fair lossy, reordering

single role Registry
    durable last: Id = zero
    durable entry: Map[Service, Id?] = []
    durable left: Map[Service, 0..Ttl] = []

    on Register(m)
        if entry[m.from] == none
            last := last.next
            entry[m.from] := last
        left[m.from] := Ttl
        send Granted(the entry[m.from]) to m.from

    on Renew(m)
        if entry[m.from] == m.id
            left[m.from] := Ttl
        else
            send Expired(m.id) to m.from

    timeout tick
        fair
        forall s in Service: left[s] := max(left[s] - 1, 0)
        forall s in Service where left[s] == 0: entry[s] := none

role Service
    fault stop
    durable lease: Id? = none

    timeout heartbeat
        fair
        if lease == none
            send Register to Registry
        else
            send Renew(the lease) to Registry

    on Granted(m)
        if lease < m.id
            lease := m.id

    on Expired(m)
        if lease == m.id
            lease := none

invariant LeasesAreNotShared
    forall a, b in Service where a != b: a.lease == none or a.lease != b.lease

liveness LiveServicesReturn
    forall s in Service: always eventually s.stopped or Registry.entry[s] != none

liveness DeadServicesLeave
    forall s in Service: eventually always not s.stopped or Registry.entry[s] == none

instance small
    Service = 2
    Id = 4
    messages <= 2
    crashes <= 1
