# A spec with an undefined operation is not proved. Variant: previous in a lemma.
# If orders are integers, `x.prev < x` is true for zero; if they are not, it implies that x is not zero.
#
# command: check
# assurance: violated
# status HasPrevious: unknown
# status Undefined: violated
# steps Undefined: 0
# command: prove --solver-limit 0.5
# assurance: not proved
# status HasPrevious: not holds
# fails: HasPrevious initially

spec Unsound
sort Node
order Place from zero

state x: Place = zero
lemma HasPrevious
    x.prev < x

instance small
    Node = 2
    Place = 2

    allow deadlock
