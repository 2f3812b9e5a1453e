# Initial states outside of a constraint are left out. Variant: some are left.
#
# command: check
# states: 8
# status Deadlock: holds

spec T

state count: -1..3 = any
state turn: Bool = false
action work
    fair
    count := count + 1
    turn := not turn
action reset
    require count == 1
    count := -1
invariant Small
    count <= 2
liveness Alternates
    always eventually turn
instance i
    constraint count <= 2
    check Deadlock
