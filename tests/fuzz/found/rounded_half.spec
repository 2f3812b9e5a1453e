# A division rounds down, also where a comparison is multiplied out.
spec Random
sort Node
state a: Set[Node] = any
invariant P
    size(a) >= size(Node) / 2 or size(a) >= 2 * size(Node) / 3
instance i
    Node = 1
