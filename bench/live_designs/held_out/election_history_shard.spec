# The three replicas of a shard of chat history elect a primary by majority, and none votes for a replica
# with less history than its own. Their election timeouts differ, and a timer restarts only when a replica
# campaigns or gives its vote, so a replica that can win gets its turn once messages are faster than the
# clock.
spec ElectionHistoryShard

sort Replica
order Term from zero

constant history: Map[Replica, 0..1]
constant patience: Map[Replica, 1..3]
assume forall a, b in Replica: patience[a] == patience[b] => a == b

message Ask(term: Term, history: 0..1) from Replica to Replica
message Vote(term: Term) from Replica to Replica
message Elected(term: Term) from Replica to Replica

network reordering

role Replica
    durable term: Term = zero
    durable voted: Replica? = none
    durable primary: Replica? = none
    durable timer: 0..3 = patience[self]

    procedure adopt(t in Term)
        if t > term
            term := t
            voted := none
            primary := none

    timeout campaign
        fair
        require primary == none and timer == 0
        term := term.next
        voted := self
        timer := patience[self]
        send Ask(term, history[self]) to each r in Replica where r != self

    on Ask(m)
        adopt(m.term)
        if m.term == term and voted == none and m.history >= history[self]
            voted := m.from
            timer := patience[self]
            send Vote(term) to m.from

    on Vote(m)                          # with its own vote, this is two of three
        if m.term == term and primary == none
            primary := self
            send Elected(term) to each r in Replica where r != self

    on Elected(m)
        adopt(m.term)
        if m.term == term
            primary := m.from

action tick
    fair
    forall r in Replica: r.timer := max(r.timer - 1, 0)

fair handlers

invariant OnePrimaryPerTerm
    forall a, b in Replica: a.primary == a and b.primary == b and a.term == b.term => a == b

reachable Agreed
    exists p in Replica: forall r in Replica: r.primary == p

liveness PrimaryIsElected
    assuming slow tick
    eventually always exists p in Replica: forall r in Replica: r.primary == p

instance small
    Replica = 3
    Term = 3
    history = [r0 -> 0, r1 -> 1, r2 -> 1]
    patience = [r0 -> 1, r1 -> 2, r2 -> 3]
    messages <= 3
