# A property holds within the bounds if no fair run uses them up. Variant: a clock beside the goal.
#
# command: check
# outcome: passed
# status L: holds
# message L: only within the bounds of Ballot

spec T

sort Proposer
order Ballot from zero
state highest: Ballot = zero
state least: Ballot = zero
state owner: Proposer? = none
state chosen: Bool = false
action prepare(p in Proposer)
    fair
    require not chosen and owner == none
    highest := highest.next
    owner := p
action accept(p in Proposer)
    fair
    require not chosen and owner == p and (exists b in Ballot: b == least)
    chosen := true
liveness L
    eventually chosen
instance two
    Proposer = 2
    Ballot = 4
    allow deadlock
action tick
    highest := highest.next
