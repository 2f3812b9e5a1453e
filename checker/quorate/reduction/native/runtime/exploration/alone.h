/* Guesses the state graph of each node, by running the node alone with all messages that any node can send.
 *
 * The *graph* of a node has its local states (values of its variables) and the steps between them. The search computes
 * from it which messages are equivalent (nodes/classes.h), and starts a new *round* if a new edge refutes that. The
 * guess usually contains the real graphs, so that the next round is the last one. But it can be far larger. So it is
 * computed a little at a time, and used only if it is complete. Steps that use the *centre*, the variables of no single
 * node, see its initial values.
 *
 * A wrong guess costs only time: with too many edges fewer messages are equivalent, and a round that finds a missing
 * edge is checked again. One thread runs this, between two rounds.
 */
#ifndef ALONE_H
#define ALONE_H

#include "../worker.h"

/* Go on until the guess has taken this much work in all, or is too large. If it is complete, add it to the graphs. */
INTERNAL void continue_guess(Worker *w, uint64_t most_work, uint64_t most_size);

#endif
