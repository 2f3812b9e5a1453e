# Sequences, folds, enums with fields, recursion and `forall` statements.
spec Values

sort Node
order First from zero
order Second from zero
enum Place = floor(n: 1..2), outside
enum Clash = one(x: Bool), two(x: Node)
#                                 ^^^^ Q0301: the field `x` has the type `Bool` in another case
#   help: rename one of them
#   note: it is here | enum Clash = one(x: Bool), two(x: Node)
enum Reserved = three(case: Bool)
#                     ^^^^ Q0204: `case` is reserved in an enum
#   help: choose another name
enum Tree = leaf, branch(left: Tree)
#    ^^^^ Q0406: the record `Tree` contains itself
#   help: `Tree` contains `Tree`: replace one of these fields by an element of a sort

message Ping(about: Node) from Node to Node
network fifo

role First
    durable on: Bool = false
role Second
    durable on: Bool = false
role Node
    on Ping(m)
        skip
    action gossip(to in Node)
        forall n in Node: send Ping(n) to to
#                         ^^^^^^^^^^^^^^^^^^ Q0305: the messages for the choices of `n` have no order, but the network is `fifo`
#   help: choose from a sequence, a range or an order, or send one message for each sender or receiver

state queue: Seq[0..2, Node] = []
state at: Place = outside
state count: 0..2 = 0
state pair: Map[0..2, Bool] = any

define untyped(k in Int) = untyped(k - 1)
#      ^^^^^^^ Q0302: the recursive definition `untyped` needs a type
#   help: write it before the `=`, as in `define f(n in Int): Int = …`
    decreases k
define unmeasured(k in Int): Int = unmeasured(k - 1)
#                                  ^^^^^^^^^^^^^^^^^ Q0406: `unmeasured` is defined in terms of itself
#   help: to let a definition call itself directly, give it a type and a line `decreases …`
#   note: the definition is here | define unmeasured(k in Int): Int = unmeasured(k - 1)
define by_set(s in Set[Node]): Int = by_set(s)
    decreases s
#             ^ Q0301: expected `Int`, got `Set[Node]`
#   help: for the number of its elements, write `size(s)`

action change(n in Node)
    at.n := 1
#   ^^^^ Q0408: a field of the enum `Place` cannot be assigned to
#   help: assign a whole value to `at`
    forall k in 0..2: count := k
#                     ^^^^^ Q0408: `k` is not a key in `count`, so its choices could assign one place
#   help: assign `k.field` or `m[k]`; to use one choice, write `pick`
    forall k in 0..1: pair[k + 1] := true
#                     ^^^^^^^^^^^ Q0408: `k` is not a key in `pair[k + 1]`, so its choices could assign one place
#   help: assign `k.field` or `m[k]`; to use one choice, write `pick`
    forall i in 1..length(queue): queue[i] := n
#                                 ^^^^^^^^ Q0408: `forall` cannot assign the items of a sequence
#   help: assign the whole sequence: `s := [… for i in 1..length(s)]`
    queue := queue + n
#                    ^ Q0301: expected `Seq[0..2, Node]`, got `Node`
#   help: for a sequence with this item, write `[n]`

invariant Cases
    at is flor and count is floor
#         ^^^^ Q0201: `flor` is not a case of `Place`
#   help: did you mean `floor`?
#                  ^^^^^ Q0301: `is` needs a value of an enum, got `Int`
#   help: write `==`
    at.height == 1 and floor == at and outside(1) == at and Place(1) == at
#      ^^^^^^ Q0206: no case of `Place` has a field `height`
#   help: they have `n`
#                      ^^^^^ Q0303: `floor` takes 1 argument (`n`), got none
#   note: `floor` is declared here | enum Place = floor(n: 1..2), outside
#                                      ^^^^^^^^^^ Q0303: `outside` takes no arguments, got 1
#   note: `outside` is declared here | enum Place = floor(n: 1..2), outside
#                                                           ^^^^^ Q0304: `Place` is an enum
#   help: write one of its cases
    zero.on
#   ^^^^ Q0302: the type of `zero` is unknown here
#   help: write `(min n in First)` for the first node of `First`

invariant Orders
    (fold n in Node from a = 0: a + 1) == 0
#              ^^^^ Q0305: `fold` needs a sequence, integers or an order, but `Node` has no order
#   help: write `sum`, a quantifier or a set comprehension
    [n for n in Node] == queue
#               ^^^^ Q0305: `[… for …]` needs a sequence, integers or an order, but `Node` has no order
#   help: for a set, write `{… for …}`
    (fold i in 0..1 from i = 0: 1) == 0
#                        ^ Q0203: `i` is already declared
#   help: choose another name
#   note: it is declared here | (fold i in 0..1 from i = 0: 1) == 0
    (sum n in Node: n) == 0
#                   ^ Q0301: expected `Int`, got `Node`
    (reach n in Node by n) == {} and (reach n in {count} by true) == {}
#               ^^^^ Q0306: `reach` cannot start from a whole type
#   help: start from a set of elements, such as `{root}`
#                                                           ^^^^ Q0301: expected `Set[Int]`, got `Bool`
    forall i in 0..queue: subsets(count) == {} and tail(count) == []
#                  ^^^^^ Q0301: expected `Int`, got `Seq[0..2, Node]`
#   help: for its last position, write `length(queue)`
#                                 ^^^^^ Q0301: expected `Set`, got `Int`
#   help: for numbers, use `+`, `-` and `*`
#                                                       ^^^^^ Q0301: expected `Seq`, got `Int`
