# A pacer hands slices of a campaign's budget to ad servers, which spend them
# without asking and return what is left. A lost message only causes underspending.
spec AdBudget

sort AdServer
type Cents = 0..

constant Slice: Int
assume Slice >= 1

message Allot(amount: Cents) from Pacer to AdServer
message GiveBack(amount: Cents) from AdServer to Pacer

network lossy, reordering

single role Pacer
    durable funded: Cents = 0
    durable remaining: Cents = 0

    action fund(amount in Cents)
        require amount > 0
        funded := funded + amount
        remaining := remaining + amount

    action allot(s in AdServer)
        require remaining > 0
        let amount = min(Slice, remaining)
        remaining := remaining - amount
        send Allot(amount) to s

    on GiveBack(m)
        remaining := remaining + m.amount

role AdServer
    fault crash

    volatile allowance: Cents = 0
    durable spent: Cents = 0

    on Allot(m)
        allowance := allowance + m.amount

    action show(price in Cents)
        require 0 < price and price <= allowance
        allowance := allowance - price
        spent := spent + price

    timeout idle
        require allowance > 0
        send GiveBack(allowance) to Pacer
        allowance := 0

invariant NoOverspend
    (sum s in AdServer: s.spent) <= Pacer.funded

reachable AllServe
    forall s in AdServer: s.spent > 0

instance small
    AdServer = 2
    Slice = 2
    Cents <= 3
    expect states 332
