# The smallest instances are impossible, and the others have no fair run without `toggle`.
#
# command: prove
# assurance: inconclusive
# status Done: unknown
# vacuous Done: yes

spec FairExcluded

sort Node
assume size(Node) >= 3
state flip: Bool = false
state done: Bool = false

action toggle
    fair
    flip := not flip

action finish
    fair
    done := true

liveness Done
    assuming no toggle
    eventually done

proof Done
    decreases {b in Bool | not done}

reachable R
    done
