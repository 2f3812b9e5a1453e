# Proof with next elements and sequences.
#
# command: prove
# assurance: proved
# status NotLonger: holds
# status Agree: holds
# failed: none

spec Logs
order Index from zero
sort Value
sort Node
state log: Map[Node, Seq[Index, Value]] = [n in Node -> []]
state chosen: Seq[Index, Value] = []
action propose(v in Value)
    chosen := append(chosen, v)
action copy(n in Node)
    require length(log[n]) < length(chosen)
    log[n] := append(log[n], chosen[length(log[n]).next])
lemma NotLonger
    forall n in Node: length(log[n]) <= length(chosen)
invariant Agree
    forall n in Node, i in Index: zero < i <= length(log[n]) => log[n][i] == chosen[i]
reachable Copied
    exists n in Node: length(log[n]) != zero
