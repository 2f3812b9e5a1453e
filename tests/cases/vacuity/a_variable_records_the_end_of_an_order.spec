# Without an end of Round, no run satisfies the assumption.
#
# command: prove
# assurance: inconclusive
# says Done: unless Round has an end

spec RecordedEnd

order Round from zero

state r: Round = zero
state ended: Bool = false
state done: Bool = false

action advance
    r := r.next

action finish
    require forall x in Round: x <= r
    ended := true

action conclude
    fair
    require ended
    done := true

liveness Done
    assuming ended
    eventually done

proof Done
    decreases {b in Bool | not done}

instance three
    Round = 3
    allow deadlock
