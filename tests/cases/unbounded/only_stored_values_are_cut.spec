# A sequence can be longer than the bound in a guard, a choice, a call, a set and a record, if it is not stored.
#
# command: check --keep-going
# engines: native, evaluator
# states: 7
# status Doubles: holds
# status Short: violated
# steps Short: 2
spec Unbounded
type Count = 0..
record Box(items: Seq[Count, Bool])
state q: Seq[Count, Bool] = []
define twice(s in Seq[Count, Bool]) = s + s
action put(b in Bool)
    q := append(q, b)
action rotate(s in {twice(q)})
    require length(s) > 2 and Box(s) != Box(q)
    q := s[2..3]
action flip
    pick s in {append(q, true), q + [false, false, false]}
    let rest = tail(s)
    q := rest
step Rotates
    taken rotate => q[1] == old(q)[2]
invariant Doubles
    length(twice(q)) == 2 * length(q) and size({twice(q), append(twice(q), true)}) == 2
    forall s in {q + q + q}: q == [] or s[length(s)] == q[length(q)]
invariant Short
    not (true in q + [false] and length(q + q + q) == 6 and q[2])
instance small
    Count <= 2
