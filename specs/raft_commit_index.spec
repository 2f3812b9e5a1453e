# In Raft, only a crash lowers the commit index of a server.
#
# `CommitIndexIncreases` in raft.spec compares two states, so it allows any step that resets a
# follower's index. `taken Server.crash` would too, since such a step has the effect of a crash. An
# `after` block knows which step ran. It is not in raft.spec, whose variants may have no crashes.

spec RaftCommitIndex extends raft

# The highest commit index of each server since it last started.
ghost highest_commit: Map[Server, Index] = [n in Server -> zero]

after Server.crash(n)
    highest_commit[n] := zero

after any
    highest_commit := [n in Server -> max(highest_commit[n], n.commit)]

invariant OnlyACrashLowersCommit
    forall n in Server: n.commit == highest_commit[n]

instance two_servers
    Server = 2
    Value = 1
    Term = 3
    Index = 2
    timeouts <= 2
    crashes <= 1
    messages <= 7
    check OnlyACrashLowersCommit, LeaderIsElected, EntryOfALaterTermIsCommitted, LeaderStepsDown,
        RestartedServerVotes
    expect states 2826

instance three_servers
    Server = 3
    Value = 1
    Term = 3
    Index = 2
    timeouts <= 2
    crashes <= 0
    messages <= 7
    check OnlyACrashLowersCommit, SuffixIsTruncated
    expect states 37702
