# A constraint with old is false past the end. Variant: taken.
#
# command: check
# states: 2
# status T: holds

spec T
order E from zero
state e: E = zero
state b: Bool = false
action bump
    e := e.next
action flip
    b := not b
invariant T
    e >= zero
instance i
    E = 3
    constraint (taken bump) and e.next > e
