# A variable has the name that a solver's text could give to a bound variable.
spec Random

state x0: 0..2 = 0
state noted: Set[0..2] = {}

action count
    require x0 < 2
    x0 := x0 + 1

action note
    noted := noted union {x0}

invariant OnlyZero
    forall k in noted: k == 0

instance i
    allow deadlock
