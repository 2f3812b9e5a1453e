spec Partitions

sort Node
sort Client
sort Disk
sort Printer
enum Mood = calm, nervous

message Ask(value: 0..1)
#       ^^^ Q0419: `Ask` needs a sender, because links between nodes can fail
#   help: declare a sender: `message Ask(…) from R`
#   note: the fault is declared here | fault partition where anywhere
message Tell(value: 0..1) from Node

network lossy, reordering, duplicating

state anywhere: Bool = false

role Node
    durable asked: Bool = false
    fault partition where anywhere
#                         ^^^^^^^^ Q0418: a node cannot use state outside of its role
#   help: if the nodes share it, use it only in actions outside of the role; if each has its own, make it a field; if they only read it, write `shared` for `state`
    fault partition
#         ^^^^^^^^^ Q0202: `fault partition` is declared twice
#   help: write one line with both conditions
#   note: the first one is here | fault partition where anywhere
    fault link where not self.reaches(self)
#                        ^^^^^^^^^^^^^^^^^^ Q0420: a node cannot detect which nodes it reaches
#   help: use a `timeout`, which can happen at any time, or move this action out of the role
    fault partitions
#         ^^^^^^^^^^ Q0419: unknown fault `partitions`
#   help: did you mean `partition`?

    define alone = forall n in Node: n == self or not self.reaches(n)

    action tell
        require not alone
#                   ^^^^^ Q0420: a node cannot detect which nodes it reaches
#   help: use a `timeout`, which can happen at any time, or move this action out of the role
#   note: the state is read here | define alone = forall n in Node: n == self or not self.reaches(n)
        send Tell(1)

    on Ask(m)
        asked := true

    on Tell(m)
        asked := true

role Client
    durable lost: Bool = false

    action wait(n in Node)
        require reaches(n)
#               ^^^^^^^^^^ Q0420: a node cannot detect which nodes it reaches
#   help: use a `timeout`, which can happen at any time, or move this action out of the role
        lost := true

    action write(d in Disk)
        require reaches(d)
#               ^^^^^^^^^^ Q0420: a node cannot detect which nodes it reaches
#   help: use a `timeout`, which can happen at any time, or move this action out of the role
#               ^^^^^^^^^^ Q0421: a `Client` always reaches a `Disk`
#   help: to let links fail, add `fault partition` to `role Client`
        lost := true

role Disk
    durable full: Bool = false

role Printer
    durable reaches: Bool = false
#           ^^^^^^^ Q0202: `reaches` is declared twice
#   help: rename one of them
#   note: the first declaration is here | fault partition where anywhere

action heal
#      ^^^^ Q0202: `heal` is declared twice
#   help: rename one of them
#   note: the first declaration is here | fault partition where anywhere
    skip

action look(n in Node, d in Disk, c in Client)
    require d.reaches(d) and c.reaches() and c.reaches(calm) and c.reaches(n)
#           ^^^^^^^^^^^^ Q0421: a `Disk` always reaches a `Disk`
#   help: to let links fail, add `fault partition` to `role Disk`
#                            ^^^^^^^^^^^ Q0303: `reaches` takes 1 argument (`node`), got none
#                                                      ^^^^ Q0301: a value of type `Mood` is not a node
#   help: use an element of a sort that has a `role`
    d.full := true

instance one
    Node = 1
    Client = 1
    Disk = 1
    partition <= 1
#   ^^^^^^^^^ Q0210: `partition` is not a limit of an instance
#   help: did you mean `partitions`?
