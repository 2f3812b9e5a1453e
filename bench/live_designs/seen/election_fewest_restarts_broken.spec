# Mistake: a heartbeat only adds unknown peers and never updates a count. After
# a quick restart the old leader defers to another node, while the others still
# follow it, so nobody leads. Violates AgreeOnLiveLeader.
spec ElectionFewestRestartsBroken extends election_fewest_restarts

role Node
    replace on Heartbeat(m)
        if peers[m.from] == none
            peers[m.from] := m.boot

instance small
    Node = 3
    Boot = 2
    messages <= 2
    crashes <= 1
