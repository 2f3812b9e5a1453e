# A computed value can be outside the range of its type. This false spec was once proved. Variant: parameter of a
# definition.
# The type of a parameter of a definition or procedure does not limit its value.
#
# command: check
# assurance: violated
# status NotSeen: violated
# steps NotSeen: 1
# command: prove --solver-limit 0.5
# assurance: not proved
# status NotSeen: not holds
# fails: NotSeen by a

spec Unsound
sort Node
order Place from zero
state seen: Bool = false

define is_big(x in 0..1) = x > 1
action a
    seen := is_big(2)

invariant NotSeen
    not seen

instance small
    Node = 2
    Place = 2

    allow deadlock
