# Of all threads of a node that crashes, only one has sent a request.
#
# command: prove
# assurance: proved
# status OneIsLate: holds

spec T
sort Thread
state turn: Thread? = none
state written: Bool = false

procedure take(t in Thread)
    require turn == none
    turn := t

procedure write()
    written := true

single role Api
    process run(t in Thread)
        call take(t) without faults
        call write()

invariant OneIsLate
    copies(flying write) <= 1

lemma OneHasTheTurn
    flying write => turn != none
    forall t in Thread: Api.run(t).take.done or Api.run(t) is write => turn == t and not flying write

instance small
    Thread = 2
    messages <= 2
    allow deadlock
