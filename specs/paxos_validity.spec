# Paxos chooses only a value that a client has requested.
#
# This is the first safety requirement in section 2.1 of Lamport, "Paxos Made Simple" (2001).
# Agreement alone would allow a protocol that always chooses the same fixed value. paxos.spec cannot
# exclude that, because it has no clients: there, every value is a legal input.

spec PaxosValidity extends paxos

message Request(value: Value)

action request(v in Value)
    send Request(v)

# A proposer that hears of no vote needs a request. Otherwise it takes over a reported value, and
# does not check where that came from.
extend action propose(b, q, v)
    require (forall a in q: sent Promise(b, none) from a) => sent Request(v)

invariant Validity
    forall v in Value: chosen(v) => sent Request(v)

# Validity would be trivial if all values had to be requested before one is chosen.
reachable ChosenWhileAValueIsNotRequested
    exists v, w in Value: chosen(v) and not sent Request(w)

# A reported value was proposed in an earlier ballot, so it goes back to a request too.
lemma ProposalWasRequested
    forall b in Ballot, v in Value: sent Accept(b, v) => sent Request(v)

proof Validity
    from AcceptedWasProposed, ProposalWasRequested

instance small
    Acceptor = 3
    Ballot = 2
    Value = 2
    expect states 7364
