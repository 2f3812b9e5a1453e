# A lock service grants a lease to waiting clients in order of arrival. The holder sends keepalives
# while it works, and then releases. A lease without keepalives expires. Clients can die at any
# time.
# BUG: the countdown starts only with the first keepalive. A client dies while it waits, and is then
# granted the lock. It never sends a keepalive, so its lease never expires, and the next waiter is
# stuck forever.
spec LeaseLockWaitersBroken
sort Client
order Token from zero
enum Phase = idle, waiting, working
message Acquire from Client to Locker
message Grant(token: Token) from Locker to Client
message KeepAlive(token: Token) from Client to Locker
message Release(token: Token) from Client to Locker
network fifo
fair handlers
fair Locker

role Client
    fault stop
    durable phase: Phase = idle
    durable token: Token = zero
    action acquire
        require phase == idle
        phase := waiting
        send Acquire to Locker
    on Grant(m)
        phase := working
        token := m.token
    timeout keep_alive
        require phase == working
        send KeepAlive(token) to Locker
    action finish
        fair
        require phase == working
        phase := idle
        send Release(token) to Locker

single role Locker
    durable waiters: Seq[0..size(Client), Client] = []
    durable holder: Client? = none
    durable token: Token = zero
    durable ttl: 0..2 = 0
    on Acquire(m)
        waiters := append(waiters, m.from)
    action grant
        require holder == none and waiters != []
        token := token.next
        holder := head(waiters)
        waiters := tail(waiters)        # BUG: `ttl` is not started
        send Grant(token) to the holder
    on KeepAlive(m)
        if holder != none and m.token == token
            ttl := 2
    on Release(m)
        if m.token == token
            holder := none
            ttl := 0
    action tick
        require ttl > 0
        ttl := ttl - 1
        if ttl == 0
            holder := none

invariant TokensAreUnique
    forall a, b in Client: a.phase == working and b.token == a.token => a == b

reachable OldHolderIsFenced
    exists c in Client: c.phase == working and c.token < Locker.token

liveness WaitersAreServed
    forall c in Client: c in Locker.waiters leads to Locker.holder == c

instance small
    Client = 2
    Token = 4
    messages <= 3
    crashes <= 1
    allow deadlock
