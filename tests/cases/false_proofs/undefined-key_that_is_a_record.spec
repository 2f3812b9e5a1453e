# A spec with an undefined operation is not proved. Variant: key that is a record.
# Keys that are records must be within the ranges of their fields.
#
# command: check
# assurance: violated
# status Fine: unknown
# status Undefined: violated
# steps Undefined: 0
# command: prove --solver-limit 0.5
# assurance: not proved
# status Fine: holds
# fails: a: `m[R(2)] := false` is defined

spec Unsound
sort Node
order Place from zero

record R(x: 0..1)
state m: Map[R, Bool] = [r in R -> true]
action a
    m[R(2)] := false
invariant Fine
    true

instance small
    Node = 2
    Place = 2

    allow deadlock
