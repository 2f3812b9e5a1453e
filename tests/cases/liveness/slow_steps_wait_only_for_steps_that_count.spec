# A slow step does not wait for a step that is unfair, changes nothing, or needs a node after the last one.
#
# command: check --keep-going
# status Rings: holds
# status RingsIfLit: violated
spec Idle

order Node

state lit: Bool = false
state rung: Bool = false
state holder: Node = min n in Node

role Node
    action pass_nothing
        fair
        skip

action pass
    fair
    holder := holder.next

action blink
    fair where rung
    lit := not lit

action keep(b in Bool)
    fair
    if b == lit
        lit := b

timeout ring
    fair
    rung := true

liveness Rings
    assuming slow timeouts
    eventually rung

liveness RingsIfLit
    assuming slow ring requiring lit
    eventually rung

instance two
    Node = 2
