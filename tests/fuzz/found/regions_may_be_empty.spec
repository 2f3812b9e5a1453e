# Two halves need not meet. They would if each region of a Venn diagram had an element.
spec Random
sort Node
state a: Set[Node] = any
state b: Set[Node] = any
invariant P
    2 * size(a) >= size(Node) and 2 * size(b) >= size(Node) => a intersect b != {}
instance i
    Node = 1
