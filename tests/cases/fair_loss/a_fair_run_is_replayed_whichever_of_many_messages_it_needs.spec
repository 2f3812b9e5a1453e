# A fair run is replayed, whichever of many messages it needs.
#
# command: check
# status Good: violated

spec Twins
message M(v: 0..3, w: 0..4) to S
network fair lossy, duplicating, reordering
state asked: Bool = false
single role S
    durable bad: Bool = false
    on M(m)
        if m.v == 3 and m.w == 4
            bad := true
action ask(v in 0..3, w in 0..4)
    require not asked
    asked := true
    send M(v, w) to S
liveness Good
    eventually always not S.bad
instance one
    allow deadlock
