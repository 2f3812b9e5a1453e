# A label in a procedure is that of each of its uses, and a variable of a thread is reset when it ends.
#
# command: check --keep-going
# status OnlyFirst: violated
# status Reset: holds
spec LabelOfEachUse

single role Api
    procedure work()
        working: wait

    process run(a in Bool, b in 0..1)
        volatile round: 0..2 = b
        work()
        round := 2
        work()

invariant OnlyFirst
    forall a in Bool, b in 0..1: Api.run(a, b) is working => Api.run(a, b).round < 2

invariant Reset
    forall a in Bool, b in 0..1: Api.run[a][b] is idle => Api.run(a, b).round == b

instance only
