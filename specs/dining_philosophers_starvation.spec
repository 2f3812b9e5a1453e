# Without strong fairness, philosophers starve: the neighbours of one can eat in turns, so that both
# forks are free again and again, but never for long.
#
# Dijkstra (1971) points out that one philosopher can starve even if there is no deadlock.

spec DiningPhilosophersStarvation extends dining_philosophers

fair take_first
fair take_second
fair put_down

liveness EveryoneEats
    forall p in 0..N-1: always eventually p in eating

# Expected violation: one philosopher never eats, although all steps are weakly fair.
instance five
    N = 5
    lower_first = true
    check EveryoneEats
    expect violated EveryoneEats after 12 steps
