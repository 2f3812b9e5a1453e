# A map without keys is validated.
#
# command: prove
# assurance: proved
# status I: holds

spec Votes
sort Node
constant N: Int
assume N == 1
state s: Set[Map[2..N, 0..1]] = any
state b: Bool = false
action go
    require forall q in 2..3: [k in 2..N -> q - 2] in s
    b := true
invariant I
    b => s != {}
