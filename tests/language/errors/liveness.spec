# Fairness, liveness properties and their proofs.
spec Liveness

sort Node
order Number from zero
constant first: Node
message Hello from Node to Node
network lossy, reordering
state turn: Number = zero
state waiting: Set[Node] = {}
ghost taken: Number = zero

role Node
    fault partition
    volatile ready: Bool = false
    on Hello
        require not ready
        fair
#       ^^^^ Q0423: `fair` is not the first line of a step
#   help: move it to the first line of an `action`, `timeout` or `on`, before any `require`
        ready := true
    action start
        strongly fair where taken == zero
#                           ^^^^^ Q0404: fairness cannot depend on ghost state
#   help: use a `state` variable, or a field of a role
        ready := true
    procedure stop
        fair
#       ^^^^ Q0423: `fair` is not the first line of a step
#   help: move it to the first line of an `action`, `timeout` or `on`, before any `require`
        ready := false

action join(n in Node)
    fair where n not in waiting and turn
#                                   ^^^^ Q0301: expected `Bool`, got `Number`
    if turn == zero
        fair
#       ^^^^ Q0423: `fair` is not the first line of a step
#   help: move it to the first line of an `action`, `timeout` or `on`, before any `require`
    waiting := waiting union {n}
action leave(n in Node)
    waiting := waiting minus {n}

after leave
    fair
#   ^^^^ Q0423: `fair` is not the first line of a step
#   help: move it to the first line of an `action`, `timeout` or `on`, before any `require`

fair join
#    ^^^^ Q0202: the fairness of `join` is declared twice
#   help: delete one of them, or write the second as `fair any (join where …)`
#   note: it is declared here | fair where n not in waiting and turn
fair leave(a, b)
#          ^^^^ Q0303: `leave` has 1 parameter, got 2
#   help: name all of them, `(n)`, or delete the parentheses
fair enter
#    ^^^^^ Q0201: unknown action `enter`
fair Node.crash
#    ^^^^^^^^^^ Q0426: `Node.crash` is a fault, which cannot be fair
#   help: delete the line: a fault may happen, but never has to
fair lose Hello
#    ^^^^^^^^^^ Q0426: `lose Hello` is a fault, which cannot be fair
#   help: delete the line: a fault may happen, but never has to
fair partition
#    ^^^^^^^^^ Q0426: `partition` is a fault, which cannot be fair
#   help: delete the line: a fault may happen, but never has to
fair heal
fair start
#    ^^^^^ Q0201: unknown action `start`
#   help: it is in a role: write `fair Node.start`

liveness Served
    assuming no Node.crashes
#               ^^^^^^^^^^^^ Q0201: unknown action `Node.crashes`
#   help: did you mean `Node.crash`?
    assuming no start
    assuming no lose Hello
    assuming turn
#            ^^^^ Q0301: expected `Bool`, got `Number`
    forall n in waiting: n in waiting leads to n not in waiting
#               ^^^^^^^ Q0409: the choice of these names cannot depend on the state
#   help: use constants here, and write conditions on the state before `leads to`
    forall n in Node where n in waiting: eventually n not in waiting
#                               ^^^^^^^ Q0409: the choice of these names cannot depend on the state
#   help: use constants here, and write conditions on the state before `leads to`
    n in waiting leads to true
#   ^ Q0201: unknown name `n`
    initially old(turn) == zero: eventually true
#             ^^^^^^^^^ Q0407: `old` is not allowed here
#   help: use `old(…)` in `step`, `after` and liveness formulas; for a definition `d`, write `old(d)` there
    turn == zero leads to taken == zero
#                         ^^^^^ Q0404: a liveness property and its proof cannot depend on ghost state
#   help: use a `state` variable, or a field of a role; only lemmas can read ghost state

liveness Empty
#        ^^^^^ Q0424: `Empty` has only assumptions
#   help: add a line such as `P leads to Q` or `eventually Q`
    assuming turn == zero

liveness Left
    forall n in Node: n in waiting leads to n not in waiting

liveness Ready
    always eventually first.ready

invariant NeverMany
    eventually (turn == zero)
#   ^^^^^^^^^^ Q0201: unknown definition `eventually`
#   help: `eventually` can only start a line of a `liveness` property; within it, write `P leads to Q`

proof Served
    decreases waiting
proof Left
#     ^^^^ Q0413: the proof of `Left` is circular
#   help: `Left` from `Ready` from `Left`: prove one of them with `decreases`
    decreases turn, size(waiting), first, {m in Node | m in waiting and taken == zero}
#             ^^^^ Q0306: `turn` is a number, and `decreases` needs a set
#   help: write the set of the smaller values: `{x in Number | x < turn}`
#                   ^^^^^^^^^^^^^ Q0306: `size(waiting)` is a number, and `decreases` needs a set
#   help: write the set itself: `decreases waiting`
#                                  ^^^^^ Q0306: a value of type `Node` is not a set
#   help: use a set, a quorum or a type
#                                                                       ^^^^^ Q0404: a liveness property and its proof cannot depend on ghost state
#   help: use a `state` variable, or a field of a role; only lemmas can read ghost state
    decreases {m in Node, k in Number | m == n and k < turn}
#   ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ Q0202: this proof has two lines `decreases`
#   help: combine them in one line
    while waiting
#         ^^^^^^^ Q0301: expected `Bool`, got `Set[Node]`
#   help: to test whether it has elements, write `waiting != {}`
    least m in waiting by m == n
#         ^^^^^^^^^^^^ Q0307: `least` binds two names
#   help: name the least element and any other one: `least m, n in S by before(m, n)`
    least k, m in waiting by taken == zero
#                            ^^^^^ Q0404: a liveness property and its proof cannot depend on ghost state
#   help: use a `state` variable, or a field of a role; only lemmas can read ghost state
    by strong leave(n) from Ready
#   ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ Q0425: `leave` is not strongly fair
#   help: write `strongly fair` as the first line of this step
#   note: the step is declared here | action leave(n in Node)
proof Left
#     ^^^^ Q0202: `Left` has two proofs
#   help: write all lines for a clause in one proof
#   note: the first one is here | proof Left
    decreases waiting
proof Ready
    by strong leave(first) from Left
#   ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^ Q0425: `leave` is not strongly fair
#   help: write `strongly fair` as the first line of this step
#   note: the step is declared here | action leave(n in Node)
proof Ready from NeverMany
#                ^^^^^^^^^ Q0425: `Ready` is a liveness property, which is proved with `decreases`
#   help: write `decreases {x in S | …}` below it, with sets that shrink until the goal is reached; lemmas are used without `from`
proof Empty
#     ^^^^^ Q0425: the proof of `Empty` has no `decreases`
#   help: add the sets that shrink until the goal is reached: `decreases {x in S | …}`
    while true
proof Unknown
#     ^^^^^^^ Q0207: unknown liveness property `Unknown`
    decreases waiting
proof NeverMany from Ready
#                    ^^^^^ Q0207: `Ready` is a liveness property, not an invariant or lemma
#   help: delete it: proofs by induction cannot use it
proof NeverMany
#     ^^^^^^^^^ Q0207: `NeverMany` is not a liveness property
#   help: invariants and lemmas are proved by induction: delete the proof, or name lemmas with `from`
    decreases waiting

instance two
    check Served, Servd
#                 ^^^^^ Q0207: unknown property `Servd`
#   help: did you mean `Served`?
    expect unreachable Served
#                      ^^^^^^ Q0207: unknown `reachable` property `Served`
