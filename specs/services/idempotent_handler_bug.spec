# An idempotency record that only the caller keeps: after a timeout, the retry pays again.
#
# The handler stops waiting for the payment and deletes its record, but the payment goes on. In
# idempotent_handler.spec, the payment service stores the key too.

spec IdempotentHandlerBug extends idempotent_handler without proof

replace procedure insert_payment(k in Key): Bool
    return true

instance bug
    Key = 1
    Thread = 1
    messages <= 1
    check ChargedOnce
    expect violated ChargedOnce after 20 steps
