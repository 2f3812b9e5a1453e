# A proof without an assumption is not complete.
#
# command: prove
# assurance: not proved
# status OnlyAsked: holds

spec Votes
sort Node
state asked: Set[Node] = {}
state yes: Set[Node] = {}
state done: Bool = false
action ask(n in Node)
    asked := asked union {n}
action vote(n in asked)
    yes := yes union {n}
invariant OnlyAsked
    yes subset asked
constant Some: Set[Node]
assume (sum g in {Some}: size(g)) > 0
