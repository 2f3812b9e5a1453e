spec UndefinedForSome                   # a state says the same whatever its elements are called, errors included

sort Node

state done: Map[Node, Bool] = [n in Node -> false]
state result: Map[Node, 0..2?] = [n in Node -> none]

action finish(n in Node)
    require forall m in Node: not done[m]
    done[n] := true
    result[n] := 1

invariant SomeResult
    (forall n in Node: not done[n]) or exists n in Node: the result[n] == 1

reachable Finished
    exists n in Node: done[n]

instance three
    Node = 3
    allow deadlock
