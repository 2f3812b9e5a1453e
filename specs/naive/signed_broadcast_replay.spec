# Signed echo broadcast in which a signature covers the value, but not its slot. A faulty node takes
# the certificate of one slot, and presents it for another. The repair is `signed_broadcast`.

spec SignedBroadcastReplay extends ../signed_broadcast without proof

replace define certified(s in Slot, v in Value) = enough({n in Node | sent Echo(_, v) from n})

# Expected violation: a node delivers a value in a slot for which the correct source proposed none.
instance two_slots
    Node = 4
    Slot = 2
    Value = 1
    source = n0
    faulty = {n1}
    allow deadlock
    check Integrity
    expect violated Integrity after 6 steps
