# The controllers of a hub's sorter elect the one that steers the chutes, by a majority of votes in numbered terms.
# A controller that hears no leader starts a higher term, in which everyone can vote afresh.
# Once restarts end and timeouts are longer than an election, one candidate runs alone, wins and stays.
spec ElectionSorterController

sort Controller
order Term from zero
quorum Majority of Controller
enum Mode = standby, candidate, steering

message AskVote(term: Term) from Controller to Controller
message Vote(term: Term) from Controller to Controller

network lossy, duplicating, reordering
fair handlers

role Controller
    durable term: Term = zero
    durable voted_for: Controller? = none
    volatile mode: Mode = standby
    volatile votes: Set[Controller] = {}

    timeout campaign
        fair
        require mode != steering
        term := term.next
        mode := candidate
        voted_for := self
        votes := {self}
        send AskVote(term) to each c in Controller where c != self

    on AskVote(m)
        if m.term > term
            term := m.term
            mode := standby
            votes := {}
            voted_for := none
        if m.term == term and (voted_for == none or voted_for == m.from)
            voted_for := m.from
            send Vote(term) to m.from

    on Vote(m)
        if mode == candidate and m.term == term
            votes := votes union {m.from}
            if exists q in Majority: q subset votes
                mode := steering
                votes := {}

define steered = exists c in Controller: c.mode == steering

invariant OneLeaderPerTerm
    forall a, b in Controller: a.mode == steering and b.mode == steering and a.term == b.term => a == b

reachable Elected
    steered

liveness SorterGetsALeader
    assuming no Controller.crash
    assuming slow timeouts requiring not steered    # heartbeats keep the others quiet
    eventually always steered

instance small
    Controller = 3
    Term = 3
