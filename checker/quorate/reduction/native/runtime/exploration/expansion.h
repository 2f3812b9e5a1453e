/* The expansion of a reduced state: the closures of its nodes under silent steps, and the other steps from these.
 *
 * A state has a *component* for each node, its variables and inbox, and one for the *centre*, which has all other
 * variables. A step is *silent* if it changes no other component, and otherwise *visible*. A silent step does not use
 * the centre, unless its action is `delayable` (interface.h). The *closure* of a component has all *members* that
 * silent steps lead to. As in decoupled search, a stored state stands for the *product* of its closures, and only
 * visible steps make successors.
 *
 * This relies on the fact that no node can see or disable a silent step of another one. Without LAZY, each step is
 * visible. The *census* lists the variables of all reachable states, for comparisons with the plain search.
 */
#ifndef EXPANSION_H
#define EXPANSION_H

#include "../worker.h"

/* Set `members` and `members_seen` to the closure of a node. The other moves are added to `visibles`, unless it is
 * NULL. */
INTERNAL void find_closure(Worker *w, Component *const *state, uint32_t node, Members *members, Visibles *visibles);

/* Check the goals on a state, and store its successors. */
INTERNAL void expand(Worker *w, const Stored *state);

/* The messages of `initially` in a packed state. */
INTERNAL const Batch *initial_messages(Worker *w, const uint64_t *packed);

/* Store all initial states, after their eager steps. */
INTERNAL void store_initial_states(Worker *w);

#endif
