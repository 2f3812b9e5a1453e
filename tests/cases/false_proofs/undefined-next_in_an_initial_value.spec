# A spec with an undefined operation is not proved. Variant: next in an initial value.
#
# command: check
# error: Q0607
# command: prove --solver-limit 0.5
# assurance: not proved
# status Fine: not holds
# fails: next initially defined

spec Unsound
sort Node
order Place from zero

state next: Map[Place, Place] = [x in Place -> x.next]
invariant Fine
    true

instance small
    Node = 2
    Place = 2

    allow deadlock
