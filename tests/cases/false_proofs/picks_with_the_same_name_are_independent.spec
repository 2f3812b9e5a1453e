# Picks with the same name are independent.
# A procedure and its caller both pick a `value`, and the two values can differ.
#
# command: check
# assurance: violated
# status OnlyFirst: violated
# steps OnlyFirst: 1
# command: prove --solver-limit 0.5
# assurance: not proved
# status OnlyFirst: not holds
# fails: OnlyFirst by a

spec Unsound
sort Node
order Place from zero

constant first: Node
state x: Node? = none
procedure check_first
    pick value in Node
    require value == first
action a
    check_first()
    pick value in Node
    x := value
invariant OnlyFirst
    x == none or x == first

instance small
    Node = 2
    Place = 2

    allow deadlock
