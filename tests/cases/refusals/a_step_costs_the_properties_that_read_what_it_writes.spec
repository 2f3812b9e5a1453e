# A step costs the properties that read what it writes.
#
# command: prove
# assurance: not proved
# status OnlyAsked: holds
# status Open: unknown
# message Open: it depends on the step `finish`, and proofs for every size cannot count values that contain sets, maps or sequences (`require (sum g in {yes}: size(g)) % 2 == 1`)
# status Stays: unknown
# message Stays: it depends on the step `finish`, and proofs for every size cannot count values that contain sets, maps or sequences (`require (sum g in {yes}: size(g)) % 2 == 1`)
# status Grows: holds
# status Needs: unknown
# message Needs: it depends on the step `finish`, and proofs for every size cannot count values that contain sets, maps or sequences (`require (sum g in {yes}: size(g)) % 2 == 1`)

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
action finish
    require (sum g in {yes}: size(g)) % 2 == 1
    done := true
invariant Open
    not done
step Stays
    done == old(done)
step Grows
    old(yes) subset yes
invariant Needs
    true
proof Needs from Open
