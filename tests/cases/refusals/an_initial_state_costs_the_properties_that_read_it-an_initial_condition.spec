# An initial state costs the properties that read it. Variant: an initial condition.
#
# command: prove
# assurance: not proved
# status OnlyAsked: holds
# status Single: unknown
# says Single: cannot count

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
state many: Bool = any
constant Some: Set[Node]
initially many == ((sum g in {Some}: size(g)) > 1)
invariant Single
    not many
