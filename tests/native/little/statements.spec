spec Statements                     # reads after writes, branches, procedures, picks, lets

sort Node
order Term from zero

role Node
    durable term: Term = zero
    volatile votes: Set[Node] = {}
    volatile leader: Bool = false
    durable voted: Node? = none

    procedure enter(t in Term)
        require t > term
        term := t
        votes := {}
        leader := false

    procedure note(n in Node)
        if n in votes
            leader := size(votes) > 1
        else
            votes := votes union {n}
            if size(votes) > 1
                leader := true

    action begin(t in Term)
        enter(t)
        votes := {self}
        voted := self

    action hear(n in Node)
        require term > zero
        note(n)
        note(self)
        if leader and votes == {self, n}
            let before = term
            leader := before != term or voted == self
        elif not leader
            voted := n
        else
            skip

    action choose
        pick n in Node where n != self
        pick v in votes where v != n
        require term > zero
        if voted == n
            pick m in votes
            voted := m
        else
            voted := v
            votes := votes minus {v}

    timeout tick
        require leader
        enter(term.next)

invariant Fine
    forall n in Node: n.leader => size(n.votes) >= 1 or n.term == zero

reachable Led
    exists n in Node: n.leader and n.voted == n

step Terms
    forall n in Node: old(n.term) <= n.term

instance two
    Node = 2
    Term = 3
    crashes <= 1
    timeouts <= 1
    allow deadlock
