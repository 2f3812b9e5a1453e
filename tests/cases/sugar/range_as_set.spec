# A range is the set of its elements, also if it is empty or its bounds vary.
#
# command: check
# status Split: holds
# status Passed: holds
# status Done: reached
# command: prove
# status Split: holds
# status Passed: holds
spec RangeAsSet

order Round from zero
constant Jobs: Set[1..3]
define all = 1..3
define has(s in Set[1..3], i in Int) = i in s

state n: 0..3 = 0
state todo: Set[1..3] = 1..3
state done: Map[Bool, Set[1..3]] = [b in Bool -> 1..0]
state round: Round = zero
state passed: Set[Round] = {zero}

action finish
    require has(1..3, n + 1) and n + 1 in Jobs
    let first = 1..n+1
    n := n + 1
    todo := (1..3) minus first
    done[true] := 1..n
    round := round.next
    passed := zero..round

invariant Split
    todo == n+1..3 and (1..n) == done[true]
    todo subset 1..3

invariant Passed
    forall r in Round: r in passed <=> r <= round

reachable Done
    done[true] == all

instance only
    Round = 4
    Jobs = 1..3
    allow deadlock
    expect states 4
