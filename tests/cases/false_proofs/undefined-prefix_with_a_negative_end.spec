# A spec with an undefined operation is not proved. Variant: prefix with a negative end.
# The end of a prefix must not be negative.
#
# command: check
# assurance: violated
# status Fine: unknown
# status Undefined: violated
# steps Undefined: 0
# command: prove --solver-limit 0.5
# assurance: not proved
# status Fine: holds
# fails: cut: `log := log[..i - 1]` is defined

spec Unsound
sort Node
order Place from zero

state log: Seq[0..1, Node] = []
action cut(i in 0..1)
    log := log[..i - 1]
invariant Fine
    true

instance small
    Node = 2
    Place = 2

    allow deadlock
