# A spec with an undefined operation is not proved. Variant: previous in an assumption.
#
# command: check
# error: Q0605
# command: prove --solver-limit 0.5
# assurance: not proved
# status NotZero: not holds
# fails: HasPrevious is defined

spec Unsound
sort Node
order Place from zero

constant c: Place
assume HasPrevious
    c.prev < c
invariant NotZero
    c != zero

instance small
    Node = 2
    Place = 2

    allow deadlock
