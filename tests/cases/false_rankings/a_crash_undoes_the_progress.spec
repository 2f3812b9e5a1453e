# A false liveness property is not proved, although its proof is plausible: a crash undoes the progress.
#
# command: prove --solver-limit 2
# assurance: inconclusive
# status Finishes: unknown
# fails: set 1 does not grow by Node.crash

spec Crashing
sort Node
role Node
    fault crash
    volatile ready: Bool = false
    durable done: Bool = false
    action prepare
        fair
        require not ready
        ready := true
    action finish
        fair
        require ready and not done
        done := true
liveness Finishes
    forall n in Node: true leads to n.done
proof Finishes
    decreases {b in Bool | b and not n.ready}, {b in Bool | b and not n.done}
