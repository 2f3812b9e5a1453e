# A proof cannot use the end of an order. Variant: no zero.
#
# command: prove
# assurance: inconclusive
# status Chosen: unknown
# says Chosen: since Ballot has no end

spec Duel
sort Proposer
order Ballot
state highest: Ballot = any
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
    owner != none leads to chosen
proof Chosen
    decreases {b in Ballot | b > highest}
