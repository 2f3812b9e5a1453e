spec CNames                             # names that C, or the program around the generated one, has for itself
sort Node
state push: Map[Node, 0..2] = [n in Node -> 0]
state emit: Bool = false
state w: 0..2 = 0
state s: 0..2 = 0
state main: Set[Node] = {}
define found(x in Node) = push[x] == 1
define hash_of = {x in Node | found(x)}
action release(int in Node, n in Node)
    require push[int] < 2 and n not in main
    pick label in {0, 1} where label == push[int]
    let cut = label + 1
    push[int] := cut
    main := main union {n}
    w := label
action expand_state(worker in Node)
    require found(worker)
    push[worker] := 2
    emit := not emit
    s := if emit then 1 else 2
action flush
    require emit
    emit := false
invariant overflow
    forall state in Node: found(state) => state in main or size(main) < 3
step take_block
    old(size(main)) <= size(main)
reachable undefined
    size(hash_of) == 2
instance i
    Node = 3
    allow deadlock
