# Raft as the library PySyncObj implements it, with and without a deviation that loses entries.
#
# After `syncobj.py` of PySyncObj 0.3.17. Some differences from the paper are harmless: a leader
# sends entries without waiting for replies and can step down in its own term, most refusals are
# silent, and the commit index is saved from time to time. With `always_truncates`, a follower also
# deletes entries that do not conflict, as that version does (docs/case-studies/pysyncobj.md).
#
# Snapshots, membership changes and entries that need several messages are left out. A reply has a
# term here, as in the paper. The replies of the library have none; the case study shows the effect.

spec RaftPySyncObj extends ../raft without proof

constant always_truncates: Bool

role Server
    durable saved_commit: Index = zero

    # The library does this once a second, and with each change of the term or the vote.
    timeout save_commit
        saved_commit := commit

    replace procedure observe(t in Term)
        if t > term
            term := t
            voted_for := none
            saved_commit := commit
            follow()

    replace timeout start_election
        require mode != leader
        observe(term.next)
        mode := candidate
        voted_for := self
        votes := {self}
        send RequestVote(term, last, term_at(last))

    # The first step after a restart.
    action load_commit
        commit := max(commit, saved_commit)

    # No majority has replied within `leaderFallbackTimeout`.
    timeout step_down
        follow()

    # A server does not repeat its vote, because the candidate counts messages and not voters.
    replace on RequestVote(m)
        observe(m.term)
        let up_to_date = m.last_term > term_at(last) or
            m.last_term == term_at(last) and m.last_index >= last
        if m.term == term and voted_for == none and up_to_date
            voted_for := m.from
            saved_commit := commit
            send Vote(term, true) to m.from

    # The next index increases when entries are sent, and a reply can decrease it again.
    replace action send_entries(s in Server, from_index in Index, to_index in Index)
        require mode == leader and s != self and from_index <= to_index <= last
        let entries = [i in Index -> if from_index < i <= to_index then log[i] else none]
        send AppendEntries(term, from_index, term_at(from_index), entries, to_index, commit) to s

    replace on AppendEntries(m)
        if m.term >= term
            observe(m.term)
            follow()
            if not agrees(m.prev_index, m.prev_term)
                send AppendReply(term, false, zero) to m.from
            else
                let news = exists i in Index:
                    m.prev_index < i <= m.last_index and term_at(i) != m.entries[i].term
                if news or always_truncates
                    log := [i in Index -> if i <= m.prev_index then log[i] else m.entries[i]]
                    last := m.last_index
                commit := max(min(commit, last), min(m.leader_commit, m.last_index))
                send AppendReply(term, true, m.last_index) to m.from

# --- instances ------------------------------------------------------------------------------------

# No term has one leader after another. It replaces `OneLeaderEver`, which needs the proof's ghosts.
# It is not in raft.spec, because a property that reads `sent` slows the reduced search.
invariant TermKeepsItsLeader
    forall m in sent AppendEntries, n in Server:
        n.mode == leader and n.term == m.term => n == m.from

instance corrected
    always_truncates = false
    Server = 3
    Value = 1
    Term = 3
    Index = 2
    timeouts <= 2
    crashes <= 1
    messages <= 7
    expect states 241908

# A leader is elected without an entry that was committed before. No server has to crash.
instance released
    always_truncates = true
    Server = 3
    Value = 1
    Term = 3
    Index = 2
    timeouts <= 2
    crashes <= 0
    messages <= 8
    check LeaderCompleteness
    expect violated LeaderCompleteness after 15 steps
