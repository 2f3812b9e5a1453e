# A computed value can be outside the range of its type. This false spec was once proved. Variant: option.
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

action a(k in {2})
    let o = if seen then none else k
    seen := o == 2

invariant NotSeen
    not seen

instance small
    Node = 2
    Place = 2

    allow deadlock
