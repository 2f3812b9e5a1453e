# A sharded key-value store: each key is owned by one node, and can be handed over to another while
# clients write to it. A hand-over message may be lost, so it is sent again until it is
# acknowledged. It may then arrive twice, but must take effect only once.
#
# After IronKV (Hawblitzel et al., "IronFleet: Proving Practical Distributed Systems Correct", SOSP
# 2015, section 5.2) and its relational form among the benchmarks of mypyvy (Feldman et al.,
# "Inferring Inductive Invariants from Phase Structures", CAV 2019, where it is the sharded
# key-value store with retransmissions).

spec ShardedStore

sort  Node
sort  Key
sort  Value
order Number from zero                      # numbers the hand-overs of each node

constant home: Map[Key, Node]               # the initial owner of each key ...
constant blank: Value                       # ... and its initial value

record Parcel(to: Node, key: Key, value: Value)
record Receipt(from: Node, number: Number)

message Transfer(number: Number, key: Key, value: Value) from Node to Node
message Ack(number: Number) from Node to Node

network lossy, reordering                   # a message arrives twice only if it is sent twice

# --- the protocol ---------------------------------------------------------------------------------

role Node
    durable table: Map[Key, Value?] = [k in Key -> if home[k] == self then blank else none]
    durable last: Number = zero                         # the number of its latest hand-over
    durable unacked: Map[Number, Parcel?] = [i in Number -> none]
    durable received: Set[Receipt] = {}                 # the hand-overs that it has received

    # A client writes. (A read only looks at the table, so it needs no action.)
    action put(k in Key, v in Value)
        require table[k] != none
        table[k] := v

    # From now on no node owns the key, until the parcel arrives.
    action hand_over(k in Key, n in Node, i in Number)
        require table[k] != none
        require last < i
        last := i
        unacked[i] := Parcel(n, k, the table[k])
        send Transfer(i, k, the table[k]) to n
        table[k] := none

    timeout retransmit(i in Number, p in Parcel)
        require unacked[i] == p
        send Transfer(i, p.key, p.value) to p.to

    # A parcel that was received before is acknowledged again, since the first acknowledgement may
    # have been lost. But its value is outdated and ignored.
    on Transfer(m)
        send Ack(m.number) to m.from
        if Receipt(m.from, m.number) not in received
            received := received union {Receipt(m.from, m.number)}
            table[m.key] := m.value

    on Ack(m)
        unacked[m.number] := none

# --- properties -----------------------------------------------------------------------------------

invariant OneOwner
    forall k in Key, m, n in Node: m.table[k] != none and n.table[k] != none => m == n

# The last value that the clients wrote, as ghost state.
ghost written: Map[Key, Value] = [k in Key -> blank]

after Node.put(n, k, v)
    written[k] := v

invariant NoUpdateIsLost
    forall k in Key, n in Node: n.table[k] != none => n.table[k] == written[k]

# At any time, each key has an owner, or a node that keeps resending it.
invariant NoKeyIsLost
    forall k in Key:
        (exists n in Node: n.table[k] != none) or exists n in Node, i in Number: underway(n, i, k)

reachable KeyMoves
    exists k in Key, n in Node: n != home[k] and n.table[k] != none

# A node that initially owned all keys has received one from another node: a key has come back.
reachable KeyComesBack
    exists n in Node:
        (forall k in Key: home[k] == n and n.table[k] != none)
            and exists r in n.received: r.from != n

reachable KeyHasNoOwner
    exists k in Key: forall n in Node: n.table[k] == none

# --- proof ----------------------------------------------------------------------------------------

define arrived(n in Node, i in Number, m in Node) = Receipt(n, i) in m.received

# The sender keeps the parcel, and the receiver has not received it.
define underway(n in Node, i in Number, k in Key) =
    n.unacked[i] != none and n.unacked[i].key == k and not arrived(n, i, n.unacked[i].to)

lemma NumbersAscend
    forall m, n in Node, i in Number: sent Transfer(i, _, _) from n to m => i <= n.last
    forall m, n in Node, i in Number: arrived(n, i, m) => i <= n.last

lemma OneParcelPerNumber
    forall l, m, n in Node, i in Number, j, k in Key, v, w in Value:
        sent Transfer(i, j, v) from n to l and sent Transfer(i, k, w) from n to m =>
            l == m and j == k and v == w
    forall l, m, n in Node, i in Number:
        arrived(n, i, l) and sent Transfer(i, _, _) from n to m => l == m

lemma UnackedWasSent
    forall m, n in Node, i in Number, k in Key, v in Value:
        n.unacked[i] == Parcel(m, k, v) => sent Transfer(i, k, v) from n to m

lemma AckMeansArrived
    forall m, n in Node, i in Number: sent Ack(i) from m to n => arrived(n, i, m)

# While a parcel is under way, its key has no other parcel, no owner, and no new value.
lemma UnderwayIsAlone
    forall l, m, n in Node, i in Number, k in Key:
        sent Transfer(i, k, _) from n to m and not arrived(n, i, m) => l.table[k] == none
    forall l, m, n, o in Node, i, j in Number, k in Key:
        sent Transfer(i, k, _) from n to m and not arrived(n, i, m)
            and sent Transfer(j, k, _) from o to l and not arrived(o, j, l) => n == o and i == j

lemma UnderwayIsLatest
    forall m, n in Node, i in Number, k in Key, v in Value:
        sent Transfer(i, k, v) from n to m and not arrived(n, i, m) => v == written[k]

# --- instances ------------------------------------------------------------------------------------

# A lossy network could hold any number of retransmitted copies, so the instances limit the number
# of messages under way.

instance two_nodes
    Node = 2
    Key = 1
    Value = 2
    Number = 2
    blank = v0
    messages <= 3
    expect states 4452

instance two_keys
    Node = 2
    Key = 2
    Value = 2
    Number = 2
    blank = v0
    messages <= 2
    expect states 22800

instance three_nodes
    Node = 3
    Key = 1
    Value = 2
    Number = 2
    blank = v0
    messages <= 2
    expect states 64968

# Larger instances: two nodes with three numbers and at most two messages have 331300 states.
