# Assumptions may need more than four elements.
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
assume size(Node) > 5 * f and f >= 1
invariant P
    forall x, y in Node: strong(a) and strong(b) => a intersect b != {}
