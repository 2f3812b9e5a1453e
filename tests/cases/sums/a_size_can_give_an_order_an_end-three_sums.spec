# The assumption ends the order, which only a law about three sums shows.
#
# command: prove
# status Never: unknown

spec A
sort N
order T from zero
constant last: T
state cur: T = zero
state a: Map[N, 0..1] = [n in N -> 0]
state b: Map[N, 0..1] = [n in N -> 0]
state done: Bool = false
state c: Map[N, 0..2] = [n in N -> 0]
state ok: Bool = true
action tick
    fair
    cur := cur.next
action flip(n in N)
    a[n] := 1
    b[n] := 1
    c[n] := 2
lemma L
    forall n in N: c[n] == a[n] + b[n]
    ok == ((sum n in N: a[n]) + (sum n in N: b[n]) == (sum n in N: c[n]))
liveness Never
    assuming (forall t in T: t <= last) or not ok
    eventually done
proof Never
    decreases {t in T | cur <= t <= last}
