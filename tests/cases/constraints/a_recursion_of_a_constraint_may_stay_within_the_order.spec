# A recursion of a constraint may stay within the order.
#
# command: check --keep-going
# states: 2

spec Climb
order Term from zero
state t: Term = zero
state known: Bool? = none
define later(x in Term, k in 0..2): Term = if k == 0 then x else later(x.next, k - 1)
    decreases k
action up
    require t == zero
    t := t.next
instance i
    Term = 3
    allow deadlock
    constraint later(t, 1) != zero
