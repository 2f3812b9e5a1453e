# `give_up` is enabled only at the end of T.
#
# command: prove
# assurance: inconclusive
# status Done: unknown

spec InnerPrev

order T from zero
state cur: T = zero
state stuck: Bool = false
state done: Bool = false

action tick
    fair
    cur := cur.next

action give_up
    require not exists t in T: exists u in T: u == t and u != zero and u.prev == cur
    stuck := true

lemma AtEnd
    stuck => forall t in T: t <= cur

liveness Done
    stuck leads to done

proof Done
    decreases {b in Bool | not done}

reachable Stuck
    stuck

instance i
    T = 3
