# Calls and branches that choose, disable the step, pass a bound or fail, between assignments that they read.
spec Calls

sort Node
order Round from zero

constant Start: -3..3

state round: Round = zero
state level: -3..3 = Start
state seen: Set[Node] = {}
state wide: Set[0..70] = {}
ghost moved: Bool = false

define turned(n in Int) = 0 - n
define later(r in Round) = r.next
define share(n in Int) = 3 / (n + 3)
define with_level(s in Set[0..70]) = s union {level + 66}

procedure move(by in Int)
    require level + by != 2
    level := turned(level + by)

procedure visit
    pick n in Node where n not in seen
    seen := seen union {n}

procedure advance
    if level < 0
        round := later(round)
    else
        move(1)

action mix(far in Bool)
    let start = level
    let known = wide
    if far
        move(1)
        visit()
        if level < 0
            visit()
    elif level > 0
        pick by in 0..level
        move(turned(by))
    elif level < -3
        seen := {}
    advance()
    if start != level
        wide := with_level(known)

after mix
    moved := level != old(level)

action divide
    seen := {}
    move(share(level))
    move(share(level))

invariant Narrow
    moved => not (65 in wide and 66 in wide)

instance failing
    Start = 2
    Node = 2
    Round = 4
    allow deadlock

instance constrained
    Start = 0
    Node = 2
    Round = 4
    constraint level != -1 or round != zero
    constraint 65 not in wide or round == zero
    allow deadlock
