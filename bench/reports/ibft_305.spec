# Istanbul BFT changes rounds forever, even on a perfect network.
#
# Report: github.com/Consensys/quorum/issues/305. A model of the report, not of the code. Validators lock
# on a block and never unlock. If two lock on different blocks and a third stops, no later round can collect
# a quorum. With `fixed`, the proposer takes the latest prepared block of a quorum of round changes, and
# locks forbid nothing.

spec Istanbul

order Node
sort Block
order Round from zero

constant fixed: Bool
constant f: Int
assume size(Node) > 3 * f

define enough(s in Set[Node]) = size(s) >= size(Node) - f
define after_node(n in Node) = if n == (max m in Node) then (min m in Node) else n.next

record Lock(round: Round, block: Block)

message PrePrepare(round: Round, block: Block) from Node
message Prepare(round: Round, block: Block) from Node
message Commit(round: Round, block: Block) from Node
message RoundChange(round: Round, lock: Lock?) from Node

network lossy, duplicating, reordering

state stable: Bool = false      # from now on, messages are faster than timers

role Node
    fault stop

    durable round: Round = zero
    durable proposer: Node = min m in Node
    durable accepted: Block? = none
    durable lock: Lock? = none
    durable decided: Block? = none

define active(n in Node) = not n.stopped and n.decided == none
define allows(n in Node, b in Block) = fixed or n.lock == none or n.lock.block == b
define changes(r in Round) = {m in sent RoundChange | m.round == r}
define latest(r in Round, b in Block) =
    forall m in changes(r) where m.lock != none:
        exists k in changes(r): k.lock != none and k.lock.round >= m.lock.round and k.lock.block == b

define can_propose(n in Node, b in Block) =
    active(n) and n.proposer == n and not sent PrePrepare(n.round, _) and allows(n, b)
    and (n.round == zero or enough({m.from for m in changes(n.round)})) and (not fixed or latest(n.round, b))
define can_prepare(n in Node, b in Block) =
    active(n) and n.accepted == none and sent PrePrepare(n.round, b) and allows(n, b)
define can_commit(n in Node, b in Block) =
    active(n) and n.accepted == b and n.lock != Lock(n.round, b) and enough({s in Node | sent Prepare(n.round, b) from s})
define can_decide(n in Node, b in Block) =
    active(n) and exists m in sent Commit: enough({s in Node | sent Commit(m.round, b) from s})
define quiet =
    forall n in Node, b in Block: not (can_propose(n, b) or can_prepare(n, b) or can_commit(n, b) or can_decide(n, b))

action propose(n in Node, b in Block)
    fair
    require can_propose(n, b)
    send PrePrepare(n.round, b) from n

action prepare(n in Node, b in Block)
    fair
    require can_prepare(n, b)
    n.accepted := b
    send Prepare(n.round, b) from n

action commit(n in Node, b in Block)
    fair
    require can_commit(n, b)
    n.lock := Lock(n.round, b)
    send Commit(n.round, b) from n

action decide(n in Node, b in Block)
    fair
    require can_decide(n, b)
    n.decided := b

timeout change_round(n in Node)
    fair
    require active(n)
    require not stable or (quiet and forall m in Node where active(m): n.round <= m.round)
    n.round := n.round.next
    n.proposer := after_node(n.proposer)
    n.accepted := none
    send RoundChange(n.round, if fixed then n.lock else none) from n

action stabilise
    fair
    require not stable
    stable := true

invariant Agreement
    forall a, b in Node: a.decided != none and b.decided != none => a.decided == b.decided

liveness Decides
    assuming size({n in Node | n.stopped}) <= f
    eventually forall n in Node: not active(n)

instance bug
    Node = 4
    Block = 2
    Round = 4
    f = 1
    crashes <= 1
    fixed = false
    allow deadlock

instance fixed
    Node = 4
    Block = 2
    Round = 4
    f = 1
    crashes <= 1
    fixed = true
    allow deadlock
