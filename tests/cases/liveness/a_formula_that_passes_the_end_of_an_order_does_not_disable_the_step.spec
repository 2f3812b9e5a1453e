# A formula that passes the end of an order does not disable the step.
#
# command: check
# status L: unknown
# message L: an operation is undefined
# status Undefined: violated
# steps Undefined: 1
# message Undefined: `t.next` goes past the end of Term in a formula about steps, or in a constraint with a recursion or a `reach`; check first that there is a greater element

spec T

order Term from zero
state t: Term = zero
action tick
    t := t.next
instance i
    Term = 3

liveness L
    eventually t.next == old(t)
