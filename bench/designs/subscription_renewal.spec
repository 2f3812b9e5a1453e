# Billing renews subscriptions month by month, and retries until the charge succeeds.
# The card processor uses the account and the month as an idempotency key.
spec SubscriptionRenewal

sort Account
type Month = 0..
type Cents = 0..

constant Price: Int
assume Price >= 1

message Charge(account: Account, month: Month) from Billing to Processor
message Charged(account: Account, month: Month) from Processor to Billing

network lossy, duplicating, reordering

single role Billing
    durable due: Map[Account, Month] = []
    durable paid: Map[Account, Month] = []
    durable cancelled: Set[Account] = {}

    action renew(a in Account)
        require a not in cancelled
        due[a] := due[a] + 1

    action cancel(a in Account)
        cancelled := cancelled union {a}

    timeout collect(a in Account)
        require paid[a] < due[a]
        send Charge(a, paid[a] + 1) to Processor

    on Charged(m)
        paid[m.account] := max(paid[m.account], m.month)

single role Processor
    durable lastMonth: Map[Account, Month] = []
    durable collected: Map[Account, Cents] = []

    on Charge(m)
        pick approved in Bool
        if m.month <= lastMonth[m.account]
            send Charged(m.account, m.month) to Billing
        elif approved
            lastMonth[m.account] := m.month
            collected[m.account] := collected[m.account] + Price
            send Charged(m.account, m.month) to Billing

invariant NeverOvercharged
    forall a in Account: Processor.collected[a] <= Price * Billing.due[a]

invariant NoFreeMonths
    forall a in Account: Price * Billing.paid[a] <= Processor.collected[a]

reachable RenewedTwice
    exists a in Account: Billing.paid[a] == 2

instance small
    Account = 2
    Price = 2
    Month <= 2
    Cents <= 6
    expect states 576
