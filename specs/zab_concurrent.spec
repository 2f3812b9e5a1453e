# Zab with a leader that serves each follower independently, as ZooKeeper's does, and with
# connections that close at any time. Use this variant for traces of ZooKeeper.
#
# Beyond zab_sync.spec, it allows and proves the following:
#
# * A follower joins during discovery or synchronisation, and the leader waits only for a quorum.
# * The leader counts its own acknowledgment as soon as it has logged a proposal. With a quorum of
#   other servers, it commits and applies the proposal even before that.
# * A connection closes without a crash, and each end notices this in its own time.
# * A follower also acknowledges the single transactions of a difference.
#
# These known differences from ZooKeeper 3.8.0 remain, so this is not a proof of ZooKeeper:
#
# * A follower logs the difference, stores the epoch and acknowledges, in this order. ZooKeeper can
#   log last, which is a bug (ZOOKEEPER-4643 and ZOOKEEPER-4646).
# * TRUNC cuts at the end of the leader's log, and ZooKeeper's at the last commit (zab_sync.spec).
#   A history that has forked earlier gets a snapshot, where ZooKeeper can truncate it.
# * An oracle names the leader. So there are no votes, no notifications of a server to itself, and
#   no change of a vote's epoch after the election. zab_election.spec has the votes.
# * The leader takes the best history of a quorum, and synchronises itself by messages. ZooKeeper's
#   keeps its own history, and does not go on with a follower that is ahead.
# * A follower receives, logs and acknowledges a proposal in one step. It delivers only what it has
#   logged, and only after the synchronisation. ZooKeeper's logs in another thread.
# * Any message can be lost, and a follower ignores the proposals after a gap. TCP leaves no gaps
#   within a connection.
# * The counter of a zxid continues across epochs, and does not overflow.
# * The packets from DIFF, TRUNC or SNAP to NEWLEADER are one message, and ACKEPOCH is two. Writing
#   a snapshot and truncating are atomic.
# * There are no clients, sessions, reads, heartbeats, observers or changes of membership.

spec ZabConcurrent extends zab_sync

# A connection that closes loses messages. Others can still be read after their sender has crashed.
replace network lossy, fifo

role Server
    # Once the epoch is chosen, each server that reports gets it at once. Its answer counts if
    # discovery is not over by then.
    replace on CEpoch(m)
        if office == gathering
            followers := followers union {m.from}
            epoch := max(epoch, m.accepted)
        elif office != follower
            followers := (followers minus {m.from}) union {self}
            send NewEpoch(epoch) to m.from

    # The leader's own answer shows that it has stored the epoch, and so will not choose it again.
    replace action new_leader(q in Majority)
        require office == discovering and self in answered and q subset answered
        office := synchronising
        followers := {self}
        answered := {}
        best := zero

    # A slower follower gets its CommitLeader in answer to its AckLeader.
    replace action establish(q in Majority)
        require office == synchronising and forall s in q: acked[s] != none
        office := broadcasting
        commit := log_last
        send CommitLeader(epoch, commit) to each s in followers where acked[s] != none

    # The leader's queue to itself holds the proposals that wait for its disk. Its acknowledgment is
    # not a message, which would have to wait behind them.
    replace on Propose(m)
        require received == none
        if (phase == synchronisation or phase == broadcast) and m.from == leader and
            m.epoch == accepted and m.epoch == current and m.index == last.next
            last := m.index
            history[last] := Txn(current, m.value)
            if office == broadcasting
                acked[self] := last
            else
                send Ack(current, last) to m.from

    # The leader closes a connection, or notices that it is closed. The acknowledgments that came
    # over it still count. At the follower's end, this step is `give_up`.
    timeout disconnect(s in followers minus {self})
        followers := followers minus {s}

    # This is a timeout so that an instance can limit the repetitions.
    timeout acknowledge_transaction(i in Index)
        require leader != none and current == accepted and i <= last
        send Ack(current, i) to the leader

after Server.acknowledge_transaction(n, i)
    held[n.current][n] := n.last

# --- properties: all of zab_sync.spec, and these --------------------------------------------------

# So the leader can apply its log up to `commit` from memory, however far its disk is behind.
invariant LeaderAppliesCommitted
    forall n in Server, i in Index: n.office == broadcasting and zero < i <= n.commit =>
        committed[i] != none and n.log[i] == committed[i].txn

proof LeaderAppliesCommitted
    from CommitIsOfTheEpoch, CommittedInOrder, LaterLogsHaveIt, LeaderHasItsLog

reachable LateAnswerCounts
    exists n, s in Server: n.office == discovering and s in n.answered and s not in n.followers

reachable CommitPrecedesOwnWrite
    exists n in Server: n.phase == broadcast and n.last < n.commit

# --- instances ------------------------------------------------------------------------------------

# Losses multiply the states, so these instances are small, and only the proof covers three servers.
# Where the first server is a quorum alone, the other one can join at any time.
instance one_epoch
    Server = 2
    Value = 1
    Epoch = 2
    Index = 2
    Majority = {s0}, {s0, s1}
    timeouts <= 1
    crashes <= 1
    messages <= 3
    check DeliveredIsDurable, LeaderAppliesCommitted, LateAnswerCounts, CommitPrecedesOwnWrite,
        EpochIsEstablished
    expect states 101138

instance two_epochs
    Server = 2
    Value = 1
    Epoch = 3
    Index = 2
    Majority = {s0}, {s0, s1}
    timeouts <= 0
    crashes <= 2
    messages <= 2
    check OneLeader, DeliveredIsDurable, CommittedIsInherited, LaterEpochDelivers, SuffixIsDropped,
        HistoryIsTruncated, SnapshotIsInstalled, StopsBetweenTheWrites, HistoryIsAheadOfItsEpoch
    expect states 139767

instance two_transactions
    Server = 2
    Value = 1
    Epoch = 2
    Index = 3
    timeouts <= 0
    crashes <= 1
    messages <= 3
    check DeliveredIsDurable, AcknowledgedIsStored, DifferenceIsAppended, RecoveredServerRejoins
    expect states 9996 up to symmetry
