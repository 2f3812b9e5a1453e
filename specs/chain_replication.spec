# Chain replication: the servers form a chain. Updates enter at the head, and each server forwards
# them to the next. The tail replies to updates and answers queries. A failed server is removed from
# the chain, and its neighbours are connected.
#
# After van Renesse and Schneider, "Chain Replication for Supporting High Throughput and
# Availability" (OSDI 2004). As in the paper, servers are fail-stop: a failed server stops for good,
# and the others eventually learn of the failure. The paper has a master that informs them; here the
# message Down does this.
#
# The extension of section 3.3 is left out: no server joins at the tail.

spec ChainReplication

order Server                            # the order in the chain; the first is the head
order Index from zero                   # updates have the indices after zero
sort  Update

message Down from Server                # "this server has failed"
message Forward(index: Index, update: Update) from Server to Server
message Reply(index: Index, update: Update)     # to the client that requested the update
message Answer(index: Index)            # to a query: reflects the updates up to index

network lossy, duplicating, reordering

# --- the protocol ---------------------------------------------------------------------------------

role Server
    durable failed: Bool = false
    durable down: Set[Server] = {}                              # the failed servers it knows of
    durable history: Map[Index, Update?] = [i in Index -> none]     # Hist in the paper
    durable last: Index = zero

    # A server may not know of all failures yet, but it never suspects a live server. So a server
    # that considers itself the head or the tail is right, though it may find out late.
    define is_head = forall s in Server: s < self => s in down
    define is_tail = forall s in Server: self < s => s in down

    action fail
        require not failed
        failed := true
        send Down

    on Down(m)
        require not failed
        down := down union {m.from}

    # A client's update, at the head.
    action update(u in Update)
        require not failed and is_head
        last := last.next
        history[last] := u

    # Forward any update to the next server. The paper keeps a list Sent of updates that the tail
    # has not acknowledged, and resends them when the next server has failed. Here a server may
    # resend any update at any time, and needs no list.
    action forward(s in Server, i in Index)
        require not failed and zero < i <= last
        require self < s and forall r in Server: self < r < s => r in down
        send Forward(i, the history[i]) to s

    # Accept updates in the order of their indices, as from a FIFO link. The sender does not matter,
    # even if it has failed since: what it sent is in the history of every live server before this
    # one.
    on Forward(m)
        require not failed and m.index == last.next
        last := m.index
        history[last] := m.update

    action reply(i in Index)
        require not failed and is_tail and zero < i <= last
        send Reply(i, the history[i])

    action answer
        require not failed and is_tail
        send Answer(last)

# --- properties -----------------------------------------------------------------------------------

# The paper's Update Propagation Invariant. Updates flow from head to tail, so no server is ahead of
# a live server before it in the chain, and the two agree on every index that the later one has.
invariant UpdatePropagation
    forall r, s in Server: r < s and not r.failed => s.last <= r.last
    forall r, s in Server, i in Index:
        r < s and not r.failed and i <= s.last => r.history[i] == s.history[i]

# An update with a reply is not lost: as long as any server is alive, all live servers have it.
invariant RepliesAreKept
    forall i in Index, u in Update, s in Server: sent Reply(i, u) and not s.failed =>
        i <= s.last and s.history[i] == u

invariant RepliesAgree
    forall i in Index, u, v in Update: sent Reply(i, u) and sent Reply(i, v) => u == v

# The answer to a query reflects all updates that earlier replies and answers reflected.
step AnswersAreFresh
    forall i, j in Index: sent Answer(i) and not old(sent Answer(i)) and
        (old(sent Answer(j)) or old(sent Reply(j, _))) => j <= i

step HistoryGrows
    forall s in Server: old(s.last) <= s.last
    forall s in Server, i in Index: i <= old(s.last) => s.history[i] == old(s.history[i])

reachable ReplyOfAWholeChain
    exists i in Index: sent Reply(i, _) and forall s in Server: not s.failed

# The head fails after the next server has received its update, and that server becomes the head.
reachable UpdateSurvivesItsHead
    exists s, r in Server, u in Update, i in Index:
        r < s and r.failed and s.is_head and not s.failed and s.history[i] == u and sent Reply(i, u)

# The head fails before any other server has its update, and another update takes its index.
reachable UpdateIsLost
    exists r, s in Server, i in Index:
        r.failed and not s.failed and r.history[i] != none and sent Reply(i, _) and
        s.history[i] != r.history[i]

reachable ChainSkipsFailedServer
    exists q, r, s in Server: q < r < s and r.failed and not q.failed and s.last != zero
        and sent Forward(_, _) from q to s

# --- proof ----------------------------------------------------------------------------------------

lemma DownMeansFailed
    forall s in Server: sent Down() from s => s.failed
    forall r, s in Server: s in r.down => s.failed

lemma HistoryEnds
    forall s in Server, i in Index: s.history[i] != none <=> zero < i <= s.last

# All live servers before the receiver of a forwarded update have that update.
lemma ForwardIsBehind
    forall m in sent Forward, s in Server: s < m.to and not s.failed =>
        m.index <= s.last and s.history[m.index] == m.update
    forall m in sent Forward: m.index != zero

lemma AnswersAreKept
    forall i in Index, s in Server: sent Answer(i) and not s.failed => i <= s.last

# --- instances ------------------------------------------------------------------------------------

instance three
    Server = 3
    Index = 3
    Update = 2
    allow deadlock
    expect states 501300
