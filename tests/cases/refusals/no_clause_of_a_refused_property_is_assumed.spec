# No clause of a refused property is assumed.
#
# command: prove
# assurance: not proved
# status OnlyAsked: holds
# status Wrong: not holds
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
lemma Wrong
    yes == {}
    (sum g in {yes}: size(g)) % 2 == 0
action finish(n in yes)
    done := true
invariant Open
    not done
