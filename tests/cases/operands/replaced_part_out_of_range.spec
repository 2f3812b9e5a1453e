# A part that `updated` replaces can be out of range in a sequence, a new map, a branch and another variable.
#
# command: check
# engines: native, evaluator, bmc
# states: 9
# status Low: holds
# command: prove
# assurance: proved
spec Replaced
state q: Seq[0..2, 0..1] = [0, 0]
state m: Map[Bool, 0..1] = [b in Bool -> 0]
state wide: Map[Bool, 0..5] = [b in Bool -> if b then 5 else 1]
action items(i, j in 1..2)
    require i == j and length(q) == 2 and m[true] == m[false]
    q := updated(updated(q, i, q[i] + 7), j, 1)
action image
    m := updated([b in Bool -> if b then 9 else 0], true, 1)
action branch(b in Bool)
    require wide[false] <= 1 and q == [1, 1]
    m := updated(if b then wide else m, true, 1)
invariant Low
    m[true] <= 1
instance small
