# A spec with an undefined operation is not proved. Variant: append in an invariant.
#
# command: check
# assurance: violated
# status HasRoom: unknown
# status Undefined: violated
# steps Undefined: 0
# command: prove --solver-limit 0.5
# assurance: not proved
# status HasRoom: not holds
# fails: HasRoom initially

spec Unsound
sort Node
order Place from zero

state log: Seq[Place, Node] = any
invariant HasRoom
    forall n in Node: length(log) < length(append(log, n))

instance small
    Node = 2
    Place = 2

    allow deadlock
