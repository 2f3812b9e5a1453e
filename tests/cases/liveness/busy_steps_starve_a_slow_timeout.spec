# A timeout that always waits is not enabled, so the run is fair. A proof that ignored the line would be wrong.
#
# command: check --keep-going
# status Rings: violated
# says Rings: `ring` is slow
# status RingsAnyway: holds
# status RingsBetweenSlowSteps: holds
# command: prove
# status Rings: not holds
spec Starved

state lit: Bool = false
state rung: Bool = false

action blink
    fair
    lit := not lit

timeout ring
    strongly fair
    rung := true

liveness Rings
    assuming slow timeouts
    eventually rung

proof Rings
    decreases {b in Bool | not rung}

liveness RingsAnyway
    eventually rung

liveness RingsBetweenSlowSteps
    assuming slow timeouts
    assuming slow blink
    eventually taken ring

instance only
