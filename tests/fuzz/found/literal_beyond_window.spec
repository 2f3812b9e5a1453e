# 50 is outside all declared ranges. Bounded model checking and `prove --finite` ignored it.
spec Random
sort Node
state s: Set[-1..1] = {}
action a
    require exists v in s union {50}: true
step S
    false
instance i
    Node = 1
