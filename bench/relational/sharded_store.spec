# A key-value store whose nodes pass keys to each other. It follows the state, steps and invariants
# of `sharded_kv.pyv` in mypyvy.

spec RelationalShardedStore

sort Node
sort Key
sort Value

constant first_keys: Map[Node, Set[Key]]

assume OneFirstOwner
    forall m, n in Node, k in Key: k in first_keys[m] and k in first_keys[n] => m == n

state owned: Map[Node, Set[Key]] = first_keys
state stored: Map[Node, Map[Key, Set[Value]]] = [n in Node -> [k in Key -> {}]]
state underway: Map[Node, Map[Key, Set[Value]]] = [n in Node -> [k in Key -> {}]]

action give(m in Node, n in Node, k in Key, v in Value)
    require v in stored[m][k]
    stored[m][k] := stored[m][k] minus {v}
    owned[m] := owned[m] minus {k}
    underway[n][k] := underway[n][k] union {v}

action take(n in Node, k in Key, v in Value)
    require v in underway[n][k]
    underway[n][k] := underway[n][k] minus {v}
    stored[n][k] := stored[n][k] union {v}
    owned[n] := owned[n] union {k}

action write(n in Node, k in Key, v in Value)
    require k in owned[n]
    stored[n][k] := {v}

invariant OneCopy
    forall m, n in Node, k in Key, v in stored[m][k], w in stored[n][k]: m == n and v == w

lemma OneOwner
    forall m, n in Node, k in Key: k in owned[m] and k in owned[n] => m == n

lemma StoredIsOwned
    forall n in Node, k in Key: stored[n][k] != {} => k in owned[n]

lemma UnderwayHasNoOwner
    forall m, n in Node, k in Key: underway[m][k] != {} => k not in owned[n]

lemma OneUnderway
    forall m, n in Node, k in Key, v in underway[m][k], w in underway[n][k]: m == n and v == w
