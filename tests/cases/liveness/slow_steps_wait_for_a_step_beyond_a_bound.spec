# The timeout would spin only because the bound has stopped the work that it waits for.
#
# command: check
# status Rests: not violated
spec Beyond

type Count = 0..

state count: Count = 0
state lit: Bool = false

action work
    fair where lit
    require count < 3
    count := count + 1

timeout blink
    fair
    require count < 3
    lit := not lit

liveness Rests
    assuming slow timeouts
    eventually count == 3

instance short
    Count <= 2
    allow deadlock
