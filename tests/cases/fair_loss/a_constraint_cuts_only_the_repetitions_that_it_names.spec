# Equal states do not tell the repetition of one client from that of another, or from a duplicate that arrives.
#
# command: check --keep-going
# status Others: violated
# status Own: unknown
# says Own: no fair run satisfies the assumptions
# status Arrivals: violated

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
        require asked
        send Ask to Db
single role Db
    durable heard: Set[Client] = {}
    on Ask(m)
        heard := heard union {m.from}
constant quiet: Client
liveness Others
    assuming forall c in Client where c != quiet: always eventually taken Client.retry(c)
    eventually false
liveness Own
    assuming always eventually taken Client.retry(quiet)
    eventually false
liveness Arrivals
    assuming always eventually taken Db.on Ask
    eventually false
instance two
    Client = 2
    quiet = c0
    constraint not taken Client.retry(quiet)
