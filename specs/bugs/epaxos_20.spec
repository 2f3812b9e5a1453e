# EPaxos chooses two values, because a replica keeps only one ballot number for an instance.
#
# Reported in https://github.com/efficient/epaxos/issues/20. This is a model of the report, not of
# the code. It has the slow path of one instance, which is Paxos. Paxos needs two numbers: the
# highest ballot joined, and the ballot of the latest vote. With one number, joining a ballot makes
# an old vote look new. With `fixed`, there are two.

spec OneBallotNumber extends ../paxos without proof

constant fixed: Bool

role Acceptor
    extend on Prepare(m)
        if not fixed and voted != none
            voted := Vote(m.ballot, voted.value)

# Now two reported votes can have the same ballot. Assume the best: the proposer then waits.
extend action propose(b, q, v)
    let reported = {vote in Vote | exists a in q: sent Promise(b, vote) from a}
    require forall x, y in reported: x.ballot == y.ballot => x == y

instance bug
    Acceptor = 3
    Value = 2
    Ballot = 4
    fixed = false
    check Agreement
    expect violated Agreement after 19 steps

instance repaired
    Acceptor = 3
    Value = 2
    Ballot = 4
    fixed = true
    check Agreement, SomethingIsChosen
