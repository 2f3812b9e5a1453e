# After a test for `none`, an option is its value where only that fits.
#
# command: check
# status Follows: holds
# status Top: reached
# command: prove
# status Follows: holds
spec TestedOption

state x: 0..2? = none
state y: 0..2 = 0
state seen: Set[0..2] = {}

define count: Int = if x == none then 0 else x

action start
    if x == none
        x := 0
    elif x * 2 == 4
        seen := seen union {x}

action grow
    require x != none and x + 1 <= 2
    let before = x
    x := x + 1
    y := max(before, 0) + 1

invariant Follows
    y == count
    x != none => x - y == 0
    x == none or -x <= 0

reachable Top
    exists v in {x} where v != none: v + 0 in seen

instance only
    expect states 5
