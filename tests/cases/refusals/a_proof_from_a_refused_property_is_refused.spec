# A proof from a refused property is refused.
#
# command: prove
# assurance: not proved
# status OnlyAsked: holds
# status Few: unknown
# message Few: proofs for every size cannot count values that contain sets, maps or sequences (`(sum g in {yes}: size(g)) % 2 <= size(asked)`)
# status A: unknown
# message A: it depends on `Few`, and proofs for every size cannot count values that contain sets, maps or sequences (`(sum g in {yes}: size(g)) % 2 <= size(asked)`)
# status B: unknown
# message B: it depends on `Few`, and proofs for every size cannot count values that contain sets, maps or sequences (`(sum g in {yes}: size(g)) % 2 <= size(asked)`)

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
lemma Few
    (sum g in {yes}: size(g)) % 2 <= size(asked)
lemma A
    true
lemma B
    true
proof A from Few
proof B from A
