# A computed value can be outside the range of its type. This false spec was once proved. Variant: field of a parameter.
# A record contains an integer outside the range of its field.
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

record R(x: 0..1)
action a(r in {R(2)})
    seen := r.x == 2

invariant NotSeen
    not seen

instance small
    Node = 2
    Place = 2

    allow deadlock
