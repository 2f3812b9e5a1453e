/* The states that wait to be expanded: a binary heap, from which threads take a few at a time.
 *
 * The state with the least priority (store.h) comes first. The order affects the speed and the number of stored states,
 * but no verdict. A thread collects its new states in `fresh`, and is *busy* while it has states to expand. All work is
 * done when the queue is empty and no thread is busy. The caller of `hand_in` must hold the lock of the queue, or be
 * the only thread.
 */
#ifndef QUEUE_H
#define QUEUE_H

#include "../worker.h"

/* A thread that takes more states at once needs the lock less often, but follows the priorities less closely. */
#define MOST_TAKEN 16

/* Move the `fresh` states of this thread to the queue. */
INTERNAL void hand_in(Worker *w);

/* Hand in the fresh states, and take the next ones. Returns their number, or 0 if all work is done or has to pause.
 * `was_busy`: the thread has taken states before. */
INTERNAL size_t exchange(Worker *w, Stored *taken[MOST_TAKEN], bool was_busy);

#endif
