# A lemma about all sets is true of a parameter.
#
# command: prove
# assurance: proved
# status Waiting: holds
# status NoGroup: holds
# failed: none

spec AllSets
sort Node
state willing: Set[Node] = {}
state started: Bool = false
action start(group in Set[Node])
    require group != {} and group subset willing
    started := true
invariant Waiting
    not started
lemma NoGroup
    forall group in Set[Node]: group != {} => exists n in group: n not in willing
