# The ranking is finite only if `Time` ends. No step sets `done`.
spec Random

sort Node
order Time from zero
state clock: Time = zero
state done: Bool = false

action wait
    fair
    clock := clock.next

liveness Finishes
    eventually done

proof Finishes
    decreases {t in Time | clock < t <= (max u in Time)}

instance i
    Node = 1
    Time = 3
    allow deadlock
