# An election with numbered entries in a coordination store. The lowest entry leads; each other watches the one before it.
# After the last crash, the entries of dead sessions expire and each node registers once more at most. The node with
# the lowest entry then watches nothing or a deleted entry, so it lists the entries again, leads, and stays the leader.
spec ElectionWatchPredecessor

sort Node
order Entry from zero

state counter: Entry = zero
state entries: Set[Entry] = {}

role Node
    fault crash
    volatile mine: Entry? = none
    volatile watched: Entry? = none
    volatile leading: Bool = false

action register(n in Node)
    fair
    require n.mine == none
    counter := counter.next
    entries := entries union {counter}
    n.mine := counter

action list_entries(n in Node)
    fair
    require n.mine != none and n.watched == none and not n.leading
    let lower = {e in entries | e < the n.mine}
    if lower == {}
        n.leading := true
    else
        n.watched := max e in lower

action notify(n in Node)
    fair
    require n.watched != none and the n.watched not in entries
    n.watched := none

timeout expire(e in Entry)
    fair
    require e in entries and (forall n in Node: n.mine != e)
    entries := entries minus {e}

invariant OneLeader
    forall a, b in Node: a.leading and b.leading => a == b

reachable SuccessorLeads
    exists n in Node: n.leading and n.mine > zero.next

liveness LeaderSettles
    assuming no Node.crash
    eventually always (exists n in Node: n.leading)

instance small
    Node = 3
    Entry = 6
    crashes <= 2
    allow deadlock
