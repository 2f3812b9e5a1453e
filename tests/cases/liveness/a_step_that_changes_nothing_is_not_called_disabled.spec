# A step that changes nothing is not called disabled.
#
# command: check
# message Ends: no step changes the last state

spec T
state done: Bool = false
action wait
    fair
    skip
liveness Ends
    eventually done
instance i
    expect violated Ends
