# An initial condition may have any bound. Variant: a size.
#
# command: prove
# assurance: proved
# status P: holds

spec Sets
sort Node
order Round from zero
enum Colour = red, green, blue
constant f: Int
constant faulty: Set[Node]
state a: Set[Node] = any
state b: Set[Node] = any
state c: Set[Node] = any
state rounds: Set[Round] = any
state colours: Set[Colour] = any
define most(group in Set[Node], of in Set[Node]) = 2 * size(group intersect of) > size(of)
define strong(group in Set[Node]) = size(group) >= size(Node) - f
assume true
invariant P
    forall x, y in Node: strong(a) => strong(a union b)
record Pair(x: Node, y: Node)
constant pairs: Set[Pair]
constant by_truth: Map[Bool, 0..3]
initially size(a) >= size(pairs)
