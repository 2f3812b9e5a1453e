# Each node has a clock that never goes back.

spec Clocks

sort Node
order Time from zero

state clock: Map[Node, Time] = [x in Node -> zero]
state latest: Time = zero

action advance(n in Node, t in Time)
    require clock[n] < t
    clock[n] := t
    latest := max(latest, t)

invariant NoneIsAhead
    forall x in Node: clock[x] <= latest
