# The order of `choose` for each type.
spec Choices

sort Node
order Index from zero
quorum Majority of Node
enum Colour = red, green, blue
enum Request = write(key: 0..2, urgent: Bool), read(key: 0..2)
record Pair(node: Node, count: 0..3)
record Wide(first: 0..2000000000, second: 0..2000000000, third: 0..2000000000)

state busy: Set[Node] = {}

define low = choose n in Node
define middle = choose n in Node where n != low
define high = choose n in Node minus {low, middle}
define sparse(key in Set[Bool], value in Int) = [k in Set[Bool] -> if k == key then value else 0]
define coloured(key in Set[Bool]) = [k in Set[Bool] -> if k == key then blue else red]

action assign
    require busy != Node
    busy := busy union {choose n in Node where n not in busy}

invariant InOrder
    busy in {{low}, {low, middle}, Node, {}}

invariant Scalars
    not choose b in Bool
    (choose c in {blue, green}) == green
    (choose i in {3, -2, size(busy)}) == -2
    (choose i in Index) == zero
    (choose n in {high, none}) == none
    (choose n in Node? where n != none) == low
    (choose q in Majority where high in q) minus {high} == {low}

invariant Records
    (choose p in {Pair(high, 0), Pair(middle, 3), Pair(middle, 2)}) == Pair(middle, 2)
    (choose r in {read(0), write(2, false), write(1, true)}) == write(1, true)
    (choose w in {Wide(1, 0, 0), Wide(0, 2, 1), Wide(0, 1, 2)}) == Wide(0, 1, 2)

invariant Collections
    (choose s in {{low, middle}, {high}}) == {high}
    (choose s in {{1, 2}, {0, 3}}) == {0, 3}
    (choose s in {{1, 2}, {0, 3}, {5, 90000}}) == {0, 3}
    (choose s in subsets(Node) where busy subset s) == busy
    (choose s in Seq[0..2, Bool] where true in s) == [true]
    (choose s in Seq[Index, Set[Bool]] where {true} in s and {false} in s) == [{false}, {true}]
    (choose m in Map[Node, Bool] where exists n in Node: m[n]) == [n in Node -> n == high]

invariant StoredAsEntries
    (choose m in {sparse({}, 1), sparse({true}, 2)}) == sparse({true}, 2)
    (choose m in {sparse({}, 0), sparse({true}, -1), sparse({true}, -2)}) == sparse({true}, -2)
    (choose m in {coloured({}), coloured({true})}) == coloured({true})

instance small
    Node = 3
    Index = 3
    allow deadlock
    expect states 4
