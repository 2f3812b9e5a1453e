# Multi-Paxos: the acceptors choose a value for each slot of a log. A leader wins its ballot once,
# for all slots, and then needs only one round trip for each command.
#
# After Lamport, "The Part-Time Parliament" (ACM TOCS 16(2), 1998), section 3, and "Paxos Made
# Simple" (ACM SIGACT News 32(4), 2001), section 3. Each slot is an instance of paxos.spec,
# with two differences. A promise covers all slots at once and reports the latest vote in each.
# And a leader fills the gaps that earlier leaders left in the log, with commands that do
# nothing.

spec MultiPaxos

order  Ballot
order  Slot
sort   Command
sort   Acceptor
quorum Quorum of Acceptor

constant noop: Command                  # the command that does nothing

record Vote(ballot: Ballot, command: Command)

message Prepare from Ballot
message Promise(votes: Map[Slot, Vote?]) from Acceptor to Ballot
message Accept(slot: Slot, command: Command) from Ballot
message Accepted(slot: Slot, command: Command) from Acceptor to Ballot

network lossy, duplicating, reordering

# --- the protocol ---------------------------------------------------------------------------------

role Acceptor
    durable promised: Ballot? = none
    durable votes: Map[Slot, Vote?] = [s in Slot -> none]       # its latest vote in each slot

    on Prepare(m)
        require promised < m.from
        promised := m.from
        send Promise(votes) to m.from

    on Accept(m)
        require promised <= m.from
        promised := m.from
        votes[m.slot] := Vote(m.from, m.command)
        send Accepted(m.slot, m.command) to m.from

define later(x in Vote?, y in Vote?) =
    if x == none or y != none and x.ballot < y.ballot then y else x

# The leader of a ballot. A leader that restarts uses a new ballot.
role Ballot
    durable heard: Set[Acceptor] = {}                           # acceptors whose promises it has
    durable latest: Map[Slot, Vote?] = [s in Slot -> none]      # the latest votes they report
    durable leads: Bool = false
    durable proposed: Set[Slot] = {}

    # Phase 1a. Any ballot may start at any time.
    action prepare
        send Prepare

    # The promises of a quorum complete phase 1 for all slots, including future ones.
    on Promise(m)
        require not leads
        heard := heard union {m.from}
        latest := [s in Slot -> later(latest[s], m.votes[s])]
        leads := exists q in Quorum: q subset heard

    # Phase 2a. The leader proposes again what may have been chosen in earlier ballots ("P2c").
    action propose_again(s in Slot)
        require leads and s not in proposed and latest[s] != none
        propose_in(s, latest[s].command)

    # Commands are executed in the order of the slots, so a slot without a command blocks all later
    # ones. The new leader fills such gaps with commands that do nothing.
    action fill_gap(s in Slot)
        require leads and s not in proposed and latest[s] == none
        require exists t in Slot: s < t and latest[t] != none
        propose_in(s, noop)

    # A client's command goes to the first slot after these.
    action propose(s in Slot, c in Command)
        require leads and s not in proposed and c != noop
        require forall t in Slot: s <= t => latest[t] == none
        require forall t in Slot: t < s => t in proposed
        propose_in(s, c)

    procedure propose_in(s in Slot, c in Command)
        proposed := proposed union {s}
        send Accept(s, c)

# --- properties -----------------------------------------------------------------------------------

define accepted(a in Acceptor, b in Ballot, s in Slot, c in Command) =
    sent Accepted(s, c) from a to b

define chosen_in(b in Ballot, s in Slot, c in Command) =
    exists q in Quorum: forall a in q: accepted(a, b, s, c)

define chosen(s in Slot, c in Command) = exists b in Ballot: chosen_in(b, s, c)

invariant Agreement
    forall s in Slot, c, d in Command: chosen(s, c) and chosen(s, d) => c == d

# Before a leader proposes a new command, it has made a proposal for every earlier slot ...
invariant NoGaps
    forall b in Ballot, s, t in Slot, c in Command:
        sent Accept(s, c) from b and c != noop and b.latest[s] == none and t < s => t in b.proposed

# ... and it proposes no-ops only to fill gaps.
invariant NoOpsFillGaps
    forall b in Ballot, s in Slot: sent Accept(s, noop) from b and b.latest[s] == none =>
        exists t in Slot: s < t and b.latest[t] != none

reachable OneLeaderFillsTheLog
    exists b in Ballot: forall s in Slot: exists c in Command: c != noop and chosen_in(b, s, c)

reachable GapIsFilled
    exists s, t in Slot, c in Command: s < t and c != noop and chosen(s, noop) and chosen(t, c)

reachable SuccessorFinishes
    exists s in Slot, c in Command, b, d in Ballot, a in Acceptor:
        b < d and accepted(a, b, s, c) and c != noop and chosen_in(d, s, c)

# --- proof ----------------------------------------------------------------------------------------
#
# The lemmas are those of paxos.spec, for each slot.

lemma PromiseMeansPromised
    forall a in Acceptor, b in Ballot: sent Promise(_) from a to b => b <= a.promised

lemma VoteMeansPromised
    forall a in Acceptor, b in Ballot: sent Accepted(_, _) from a to b => b <= a.promised

lemma VoteWasSent
    forall a in Acceptor, b in Ballot, s in Slot, c in Command:
        a.votes[s] == Vote(b, c) => accepted(a, b, s, c)

lemma VoteIsLatest
    forall a in Acceptor, b in Ballot, s in Slot:
        sent Accepted(s, _) from a to b => a.votes[s] != none and b <= a.votes[s].ballot

# A promise reports the latest vote below its ballot in each slot, if there is one.
lemma ReportedVoteIsReal
    forall m in sent Promise, s in Slot, b in Ballot, c in Command:
        m.votes[s] == Vote(b, c) => b < m.to and accepted(m.from, b, s, c)

lemma ReportedVoteIsLatest
    forall m in sent Promise, s in Slot, b in Ballot:
        sent Accepted(s, _) from m.from to b and b < m.to =>
            m.votes[s] != none and b <= m.votes[s].ballot

# So the leader of a ballot knows the latest earlier vote of the acceptors whose promises it has.
lemma LeaderHeardPromises
    forall b in Ballot, a in Acceptor: a in b.heard => b <= a.promised

lemma LatestIsReal
    forall b, d in Ballot, s in Slot, c in Command:
        b.latest[s] == Vote(d, c) => d < b and sent Accept(s, c) from d

lemma LatestIsLatest
    forall a in Acceptor, b, d in Ballot, s in Slot:
        a in b.heard and sent Accepted(s, _) from a to d and d < b =>
            b.latest[s] != none and d <= b.latest[s].ballot

lemma OneCommandPerSlot
    forall b in Ballot, s in Slot: sent Accept(s, _) from b => s in b.proposed
    forall b in Ballot, s in Slot, c, d in Command:
        sent Accept(s, c) from b and sent Accept(s, d) from b => c == d

lemma AcceptedWasProposed
    forall a in Acceptor, b in Ballot, s in Slot, c in Command:
        accepted(a, b, s, c) => sent Accept(s, c) from b

lemma LeaderHeardOfEachQuorum
    forall b in Ballot, q in Quorum: b.leads => exists a in q: a in b.heard

define escaped(q in Quorum, b in Ballot, s in Slot, c in Command) =
    exists a in q: not accepted(a, b, s, c) and b < a.promised

# The main lemma. When a command is proposed for a slot, no other command has been chosen there in a
# lower ballot, and none will be.
lemma ProposalIsSafe
    forall b, d in Ballot, s in Slot, c, e in Command, q in Quorum:
        sent Accept(s, c) from b and d < b and e != c => escaped(q, d, s, e)

proof Agreement
    from ProposalIsSafe, OneCommandPerSlot, AcceptedWasProposed

# --- instances ------------------------------------------------------------------------------------

instance small
    Acceptor = 3
    Ballot = 2
    Slot = 2
    Command = 2
    noop = c0
    expect states 224505

instance five_acceptors
    Acceptor = 5
    Ballot = 2
    Slot = 1
    Command = 2
    noop = c0
    engine reduced
    check Agreement, NoGaps, NoOpsFillGaps, OneLeaderFillsTheLog
