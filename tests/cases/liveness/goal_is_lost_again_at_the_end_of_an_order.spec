# The goal of `eventually always` is true once at the end of an order, but the next step makes it false again.
#
# command: check
# status Settles: violated

spec L2
order Term from zero
state term: Term = zero
state stable: Bool = true
state done: Bool = false
action depose
    fair
    require stable and not done
    stable := false
action elect
    fair
    require not stable and not done
    term := term.next
    stable := true
action finish
    done := true
liveness Settles
    eventually always done or (stable and forall t in Term: t <= term)
instance small
    Term = 3
