# A computed value can be outside the range of its type. This false spec was once proved. Variant: map in a set.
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

state s: Set[Map[Node, 0..1]] = {}
action a(m in s union {[n in Node -> 2]})
    seen := exists n in Node: m[n] == 2

invariant NotSeen
    not seen

instance small
    Node = 2
    Place = 2

    allow deadlock
