# Operands, arguments and elements that do not fit.
spec Expressions

sort Node
sort Value
order Ballot from zero
order Rank
quorum Quorum of Node
enum Colour = red, green

record Vote(ballot: Ballot, value: Value)

constant limit: Int

state ballot: Ballot = zero
state best: Ballot? = none
state nodes: Set[Node] = {}
state log: Seq[Ballot, Vote] = []
state votes: Map[Node, Vote?] = [n in Node -> none]
state count: 0..3 = 0
state colour: Colour = red

define chosen(v in Value, b in Ballot) = exists n in Node: votes[n] == Vote(b, v)

invariant Equality
    ballot == none
#   ^^^^^^^^^^^^^^ Q0301: `ballot` is never none: its type is `Ballot`, not `Ballot?`
#   help: delete this comparison
    none != ballot
#   ^^^^^^^^^^^^^^ Q0301: `ballot` is never none: its type is `Ballot`, not `Ballot?`
#   help: delete this comparison
    best == 0 or 0 == best or ballot == 1
#           ^ Q0301: this has the type `Int`, but `best` has the type `Ballot?`
#   help: elements of the order `Ballot` are not numbers: use `zero`, `.next` and `.prev`
#                     ^^^^ Q0301: this has the type `Ballot?`, but `0` has the type `Int`
#   help: elements of the order `Ballot` are not numbers: use `zero`, `.next` and `.prev`
#                                       ^ Q0301: this has the type `Int`, but `ballot` has the type `Ballot`
#   help: elements of the order `Ballot` are not numbers: use `zero`, `.next` and `.prev`
    count == red
#            ^^^ Q0301: this has the type `Colour`, but `count` has the type `Int`
    nodes == ballot
#            ^^^^^^ Q0301: this has the type `Ballot`, but `nodes` has the type `Set[Node]`
    colour == true
#             ^^^^ Q0301: this has the type `Bool`, but `colour` has the type `Colour`
    forall q in Quorum: q == nodes
#                            ^^^^^ Q0301: this has the type `Set[Node]`, but `q` has the type `Quorum`
#   help: for the set of its members, write `{x in q | true}`
    none == none
#           ^^^^ Q0302: the type of `none` is unknown here
#   help: use it where its type is known, for example in an assignment
    zero == zero
#           ^^^^ Q0302: the type of `zero` is unknown here
#   help: use it where its type is known, for example in an assignment
    {} == {}
#         ^^ Q0302: the type of `{}` is unknown here
#   help: use it where its type is known, for example in an assignment
    [] == []
#         ^^ Q0302: the type of `[]` is unknown here
#   help: use it where its type is known, for example in an assignment
    [n in Node -> none] == 3
#                 ^^^^ Q0302: the type of `none` is unknown here
#   help: use it where its type is known, for example in an assignment

invariant Ordered
    nodes < nodes
#   ^^^^^^^^^^^^^ Q0305: values of type `Set[Node]` are not ordered
#   help: to compare sets, write `subset`
    red <= green
#   ^^^^^^^^^^^^ Q0305: values of type `Colour` are not ordered
#   help: to order its cases, write `<` between them: `enum Colour = low < high`
    forall m, n in Node: m < n
#                        ^^^^^ Q0305: values of type `Node` are not ordered
#   help: only integers, elements of an `order`, enums with `<`, and records and options of these can be compared
    ballot < count
#            ^^^^^ Q0301: this has the type `Int`, but `ballot` has the type `Ballot`
#   help: elements of the order `Ballot` are not numbers: use `zero`, `.next` and `.prev`
    0 < ballot
#       ^^^^^^ Q0301: this has the type `Ballot`, but `0` has the type `Int`
#   help: elements of the order `Ballot` are not numbers: use `zero`, `.next` and `.prev`
    ballot < zero < 3
    exists r in Rank: r > zero
#                         ^^^^ Q0310: the order `Rank` has no least element
#   help: declare it as `order Rank from zero`
    max(red, green) == red
#   ^^^^^^^^^^^^^^^ Q0305: values of type `Colour` are not ordered
#   help: to order its cases, write `<` between them: `enum Colour = low < high`
    (max n in nodes) == (min x in log by x.ballot).value
#        ^ Q0305: values of type `Node` are not ordered
#   help: add an ordered key: `max n in … by n.…`
    (max v in {Vote(ballot, w) for w in Value}).ballot == zero
#        ^ Q0305: values of type `Vote` are not ordered
#   help: add an ordered key: `max v in … by v.…`

invariant Arithmetic
    nodes + nodes == {}
#   ^^^^^ Q0301: expected `Int`, got `Set[Node]`
#   help: for sets, write `union`
    ballot + 1 == ballot.next
#   ^^^^^^ Q0301: expected `Int`, got `Ballot`
#   help: for elements of an order, use `.next` and `.prev`
    log + log == [] and count.next == 1 and ballot.prev.prior == zero
#                             ^^^^ Q0206: a value of type `Int` has no field `next`
#   help: for integers, write `+ 1`
#                                                       ^^^^^ Q0206: a value of type `Ballot` has no field `prior`
    -nodes == {} and count * best == 0
#    ^^^^^ Q0301: expected `Int`, got `Set[Node]`
#   help: for sets, write `minus`
#                            ^^^^ Q0301: expected `Int`, got `Ballot?`
    1 union 2 == 3 and {1} union {red} == {} and nodes minus 1 == {}
#   ^ Q0301: expected `Set`, got `Int`
#   help: for numbers, use `+`, `-` and `*`
#                                 ^^^ Q0301: expected `Int`, got `Colour`
#                                                            ^ Q0301: expected `Set`, got `Int`
#   help: for numbers, use `+`, `-` and `*`
    count subset nodes and nodes subset {1} and nodes subset Node
#   ^^^^^ Q0301: expected `Set`, got `Int`
#   help: for numbers, use `+`, `-` and `*`
#                                        ^ Q0301: expected `Node`, got `Int`

invariant Logic
    not count and colour or nodes => best
#       ^^^^^ Q0301: expected `Bool`, got `Int`
#                 ^^^^^^ Q0301: expected `Bool`, got `Colour`
#                           ^^^^^ Q0301: expected `Bool`, got `Set[Node]`
#   help: to test whether it has elements, write `nodes != {}`
#                                    ^^^^ Q0301: expected `Bool`, got `Ballot?`
#   help: to test whether it has a value, write `best != none`
    if count then 1 else red
#      ^^^^^ Q0301: expected `Bool`, got `Int`
#                        ^^^ Q0301: this has the type `Colour`, but `1` has the type `Int`
    if colour == red then 1 else true
#                                ^^^^ Q0301: this has the type `Bool`, but `1` has the type `Int`
    count
#   ^^^^^ Q0301: expected `Bool`, got `Int`

invariant Options
    the ballot == zero
#   ^^^^^^^^^^ Q0301: `ballot` has the type `Ballot`, which is not an option
#   help: delete `the`
    best + 1 == 2
#   ^^^^ Q0301: expected `Int`, got `Ballot?`
    the votes == none
#   ^^^^^^^^^ Q0301: `votes` has the type `Map[Node, Vote?]`, which is not an option
#   help: delete `the`
    votes.ballot == zero
#         ^^^^^^ Q0206: a value of type `Map[Node, Vote?]` has no field `ballot`
#   help: select an entry first: `…[k]`
    forall n in Node: votes[n].ballot == best and votes[n].colour == red
#                                                          ^^^^^^ Q0206: the record `Vote` has no field `colour`
#   help: it has `ballot`, `value`

invariant Domains
    forall x in count, y in log, z in votes, w in 3, v in true: true
#               ^^^^^ Q0306: an integer is not a set
#   help: write a range, such as `0..N` for a constant `N`
#                                     ^^^^^ Q0306: a map is not a set
#   help: write `keys(votes)` for the keys whose value is not `none`
#                                                 ^ Q0306: an integer is not a set
#   help: write a range, such as `0..N` for a constant `N`
#                                                         ^^^^ Q0306: a value of type `Bool` is not a set
#   help: use a set, a quorum or a type
    forall x in colour: x == red
#               ^^^^^^ Q0306: a value of type `Colour` is not a set
#   help: use a set, a quorum or a type
    {x + y for x, y in nodes} == nodes
#    ^ Q0301: expected `Int`, got `Node`
#        ^ Q0301: expected `Int`, got `Node`
    {n in Node | n} == {}
#                ^ Q0301: expected `Bool`, got `Node`
    {n for n in Node where n} == {}
#                          ^ Q0301: expected `Bool`, got `Node`
    keys([n in Node -> n]) == nodes
#   ^^^^^^^^^^^^^^^^^^^^^^ Q0315: a `Map[Node, Node]` has all its keys, because `Node` has no default value
#   help: declare the map as `Map[Node, Node?]`
    (max x, y in nodes by 1) == 1
#           ^ Q0307: `max` binds one name
#   help: bind one name; to combine several, write `{e for x, y in D}`
    _ == 3 or count in {_}
#   ^ Q0312: `_` is allowed only as an argument of `sent M(…)`
#   help: write a value
#                       ^ Q0312: `_` is allowed only as an argument of `sent M(…)`
#   help: write a value
    count in Node or count in 3 or red in nodes
#            ^^^^ Q0209: `Node` is a type, not a set
#   help: delete this test: every value is in its type
#                             ^ Q0306: an integer is not a set
#   help: write a range, such as `0..N` for a constant `N`
#                                  ^^^ Q0301: expected `Node`, got `Colour`

invariant Arguments
    forall v in Value: chosen(v) and chosen(v, zero, zero) and chosen(zero, v)
#                      ^^^^^^^^^ Q0303: `chosen` takes 2 arguments (`v`, `b`), got 1
#   note: `chosen` is declared here | define chosen(v in Value, b in Ballot) = exists n in Node: votes[n] == Vote(b, v)
#                                    ^^^^^^^^^^^^^^^^^^^^^ Q0303: `chosen` takes 2 arguments (`v`, `b`), got 3
#   note: `chosen` is declared here | define chosen(v in Value, b in Ballot) = exists n in Node: votes[n] == Vote(b, v)
#                                                                     ^^^^ Q0302: the type of `zero` is unknown here
#   help: use it where its type is known, for example in an assignment
#                                                                           ^ Q0301: expected `Ballot`, got `Value`
#   note: `chosen` is declared here | define chosen(v in Value, b in Ballot) = exists n in Node: votes[n] == Vote(b, v)
    Vote(zero) == Vote(zero, zero)
#   ^^^^^^^^^^ Q0303: `Vote` takes 2 arguments (`ballot`, `value`), got 1
#   note: `Vote` is declared here | record Vote(ballot: Ballot, value: Value)
#                            ^^^^ Q0302: the type of `zero` is unknown here
#   help: use it where its type is known, for example in an assignment
    size(Vote) + size(count) + size(log) + size() + size(Colour) + size(1, 2) == 0
#        ^^^^ Q0314: `size` does not accept the type `Vote`
#   help: use it with a sort, an order, an enum, or a set
#                     ^^^^^ Q0301: expected `Set`, got `Int`
#                                   ^^^ Q0301: expected `Set`, got `Seq[Ballot, Vote]`
#   help: for the length of a sequence, write `length(…)`
#                                          ^^^^^^ Q0303: `size` takes 1 argument (`set`), got none
#                                                                  ^^^^^^^^^^ Q0303: `size` takes 1 argument (`set`), got 2
    length(nodes) == zero and length(log) == 3 and append(log) == log and append(log, 1) == log
#          ^^^^^ Q0301: expected `Seq`, got `Set[Node]`
#   help: for the number of elements of a set, write `size(…)`
#                                            ^ Q0301: this has the type `Int`, but `length(log)` has the type `Ballot`
#   help: elements of the order `Ballot` are not numbers: use `zero`, `.next` and `.prev`
#                                                  ^^^^^^^^^^^ Q0303: `append` takes 2 arguments (`sequence`, `item`), got 1
#                                                                                     ^ Q0301: expected `Vote`, got `Int`
    limit() == 3 and log(1) == 1 and max(1) == 1
#   ^^^^^ Q0304: `limit` does not take arguments
#   help: to read a map or sequence, write `limit[…]`
#   note: it is declared here | constant limit: Int
#                    ^^^ Q0304: `log` does not take arguments
#   help: to read a map or sequence, write `log[…]`
#   note: it is declared here | state log: Seq[Ballot, Vote] = []
#                                    ^^^^^^ Q0303: `max` takes 2 arguments (`a`, `b`), got 1
#   help: for a set S, write `max x in S`

invariant Places
    count[0] == 1 and nodes[0] == 1 and log[1] == log[zero] and votes[zero] == none and log[..3] == log
#   ^^^^^ Q0308: a value of type `Int` cannot be indexed
#   help: only maps and sequences can be indexed
#                     ^^^^^ Q0308: a value of type `Set[Node]` cannot be indexed
#   help: to test membership, write `x in s`
#                                           ^ Q0301: expected `Ballot`, got `Int`
#   help: elements of the order `Ballot` are not numbers: use `zero`, `.next` and `.prev`
#                                                                     ^^^^ Q0302: the type of `zero` is unknown here
#   help: use it where its type is known, for example in an assignment
#                                                                                             ^ Q0301: expected `Ballot`, got `Int`
#   help: elements of the order `Ballot` are not numbers: use `zero`, `.next` and `.prev`
    red.dark == 3
#       ^^^^ Q0206: a value of type `Colour` has no field `dark`

invariant Earlier
    old(count) == count
#   ^^^^^^^^^^ Q0407: `old` is not allowed here
#   help: use `old(…)` in `step`, `after` and liveness formulas; for a definition `d`, write `old(d)` there

step Earlier2
    old(old(count)) == old(count) and old(chosen2(count))
#       ^^^^^^^^^^ Q0407: `old` cannot be nested
#   help: delete the inner `old`
#                                         ^^^^^^^ Q0201: unknown definition `chosen2`
#   help: did you mean `chosen`?
