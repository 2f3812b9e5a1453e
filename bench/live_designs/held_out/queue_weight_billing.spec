# The scale on the sorter queues a weight reading for each parcel, and streams them to billing against credits.
# Billing charges or discards each reading, and gives the credits back two at a time.
# The scale has more credits than billing ever holds back, so the queue keeps draining.
spec QueueWeightBilling

type Count = 0..

define Credits = 3
define Batch = 2

message Reading(plausible: Bool) from Scale to Billing
message Refill(amount: 1..3) from Billing to Scale

network fifo
fair handlers

single role Scale
    durable weighed: Count = 0
    durable backlog: Seq[Count, Bool] = []
    durable credits: 0..3 = Credits

    action weigh(plausible in Bool)     # implausible: two parcels lay on the belt
        weighed := weighed + 1
        backlog := append(backlog, plausible)

    action forward
        fair
        require backlog != [] and credits > 0
        send Reading(head(backlog)) to Billing
        backlog := tail(backlog)
        credits := credits - 1

    on Refill(m)
        credits := credits + m.amount

single role Billing
    durable inbox: Seq[0..3, Bool] = []
    durable charged: Count = 0
    durable discarded: Count = 0
    durable owed: 0..3 = 0

    on Reading(m)
        inbox := append(inbox, m.plausible)

    action rate
        fair
        require inbox != []
        if head(inbox)
            charged := charged + 1
        else
            discarded := discarded + 1
        owed := owed + 1
        inbox := tail(inbox)

    action return_credits
        fair
        require owed >= Batch
        send Refill(owed) to Scale
        owed := 0

invariant InboxNeverOverflows
    Scale.credits + length(Billing.inbox) + Billing.owed <= Credits

invariant NoInventedCharges
    Billing.charged + Billing.discarded + length(Scale.backlog) <= Scale.weighed

reachable CreditsWereReused
    Billing.charged > Credits

liveness ReadingsAreRated
    forall n in Count: Scale.weighed >= n leads to Billing.charged + Billing.discarded >= n

instance small
    Count <= 5
