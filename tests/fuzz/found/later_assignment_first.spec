# `the token` is undefined in the last round. Compiled code and the prover first evaluated `round.next`, which is read.
spec Random
order Round from zero
state token: Bool? = true
state round: Round = zero
state copy: Bool = true
state seen: Round = zero
action advance
    require token != none
    round := round.next
    if forall r in Round: r <= round
        token := none
action remember
    copy := the token
    round := round.next
    seen := round
invariant P
    token == none => forall r in Round: r <= round
instance i
    Round = 3
    allow deadlock
