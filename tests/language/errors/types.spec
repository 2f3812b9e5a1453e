# Invalid types, types that cannot be part of a state, and bounds that are not constant.
spec Types

sort Node
order Term
order Index from zero
enum Phase = idle, busy
quorum Quorum of Phase
#                ^^^^^ Q0314: `Phase` is not a sort or order, so it cannot have quorums
#   help: use a sort or an order
quorum Read of Node meets Write, Other
#                         ^^^^^ Q0301: quorums of `Write` are sets of `Term`, not of `Node`
#   help: only quorums of the same sort can intersect
#   note: it is declared here | quorum Write of Term meets Read
quorum Write of Term meets Read
#                          ^^^^ Q0301: quorums of `Read` are sets of `Node`, not of `Term`
#   help: only quorums of the same sort can intersect
#   note: it is declared here | quorum Read of Node meets Write, Other

record Empty()
#^^^^^^^^^^^^^ Q0311: the record `Empty` has no fields
#   help: add a field, or delete the record
record Tree(left: Tree?, right: Set[Leaf])
#      ^^^^ Q0406: the record `Tree` contains itself
#   help: `Tree` contains `Tree`: replace one of these fields by an element of a sort
record Leaf(tree: Tree)
record User(leaf: Leaf)
record Unbounded(count: Int, message: Ping, all: Set[Set[Int]])
#                       ^^^ Q0309: the record `Unbounded`, field `count`, cannot hold an `Int`
#   help: write a range, such as `0..N`, instead of `Int`. Or write `Count`, declare `type Count = 0..`, and add `Count <= 3` to each instance; `type Count = ..` also has negative numbers
#                                     ^^^^ Q0309: the record `Unbounded`, field `message`, cannot hold a message
#   help: store the fields of `Ping` that you need in a record
#                                                ^^^^^^^^^^^^^ Q0309: the record `Unbounded`, field `all`, cannot hold an `Int`
#   help: write a range, such as `0..N`, instead of `Int`. Or write `Count`, declare `type Count = 0..`, and add `Count <= 3` to each instance; `type Count = ..` also has negative numbers
record Key(nodes: Set[Node])
record Spelt(node: Nod)
#                  ^^^ Q0205: unknown type `Nod`
#   help: did you mean `Node`?

message Ping(count: Int, other: Ping)
#                   ^^^ Q0309: the message `Ping`, field `count`, cannot hold an `Int`
#   help: write a range, such as `0..N`, instead of `Int`. Or write `Count`, declare `type Count = 0..`, and add `Count <= 3` to each instance; `type Count = ..` also has negative numbers
#                               ^^^^ Q0309: the message `Ping`, field `other`, cannot hold a message
#   help: store the fields of `Ping` that you need in a record
message Pong(key: Key) from Phase to Nobody
#                           ^^^^^ Q0314: `Phase` cannot send or receive messages
#   help: use a sort or an order
#                                    ^^^^^^ Q0205: unknown type `Nobody`
#   help: did you mean `Node`?

network lossy, duplicating, reordering

constant first: 0..second
#        ^^^^^ Q0406: the type of the constant `first` depends on itself
#   help: `first` needs `second` needs `third` needs `first`: use a number as one of these bounds
constant second: 0..third + 1
constant third: 0..first
constant fourth: 0..fifth
constant fifth: 0..9
constant any_number: Set[Int]
#                    ^^^^^^^^ Q0309: the constant `any_number` cannot hold an `Int`
#   help: write a range, such as `0..N`, instead of `Int`. Or write `Count`, declare `type Count = 0..`, and add `Count <= 3` to each instance; `type Count = ..` also has negative numbers

state a: Map[Set[Int], Bool] = any
#        ^^^^^^^^^^^^^^^^^^^ Q0311: `Set[Int]` cannot be the key type of a map
#   help: use a range instead of `Int`, and a record or an enum instead of a message
state c: Seq[1..3, Node] = []
#            ^^^^ Q0311: `1..3` cannot be the index type of a sequence
#   help: use an order declared `from zero`, a range `0..n`, or a `type Length = 0..`
state d: Seq[Term, Node] = []
#            ^^^^ Q0311: `Term` cannot be the index type of a sequence
#   help: use an order declared `from zero`, a range `0..n`, or a `type Length = 0..`
state e: Seq[Node, Node] = []
#            ^^^^ Q0311: `Node` cannot be the index type of a sequence
#   help: use an order declared `from zero`, a range `0..n`, or a `type Length = 0..`
state f: Node?? = none
#        ^^^^^^ Q0311: an option cannot contain another option
#   help: write one `?`
state g: Map[Node] = any
#        ^^^^^^^^^ Q0303: `Map[K, V]` takes 2 type arguments, got 1
state h: Set = {}
#        ^^^ Q0205: `Set` needs type arguments
#   help: write `Set[T]`
state i: List[Node] = any
#        ^^^^^^^^^^ Q0205: unknown type with parameters `List`
#   help: write `Seq[0..3, T]`, with the range of its lengths
state j: Node[Term] = any
#        ^^^^^^^^^^ Q0205: `Node` does not take type arguments
#   help: write `Node`
state k: idle = idle
#        ^^^^ Q0205: `idle` is not a type
#   help: use a sort, order, enum, record or quorum, `Bool` or `Int`
#   note: it is declared here | enum Phase = idle, busy
state l: 0..true = 0
#           ^^^^ Q0301: expected `Int`, got `Bool`
state m: 0..bounds = 0
#           ^^^^^^ Q0201: unknown name `bounds`
#   help: did you mean `busy`?
state n: 0..size(o) = 0
#           ^^^^^^^ Q0409: a bound of a range must be constant
#   help: use integers, constants, sizes of sorts, and arithmetic on these
state o: Set[0..size(Node) * fifth + 1] = {}
state p: 0..twice(3) = 0
#           ^^^^^^^^ Q0409: a bound of a range must be constant
#   help: use integers, constants, sizes of sorts, and arithmetic on these
state q: Quorum = any
state r: Spelt = any
state s: User = any

define twice(x in 0..9) = x + x

invariant Bounds
    forall x in 0..fifth, y in 0..x: forall z in 0..n: x + y + z > 0
    forall x in 0..(if true then 1 else 2), y in Int, z in Set[Int], w in Ping: true
#                                                ^^^ Q0306: `Int` is infinite
#   help: write a range, such as `0..N`
#                                                          ^^^^^^^^ Q0306: `Int` is infinite
#   help: write a range, such as `0..N`
    forall x in 0..fifth, y in 0..twice: x < y
#                                 ^^^^^ Q0303: `twice` takes 1 argument (`x`), got none
#   note: `twice` is declared here | define twice(x in 0..9) = x + x

role Missing
#    ^^^^^^^ Q0211: the role `Missing` needs a sort or order of the same name
#   help: declare `sort Missing`
    durable x: Node = y
#                     ^ Q0201: unknown name `y`
