# Idempotency keys without a unique index: a retry races with the first request, and both charge.
#
# Each server finds no row for the key, and then inserts one. A transaction around both statements
# does not help under READ COMMITTED. idempotent_payments.spec lets the second insert fail.

spec IdempotentPaymentsBug extends idempotent_payments without proof

replace action charge(s in Server, k in Key)
    require k in s.charging
    s.charging := s.charging minus {k}
    keys := keys union {k}
    charges[k] := charges[k] + 1
    send Paid(k) to Client

instance bug
    Key = 1
    Server = 2
    check ChargedAtMostOnce, EveryPaymentIsAnswered
    expect violated ChargedAtMostOnce after 7 steps
