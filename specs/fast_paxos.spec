# Fast Paxos: in a fast round, acceptors vote for values that they receive directly from clients,
# without a proposer in between. If their votes conflict, the next round resolves the conflict.
#
# After Lamport, "Fast Paxos" (Distributed Computing 19(2), 2006). The protocol is that of
# paxos.spec, where a round is called a ballot, with one difference. When the proposer of a fast
# round may propose any value, it informs the acceptors, and each votes for the first client value
# that it receives. Then one round can have votes for several values, and it takes larger quorums to
# determine which of them may have been chosen.

spec FastPaxos

order  Ballot
sort   Value
sort   Acceptor
quorum Classic of Acceptor meets Classic, Fast
quorum Fast of Acceptor meets Classic, Fast

# Two values must not both look chosen in a fast ballot, so two fast quorums must overlap inside
# each classic quorum. Of four acceptors, any three are enough for both kinds.
assume FastQuorumsMeetWithinClassic
    forall q in Classic, r, s in Fast: exists a in q: a in r and a in s

constant fast: Map[Ballot, Bool]        # which ballots are fast, known to all

record Vote(ballot: Ballot, value: Value)

message Propose(value: Value)                                       # from a client to all acceptors
message Prepare(ballot: Ballot)                                     # phase 1a
message Promise(ballot: Ballot, last: Vote?) from Acceptor          # phase 1b
message Accept(ballot: Ballot, value: Value)                        # phase 2a
message Any(ballot: Ballot)                                         # phase 2a of a fast ballot
message Accepted(ballot: Ballot, value: Value) from Acceptor        # phase 2b

network lossy, duplicating, reordering

# --- the protocol ---------------------------------------------------------------------------------

role Acceptor
    durable promised: Ballot? = none
    durable voted: Vote? = none
    durable open: Bool = false      # whether it may vote in this ballot for a client's value

    on Prepare(m)
        require promised < m.ballot
        promised := m.ballot
        open := false
        send Promise(m.ballot, voted)

    on Accept(m)
        require promised <= m.ballot
        promised := m.ballot
        voted := Vote(m.ballot, m.value)
        open := false
        send Accepted(m.ballot, m.value)

    on Any(m)
        require promised <= m.ballot
        require voted == none or voted.ballot < m.ballot
        promised := m.ballot
        open := true

    # One vote per ballot, for the first value that arrives.
    on Propose(m)
        require open
        voted := Vote(the promised, m.value)
        open := false
        send Accepted(the promised, m.value)

action request(v in Value)
    send Propose(v)

action prepare(b in Ballot)
    send Prepare(b)

# The reports in the promises of a quorum to the coordinator of ballot b.
define silent(b in Ballot, q in Classic) = forall a in q: sent Promise(b, none) from a

define reported(b in Ballot, q in Classic, k in Ballot, v in Value) =
    exists a in q: sent Promise(b, Vote(k, v)) from a

# All members have promised, and none reports a vote in a ballot above k.
define none_above(b in Ballot, q in Classic, k in Ballot) =
    (forall a in q: sent Promise(b, _) from a)
    and forall c in Ballot, v in Value: reported(b, q, c, v) => c <= k

# Given these reports, a fast quorum may have chosen v in ballot k, or may still choose it.
define may_be_chosen(b in Ballot, q in Classic, k in Ballot, v in Value) =
    exists r in Fast: forall a in q: a in r => sent Promise(b, Vote(k, v)) from a

# There are votes for different values, none of which can have been chosen.
define collision(b in Ballot, q in Classic, k in Ballot) =
    (exists v, w in Value: v != w and reported(b, q, k, v) and reported(b, q, k, w))
    and forall v in Value: not may_be_chosen(b, q, k, v)

# The coordinator's rule, Figure 1 of the paper. Without votes, it may propose any value. If the
# latest votes are all for one value, it proposes that one; otherwise the value that may have been
# chosen, or any value if there is none. If any value is allowed in a fast ballot, it may send Any.
action propose_first(b in Ballot, q in Classic, v in Value)
    require sent Propose(v) and not sent Accept(b, _) and not sent Any(b)
    require silent(b, q)
    send Accept(b, v)

action propose_same(b in Ballot, q in Classic, k in Ballot, v in Value)
    require sent Propose(v) and not sent Accept(b, _) and not sent Any(b)
    require none_above(b, q, k) and reported(b, q, k, v)
    require forall w in Value: reported(b, q, k, w) => w == v
    send Accept(b, v)

action propose_chosen(b in Ballot, q in Classic, k in Ballot, v in Value)
    require sent Propose(v) and not sent Accept(b, _) and not sent Any(b)
    require none_above(b, q, k) and reported(b, q, k, v)
    require may_be_chosen(b, q, k, v)
    send Accept(b, v)

action propose_after_collision(b in Ballot, q in Classic, k in Ballot, v in Value)
    require sent Propose(v) and not sent Accept(b, _) and not sent Any(b)
    require none_above(b, q, k) and collision(b, q, k)
    send Accept(b, v)

action open_first(b in Ballot, q in Classic)
    require fast[b] and not sent Accept(b, _)
    require silent(b, q)
    send Any(b)

action open_after_collision(b in Ballot, q in Classic, k in Ballot)
    require fast[b] and not sent Accept(b, _)
    require none_above(b, q, k) and collision(b, q, k)
    send Any(b)

# --- properties -----------------------------------------------------------------------------------

define accepted(a in Acceptor, b in Ballot, v in Value) = sent Accepted(b, v) from a

define chosen_in(b in Ballot, v in Value) =
    if fast[b] then exists q in Fast: forall a in q: accepted(a, b, v)
    else exists q in Classic: forall a in q: accepted(a, b, v)

define chosen(v in Value) = exists b in Ballot: chosen_in(b, v)

invariant Agreement
    forall v, w in Value: chosen(v) and chosen(w) => v == w

invariant Validity
    forall v in Value: chosen(v) => sent Propose(v)

# This is why fast quorums must be larger.
invariant OneMayBeChosen
    forall b, k in Ballot, q in Classic, v, w in Value:
        may_be_chosen(b, q, k, v) and may_be_chosen(b, q, k, w) => v == w

reachable ChosenFast
    exists v in Value, b in Ballot: chosen_in(b, v) and sent Any(b)

reachable Collision
    exists b in Ballot, v, w in Value, a, c in Acceptor:
        v != w and accepted(a, b, v) and accepted(c, b, w)

reachable CollisionIsResolved
    exists b, c in Ballot, v, w in Value:
        v != w and b < c and chosen_in(c, v) and exists a in Acceptor: accepted(a, b, w)

# --- proof ----------------------------------------------------------------------------------------
#
# The lemmas are those of paxos.spec, with more ways to vote.

lemma PromiseMeansPromised
    forall a in Acceptor, b in Ballot: sent Promise(b, _) from a => b <= a.promised

lemma VoteMeansPromised
    forall a in Acceptor, b in Ballot: sent Accepted(b, _) from a => b <= a.promised

lemma VotedWasSent
    forall a in Acceptor, b in Ballot, v in Value: a.voted == Vote(b, v) => accepted(a, b, v)

lemma VotedIsLatest
    forall a in Acceptor, b in Ballot: sent Accepted(b, _) from a => a.voted != none
    forall a in Acceptor, b, c in Ballot, v in Value:
        sent Accepted(b, _) from a and a.voted == Vote(c, v) => b <= c

lemma ReportedVoteIsReal
    forall a in Acceptor, b, c in Ballot, v in Value:
        sent Promise(b, Vote(c, v)) from a => c < b and accepted(a, c, v)

lemma ReportedVoteIsLatest
    forall a in Acceptor, b, c, d in Ballot, v in Value:
        sent Promise(b, Vote(c, v)) from a and sent Accepted(d, _) from a and d < b => d <= c

lemma SilentPromiseMeansNoVote
    forall a in Acceptor, b, d in Ballot:
        sent Promise(b, none) from a and sent Accepted(d, _) from a => b <= d

# An acceptor votes once per ballot. If the ballot has a proposal, all votes are for it.
lemma OneVotePerBallot
    forall a in Acceptor, b in Ballot, v, w in Value:
        accepted(a, b, v) and accepted(a, b, w) => v == w

lemma OneProposalPerBallot
    forall b in Ballot, v, w in Value: sent Accept(b, v) and sent Accept(b, w) => v == w
    forall b in Ballot, v in Value: not (sent Accept(b, v) and sent Any(b))
    forall b in Ballot: sent Any(b) => fast[b]

lemma OpenWasSaid
    forall a in Acceptor: a.open => a.promised != none
    forall a in Acceptor, b in Ballot: a.open and a.promised == b =>
        sent Any(b) and (a.voted == none or a.voted.ballot < b)

lemma AcceptedWasProposed
    forall a in Acceptor, b in Ballot, v in Value:
        accepted(a, b, v) => sent Propose(v) and (sent Accept(b, v) or sent Any(b))
    forall b in Ballot, v in Value: sent Accept(b, v) => sent Propose(v)

define escaped(a in Acceptor, b in Ballot, v in Value) =
    not accepted(a, b, v) and b < a.promised

# The main lemma. In every quorum that could choose another value in a lower ballot, some acceptor
# did not vote for it and has promised not to. If Any is sent, this holds for every value.
lemma ProposalIsSafe
    forall b, c in Ballot, v, w in Value, q in Classic:
        sent Accept(b, v) and c < b and w != v and not fast[c] => exists a in q: escaped(a, c, w)
    forall b, c in Ballot, v, w in Value, q in Fast:
        sent Accept(b, v) and c < b and w != v and fast[c] => exists a in q: escaped(a, c, w)

lemma AnyIsSafe
    forall b, c in Ballot, w in Value, q in Classic:
        sent Any(b) and c < b and not fast[c] => exists a in q: escaped(a, c, w)
    forall b, c in Ballot, w in Value, q in Fast:
        sent Any(b) and c < b and fast[c] => exists a in q: escaped(a, c, w)

proof Agreement
    from ProposalIsSafe, AnyIsSafe, OneVotePerBallot, OneProposalPerBallot, AcceptedWasProposed

proof Validity
    from AcceptedWasProposed

proof OneMayBeChosen
    from ReportedVoteIsReal, OneVotePerBallot

# --- instances ------------------------------------------------------------------------------------

# Any three of the four acceptors are a quorum of either kind. The explorer tries every choice of
# fast ballots.
instance three_of_four
    Acceptor = 4
    Ballot = 2
    Value = 2
    Classic = 3 of Acceptor
    Fast = 3 of Acceptor
    expect states 676174
