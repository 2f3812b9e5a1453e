# The range of a variable that a refused step writes is not assumed.
#
# command: prove --solver-limit 0.2
# assurance: not proved
# status OnlyAsked: holds
# status Open: not holds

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
state count: 0..1 = 0
action tally
    count := (sum g in {yes}: size(g)) * size(yes)
action finish
    require count > 1
    done := true
invariant Open
    not done
