# The dining philosophers: at a round table, each philosopher needs the fork on the left and the one
# on the right, and takes them one after the other.
#
# After Dijkstra, "Hierarchical Ordering of Sequential Processes" (Acta Informatica 1(2), 1971). If
# each takes the left fork first, all may hold one fork and wait for the other: a deadlock. If the
# forks are ordered and everyone takes the lower one first, some philosopher can always proceed.

spec DiningPhilosophers

constant N: Int                         # philosophers, and forks; fork p is to the left of p
constant lower_first: Bool              # prevents the deadlock
assume N >= 2

state holder: Map[0..N-1, 0..N-1?] = [f in 0..N-1 -> none]      # the philosopher who has the fork
state eating: Set[0..N-1] = {}

define left(p in 0..N-1) = p
define right(p in 0..N-1) = if p == N - 1 then 0 else p + 1

define first(p in 0..N-1) = if lower_first then min(left(p), right(p)) else left(p)
define second(p in 0..N-1) = if first(p) == left(p) then right(p) else left(p)

action take_first(p in 0..N-1)
    require holder[first(p)] == none and p not in eating
    holder[first(p)] := p

action take_second(p in 0..N-1)
    require holder[first(p)] == p and holder[second(p)] == none
    holder[second(p)] := p
    eating := eating union {p}

action put_down(p in 0..N-1)
    require p in eating
    holder[left(p)] := none
    holder[right(p)] := none
    eating := eating minus {p}

invariant NeighboursDoNotEatTogether
    forall p in 0..N-1: not (p in eating and right(p) in eating)

invariant SomeoneCanProceed
    exists p in 0..N-1: p in eating or holder[first(p)] == none
        or holder[first(p)] == p and holder[second(p)] == none

reachable OneEats
    eating != {}

reachable AllButOneHoldAFork
    size({f in 0..N-1 | holder[f] != none}) == N - 1 and eating == {}

instance five
    N = 5
    lower_first = true
    expect states 70

# Expected violation: each philosopher takes the left fork.
instance five_left_first
    N = 5
    lower_first = false
    check SomeoneCanProceed
    expect violated SomeoneCanProceed after 5 steps
