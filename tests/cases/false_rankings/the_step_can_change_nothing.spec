# A false liveness property is not proved, although its proof is plausible: the step can change nothing.
#
# command: prove --solver-limit 2
# assurance: inconclusive
# status AllOn: unknown
# fails: set 1 does not grow by clear

spec Idle
sort Node
state on: Set[Node] = {}
action add(n in Node)
    fair
    on := on union {n}
action clear
    on := {}
liveness AllOn
    eventually forall n in Node: n in on
proof AllOn
    decreases {n in Node | n not in on}
