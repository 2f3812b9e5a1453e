# An idempotent handler that calls a payment service: a card is charged once, even after a timeout.
#
# After the idempotency decorator of aws-powertools/powertools-lambda-python at 008aecf. It deletes
# its record after any exception, so the client's retry runs the handler again. The payment service
# needs several steps, so the handler submits the payment, and then waits for the outcome.
#
# The bug, in idempotent_handler_bug.spec: the payment service does not store the key.

spec IdempotentHandler

sort Key
sort Thread
enum Status = in_progress, completed

state records: Map[Key, Status?] = []   # the table of the decorator
state payments: Set[Key] = {}           # the table of the payment service
state charges: Map[Key, 0..2] = []      # on the card

procedure put_in_progress(k in Key): Bool
    if records[k] != none
        return false
    records[k] := in_progress
    return true

procedure save(k in Key, status in Status?)
    records[k] := status

procedure insert_payment(k in Key): Bool
    if k in payments                    # the repair: a unique index on the key
        return false
    payments := payments union {k}
    return true

procedure charge_card(k in Key)
    charges[k] := min(charges[k] + 1, 2)

single role Api
    procedure pay(k in Key)
        call Payments.submit(k)
        call Payments.outcome(k)

    process handle(t in Thread)         # two requests with one key can overlap
        pick key in Key
        let first = call put_in_progress(key)
        if not first
            return
        pay(key) on timeout
            call save(key, none)
            return
        call save(key, completed)

single role Payments
    volatile inbox: Set[Key] = {}
    durable done: Set[Key] = {}

    procedure submit(k in Key)
        inbox := inbox union {k}

    procedure outcome(k in Key)
        require k in done

    process serve(t in Thread)
        pick job in inbox
        inbox := inbox minus {job}
        let is_new = call insert_payment(job)
        if is_new
            call charge_card(job)
            done := done union {job}

# --- properties -----------------------------------------------------------------------------------

invariant ChargedOnce
    forall k in Key: charges[k] <= 1

invariant CompletedIsCharged
    forall k in Key: records[k] == completed => charges[k] > 0

reachable Completed
    forall k in Key: records[k] == completed

# --- proof ----------------------------------------------------------------------------------------

define has_inserted(t in Thread) =
    Payments.serve(t).insert_payment.result or Payments.serve(t) is charge_card

lemma ChargedBeforeCompleted
    forall t in Thread:
        Payments.serve(t).charge_card.done and Payments.serve(t).job != none =>
            charges[the Payments.serve(t).job] > 0
    forall k in Payments.done: charges[k] > 0
    forall t in Thread:
        Api.handle(t).outcome.done or Api.handle(t) is save_2 =>
            Api.handle(t).key == none or the Api.handle(t).key in Payments.done
    forall m in flying save: m.status == completed => m.k in Payments.done

lemma OneThreadInserts
    forall t in Thread:
        Payments.serve(t).insert_payment.result => Payments.serve(t).insert_payment.done
    forall t in Thread, k in Key: has_inserted(t) and Payments.serve(t).job == k => k in payments
    forall t, u in Thread, k in Key:
        has_inserted(t) and has_inserted(u) and
        Payments.serve(t).job == k and Payments.serve(u).job == k => t == u

lemma OnlyThatThreadCharges
    forall k in Key: charges[k] + copies(flying charge_card(k)) <= 1
    forall k in Key: charges[k] > 0 or flying charge_card(k) => k in payments
    forall t in Thread, k in Key:
        has_inserted(t) and Payments.serve(t).job == k =>
            not flying charge_card(k) and (charges[k] == 0 or Payments.serve(t).charge_card.done)

instance repaired
    Key = 1
    Thread = 2
    messages <= 1
    expect states 17210 up to symmetry
