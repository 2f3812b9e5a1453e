# Mistake: a refresh token works strictly once. If the answer to a refresh is lost, the client retries forever
# with a token that the API ignores.
spec RetryTokenRefreshBroken

order Token from zero
enum Phase = idle, posting, refreshing, delivered

message Post(token: Token) from Client to Api
message Posted from Api to Client
message Unauthorized(token: Token) from Api to Client
message Refresh(token: Token) from Client to Api
message Fresh(token: Token) from Api to Client

network fair lossy, duplicating, reordering

single role Client
    durable token: Token = zero
    durable phase: Phase = idle

    action compose
        require phase == idle
        phase := posting

    timeout retry
        fair
        require phase in {posting, refreshing}
        if phase == posting
            send Post(token) to Api
        else
            send Refresh(token) to Api

    on Posted
        phase := delivered

    on Unauthorized(m)
        if phase == posting and m.token == token
            phase := refreshing

    on Fresh(m)
        if phase == refreshing and m.token > token
            token := m.token
            phase := posting

single role Api
    durable current: Token = zero
    durable expired: Bool = false
    durable saved: Bool = false

    timeout expire
        require not expired
        expired := true

    on Post(m)
        if m.token == current and not expired
            saved := true
            send Posted to Client
        else
            send Unauthorized(m.token) to Client

    on Refresh(m)
        if m.token == current
            current := current.next
            expired := false
            send Fresh(current) to Client

invariant DeliveredIsSaved
    Client.phase == delivered => Api.saved

invariant TokenWasIssued
    Client.token <= Api.current

reachable DeliveredAfterRefresh
    Client.phase == delivered and Client.token > zero

liveness PostGoesThrough
    assuming no Api.expire
    Client.phase == posting leads to Client.phase == delivered

instance small
    Token = 3
