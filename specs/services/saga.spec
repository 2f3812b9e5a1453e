# A saga: an order reserves stock and then charges a card, and releases the stock if a step fails.
#
# After Garcia-Molina and Salem, "Sagas" (1987). An order repeats a request until it has an answer.
# The bug, in saga_bug.spec: the compensation overtakes the request that it should undo.

spec Saga

sort Order
enum Status = created, reserving, charging, confirmed, cancelling, cancelled
message Reserve from Order to Stock
message Reserved from Stock to Order
message Release from Order to Stock             # the compensation of Reserve
message Released from Stock to Order
message Charge from Order to Bank
message Result(paid: Bool) from Bank to Order
network lossy, duplicating, reordering

role Order
    durable status: Status = created

    action start
        require status == created
        status := reserving
        send Reserve to Stock

    on Reserved
        require status == reserving
        status := charging
        send Charge to Bank

    timeout give_up                             # the stock may or may not be reserved
        require status == reserving
        status := cancelling
        send Release to Stock

    on Result(m)
        require status == charging
        status := if m.paid then confirmed else cancelling
        if not m.paid
            send Release to Stock

    on Released
        status := cancelled

single role Stock
    durable held: Set[Order] = {}
    durable released: Set[Order] = {}           # the repair: a tombstone for each Release

    on Reserve(m)
        require m.from not in released
        held := held union {m.from}
        send Reserved to m.from

    on Release(m)
        held := held minus {m.from}
        released := released union {m.from}
        send Released to m.from

single role Bank
    durable paid: Map[Order, Bool?] = []        # a repeated Charge gets the same answer

    on Charge(m)
        pick accepted in Bool where paid[m.from] == none or paid[m.from] == accepted
        paid[m.from] := accepted
        send Result(accepted) to m.from

invariant AllOrNothing
    forall o in Order: o.status == confirmed => o in Stock.held and Bank.paid[o] == true
    forall o in Order: o.status == cancelled => o not in Stock.held and Bank.paid[o] != true

fair Order.give_up
fair Order.on Result
fair Order.on Released
fair Stock.on Release
fair Bank.on Charge
liveness EverySagaEnds
    forall o in Order: o.status != created leads to o.status in {confirmed, cancelled}

reachable OneIsConfirmedAndOneDeclined
    exists a, b in Order: a.status == confirmed and b.status == cancelled and sent Charge from b

lemma MessagesMatchTheState
    forall o in Order: sent Reserved to o => o in Stock.held or o in Stock.released
    forall o in Order: sent Released to o or o.status == cancelled => o in Stock.released
    forall o in Stock.released: sent Release from o and o not in Stock.held
    forall o in Order: sent Release from o <=> o.status in {cancelling, cancelled}
    forall o in Order, b in Bool: sent Result(b) to o <=> Bank.paid[o] == b
    forall o in Order: Bank.paid[o] != none or o.status == charging => sent Charge from o
    forall m in sent Charge: sent Reserved to m.from and m.from.status not in {created, reserving}
    forall o in Order: sent Charge from o and sent Release from o => Bank.paid[o] == false

proof EverySagaEnds
    decreases {x in {o} | x.status == reserving}, {x in {o} | not sent Result(_) to x},
              {x in {o} | x.status == charging}, {x in {o} | not sent Released to x},
              {x in {o} | x.status == cancelling}

instance repaired
    Order = 2
    expect states 256
