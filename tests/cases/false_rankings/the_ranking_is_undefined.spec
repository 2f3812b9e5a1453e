# A false liveness property is not proved, although its proof is plausible: the ranking is undefined.
#
# command: prove --solver-limit 2
# assurance: inconclusive
# status Finishes: unknown
# fails: is defined

spec Undefined
sort Node
state owner: Node? = none
state done: Bool = false
action take(n in Node)
    owner := n
action drop
    fair
    require owner != none
    owner := none
action finish
    require not done
    done := true
liveness Finishes
    eventually done
proof Finishes
    decreases {n in Node | n == the owner}
