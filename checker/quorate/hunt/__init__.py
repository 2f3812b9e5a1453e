"""Random walks in compiled code, for instances that are too large to explore. The entry point is `hunt`.

A hunt is a sequence of independent `rounds`. A round keeps, for each of the `features` that it has seen, the cheapest
state that shows it, and starts short walks from the states of rare features. `runtime/` has this search in C, on
top of `native.walks`; `novelty` loads it together with the model.

A round follows Go-Explore (Ecoffet et al., 2021): keep an archive of cells, return to a rare one, and explore from it.
Here a cell is a feature, so a state is in many cells at once, and the cells follow from the spec without hints. The
rounds are a swarm of different searches, as in swarm verification (Holzmann, Joshi and Groce, 2011). Walks switch off
random actions, as in swarm testing (Groce et al., 2012).

A step is *costly* if it is a fault, counts towards a limit of the instance, or uses up an element of an order outside
of a handler, such as a new ballot. The *cost* of a run is its number of costly steps, and then its length.

Most walks first repeat a part of another run with other nodes, such as an election. Often only some nodes act, so the
others fall behind and their messages arrive late. Some rounds search breadth first, to find the shallow bugs too.

Rounds for `liveness` properties take turns with these (`alternation`). Such a round continues from rare states with
a fair scheduler, and gives all states that it has passed to the compiled search for fair runs (`fair_walker`).

The length of a round is counted in steps, and the results count in order. So a seed repeats a hunt on any number of
threads.
"""
