# Servers remember the last leader from which they have taken a history.
spec ZabLastLeader extends zab

role Server
    durable last_leader: Server? = none

    extend on NewLeader(m)
        if phase == synchronisation and m.from == leader and m.epoch == current
            last_leader := m.from

invariant SameLastLeader
    forall m, n in Server: m.current == n.current => m.last_leader == n.last_leader

instance two_servers
    Server = 2
    Value = 1
    Epoch = 3
    Index = 3
    timeouts <= 1
    crashes <= 1
    expect unreachable SuffixIsDropped
