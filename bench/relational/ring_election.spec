# Election in a ring, after Padon et al., "Ivy: Safety Verification by Interactive Generalization"
# (PLDI 2016). It follows the state, steps and invariants of `ring_leader_election.pyv` in mypyvy.

spec RelationalRingElection

sort  Node
order Id

constant id: Map[Node, Id]
constant beyond: Map[Node, Map[Node, Set[Node]]]

define between(a in Node, b in Node, c in Node) = c in beyond[a][b]
define is_next(m in Node, n in Node) = forall k in Node: k != m and k != n => between(m, n, k)

assume IdsDiffer
    forall m, n in Node: id[m] == id[n] => m == n

assume Ring
    forall a, b, c, d in Node: between(a, b, c) and between(a, c, d) => between(a, b, d)
    forall a, b, c in Node: between(a, b, c) => not between(a, c, b)
    forall a, b, c in Node: a != b and a != c and b != c => between(a, b, c) or between(a, c, b)
    forall a, b, c in Node: between(a, b, c) => between(b, c, a)

state leaders: Set[Node] = {}
state inbox: Map[Node, Set[Id]] = [n in Node -> {}]

action begin(m in Node, n in Node)
    require is_next(m, n)
    inbox[n] := inbox[n] union {id[m]}

action handle(m in Node, n in Node, i in Id, again in Bool)
    require is_next(m, n) and i in inbox[m]
    if i == id[m]
        leaders := leaders union {m}
    else
        if i > id[m]
            inbox[n] := inbox[n] union {i}
    inbox[m] := {j in inbox[m] | j != i or again}

invariant OneLeader
    forall m, n in leaders: m == n

lemma LeaderHasGreatestId
    forall m in Node, n in leaders: id[m] <= id[n]

lemma CameAllTheWay
    forall m, n in Node: id[n] in inbox[n] => id[m] <= id[n]

lemma PassedSmallerIds
    forall s, m, n in Node: id[s] in inbox[n] and between(s, m, n) => id[m] <= id[s]
