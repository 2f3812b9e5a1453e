# More keys than nodes are no contradiction.
#
# command: prove
# assurance: proved
# status I: holds

spec Singletons
sort Node
state m: Map[Set[Node], 0..2] = []
action add(n in Node)
    m[{n}] := 1
invariant I
    forall x in Node: m[{x}] >= m[{}] and m[{}] == 0
