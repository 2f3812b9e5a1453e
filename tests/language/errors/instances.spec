# Lines of instances.
spec Instances

sort Acceptor
sort Account
order Ballot
enum Colour = red, green
quorum Quorum of Acceptor
quorum Ballots of Ballot

record Pair(left: Acceptor, right: 0..3)

constant n: Int
constant flag: Bool
constant colour: Colour
constant first: Acceptor
constant second: Acceptor?
constant start: Ballot
constant pair: Pair
constant some: Set[Acceptor]
constant table: Map[Acceptor, Bool]
constant family: Quorum

state x: Bool = true

action flip
    x := not x

invariant Safe
    x or not x

invariant Unsafe
    x

lemma Aid
    x or not x

reachable Off
    not x

terminal Finished
    false

define on = x

instance right
    Acceptor = 3
    Account = 1
    Ballot = 2
    Quorum = {acce0, acce1}, {acce1, acce2}
    Ballots = {0, 1}
    n = size(Acceptor) - 1
    flag = true
    colour = green
    first = acce0
    second = none
    start = 1
    pair = Pair(acce1, 2)
    some = {acce0, acce1}

instance wrong
    Acceptor = many
#              ^^^^ Q0212: the size of `Acceptor` must be a number greater than 0
#   help: write, for example, `Acceptor = 3`
    Account = 0
#             ^ Q0212: the size of `Account` must be a number greater than 0
#   help: write, for example, `Account = 3`
    Ballot = {0}
#             ^ Q0212: the size of `Ballot` must be a number greater than 0
#   help: write, for example, `Ballot = 3`
    Quorum = minority
#            ^^^^^^^^ Q0212: `minority` is not a family of quorums
#   help: write `majority`, `2 of Acceptor`, or sets such as `{acce0, acce1}`
    Ballots = 2 of Acceptor
#                  ^^^^^^^^ Q0212: `Ballots` contains elements of `Ballot`, not of `Acceptor`
#   help: write `Ballots = … of Ballot`
    n = true
#       ^^^^ Q0301: expected `Int`, got `Bool`
    flag = 1
#          ^ Q0301: expected `Bool`, got `Int`
    colour = blue
#            ^^^^ Q0212: `blue` is not a constant value of type `Colour`
#   help: use one of `red`, `green`
    first = a0
#           ^^ Q0212: `a0` is not an element of `Acceptor`
#   help: the elements are acce0, acce1, …
    second = 1
#            ^ Q0212: `1` is not a constant value of type `Acceptor`
#   help: use an element of `Acceptor`: acce0, acce1, …
    start = b0
#           ^^ Q0212: `b0` is not a constant value of type `Ballot`
#   help: use an element of `Ballot`: 0, 1, …
    pair = Pair(acce1)
#          ^^^^^^^^^^^ Q0303: `Pair` takes 2 arguments (`left`, `right`), got 1
    some = {acce0, b1}
#                  ^^ Q0212: `b1` is not an element of `Acceptor`
#   help: the elements are acce0, acce1, …
    table = {acce0}
#            ^^^^^ Q0212: `acce0` is not a constant value of type `Map[Acceptor, Bool]`
#   help: list a value for each `Acceptor`: `[… -> …, … -> …]`
    family = {acce0}
#             ^^^^^ Q0212: `acce0` is not a constant value of type `Quorum`
#   help: delete the line: then all values that satisfy the assumptions are explored
    x = true
#   ^ Q0210: `x` cannot be set in an instance
#   help: an instance sets sizes of sorts and orders, quorums and constants
#   note: it is declared here | state x: Bool = true
    Colour = 2
#   ^^^^^^ Q0210: `Colour` cannot be set in an instance
#   help: an instance sets sizes of sorts and orders, quorums and constants
#   note: it is declared here | enum Colour = red, green
    on = true
#   ^^ Q0210: `on` cannot be set in an instance
#   help: an instance sets sizes of sorts and orders, quorums and constants
#   note: it is declared here | define on = x
    Accepter = 3
#   ^^^^^^^^ Q0210: unknown sort, order, quorum or constant `Accepter`
#   help: did you mean `Acceptor`?
    crashes = 1
#   ^^^^^^^ Q0210: `crashes` is a limit, which needs `<=`
#   help: write `crashes <= 1`
    crash <= 1
#   ^^^^^ Q0210: `crash` is not a limit of an instance
#   help: did you mean `crashes`?
    nodes <= 1
#   ^^^^^ Q0210: `nodes` is not a limit of an instance
#   help: use `crashes`, `timeouts`, `partitions`, `messages` or the name of an unbounded type

instance open
    n = n
#       ^ Q0212: `n` is not a constant value of type `Int`
#   help: write a number
    flag = x
#          ^ Q0212: `x` is not a constant value of type `Bool`
#   help: write `true` or `false`
    first = second
#           ^^^^^^ Q0212: `second` is not a constant value of type `Acceptor`
#   help: use an element of `Acceptor`: acce0, acce1, …
    colour = red
    colour = red
#   ^^^^^^ Q0202: `colour` is set twice
#   help: delete one of them
#   note: the first one is here | colour = red
    Quorum = x of Acceptor
#            ^ Q0409: the size of `Quorum` cannot depend on `x`
#   help: use a larger range with constant bounds, and select its elements with `where`
    Quorum = majority
#   ^^^^^^ Q0202: `Quorum` is set twice
#   help: delete one of them
#   note: the first one is here | Quorum = x of Acceptor
    messages <= 3
    messages <= 4
#   ^^^^^^^^ Q0202: `messages` is set twice
#   help: delete one of them
#   note: the first one is here | messages <= 3

instance expecting
    check Safe, Of, Finished, Deadlock, on
#               ^^ Q0207: unknown property `Of`
#   help: did you mean `Off`?
#                   ^^^^^^^^ Q0207: `Finished` is a `terminal`, which is not checked
#   help: delete it from this line: it always applies
#   note: it is declared here | terminal Finished
#                                       ^^ Q0207: unknown property `on`
    check Off
    expect states 2
    expect states 3
#   ^^^^^^^^^^^^^^^ Q0202: `expect states` is written twice
#   help: delete one of them
#   note: the first one is here | expect states 2
    expect violated Unsafe
#   ^^^^^^^^^^^^^^^^^^^^^^ Q0213: this instance does not check `Unsafe`
#   help: add `Unsafe` to the `check` line
    expect violated Safe after 3 steps
    expect violated Safe
#                   ^^^^ Q0202: `Safe` is expected to fail twice
#   help: delete one of them
#   note: the first one is here | expect violated Safe after 3 steps
    expect violated Off
#                   ^^^ Q0207: `Off` is a `reachable`, which cannot be violated
#   help: write `expect unreachable Off`
    expect unreachable Off
    expect unreachable Safe
#                      ^^^^ Q0207: unknown `reachable` property `Safe`
    expect violated Deadlock
#   ^^^^^^^^^^^^^^^^^^^^^^^^ Q0213: this instance expects a deadlock, but does not check for deadlocks
#   help: delete `allow deadlock`
    allow deadlock
