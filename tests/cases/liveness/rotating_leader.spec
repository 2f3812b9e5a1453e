# A leader that a remainder selects can change forever.
#
# command: check
# status Settles: violated
# says Settles: a higher View

spec Rotate

type View = 0..
state view: View = 0
state leader: (0..2)? = 0

timeout suspect
    fair
    require leader != none
    view := view + 1
    leader := none

action install
    fair
    leader := view % 3

liveness Settles
    eventually always leader != none

reachable Rotated
    leader == 1

instance small
    View <= 6
