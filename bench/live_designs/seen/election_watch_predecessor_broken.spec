# Mistake: a node lists the entries and sets its watch in two calls, and ignores the error if the entry is gone by then.
# A leader crashes, its successor lists the entries, and the dead entry expires before the watch is set.
# No notification ever comes, and all other nodes wait behind the successor (stuck).
spec ElectionWatchPredecessorBroken extends election_watch_predecessor

role Node
    volatile called: Bool = false
    volatile armed: Bool = false

action set_watch(n in Node)
    fair
    require n.watched != none and not n.called
    n.called := true
    n.armed := the n.watched in entries

replace action notify(n in Node)
    fair
    require n.armed and the n.watched not in entries
    n.watched := none
    n.called := false
    n.armed := false

instance small
    Node = 3
    Entry = 6
    crashes <= 2
    allow deadlock
