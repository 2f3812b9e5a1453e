spec Graphs

order Node from zero

role Node
    durable parent: Node? = none
    durable mark: 0..2 = 0

state edges: Map[Node, Set[Node]] = [n in Node -> {}]

define below(n in Node): Int = 1 + sum c in Node where c > n and c.parent == n: below(c)
    decreases size({c in Node | c > n})

define root(n in Node): Node = if n.parent == none then n else root(the n.parent)
    decreases n

define reversed(s in Seq[0..3, 0..3]): Seq[0..3, 0..3] = if s == [] then s else reversed(tail(s)) + [head(s)]
    decreases length(s)

define fib(k in Int): Int = if k < 2 then k else fib(k - 1) + fib(k - 2)
    decreases k

action adopt(p, c in Node)
    require p < c and c.parent == none and zero.mark == 0
    c.parent := p
    edges[p] := edges[p] union {c}

action paint
    require zero.mark == 0
    forall n in (reach m in {n in Node | n == zero} by edges[m]): n.mark := zero.mark + 1

action clear
    forall n in Node where n.mark == 1: n.mark := 0

invariant Trees
    forall n in Node: below(n) == size(reach m in {n} by edges[m])
    forall n in Node: root(n) == min m in (reach k in {n} by k.parent)
    forall n in Node: n.mark == if root(n) == zero then zero.mark else 0

invariant Values
    reversed([1, 2, 3]) == [3, 2, 1] and fib(6) == 8
    (reach k in {zero.mark} by (k + 2) % 6) == {zero.mark + 2 * i for i in 0..2}

instance i
    Node = 3
    expect states 12
