# The leader sends pings with its commit point, and its followers deliver up to it.
spec ZabPing extends zab

message Ping(epoch: Epoch, commit: Index) from Server to Server

role Server
    timeout ping
        require office == broadcasting
        send Ping(epoch, commit) to each s in followers

    on Ping(m)
        if phase == broadcast and m.from == leader and m.epoch == current and m.commit <= last
            delivered := max(delivered, m.commit)

after Server.on Ping(n, m)
    if n.delivered != old(n.delivered)
        deliveries[n] := [i in Index ->
            if zero < i <= n.delivered then n.history[i] else deliveries[n][i]]

instance two_servers
    Server = 2
    Value = 1
    Epoch = 3
    Index = 3
    timeouts <= 1
    crashes <= 1
    expect unreachable SuffixIsDropped
