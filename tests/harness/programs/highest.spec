# Each node counts up on request, and adopts a higher count of a peer.

spec Highest

sort Node

message Tell(count: 0..999) from Node to Node

network lossy, duplicating, reordering

role Node
    durable count: 0..999 = 0

    action bump
        count := count + 1

    action reset
        require count > 900
        count := 0

    timeout tell(n in Node)
        require n != self
        send Tell(count) to n

    on Tell(m)
        if m.count > 900
            count := 900
        elif m.count > count
            count := m.count
