# A duplicate need not arrive where its handler is fair. Variant: sent once.
#
# command: check

spec Alarm
sort S
message Ring from S
network fair lossy, duplicating, reordering
constant source: S
role S
    durable ringing: Bool = false
    durable deaf: Bool = false
    on Ring(m)
        fair where ringing
        deaf := deaf or ringing
        if m.from != self and not ringing and not deaf
            ringing := true
    action silence
        fair
        ringing := false
initially
    send Ring from source
liveness Quiet
    forall s in S: eventually always not s.ringing
instance i
    S = 2
    source = s0
    expect violated Quiet
