# Raft commits every entry of a leader, and all servers learn this, unless another term begins.
#
# Ongaro and Ousterhout (2014), section 5.6: heartbeats must arrive well within an election timeout,
# or followers start elections. election_liveness.spec shows that a leader is elected. Entries of
# earlier terms are committed with the first one of its own (5.4.2).

spec RaftLiveness extends raft without proof

fair Server.send_entries
fair Server.on AppendEntries
fair Server.on AppendReply
fair Server.advance_commit

define leads(n in Server, t in Term) = n.mode == leader and n.term == t

liveness EntriesAreCommitted
    forall n in Server, t in Term, i in Index:
        leads(n, t) and n.has(i, t) leads to i <= n.commit or not leads(n, t)

liveness FollowersLearnCommits
    forall n, m in Server, t in Term, i in Index:
        leads(n, t) and i <= n.commit leads to i <= m.commit or not leads(n, t)

# No term has one leader after another. It replaces `OneLeaderEver`, which needs the proof's ghosts.
# It is not in raft.spec, because a property that reads `sent` slows the reduced search.
invariant TermKeepsItsLeader
    forall m in sent AppendEntries, n in Server:
        n.mode == leader and n.term == m.term => n == m.from

instance two_servers
    Server = 2
    Value = 1
    Term = 3
    Index = 2
    timeouts <= 2
    crashes <= 1
    allow unchecked errors
    check ElectionSafety, TermKeepsItsLeader, EntriesAreCommitted, FollowersLearnCommits
    expect states 21808

instance three_servers
    Server = 3
    Value = 1
    Term = 2
    Index = 2
    timeouts <= 1
    crashes <= 0
    allow unchecked errors
    check ElectionSafety, TermKeepsItsLeader, EntriesAreCommitted, FollowersLearnCommits
    expect states 141373
