# NEO's dBFT 1.0 can accept two blocks of one height.
#
# Report: https://github.com/neo-project/neo/pull/320; repair after pull request 547 (dBFT 2.0). A
# model of the report. The answer to a proposal is already a signature of the block, and stays valid
# after a view change. With `fixed`, a node signs in a third phase, and then never leaves its view.

spec Dbft

sort Node
sort Block
order View from zero

constant fixed: Bool
constant f: Int
constant faulty: Set[Node]
constant primary: Map[View, Node]
assume size(Node) > 3 * f and size(faulty) <= f

define enough(s in Set[Node]) = size(s) >= size(Node) - f

message Request(view: View, block: Block) from Node
message Response(view: View, block: Block) from Node
message Commit(view: View, block: Block) from Node
message ChangeView(view: View) from Node
message Relay(block: Block, signers: Set[Node]) from Node

network lossy, duplicating, reordering

role Node
    fault byzantine where self in faulty

    durable view: View = zero
    durable block: Block? = none
    durable responses: Set[Node] = {}
    durable commits: Set[Node] = {}
    durable changers: Set[Node] = {}
    durable locked: Bool = false
    durable ledger: Block? = none

    require ledger == none

    action propose(b in Block)
        require primary[view] == self and block == none
        block := b
        send Request(view, b)
        send Response(view, b)

    on Request(m)
        require m.view == view and m.from == primary[view] and block == none
        block := m.block
        send Response(view, m.block)

    on Response(m)
        require m.view == view and m.block == block
        responses := responses union {m.from}
        if enough(responses)
            if fixed
                locked := true
                send Commit(view, m.block)
            else
                ledger := block
                send Relay(m.block, responses)

    on Commit(m)
        require fixed and m.view == view and m.block == block
        commits := commits union {m.from}
        if enough(commits)
            ledger := block
            send Relay(m.block, commits)

    timeout complain
        require not locked
        send ChangeView(view.next)

    on ChangeView(m)
        require not locked and m.view > view and m.view.prev == view
        changers := changers union {m.from}
        if enough(changers)
            view := m.view
            block := none
            responses := {}
            commits := {}
            changers := {}

define signed(n in Node, b in Block) = if fixed then sent Commit(_, b) from n else sent Response(_, b) from n

action receive_block(n in Node, m in sent Relay)
    require n not in faulty and n.ledger == none
    require enough(m.signers) and forall s in m.signers: signed(s, m.block)
    n.ledger := m.block

invariant NoFork
    forall a, b in Node: a.ledger != none and b.ledger != none => a.ledger == b.ledger

reachable AllAccept
    forall n in Node: n in faulty or n.ledger != none

instance bug
    Node = 4
    Block = 2
    View = 3
    f = 1
    faulty = 1 of Node
    primary = [0 -> n0, 1 -> n1, 2 -> n2]
    fixed = false
    allow deadlock

instance repaired
    Node = 4
    Block = 2
    View = 3
    f = 1
    faulty = 1 of Node
    primary = [0 -> n0, 1 -> n1, 2 -> n2]
    fixed = true
    allow deadlock
