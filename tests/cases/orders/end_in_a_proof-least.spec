# A proof cannot use the end of an order. Variant: least.
#
# command: prove
# assurance: inconclusive
# status Chosen: unknown
# says Chosen: since Ballot has no end

spec Duel
sort Proposer
order Ballot from zero
state highest: Ballot = zero
state owner: Proposer? = none
state chosen: Bool = false
action prepare(p in Proposer)
    fair
    require not chosen and owner != p
    let b = min b in Ballot where b > highest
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
