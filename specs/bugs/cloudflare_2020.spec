# Raft changes its leader forever if one link between three servers is down.
#
# Reported in https://blog.cloudflare.com/a-byzantine-failure-in-the-real-world/ and analysed in
# https://decentralizedthoughts.github.io/2020-12-12-raft-liveness-full-omission/. This is a model
# of the report, not of the code. The server that does not hear the leader wins an election through
# the third one, and then the old leader does the same. There is no log, and time is counted in
# rounds, so no timer fires too early. With `fixed`, an election needs a pre-vote, which a server
# refuses while it hears a leader.

spec BrokenLink

sort   Server
order  Term from zero
quorum Majority of Server

constant fixed: Bool
constant left: Server                   # the first leader
constant right: Server                  # it has no link to `left`, unless both are the same

enum Mode = follower, candidate, leader

message Heartbeat(term: Term) from Server to Server
message Outdated(term: Term) from Server to Server
message PreVote from Server to Server
message Willing from Server to Server
message RequestVote(term: Term) from Server to Server
message Vote(term: Term) from Server to Server

network synchronous

role Server
    fault stop

    durable term: Term = zero
    durable mode: Mode = if self == left then leader else follower
    durable support: Set[Server] = {}   # the votes, or for a follower the pre-votes
    durable silence: 0..3 = 0           # rounds without a leader
    durable tenure: 0..8 = 0            # rounds as the leader

    define patience = if self == right then 3 else 2    # equal timeouts could split the votes
    define peers = {n in Server | n != self and {n, self} != {left, right}}
    define supported = exists q in Majority: q subset support

    procedure follow(t in Term)
        term := t
        mode := follower
        support := {}
        silence := 0
        tenure := 0

    procedure campaign
        follow(term.next)
        mode := candidate
        support := {self}
        send RequestVote(term) to each n in peers

    action tick
        if mode == leader
            tenure := min(tenure + 1, 8)
            send Heartbeat(term) to each n in peers
        elif silence < patience
            silence := silence + 1
        elif fixed
            mode := follower
            support := {self}
            send PreVote to each n in peers
        else
            campaign()

    on Heartbeat(m)
        if m.term >= term
            follow(m.term)
        else
            send Outdated(term) to m.from

    on Outdated(m)
        if m.term > term
            follow(m.term)

    on PreVote(m)
        if mode != leader and silence >= 2
            send Willing to m.from

    on Willing(m)
        if mode == follower and self in support
            support := support union {m.from}
            if supported
                campaign()

    # A server votes for the first candidate of a term that is new to it.
    on RequestVote(m)
        if m.term > term
            follow(m.term)
            send Vote(term) to m.from

    on Vote(m)
        if mode == candidate and m.term == term
            support := support union {m.from}
            if supported
                mode := leader

invariant OneLeaderInATerm
    forall m, n in Server: m.mode == leader and n.mode == leader and m.term == n.term => m == n

# Some leader stays in office for several election timeouts.
liveness LeaderLasts
    always eventually exists n in Server: n.tenure == 8 and not n.stopped

reachable LeaderChanges
    exists n in Server: n != left and n.mode == leader

instance bug
    Server = 3
    Term = 3
    left = s0
    right = s2
    fixed = false
    crashes <= 0
    expect violated LeaderLasts
    expect states 211

# Without a broken link, the same design keeps its leader.
instance all_links
    Server = 3
    Term = 3
    left = s0
    right = s0
    fixed = false
    crashes <= 0
    check LeaderLasts
    expect states 92

# The leader is replaced only if it stops.
instance repaired
    Server = 3
    Term = 3
    left = s0
    right = s2
    fixed = true
    crashes <= 1
    expect states 1284

# Both designs are safe, also if a majority stops.
instance safety
    Server = 3
    Term = 3
    left = s0
    right = s2
    crashes <= 2
    check OneLeaderInATerm, LeaderChanges
    expect states 17021
