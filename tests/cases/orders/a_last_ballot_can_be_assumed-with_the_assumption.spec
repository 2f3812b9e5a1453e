# A last ballot can be assumed. Variant: with the assumption.
#
# command: prove
# assurance: proved
# status Chosen: holds

spec Duel
sort Proposer
order Ballot from zero
state highest: Ballot = zero
state owner: Proposer? = none
state chosen: Bool = false
action prepare(p in Proposer)
    fair
    require not chosen and owner != p
    pick b in Ballot where b > highest
    highest := b
    owner := p
action accept(p in Proposer)
    fair
    require not chosen and owner == p
    chosen := true
liveness Chosen
    assuming highest <= last
    owner != none leads to chosen
proof Chosen
    decreases {b in Ballot | highest < b <= last}
constant last: Ballot
