# A spec with an undefined operation is not proved. Variant: next in an assumption.
#
# command: check
# error: Q0607
# command: prove --solver-limit 0.5
# assurance: not proved
# status Fine: not holds
# fails: HasNext is defined

spec Unsound
sort Node
order Place from zero

assume HasNext
    forall x in Place: x < x.next
invariant Fine
    true

instance small
    Node = 2
    Place = 2

    allow deadlock
