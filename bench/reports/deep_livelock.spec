# Elections fail forever, with ever higher terms, if the leader resigns when all disks are full.
#
# This is not from a report. It is a small example of a livelock that begins far from the initial state.

spec FullDisks

sort Worker
order Term from zero

state term: Term = zero
state led: Bool = true
state used: Map[Worker, 0..4] = []

action write(w in Worker)
    require led and used[w] < 4
    used[w] := used[w] + 1

action compact(w in Worker)
    require led and used[w] > 0
    used[w] := 0

action resign
    require led
    led := false

timeout elect
    fair
    require not led
    term := term.next
    led := exists w in Worker: used[w] < 4

liveness Recovers
    not led leads to led

reachable Reelected
    led and term != zero

instance small
    Worker = 5
    Term = 4
