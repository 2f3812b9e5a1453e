# Ghost state: who may read it, who may assign it, and what an `after` block may do.
spec Ghosts

sort Node

message Ping(term: 0..3) from Node to Node

network lossy, duplicating, reordering

state turn: Node? = none
ghost had: Set[Node] = {}
ghost terms: Map[Node, Set[0..3]] = [n in Node -> {}]

define has_had(n in Node) = n in had

role Node
    durable term: 0..3 = 0
    ghost history: Set[0..3] = {}

    define old_term(k in 0..3) = k in history

    action advance(k in 0..3)
        require not old_term(k)
#                   ^^^^^^^^^^^ Q0404: a step cannot depend on ghost state
#   help: use a `state` variable, or a field of a role
#   note: the state is read here | define old_term(k in 0..3) = k in history
        term := k
        history := history union {k}
#       ^^^^^^^ Q0415: a step cannot assign the ghost variable `history`
#   help: assign it in an `after` block for this action
#   note: it is declared here | ghost history: Set[0..3] = {}

    on Ping
        skip

procedure note(n in Node)
    had := had union {n}
#   ^^^ Q0415: a step cannot assign the ghost variable `had`
#   help: assign it in an `after` block for this action
#   note: it is declared here | ghost had: Set[Node] = {}

procedure ask(n in Node)
    require n.history == {}
#           ^^^^^^^^^ Q0404: a step cannot depend on ghost state
#   help: use a `state` variable, or a field of a role

action take(n in Node)
    require not has_had(n)
#               ^^^^^^^^^^ Q0404: a step cannot depend on ghost state
#   help: use a `state` variable, or a field of a role
#   note: the state is read here | define has_had(n in Node) = n in had
    let others = had minus {n}
    turn := if others == {} then n else turn
    had := had union {n}
#   ^^^ Q0415: a step cannot assign the ghost variable `had`
#   help: assign it in an `after` block for this action
#   note: it is declared here | ghost had: Set[Node] = {}
    note(n)

after take(n)
    had := had union {n}
    turn := none
#   ^^^^ Q0412: `turn` is not a ghost variable
#   help: an `after` block can assign only `ghost` variables; assign `turn` in the action
#   note: it is declared here | state turn: Node? = none
    n.term := 0
#   ^^^^^^ Q0412: `term` is not a ghost variable
#   help: an `after` block can assign only `ghost` variables; assign `term` in the action
#   note: it is declared here | durable term: 0..3 = 0
    n.history := {}
    terms[n] := {old(n.term), old(old(n.term))}
#                                 ^^^^^^^^^^^ Q0407: `old` cannot be nested
#   help: delete the inner `old`
    require true
#   ^^^^^^^^^^^^ Q0412: `require` is not allowed in ghost updates
#   help: ghost updates cannot disable a step; move it into the action, or use `if`
    pick m in Node
#   ^^^^^^^^^^^^^^ Q0412: `pick` is not allowed in ghost updates
#   help: ghost updates cannot disable a step; move it into the action, or use `if`
    send Ping(1) from n to n
#   ^^^^^^^^^^^^^^^^^^^^^^^^ Q0412: `send` is not allowed in ghost updates
#   help: send the message in the action itself
    note(n)
#   ^^^^^^^ Q0412: procedures cannot be called in ghost updates
#   help: write its assignments here, and declare common expressions with `define`
    let k = n.term
    if k == 0 and k in terms[n]
        terms[n] := terms[n] union {k + missing}
#                                       ^^^^^^^ Q0201: unknown name `missing`

after take
    had := had minus {n}

after take(a, b)
#          ^^^^ Q0303: `take` has 1 parameter, got 2
#   help: name all of them, `(n)`, or delete the parentheses
    skip

after take(had)
#          ^^^ Q0203: `had` is already declared
#   help: choose another name
#   note: it is declared here | ghost had: Set[Node] = {}
    skip

after take(self)
#          ^^^^ Q0204: `self` is reserved and cannot be declared
#   help: choose another name
    skip

after Node.advance
    history := history union {k}
    self.history := {}

after Node.advance(n, j)
    n.history := n.history union {j}
    history := {}
#   ^^^^^^^ Q0201: unknown name `history`
#   help: it is a member of the role `Node`: write `n.history`

after advance
#     ^^^^^^^ Q0201: unknown action `advance`
#   help: it is in a role: write `after Node.advance`
    skip

after Node.on Ping
    history := {m.term}

after Node.on Ping(n, p)
    n.history := {p.term}

after Node.on Pong
#     ^^^^^^^^^^^^ Q0201: unknown action `Node.on Pong`
#   help: did you mean `Node.on Ping`?
    skip

after Node.crash
#     ^^^^^^^^^^ Q0201: unknown action `Node.crash`
#   help: only roles with `volatile` fields and without `fault stop` crash
    skip

after tak
#     ^^^ Q0201: unknown action `tak`
#   help: did you mean `take`?
    skip

reachable Had
    exists n in Node: has_had(n)
#                     ^^^^^^^^^^ Q0404: `reachable` cannot depend on ghost state
#   help: ghost state can be used only in invariants, lemmas and `step` properties
#   note: the state is read here | define has_had(n in Node) = n in had

terminal
    had == {}
#   ^^^ Q0404: `terminal` cannot depend on ghost state
#   help: ghost state can be used only in invariants, lemmas and `step` properties

assume
    had == {}
#   ^^^ Q0409: an assumption cannot depend on the state
#   help: declare conditions on the state as an `invariant`

invariant Fine
    forall n in Node: has_had(n) => n.history == {} and old(had) == {}
#                                                       ^^^^^^^^ Q0407: `old` is not allowed here
#   help: use `old(…)` in `step`, `after` and liveness formulas; for a definition `d`, write `old(d)` there
