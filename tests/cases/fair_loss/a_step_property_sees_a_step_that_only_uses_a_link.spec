# `taken` has one meaning in step properties and in liveness.
#
# command: check --keep-going
# status NeverRetries: violated
# steps NeverRetries: 2
# status OnlyNews: violated
# status RetriesAfterAsking: holds
# command: prove
# status RetriesAfterAsking: not violated
# status NeverRetries: violated
# status OnlyNews: violated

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
step NeverRetries
    not taken Client.retry
step OnlyNews
    taken Db.on Ask => Db.heard != old(Db.heard)
step RetriesAfterAsking
    forall c in Client: taken Client.retry(c) => old(c.asked)
instance two
    Client = 2
    quiet = c0
