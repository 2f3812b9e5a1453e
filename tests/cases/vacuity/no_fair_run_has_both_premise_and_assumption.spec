# After `ask`, each fair run breaks the assumption.
#
# command: prove
# assurance: inconclusive
# status Done: unknown
# vacuous Done: yes

spec SeparateRuns

state asked: Bool = false
state broken: Bool = false
state done: Bool = false

action ask
    asked := true

action fail
    fair
    require asked and not broken
    broken := true

liveness Done
    assuming not broken
    asked leads to done

proof Done
    decreases {b in Bool | not broken}

reachable R
    asked

instance i
    allow deadlock
