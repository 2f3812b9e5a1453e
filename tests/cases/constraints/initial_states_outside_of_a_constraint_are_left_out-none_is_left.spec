# Initial states outside of a constraint are left out. Variant: none is left.
#
# command: check
# error: Q0512

spec T

state count: -1..3 = 3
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
