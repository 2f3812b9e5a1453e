# A false liveness property is not proved, although its proof is plausible: the node can stop.
#
# command: prove --solver-limit 2
# assurance: inconclusive
# status Finishes: unknown
# fails: Node.finish stays helpful after Node.stop

spec Stopping
sort Node
role Node
    fault stop
    durable done: Bool = false
    action finish
        fair
        require not done
        done := true
liveness Finishes
    forall n in Node: true leads to n.done
proof Finishes
    decreases {b in Bool | b and not n.done}
