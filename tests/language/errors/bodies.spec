# Statements: guards after effects, assignments, procedures, and errors that must not hide later ones.
spec Bodies

sort Node

record Entry(node: Node, count: 0..3)

constant fixed: Entry

state x: 0..3 = 0
state entry: Entry? = none
state log: Seq[0..3, Entry] = []
state counts: Map[Node, 0..3] = [n in Node -> 0]

define twice = x + x

procedure guarded
    require x == 0

procedure through
    guarded()

procedure effect
    x := 1

procedure loops
    loops2()

procedure loops2
    loops()
#   ^^^^^^^ Q0406: the procedure `loops` calls itself
#   help: procedures cannot be recursive
#   note: the procedure is here | procedure loops

procedure takes(n in Node, k in 0..3)
    require counts[n] == k

procedure set_of(n in counts, m in {1}, k in sent Ping)
#                     ^^^^^^ Q0313: `counts` is not a type
#   help: write the type here, and check membership in the body
    skip

action late_guards
    x := 1
    require x == 1
    pick n in Node
    guarded()
    through()

action late_after_branch(n in Node)
    if x == 0
        x := 1
    elif x == 1
        require true
    else
        skip
    require x == 1

action late_after_call
    effect()
    require x == 1

action fine(n in Node)
    if x == 0
        require true
        x := 1
    else
        pick m in Node where m != n
        x := 2

action assigns(n in Node)
    fixed := fixed
#   ^^^^^ Q0408: `fixed` cannot be assigned to
#   help: only state variables can be assigned
#   note: it is declared here | constant fixed: Entry
    fixed.count := 1
#   ^^^^^ Q0408: `fixed` cannot be assigned to
#   help: only state variables can be assigned
#   note: it is declared here | constant fixed: Entry
    twice := 1
#   ^^^^^ Q0408: `twice` cannot be assigned to
#   help: only state variables can be assigned
#   note: it is declared here | define twice = x + x
    n := n
#   ^ Q0408: `n` cannot be assigned to
#   help: only state variables can be assigned; bind a new name with `let`
#   note: it is bound here | action assigns(n in Node)
    Node := n
#   ^^^^ Q0408: `Node` cannot be assigned to
#   help: only state variables can be assigned
#   note: it is declared here | sort Node
    entry := 3
#            ^ Q0301: expected `Entry?`, got `Int`
    entry.cuont := 1
#         ^^^^^ Q0206: the record `Entry` has no field `cuont`
#   help: did you mean `count`?
    entry.count := true
#                  ^^^^ Q0301: expected `Int`, got `Bool`
    entry.node.count := 1
#              ^^^^^ Q0206: a value of type `Node` has no field `count`
#   help: declare fields in a `role Node`
    log[n].count := 1
#       ^ Q0301: expected `Int`, got `Node`
    log[1].count.value := 1
#                ^^^^^ Q0206: a value of type `Int` has no field `value`
    counts[1] := 1
#          ^ Q0301: expected `Node`, got `Int`
    counts[n][n] := 1
#   ^^^^^^^^^^^^ Q0308: a value of type `0..3` cannot be indexed
#   help: only maps and sequences can be indexed
    counts.node := 1
#          ^^^^ Q0206: a value of type `Map[Node, 0..3]` has no field `node`
#   help: select an entry first: `…[k]`
    x[1] := 1
#   ^^^^ Q0308: a value of type `0..3` cannot be indexed
#   help: only maps and sequences can be indexed
    missing[1].count := missing2
#   ^^^^^^^ Q0201: unknown name `missing`
#                       ^^^^^^^^ Q0201: unknown name `missing2`
    x := missing3 and missing4
#        ^^^^^^^^ Q0201: unknown name `missing3`
#                     ^^^^^^^^ Q0201: unknown name `missing4`

action unparsed
    log[..1] := log
#   ^^^^^^^^ Q0111: `log[..1]` cannot be assigned to
#   help: assign to a variable, a field (`x.f := …`) or an entry (`x[k] := …`)
    x := missing5

action calls(n in Node)
    takes(n)
#   ^^^^^^^^ Q0303: `takes` takes 2 arguments (`n`, `k`), got 1
#   note: `takes` is declared here | procedure takes(n in Node, k in 0..3)
    takes(1, n)
#         ^ Q0301: expected `Node`, got `Int`
#   note: `takes` is declared here | procedure takes(n in Node, k in 0..3)
#            ^ Q0301: expected `Int`, got `Node`
#   note: `takes` is declared here | procedure takes(n in Node, k in 0..3)
    twice()
#   ^^^^^ Q0304: `twice` is not a procedure
#   help: a `define` is an expression; declare statements with `procedure`
#   note: it is declared here | define twice = x + x
    log()
#   ^^^ Q0304: `log` is not a procedure
#   help: only procedures can be called as statements
#   note: it is declared here | state log: Seq[0..3, Entry] = []
    absent(absent2)
#   ^^^^^^ Q0201: unknown procedure `absent`
#   help: declare it: `procedure absent`

action recovers(n in Nod, m in Node)
#                    ^^^ Q0201: unknown type or set `Nod`
#   help: did you mean `Node`?
    let a = absent
#           ^^^^^^ Q0201: unknown name `absent`
    let b = none
#           ^^^^ Q0302: the type of `none` is unknown here
#   help: use it where its type is known, for example in an assignment
    let c = a
    pick d in absent3
#             ^^^^^^^ Q0201: unknown type or set `absent3`
    if a
        let e = absent4
#               ^^^^^^^ Q0201: unknown name `absent4`
        x := e
    elif n == m
        x := absent5
#            ^^^^^^^ Q0201: unknown name `absent5`
    else
        if d == absent6
#               ^^^^^^^ Q0201: unknown name `absent6`
            x := c
    x := b
