# An implied `the` is undefined if a procedure has cleared the option since its test.
#
# command: check
# status Undefined: violated
# says Undefined: `x` is none
# command: prove
# assurance: not proved
spec Cleared

state x: 0..1? = 0
state y: 0..2 = 0

procedure clear
    x := none

action go
    require x != none
    clear()
    y := x + 1

invariant Small
    y <= 2

instance only
    allow deadlock
