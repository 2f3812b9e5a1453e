# A loop that uses up an order is not a certain violation if the goal of `eventually always` is true at its end.
#
# command: check --keep-going
# status AtLast: unknown
# status AtGreatest: unknown
# status StaysOn: violated
# status StaysOnBeforeTheEnd: violated

spec T

order Block from zero
state at: Block = zero
state on: Bool = false
action copy
    fair
    at := at.next
action blink
    fair
    on := not on
liveness AtLast
    eventually always forall b in Block: b <= at
liveness AtGreatest
    eventually always at == max b in Block
liveness StaysOn
    eventually always on
liveness StaysOnBeforeTheEnd
    eventually always on and (exists b in Block: b > at)
instance four
    Block = 4
