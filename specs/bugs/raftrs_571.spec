# A raft-rs leader never brings a follower up to date that has left and joined again in its term.
#
# Reported in https://github.com/tikv/raft-rs/issues/571. This is a model of the report, not of the
# code. It has the replication of one leader's log, without terms. The follower comes back empty,
# and a late reply to an earlier request raises its match index. The leader never goes below that
# index, so it repeats a request that is always refused. With `fixed`, requests and replies have the
# number of a session, and replies from an earlier one are dropped.

spec StaleReply

sort  Leader
sort  Follower
order Index from zero

constant fixed: Bool

# A request has the entry after `prev`, or none if `prev` is `last`.
message Append(session: 0..1, prev: Index, last: Index) from Leader to Follower
message Reply(session: 0..1, success: Bool, last: Index) from Follower to Leader

# If a fair handler received the first request again, that would hide the bug.
network fair lossy, duplicating, reordering

role Leader
    durable last: Index = zero
    durable session: Map[Follower, 0..1] = [f in Follower -> 0]
    durable before: Map[Follower, Index] = [f in Follower -> zero]      # the next index - 1
    durable matched: Map[Follower, Index] = [f in Follower -> zero]

    action append
        last := last.next

    action replicate(f in Follower)
        fair
        let prev = before[f]
        send Append(session[f], prev, if prev < last then prev.next else prev) to f

    on Reply(m)
        require not fixed or m.session == session[m.from]
        if m.success
            matched[m.from] := max(matched[m.from], m.last)
            before[m.from] := max(before[m.from], m.last)
        else
            before[m.from] := max(matched[m.from], min(before[m.from], m.last))

role Follower
    durable last: Index = zero

    on Append(m)
        if m.prev <= last
            last := max(last, m.last)
            send Reply(m.session, true, m.last) to m.from
        else
            send Reply(m.session, false, last) to m.from

# Two changes of membership: the follower is removed, and added again with an empty log.
action rejoin(l in Leader, f in Follower)
    require l.session[f] == 0
    f.last := zero
    l.session[f] := 1
    l.matched[f] := zero
    l.before[f] := l.last

liveness FollowerCatchesUp
    forall l in Leader, f in Follower, i in Index: f.last < i <= l.last leads to i <= f.last

reachable CatchesUpAfterRejoining
    exists l in Leader, f in Follower: l.session[f] == 1 and f.last != zero

instance bug
    Leader = 1
    Follower = 1
    Index = 2
    fixed = false
    allow deadlock
    expect violated FollowerCatchesUp
    expect states 390

instance repaired
    Leader = 1
    Follower = 1
    Index = 2
    fixed = true
    allow deadlock
    expect states 267
