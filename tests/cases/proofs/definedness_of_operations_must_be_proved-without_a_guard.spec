# Definedness of operations must be proved. Variant: without a guard.
#
# command: prove
# assurance: not proved
# status Fine: holds
# failed: use: `seen := seen union {the last}` is defined

spec Partial
sort Node
state last: Node? = none
state seen: Set[Node] = {}
action remember(n in Node)
    last := n
action use
    skip
    seen := seen union {the last}
invariant Fine
    last == none => last == none
reachable Used
    exists n in Node: n in seen
