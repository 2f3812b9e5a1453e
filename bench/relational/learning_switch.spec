# Learning switches, after Padon et al., "Ivy: Safety Verification by Interactive Generalization"
# (PLDI 2016). It follows the state, steps and invariants of `learning_switch_forall.pyv` in mypyvy.

spec RelationalLearningSwitch

sort Node

record Frame(source: Node, target: Node, tail: Node, head: Node)

# For each target and node: the nodes on its route to the target.
state route: Map[Node, Map[Node, Set[Node]]] = [t in Node -> [n in Node -> {n}]]
state frames: Set[Frame] = {}

action begin(s in Node, t in Node)
    frames := frames union {Frame(s, t, s, s)}

action forward(f in frames, kept in Node)
    frames := {g in Frame | (g in frames and g.source == kept)
        or (g.source == f.source and g.target == f.target and g.tail == f.head)}
    let known = route[f.source]
    if f.source != f.head and known[f.head] subset {f.head}
        route[f.source] := [n in Node -> known[n] union {m in known[f.tail] | f.head in known[n]}]

invariant RoutesFormTrees
    forall t, a in Node: a in route[t][a]
    forall t, a in Node, b in route[t][a]: route[t][b] subset route[t][a]
    forall t, a in Node, b in route[t][a]: a in route[t][b] => a == b
    forall t, a in Node, b, c in route[t][a]: c in route[t][b] or b in route[t][c]

lemma SenderHasARoute
    forall f in frames: f.source != f.tail => f.source in route[f.source][f.tail]

lemma RoutesEndAtTarget
    forall t, a in Node, b in route[t][a]: b != t and b != a => t in route[t][b]
