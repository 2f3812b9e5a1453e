# A repeated message changes what is in transit, so `taken` and the constraint count its step.
#
# command: check
# status Never: unknown
# says Never: no fair run satisfies the assumptions

spec Retries
sort Client
message Ask from Client to Db
network fair lossy, duplicating, reordering
role Client
    durable asked: Bool = false
    action ask
        fair
        require not asked
        asked := true
        send Ask to Db
    action retry
        fair
        require asked
        send Ask to Db
single role Db
    durable heard: Set[Client] = {}
    on Ask(m)
        heard := heard union {m.from}
constant quiet: Client
liveness Never
    assuming always eventually taken Client.retry
    eventually false
instance two
    Client = 2
    quiet = c0
    constraint not taken Client.retry
