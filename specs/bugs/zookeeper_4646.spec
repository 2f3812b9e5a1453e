# A ZooKeeper follower acknowledges a history that it has not logged, and a commit is lost.
#
# Reported in https://issues.apache.org/jira/browse/ZOOKEEPER-4646, and repaired in
# https://github.com/apache/zookeeper/pull/1993. This is a model of the report, not of the code. In
# the paper, a follower stores the epoch and the history of NEWLEADER in one atomic step. In
# ZooKeeper they are in different files, and another thread writes the log later. So the leader
# commits its history although a crash can still remove it from a follower that has answered.
#
# It is not enough to delay the answer (`answer_waits`). A crash can then leave the new epoch with
# an old history, which the next leader prefers to a complete one: this is ZOOKEEPER-4643. With
# `fixed`, a follower first syncs the history, then stores the epoch, and then answers.

spec AckBeforeLog extends ../zab without proof

constant answer_waits: Bool
constant fixed: Bool

role Server
    buffered history, last

    send Ack after sync
    send AckLeader after sync where answer_waits

    define takes_history(m in NewLeader) =
        phase == synchronisation and m.from == leader and m.epoch == accepted and
        (current < m.epoch or last <= m.last)

    extend on NewLeader(m)
        if fixed and takes_history(m)
            history := m.history
            last := m.last
            sync
        inherited

# The early answer violates `DeliveredIsDurable`: a committed transaction is no longer at a quorum.
# A later leader can lack it for this reason, or for the one that `delayed_answer` shows.
instance bug
    Server = 3
    Value = 1
    Epoch = 4
    Index = 2
    answer_waits = false
    fixed = false
    timeouts <= 2
    crashes <= 1
    allow unchecked errors
    check DeliveredIsDurable, CommittedIsInherited
    expect violated DeliveredIsDurable by hunt
    expect violated CommittedIsInherited by hunt

instance delayed_answer
    Server = 3
    Value = 1
    Epoch = 4
    Index = 2
    answer_waits = true
    fixed = false
    timeouts <= 2
    crashes <= 1
    allow unchecked errors
    check CommittedIsInherited
    expect violated CommittedIsInherited by hunt

# Without the repair, `DeliveredIsDurable` is violated with two servers, too. With it, the answer
# need not wait: both values of `answer_waits` are explored.
instance repaired
    Server = 2
    Value = 1
    Epoch = 4
    Index = 2
    fixed = true
    timeouts <= 1
    crashes <= 1
    check CommittedIsInherited, DeliveredIsDurable, Agreement, EpochIsEstablished
    expect states 42706
