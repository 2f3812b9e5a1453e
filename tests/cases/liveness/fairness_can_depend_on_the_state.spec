# Fairness can depend on the state.
# `climb` is voluntary below level 1.
#
# command: check --keep-going
# status Climbs: holds
# loop Starts: 0

spec T

state level: 0..2 = 0
action climb
    fair where level > 0
    require level < 2
    level := level + 1
liveness Climbs
    level > 0 leads to level == 2
liveness Starts
    eventually level == 2
instance one
    allow deadlock
    expect violated Starts after 0 steps
