# A saga whose compensation overtakes its request: a cancelled order holds stock forever.
#
# The orchestrator times out and sends Release, which finds nothing to release. Then the slow
# Reserve arrives. saga.spec remembers each Release, and refuses a Reserve that comes after it.

spec SagaBug extends saga without proof

role Stock
    replace on Release(m)
        held := held minus {m.from}
        send Released to m.from

instance bug
    Order = 1
    check AllOrNothing, EverySagaEnds
    expect violated AllOrNothing after 5 steps
