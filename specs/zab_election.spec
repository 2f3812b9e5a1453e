# Zab with ZooKeeper's own election: the server with the latest history becomes leader, so that no
# follower needs to send its history to the leader in the later phases.
#
# Fast Leader Election is ZooKeeper's phase 0. Section 5 of Junqueira, Reed and Serafini (DSN 2011)
# mentions it, and section 3.4 of Medeiros, "ZooKeeper's atomic broadcast protocol: theory and
# practice" (2012), describes it. For other details, this spec follows ZooKeeper's class
# FastLeaderElection. Each server sends its vote to the others, and adopts a better vote. When a
# quorum has the server's own vote in its round, the server follows that vote, or leads if the vote
# is for itself.
#
# Everything else is as in Zab, with all its properties and their proofs. The election uses the
# channels of the other phases here; ZooKeeper has separate ones.

spec ZabElection extends zab

order Round from zero                   # zero is before all elections
order Id

constant id: Map[Server, Id]

assume IdsDiffer
    forall m, n in Server: id[m] == id[n] => m == n

# The server to elect, and its history: the epoch f.a, and the zxid of the last transaction.
record Vote(server: Server, current: Epoch, epoch: Epoch, last: Index)

# The sender is looking for a leader, and has a preliminary vote; or it is following or leading, and
# has the vote that ended its election.
enum Standing = looking, following, leading
message Notification(standing: Standing, round: Round, vote: Vote) from Server to Server

record Word(standing: Standing, round: Round, vote: Vote)

# Votes are ranked by epoch, then by zxid, then by server id. The greater one is better.
define is_ahead(v in Vote, w in Vote) =
    v.current > w.current or
    v.current == w.current and (v.epoch > w.epoch or v.epoch == w.epoch and v.last > w.last)

define better(v in Vote, w in Vote) =
    is_ahead(v, w) or not is_ahead(w, v) and id[v.server] > id[w.server]

define agree(u in Word, w in Word) = u.round == w.round and u.vote == w.vote

role Server
    volatile looks: Bool = false
    volatile round: Round = zero                    # "logicalclock"
    volatile vote: Vote? = none                     # "proposed"; after the election, its last
    volatile votes: Map[Server, Vote?] = [s in Server -> none]     # "recvset": of its round
    volatile others: Map[Server, Word?] = [s in Server -> none]    # "outofelection"

    define own = Vote(self, current, epoch_of(history[last]), last)

    procedure tell
        send Notification(looking, round, the vote) to each s in Server where s != self

    # A new round, in which the server first votes for itself.
    action look
        require phase == election and not looks
        looks := true
        round := round.next
        vote := own
        votes := [s in Server -> if s == self then own else none]
        others := [s in Server -> none]
        tell()

    # No answer has arrived for some time: the notification may be lost.
    timeout tell_again
        require looks
        tell()

    # A server that has finished its election answers those that are looking. A server that is
    # looking joins a later round, and discards the votes of its own; it answers senders in an
    # earlier round; and in its own round, it adopts a better vote.
    on Notification(m)
        require looks or phase != election
        if looks and m.standing == looking
            if m.round > round
                round := m.round
                if better(m.vote, own)
                    vote := m.vote
                else
                    vote := own
                votes := [s in Server ->
                    if s == self then vote else if s == m.from then m.vote else none]
                tell()
            elif m.round == round
                votes[m.from] := m.vote
                if better(m.vote, the vote)
                    vote := m.vote
                    votes[self] := m.vote
                    tell()
            else
                send Notification(looking, round, the vote) to m.from
        elif looks
            others[m.from] := Word(m.standing, m.round, m.vote)
            if m.round == round
                votes[m.from] := m.vote
        elif m.standing == looking
            let standing = if leader == self then leading else following
            send Notification(standing, round, the vote) to m.from

    procedure follow(s in Server)
        looks := false
        phase := discovery
        leader := s
        if s == self
            office := gathering
            epoch := accepted
        send CEpoch(accepted) to s

    # This replaces the oracle. ZooKeeper also waits a short time for a better vote, but none need
    # arrive.
    replace action elect(q in Majority)
        require phase == election and looks
        require forall s in q: votes[s] == vote
        let winner = the vote
        follow(winner.server)

    # A quorum has elected another server, which leads, while this one was absent: "checkLeader".
    action join(s in Server, q in Majority)
        require phase == election and looks
        require others[s] != none and (the others[s]).standing == leading
        let its = the others[s]
        require forall n in q: others[n] != none and agree(the others[n], its)
        round := its.round
        vote := its.vote
        votes := [n in Server -> none]
        follow(s)

# --- properties -----------------------------------------------------------------------------------
#
# The elected server is at least as up to date as each member of a quorum was when it voted: servers
# never vote for a history that is behind their own, and votes describe histories correctly.

# When a server leaves an election, its vote is not behind its own history. Either a quorum has the
# same vote in its round, or a quorum reports that the server which it follows leads.
step ElectionEndsByQuorum
    forall n in Server: old(n.phase) == election and n.phase != election =>
        n.leader == (the n.vote).server and
        ((exists q in Majority: forall s in q: n.votes[s] == n.vote) and
            n.round == old(n.round) and not is_ahead(n.own, the n.vote) or
            sent Notification(leading, n.round, the n.vote) from (the n.leader) to n and
            exists q in Majority: forall s in q:
                sent Notification(_, n.round, the n.vote) from s to n)

# The votes that a server counts were cast in its round.
invariant CountedVotesWereSent
    forall n, s in Server: n.votes[s] != none and s != n =>
        sent Notification(_, n.round, the n.votes[s]) from s to n

# Servers never vote for a history behind their own. After an election, they report their leader.
step NotificationsAreCorrect
    forall m in sent Notification:
        not old(sent Notification(m.standing, m.round, m.vote) from m.from to m.to) =>
            (if m.standing == looking then not is_ahead(m.from.own, m.vote)
                else m.from.leader == m.vote.server and
                    (m.standing == leading <=> m.from == m.vote.server))

# Each vote is correct: the history of its server is, and remains, at least as late as it states.
invariant VotesAreTrue
    forall n in Server: n.vote != none => not is_ahead(the n.vote, (the n.vote).server.own)

invariant VotesAreNotBehind
    forall n in Server: n.looks => n.vote != none and not is_ahead(n.own, the n.vote)

# Within a round, a server changes its vote only for a better one.
step VotesGetBetter
    forall n in Server: old(n.looks) and n.looks and n.round == old(n.round) =>
        n.vote == old(n.vote) or better(the n.vote, the old(n.vote))

step RoundsIncrease
    forall n in Server: n.looks and not old(n.looks) => old(n.round) < n.round

# Each server first votes for itself, and later all follow one server.
reachable SplitVoteEnds
    exists s in Server: forall n in Server: n.leader == s and
        exists m in sent Notification:
            m.from == n and m.round == n.round and m.standing == looking and m.vote.server == n

# A server follows a leader with a newer history, although its own id is higher.
reachable LesserHistoryYields
    exists m, n in Server: n.leader == m and id[m] < id[n] and is_ahead(m.own, n.own)

# An election is only a hint: a round may elect two servers, if one of them does not wait.
reachable RoundElectsTwo
    exists m, n in Server: m != n and m.office == gathering and n.office == gathering and
        m.round == n.round

reachable LatecomerJoins
    exists n in Server: n.phase != election and
        forall q in Majority: exists s in q: n.votes[s] != n.vote

invariant LookingOnlyInElection
    forall n in Server: n.looks => n.phase == election
    forall n in Server: n.phase != election => n.vote != none and n.leader == (the n.vote).server

invariant SaidVotesAreTrue
    forall m in sent Notification: m.from != m.to and not is_ahead(m.vote, m.vote.server.own)
    forall n, s in Server, w in Word:
        n.others[s] == w => sent Notification(w.standing, w.round, w.vote) from s to n
    forall m in sent Notification: m.standing == leading => m.vote.server == m.from

# --- proof ----------------------------------------------------------------------------------------
#
# Zab's proofs hold whoever is elected. The properties of the election need one more fact: the
# history of a server never becomes less up to date.

lemma HistoryIsOfEarlierEpochs
    forall n in Server: epoch_of(n.history[n.last]) <= n.current

lemma InitialHistoryIsNoEarlier
    forall n in Server, m in sent NewLeader: m.epoch == n.current and n.last <= m.last =>
        epoch_of(n.history[n.last]) <= epoch_of(m.history[m.last])

proof HistoryIsOfEarlierEpochs
    from HistoryIsOfTheEpoch, EpochsInLog
proof InitialHistoryIsNoEarlier
    from HistoryIsOfTheEpoch, NewLeaderIsOfTheReign, EpochsGrow, LogEnds

proof VotesAreTrue by Server.on NewLeader
    from VotesAreTrue, InitialHistoryIsNoEarlier, CurrentIsAccepted
proof VotesAreTrue by Server.on Propose
    from VotesAreTrue, HistoryIsOfEarlierEpochs
proof VotesAreTrue by Server.on Notification
    from VotesAreTrue, SaidVotesAreTrue
proof VotesAreTrue by Server.join
    from VotesAreTrue, SaidVotesAreTrue
proof SaidVotesAreTrue by Server.on NewLeader
    from SaidVotesAreTrue, InitialHistoryIsNoEarlier, CurrentIsAccepted
proof SaidVotesAreTrue by Server.on Propose
    from SaidVotesAreTrue, HistoryIsOfEarlierEpochs
proof SaidVotesAreTrue by Server.tell_again
    from SaidVotesAreTrue, VotesAreTrue, VotesAreNotBehind
proof SaidVotesAreTrue by Server.on Notification
    from SaidVotesAreTrue, VotesAreTrue, VotesAreNotBehind, LookingOnlyInElection

# --- instances ------------------------------------------------------------------------------------

# Servers with weights, as in ZooKeeper: here s0 alone is a quorum, and the other server is not.
instance two_servers_with_weights
    Server = 2
    Majority = {s0}, {s0, s1}
    Value = 1
    Epoch = 3
    Index = 3
    Round = 2
    Id = 2
    timeouts <= 1
    crashes <= 1
    messages <= 2
    expect states 2049557
    expect unreachable SuffixIsDropped

# With two equal servers, one that comes back must wait for the other to give up.
instance two_servers
    Server = 2
    Value = 1
    Epoch = 3
    Index = 3
    Round = 3
    Id = 2
    timeouts <= 1
    crashes <= 1
    expect states 111392
    expect unreachable SuffixIsDropped
    expect unreachable RecoveredServerRejoins
    expect unreachable RoundElectsTwo
    expect unreachable LatecomerJoins

# Without properties about earlier messages, so that states are smaller.
instance three_servers
    Server = 3
    Value = 1
    Epoch = 2
    Index = 1
    Round = 2
    Id = 3
    timeouts <= 0
    crashes <= 0
    messages <= 5
    allow unchecked errors
    check OneLeader, VotesAreTrue, VotesAreNotBehind, VotesGetBetter, RoundElectsTwo,
        LatecomerJoins
    expect states 1836276

# The situation that the other instances are too small for.
instance witnesses
    Server = 2
    Majority = {s0}, {s0, s1}
    Value = 1
    Epoch = 3
    Index = 2
    Round = 3
    Id = 2
    timeouts <= 1
    crashes <= 1
    allow unchecked errors
    check SuffixIsDropped
    expect states 901933
