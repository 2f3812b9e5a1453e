# Mistake: a node does not clear its vote when it moves to a higher term.
# Once every node has voted for itself, the terms rise forever and nobody wins.
spec ElectionMajorityVoteBroken

sort Node
order Term from zero
quorum Majority of Node
enum Mode = follower, candidate, leader

message RequestVote(term: Term) from Node to Node
message Vote(term: Term) from Node to Node

network lossy, duplicating, reordering
fair handlers

role Node
    fault crash
    durable term: Term = zero
    durable voted_for: Node? = none
    volatile mode: Mode = follower
    volatile votes: Set[Node] = {}

    timeout campaign
        fair
        require mode != leader
        term := term.next
        mode := candidate
        voted_for := self
        votes := {self}
        send RequestVote(term) to each n in Node where n != self

    on RequestVote(m)
        if m.term > term
            term := m.term
            mode := follower
            votes := {}
        if m.term == term and (voted_for == none or voted_for == m.from)
            voted_for := m.from
            send Vote(term) to m.from

    on Vote(m)
        if mode == candidate and m.term == term
            votes := votes union {m.from}
            if exists q in Majority: q subset votes
                mode := leader
                votes := {}

define has_leader = exists n in Node: n.mode == leader and (forall other in Node: other.term <= n.term)

invariant OneLeaderPerTerm
    forall a, b in Node: a.mode == leader and b.mode == leader and a.term == b.term => a == b

liveness LeaderEmerges
    assuming no Node.crash
    # The heartbeats of a current leader keep the election timers from firing.
    assuming slow timeouts requiring not has_leader
    eventually always has_leader

reachable Elected
    has_leader

instance small
    Node = 3
    Term = 3
