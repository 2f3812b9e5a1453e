# The assumption allows at most 1,001 ballots, and no step sets `done`.
#
# command: prove
# assurance: inconclusive
# says Done: must hold if Ballot has an end

spec UndecidedEnd

order Ballot from zero

constant wait: Map[Ballot, 0..1000]
assume forall a, b in Ballot: a < b => wait[a] < wait[b]

state ballot: Ballot = zero
state done: Bool = false

action retry
    fair
    ballot := ballot.next

liveness Done
    eventually done

proof Done
    decreases {k in 0..1000 | k > wait[ballot]}
