# A range and a sequence are visited in their order, and a set in any. The domain is evaluated only once.
#
# command: check --keep-going
# status RangeAscends: holds
# status SequenceKeepsOrder: holds
# status SetAscends: violated
# steps SetAscends: 10
# status VisitsAll: holds
spec LoopOrders

single role Api
    durable last: 0..3 = 3
    durable ranged: Seq[0..3, 1..3] = []
    durable listed: Seq[0..3, 1..3] = []
    durable picked: Seq[0..3, 1..3] = []
    durable started: Bool = false
    durable done: Bool = false

    process run
        require not started
        started := true
        for i in 1..last
            last := 0
            ranged := append(ranged, i)
            wait
        for i in ranged[2..] + [2]
            wait
            listed := append(listed, i)
        for i in {1, 2, 3}
            wait
            if i == 2
                continue
            picked := append(picked, i)
        done := true

invariant RangeAscends
    forall i in 1..length(Api.ranged): Api.ranged[i] == i

invariant SequenceKeepsOrder
    Api.done => Api.listed == [2, 3, 2]

invariant SetAscends
    Api.done => Api.picked == [1, 3]

invariant VisitsAll
    Api.done => length(Api.ranged) == 3 and length(Api.picked) == 2

instance only
    crashes <= 0
    allow deadlock
