# Without an end of T, there is no `top`.
#
# command: prove
# assurance: inconclusive
# status Done: unknown

spec WhereAtEnd

order T from zero
state cur: T = zero
state done: Bool = false

action tick
    fair
    cur := cur.next

liveness Done
    forall top in T where (forall u in T: u <= top): eventually done

proof Done
    decreases {t in T | cur <= t and t <= top}

reachable R
    cur != zero

instance i
    T = 3
