spec Integers                       # ranges below and above zero, arithmetic, values on the way out of range

record Pair(low: -3..2, high: 0..7)

constant N: Int

state x: -3..5 = 0
state y: 0..N = 0
state pair: Pair = Pair(-3, 7)
state last: -2..2? = none
state seen: Set[-3..5] = {}
state counts: Map[-1..1, 0..3] = [k in -1..1 -> k + 1]

action up(d in -1..2)
    require x + d <= 5 and x - d >= -3
    x := x + d
    seen := seen union {x}

action scale
    let twice = 2 * x
    require -3 <= twice <= 5
    x := twice - 1 * (if twice > 0 then 1 else 0)

action pack(h in 0..7)
    require h == x + 3 or h * h == 49
    pair := Pair(if x < 2 then x else 2, h)
    pair.low := 0 - pair.low + (if pair.low == -3 then -1 else 0)

action remember
    require -2 <= x < 3
    last := x
    counts[if x > 0 then 1 else -1] := size(seen) * 0 + (if last > none then 1 else 0)

action forget
    require last < 1
    last := none
    y := max(y, min(size(seen), N))

invariant Small
    x + y <= N + 6
    pair.low * pair.low <= 9
    forall k in -1..1: counts[k] <= 3
    forall i in seen: i >= -3 and i in seen

step NeverLess
    size(seen) >= size(old(seen))

reachable AllSeen
    size(seen) > 4 and last == -2

instance three
    N = 3
    allow deadlock
