# Spec without obligations raises an error. Variant: only an unsupported property.
#
# command: prove
# error: Q0902

spec S
sort N
state x: Set[N] = {}
action a(n in N)
    x := x union {n}
invariant A
    (sum g in {x}: size(g)) <= size(N)
