# A lease server keeps nothing on disk, so after a restart it grants nothing for
# one lease length. Each client needs the lease for one migration and asks once a
# tick. It makes progress because leases and grace periods run out, crashes end,
# and messages and work eventually take less than a tick.
spec LeaseRestartGrace

sort Client
type Time = 0..
define Ttl = 2
shared now: Time = 0

message Acquire from Client to Server
message Grant(expires: Time) from Server to Client
network reordering
fair handlers

action tick
    fair
    now := now + 1

single role Server
    fault crash
    volatile leased_until: Time = 0
    volatile grace_until: Time = 0

    on restart
        grace_until := now + Ttl

    on Acquire(m)
        if now >= grace_until and now >= leased_until
            leased_until := now + Ttl
            send Grant(leased_until) to m.from

role Client
    durable expires: Time = 0
    durable next_try: Time = 0
    durable migrated: Bool = false

    action ask
        fair
        require not migrated and now >= expires and now >= next_try
        next_try := now + 1
        send Acquire to Server

    on Grant(m)
        expires := max(expires, m.expires)

    action migrate
        fair
        require not migrated and now < expires
        migrated := true

invariant OneHolder
    size({c in Client | now < c.expires}) <= 1

liveness AllMigrate
    assuming no Server.crash
    assuming slow tick
    forall c in Client: eventually c.migrated

instance small
    Client = 2
    Time <= 5
    messages <= 2
    crashes <= 1
