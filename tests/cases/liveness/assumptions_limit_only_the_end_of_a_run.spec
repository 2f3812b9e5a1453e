# Assumptions limit only the end of a run.
# The premise can be true before the assumption is.
#
# command: check
# status Deadlock: violated
# steps Deadlock: 2
# status Answered: violated
# steps Answered: 2
# loop Answered: 2

spec T

state asked: Bool = false
state stable: Bool = false
action ask
    require not stable
    asked := true
action settle
    require asked
    asked := false
    stable := true
liveness Answered
    assuming stable
    asked leads to false
