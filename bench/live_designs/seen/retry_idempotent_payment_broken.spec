# Mistake: the gateway drops a key that it has already seen without answering. If the first receipt is
# lost, the client retries forever.
spec RetryIdempotentPaymentBroken

sort Client
order Key from zero

message Charge(key: Key) from Client to Gateway
message Receipt(key: Key) from Gateway to Client

network fair lossy, duplicating, reordering

role Client
    durable key: Key = zero
    durable waiting: Bool = false

    action checkout
        require not waiting
        key := key.next
        waiting := true
        send Charge(key) to Gateway

    timeout retry
        fair
        require waiting
        send Charge(key) to Gateway

    on Receipt(m)
        if m.key == key
            waiting := false

single role Gateway
    fault crash

    durable seen: Map[Client, Set[Key]] = []
    durable charges: Map[Client, Map[Key, 0..2]] = [c in Client -> []]

    on Charge(m)
        if m.key not in seen[m.from]
            seen[m.from] := seen[m.from] union {m.key}
            charges[m.from][m.key] := min(charges[m.from][m.key] + 1, 2)
            sync                        # it can crash between the commit and the reply
            send Receipt(m.key) to m.from

invariant ChargedAtMostOnce
    forall c in Client, k in Key: Gateway.charges[c][k] <= 1

invariant ReceiptMeansCharged
    forall c in Client: c.key != zero and not c.waiting => Gateway.charges[c][c.key] == 1

reachable SecondPaymentSettles
    exists c in Client: size(Gateway.seen[c]) == 2 and not c.waiting

liveness PaymentsSettle
    assuming no Gateway.crash
    forall c in Client: c.waiting leads to not c.waiting

instance small
    Client = 2
    Key = 3
