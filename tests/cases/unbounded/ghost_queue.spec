# The bound also cuts a step whose ghost updates exceed it. A sequence that is too long differs from all others.
#
# command: check
# states: 17
# status InOrder: holds
# status Changes: holds
# command: prove
# assurance: proved
spec Unbounded
type Count = 0..
state queue: Seq[Count, Bool] = []
ghost arrived: Seq[Count, Bool] = []
state done: Seq[Count, Bool] = []
action put(job in Bool)
    queue := append(queue, job)
after put
    arrived := append(arrived, job)
action work
    require queue != []
    done := append(done, queue[1])
    queue := tail(queue)
invariant InOrder
    done + queue == arrived
step Changes
    (exists job in Bool: queue == append(old(queue), job)) or length(queue) < length(old(queue))
instance small
    Count <= 2
