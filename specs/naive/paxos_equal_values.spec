# A textbook's simplified description of Paxos, modelled literally. It is not Paxos, and is wrong.
#
# The only safeguard is a comparison of values: an acceptor supports nothing but the value that it
# already has (step 2 of the description). The rest is a plain poll (1), which a majority wins (3),
# with retries (4) and an announcement of the winner (5).
#
# There are no ballots and no promises, so a later proposal cannot learn from an earlier one or take
# precedence over it. This has two consequences, one for each instance below.
#
# Where the description is silent, the spec assumes the best: an acceptor without a value accepts
# any value (otherwise no proposal could succeed), and proposals may be repeated (step 4).

spec NaivePaxos

sort   Value
sort   Acceptor
sort   Learner
quorum Majority of Acceptor

message Proposal(value: Value)
message Vote(value: Value) from Acceptor
message Success(value: Value)

network lossy, duplicating, reordering

role Acceptor
    # The description keeps the value in memory and does not mention a disk. In Lamport's paper,
    # an acceptor's state survives a crash.
    volatile latest: Value? = none

    # Step 2.
    on Proposal(m)
        require latest == none or latest == m.value
        latest := m.value
        send Vote(m.value)

role Learner
    volatile learned: Value? = none

    on Success(m)
        learned := m.value

# Steps 1 and 4.
action propose(v in Value)
    send Proposal(v)

# Steps 3 and 5.
action succeed(v in Value, q in Majority)
    require forall a in q: sent Vote(v) from a
    send Success(v)

invariant Agreement
    forall l, k in Learner, v, w in Value: l.learned == v and k.learned == w => v == w

invariant SomeProposalCanSucceed
    exists v in Value, q in Majority: forall a in q: a.latest == none or a.latest == v

reachable SomethingIsLearned
    exists l in Learner: l.learned != none

# No acceptor fails, and three proposers get one vote each. No acceptor will change its vote, so
# step 4 repeats forever. (In Paxos, a higher ballot lets acceptors vote again.) Agreement holds
# here, since an acceptor that has voted keeps its value.
instance split_vote
    Acceptor = 3
    Value = 3
    Learner = 1
    crashes <= 0
    check SomeProposalCanSucceed, SomethingIsLearned
    expect violated SomeProposalCanSucceed after 6 steps

# One acceptor restarts without its memory, and the learners learn different values. (In Paxos, the
# promise and the vote are on disk, and the second proposer learns of the first one's vote.)
instance restart
    Acceptor = 3
    Value = 2
    Learner = 2
    crashes <= 1
    check Agreement, SomethingIsLearned
    expect violated Agreement after 11 steps
