# Only a run that stops at the end of T stays below `top`.
#
# command: prove
# assurance: inconclusive
# status Done: unknown
# vacuous Done: yes

spec FairBeyond

order T from zero
constant top: T
state cur: T = zero
state done: Bool = false

action tick
    fair
    cur := cur.next

liveness Done
    assuming cur <= top
    eventually done

proof Done
    decreases {t in T | cur <= t and t <= top}

instance i
    T = 3
