# A client that refreshes its access token and retries when a call is refused. Each refresh revokes the older tokens.
# The network is reliable and the client has one request open, so it always gets an answer. Once the operator
# stops revoking, a refreshed token stays valid, and the call that uses it succeeds.
spec TokenRefresh

order Generation from zero
enum Phase = ready, calling, refreshing, finished

message Call(token: Generation) from Client to Gateway
message Result(ok: Bool) from Gateway to Client
message Refresh from Client to Gateway
message Issued(token: Generation) from Gateway to Client
network reordering

single role Client
    durable phase: Phase = ready
    durable token: Generation = zero

    action call
        fair
        require phase == ready
        phase := calling
        send Call(token) to Gateway

    on Result(m)
        fair
        if m.ok
            phase := finished
        else
            phase := refreshing
            send Refresh to Gateway

    on Issued(m)
        fair
        token := m.token
        phase := ready

single role Gateway
    durable valid: Generation = zero
    durable executed: 0..2 = 0

    action revoke
        valid := valid.next

    on Call(m)
        fair
        if m.token == valid
            executed := min(executed + 1, 2)
        send Result(m.token == valid) to Client

    on Refresh
        fair
        valid := valid.next
        send Issued(valid) to Client

invariant ExecutedAtMostOnce
    Gateway.executed <= 1

reachable FinishedAfterRefresh
    Client.phase == finished and Client.token > zero

liveness CallSucceeds
    assuming no Gateway.revoke
    eventually Client.phase == finished

instance small
    Generation = 5
    allow deadlock
