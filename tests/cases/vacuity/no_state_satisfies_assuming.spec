# 21 rising numbers do not fit into 0..15, but a finite scope has only some of the keys.
#
# command: prove
# assurance: inconclusive
# status Done: unknown
# vacuous Done: yes

spec AssumingContradiction

state level: Map[0..20, 0..15] = [i in 0..20 -> 0]
state done: Bool = false

action tune(i in 0..20, k in 0..15)
    fair
    level[i] := k

liveness Done
    assuming forall i in 0..19: level[i] < level[i + 1]
    eventually done

proof Done
    decreases {b in Bool | not done}
