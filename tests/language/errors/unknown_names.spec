# Undeclared names, and names of the wrong kind.
spec Unknown

sort Node
enum Phase = idle, busy

record Vote(node: Node, phase: Phase)

message Ping(phase: Phase) from Node to Node

network lossy, duplicating, reordering

state count: 0..3 = 0
state votes: Set[Vote] = {}

role Node
    durable phase: Phase = idle

    define waiting = phase == idle

    procedure rest
        phase := idle

    action work
        phase := busy

    on Pong(m)
#      ^^^^ Q0208: unknown message `Pong`
#   help: did you mean `Ping`?
        skip

action look(n in Nodes)
#                ^^^^^ Q0201: unknown type or set `Nodes`
#   help: did you mean `Node`?
    require cuont < 3 and n.phase == ilde
#           ^^^^^ Q0201: unknown name `cuont`
#   help: did you mean `count`?; also in line 50
#                                    ^^^^ Q0201: unknown name `ilde`
#   help: did you mean `idle`?
    require wating and phase == idle
#           ^^^^^^ Q0201: unknown name `wating`
#                      ^^^^^ Q0201: unknown name `phase`
#   help: it is a member of the role `Node`: write `node.phase`, with a parameter or quantifier `node in Node`; also in line 51
    let first = n0
#               ^^ Q0201: unknown name `n0`
#   help: elements have names only in instances: use a quantifier, or declare a constant
    votes := votess
#            ^^^^^^ Q0201: unknown name `votess`
#   help: did you mean `votes`?
    cuont := 1
    phase := idle
    reset()
#   ^^^^^ Q0201: unknown procedure `reset`
#   help: declare it: `procedure reset`
    rest()
#   ^^^^ Q0201: unknown procedure `rest`
#   help: the procedure of this name can be called only in `role Node`, or with `call`
    look()
#   ^^^^ Q0201: unknown procedure `look`
#   help: it is an action: move common statements into a `procedure`
    votes()
#   ^^^^^ Q0304: `votes` is not a procedure
#   help: only procedures can be called as statements
#   note: it is declared here | state votes: Set[Vote] = {}
    send Pimg(idle) from first to first
#        ^^^^ Q0208: unknown message `Pimg`
#   help: did you mean `Ping`?

define vote(n in Node) = Vot(n, idle)
#                        ^^^ Q0201: unknown definition `Vot`
#   help: did you mean `Vote`?

invariant Fields
    forall n in Node: n.phse == idle and n.waiting and n.rest and n.waitin
#                       ^^^^ Q0206: the role `Node` has no field `phse`
#   help: did you mean `phase`?
#   note: the role is here | role Node
#                                                      ^^^^^^ Q0304: `rest` is a procedure and has no value
#   help: call it as a statement, or declare an expression with `define`
#                                                                   ^^^^^^ Q0206: the role `Node` has no field `waitin`
#   help: did you mean `waiting`?
#   note: the role is here | role Node
    forall v in votes: v.fase == idle and v.node.phase == v.phase
#                        ^^^^ Q0206: the record `Vote` has no field `fase`
#   help: did you mean `phase`?
    forall m in sent Ping: m.from == m.to and m.sender == m.from
#                                               ^^^^^^ Q0206: the message `Ping` has no field `sender`
#   help: it has `phase`, `from`, `to`
    count.next == 1 and votes.node == {}
#         ^^^^ Q0206: a value of type `Int` has no field `next`
#   help: for integers, write `+ 1`
#                             ^^^^ Q0206: a value of type `Set[Vote]` has no field `node`

invariant Kinds
    Fields and look and rest and Ping
#   ^^^^^^ Q0201: unknown name `Fields`
#   help: `Fields` is a property, which has no value
#              ^^^^ Q0201: unknown name `look`
#   help: `look` is an action, which has no value
#                       ^^^^ Q0201: unknown name `rest`
#   help: it is a member of the role `Node`: write `n.rest`, with a parameter or quantifier `n in Node`
#                                ^^^^ Q0209: `Ping` is a kind of message, not a value
#   help: write `sent Ping(…)` for whether it was sent, `sent Ping` for the set of those sent
    Node == {} and count in Phase and Ping(idle) and work(1)
#                           ^^^^^ Q0209: `Phase` is a type, not a set
#   help: delete this test: every value is in its type
#                                     ^^^^ Q0304: `Ping` is a kind of message, not a value
#   help: write `sent Ping(…)` in a formula, `send Ping(…)` in a step
#                                                    ^^^^ Q0201: unknown definition `work`
#   help: `work` is an action, which has no value
    count(1) and busy(1) and rest(1) and vote and forall n in Node: n.phase(1) and vote.waiting()
#   ^^^^^ Q0304: `count` does not take arguments
#   help: to read a map or sequence, write `count[…]`
#   note: it is declared here | state count: 0..3 = 0
#                ^^^^ Q0304: `busy` does not take arguments
#   help: to read a map or sequence, write `busy[…]`
#   note: it is declared here | enum Phase = idle, busy
#                            ^^^^ Q0201: unknown definition `rest`
#   help: it is a member of the role `Node`: write `n.rest`, with a parameter or quantifier `n in Node`
#                                                                     ^^^^^ Q0304: `phase` does not take arguments
#   help: write `.phase`
#   note: it is declared here | durable phase: Phase = idle
    sent Node and exists x in Vot, y in count, z in vot: true
#        ^^^^ Q0208: `Node` is not a message
#   note: it is declared here | sort Node
#                             ^^^ Q0201: unknown type or set `Vot`
#   help: did you mean `Vote`?
#                                       ^^^^^ Q0306: an integer is not a set
#   help: write a range, such as `0..N` for a constant `N`
#                                                   ^^^ Q0201: unknown type or set `vot`
#   help: did you mean `vote`?

invariant Self
    self.phase == idle
#   ^^^^ Q0416: `self` is not allowed outside of roles
#   help: `self` is available in the steps and definitions of a role; elsewhere, use a parameter
