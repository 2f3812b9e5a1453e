"""The reduced search: a search over the fields and inboxes of nodes, for properties of states and steps.

`polarity` and `locality` find which reductions a spec allows, `native` searches, and `engine` is the entry point.

The method is star-topology decoupled search (Gnad and Hoffmann, 2018): the search branches on the steps of a *centre*,
and keeps for each leaf, here a node, all states that it can reach alone. Our nodes also interact directly, by messages.
So a step of a node branches too, unless it is *silent*: it uses the centre at most to wait for messages, and
changes no inbox of another node.

It is combined with subsumption by larger inboxes, as for well-structured transition systems (Finkel and Schnoebelen,
2001), and with symmetry reduction (Ip and Dill, 1996).

Why no verdict changes
----------------------

A *component* is the fields of one node with its *inbox*: the messages sent so far for which it has a handler, with
those of `initially`. The centre has all other variables, and the messages that some `sent` can match. `links`,
`local_constraints`, `counters` and `switches` make it smaller first, and `dead_fields` gives the nodes fewer states.

Write `s <= t` if two states have the same variables and exact messages (`polarity`), and each inbox of `t` contains
that of `s`. Then `t` can take every step of `s` with the same effect, and violates each property that `s` violates.
All reductions rely on this. Each keeps the reachable values of the variables, and so each verdict.

**Eager sends.** A step is *eager* if it changes no variable and sends no exact message, such as a heartbeat. After each
step, the search takes all eager steps until no message is new. The result is reachable, and is `>=` the state before.
A lie is eager too, unless its message is exact or it updates a ghost. So all these lies exist in the first state.

**Subsumption.** A state `s` is dropped if a stored state is `>= s`. States are expanded in the order of their nodes'
progress, so a state is seldom expanded before a larger one is found. The counter of a limit may be lower in the larger
state. So a limit is reported only if it disables a step of an expanded state. If it disables none, the verdict is also
true without it.

**Classes of messages.** Two messages are *equivalent* in a state of a node if they have the same effects there, and in
each state that the node can still reach. A message is *dead* if it has none. An inbox keeps one message of each class,
and no dead one. Classes only merge along a run, so the reduced state has the same steps as the real one.

An effect is a set of outcomes, each with new fields and sent messages. An undefined operation is an effect, too. A
bound that disables a step, and a step that changes nothing, are effects until the search has seen this bound or action
once. A message is in a class of its own if its handler can still reach a statement that uses the centre.

The classes depend on the state graph of each node, which is known only after the search. So a *round* uses classes for
the known edges, and records each edge that it takes. If each class that it used is within a class of the new graph, the
round was right, by induction on the length of runs. Otherwise all its results are discarded.

**Dead messages of the centre.** The test of a node in `lifetimes` is one more effect of a message, so the rounds
confirm it, too. A message that fails a test does so in all later states. So `<=` ignores it even if it is exact, and a
step that sends it can be silent.

**Lazy silent steps.** The *closure* of a component has all components that silent steps lead to. A stored state
represents the product of its closures, and its successors are the other steps from any member of a closure.

* Each element of the product is reachable. A silent step sends only messages that are dead or present at their
  receivers, and they stay so. So the nodes can take their silent steps one after the other.
* Each reachable state is `<=` an element of some product. Let steps without the centre lead from a stored state to a
  state `r`. If all are silent, `r` is in its product. Otherwise take the first step that is not. The silent steps of
  other nodes can be moved after it, so the remaining steps lead from a successor to a state `>= r`. The successor has
  more messages that are dead or present, and so has a state that subsumes it. This number is bounded, so the argument
  ends. A step that uses the centre is taken from every member of a closure, and the silent steps of others can wait.

An action that only waits for messages, as in `require sent M`, counts as a step without the centre. It must use no
variable of the centre, and each `sent` in it must be monotone, even if another place makes these messages exact. No
step of another node then disables or changes it. No silent step changes the centre, so a closure needs only that of the
stored state.

A successor is dropped if another one leads to it by silent steps, because its product is a part of the other's.

native/runtime/search.c lists the parts in C, and each has a header that says what it offers. There,
exploration/goals.h evaluates properties on a product, states/symmetry.h renames states, and results/runs.h recovers
real runs.
"""
