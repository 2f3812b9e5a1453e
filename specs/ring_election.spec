# Leader election in a ring: each node knows only its own identity and one neighbour, and the nodes
# elect the one with the greatest identity.
#
# After Chang and Roberts, "An Improved Algorithm for Decentralized Extrema-Finding in Circular
# Configurations of Processes" (Communications of the ACM 22(5), 1979). Ivy has this protocol among
# its examples, with a proof that uses a relation "between" (Padon et al., "Ivy: Safety Verification
# by Interactive Generalization", PLDI 2016).

spec RingElection

sort  Node
order Id                                # identities can only be compared
order Place                             # position in the ring; nodes do not know it

constant id: Map[Node, Id]

assume IdsDiffer
    forall m, n in Node: id[m] == id[n] => m == n

# This defines a ring of any size without numbers. Nodes have places in a line, and the end of the
# line is connected to its beginning. `between` does not depend on where the ring is cut to make a
# line.
constant place: Map[Node, Place]

# With three or more nodes, this follows from NextIsNext. Stating it saves the explorer a search.
assume PlacesDiffer
    forall m, n in Node: place[m] == place[n] => m == n

# Starting from a, the ring reaches b before c. The three are different.
define between(a in Node, b in Node, c in Node) =
    place[a] < place[b] < place[c]
        or place[b] < place[c] < place[a]
        or place[c] < place[a] < place[b]

constant next: Map[Node, Node]          # the neighbour, to which alone a node can send

assume NextIsNext
    forall m, n in Node: n != m => n == next[m] or between(m, next[m], n)

message Token(id: Id) to Node

network lossy, duplicating, reordering

# --- the protocol ---------------------------------------------------------------------------------

role Node
    durable leader: Bool = false

    # Any number of nodes may start, each at any time.
    action begin
        send Token(id[self]) to next[self]

    # A node forwards identities greater than its own and discards smaller ones. An identity that
    # returns to its own node has passed every other node.
    on Token(m)
        require m.id >= id[self]
        if m.id == id[self]
            leader := true
        else
            send Token(m.id) to next[self]

# --- properties -----------------------------------------------------------------------------------

invariant OneLeader
    forall m, n in Node: m.leader and n.leader => m == n

invariant LeaderHasGreatestId
    forall m, n in Node: n.leader => id[m] <= id[n]

step LeaderIsFinal
    forall n in Node: old(n.leader) => n.leader

reachable SomeoneIsElected
    exists n in Node: n.leader

# A single starter is enough, if it has the greatest identity.
reachable OneStarterIsEnough
    exists n in Node: n.leader and forall m in Node: m == n or not sent Token(id[m])

# --- proof ----------------------------------------------------------------------------------------

# An identity in transit has passed smaller ones only.
lemma PassedSmallerIds
    forall m, n, s in Node: sent Token(id[s]) to n and between(s, m, n) => id[m] < id[s]

# An identity that returns to its owner is the largest. `between` does not cover a full circle.
lemma CameAllTheWay
    forall m, n in Node: sent Token(id[n]) to n => id[m] <= id[n]

proof OneLeader
    from LeaderHasGreatestId

# --- instances ------------------------------------------------------------------------------------

# All arrangements of the nodes, with all assignments of the identities.
instance three
    Node = 3
    Id = 3
    Place = 3
    expect states 900

instance four
    Node = 4
    Id = 4
    Place = 4
    expect states 48384
