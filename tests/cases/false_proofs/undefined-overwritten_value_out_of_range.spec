# A spec with an undefined operation is not proved. Variant: overwritten value out of range.
#
# command: check
# assurance: violated
# status Fine: unknown
# status Range: violated
# steps Range: 0
# command: prove --solver-limit 0.5
# assurance: not proved
# status Fine: holds
# fails: a: `x := 2` is in range

spec Unsound
sort Node
order Place from zero

state x: 0..1 = 0
action a
    x := 2
    x := 1
invariant Fine
    true

instance small
    Node = 2
    Place = 2

    allow deadlock
