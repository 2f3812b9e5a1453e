# Idempotent payments: a client repeats a request with the same key, and is charged only once.
#
# After Leach, "Implementing Stripe-like Idempotency Keys in Postgres" (2017). Each retry can reach
# another server. The keys and the ledger are in one database, so one transaction writes both. If
# the charge is a call to another service, that service needs the key too.
#
# The bug, in idempotent_payments_bug.spec: two servers look up the key before either inserts it.

spec IdempotentPayments

sort Key                                    # the header Idempotency-Key
sort Server

message Pay(key: Key)                       # any server can get it, and more than one
message Paid(key: Key) to Client

network lossy, duplicating, reordering

state keys: Set[Key] = {}                   # a table
state charges: Map[Key, 0..2] = [k in Key -> 0]     # the number of rows in the ledger

single role Client
    durable receipts: Set[Key] = {}

    action pay(k in Key)
        send Pay(k)

    on Paid(m)
        receipts := receipts union {m.key}

role Server
    fault crash
    volatile received: Set[Key] = {}        # requests before the lookup
    volatile charging: Set[Key] = {}        # requests whose key was not found

    on Pay(m)
        received := received union {m.key}

# SELECT * FROM keys WHERE key = k
action look_up(s in Server, k in Key)
    require k in s.received
    s.received := s.received minus {k}
    if k in keys
        send Paid(k) to Client
    else
        s.charging := s.charging union {k}

# BEGIN; INSERT INTO keys; INSERT INTO ledger; COMMIT
action charge(s in Server, k in Key)
    require k in s.charging
    s.charging := s.charging minus {k}
    if k not in keys                        # the repair: a unique index rolls back the second one
        keys := keys union {k}
        charges[k] := charges[k] + 1
    send Paid(k) to Client

# --- properties -----------------------------------------------------------------------------------

invariant ChargedAtMostOnce
    forall k in Key: charges[k] <= 1

invariant NoChargeWithoutRequest
    forall k in Key: charges[k] > 0 => sent Pay(k)

invariant ReceiptMeansCharged
    forall k in Client.receipts: charges[k] > 0

# The client repeats its request until it has the answer.
fair Client.on Paid
fair Server.on Pay
fair look_up
fair charge

liveness EveryPaymentIsAnswered
    assuming no Server.crash
    forall k in Key: sent Pay(k) leads to k in Client.receipts

reachable TwoServersRace
    exists k in Client.receipts, s in Server: k in s.charging

# --- proof ----------------------------------------------------------------------------------------

lemma KeyIsStoredWithItsCharge
    forall k in Key: charges[k] == (if k in keys then 1 else 0)
    forall k in Key: sent Paid(k) => k in keys

lemma RequestsComeFromTheClient
    forall s in Server, k in Key: k in s.received or k in s.charging => sent Pay(k)

proof EveryPaymentIsAnswered
    decreases {x in {k} | not sent Paid(x)},
              {s in Server | not sent Paid(k) and k not in s.charging},
              {s in Server | not sent Paid(k) and k not in s.charging union s.received}

instance repaired
    Key = 1
    Server = 2
    expect states 41
