# A read that misses its deadline is retried on a replica not yet tried, with a
# new request id. It makes progress because the list of tried replicas is reset
# when full, one replica survives, losses end and deadlines become long enough.
spec RetryNextReplica

sort Replica
order Id from zero
constant survivor: Replica

message Get(id: Id) from Client to Replica
message Reply(id: Id) from Replica to Client
network lossy, reordering
fair handlers

single role Client
    durable id: Id = zero
    durable target: Replica? = none
    durable tried: Set[Replica] = {}

    procedure call(r in Replica)
        id := id.next
        target := r
        tried := tried union {r}
        send Get(id) to r

    action read(r in Replica)
        require target == none
        call(r)

    timeout deadline
        fair
        require target != none
        if tried == Replica
            tried := {}
        pick r in Replica minus tried
        call(r)

    on Reply(m)
        if m.id == id
            target := none
            tried := {}

role Replica
    fault stop where self != survivor

    on Get(m)
        send Reply(m.id) to Client

invariant ReplyComesFromTarget
    forall m in flying Reply: m.id == Client.id => m.from == Client.target

liveness ReadReturns
    assuming no lose Get
    assuming no lose Reply
    assuming slow timeouts
    Client.target != none leads to Client.target == none

instance small
    Replica = 2
    Id = 6
    survivor = r0
    messages <= 3
