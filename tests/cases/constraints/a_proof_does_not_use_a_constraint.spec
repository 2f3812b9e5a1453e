# A proof does not use a constraint.
#
# command: prove
# status Small: not holds
# status Alternates: not holds

spec T
state count: -1..3 = 0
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
