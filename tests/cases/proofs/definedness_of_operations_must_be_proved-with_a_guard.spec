# Definedness of operations must be proved. Variant: with a guard.
#
# command: prove
# assurance: proved
# status Fine: holds
# failed: none

spec Partial
sort Node
state last: Node? = none
state seen: Set[Node] = {}
action remember(n in Node)
    last := n
action use
    require last != none
    seen := seen union {the last}
invariant Fine
    last == none => last == none
reachable Used
    exists n in Node: n in seen
