# Equations fix all fields but the sender, which is an element of an order.
#
# command: prove
# assurance: proved

spec Poll
order Voter
sort Option
message Ballot(option: Option) from Voter to Urn
network lossy, duplicating, reordering
single role Urn
    durable closed: Bool = false
action cast(v in Voter, o in Option)
    require not sent Ballot(_) from v
    send Ballot(o) from v to Urn
define wins(o in Option) = 2 * size({m in sent Ballot | m.option == o}) > size(Voter)
invariant OneWinner
    forall o, p in Option: wins(o) and wins(p) => o == p
lemma OneBallot
    forall a, b in sent Ballot: a.from == b.from => a == b
