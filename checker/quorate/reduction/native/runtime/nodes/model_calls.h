/* Calls of the model: builds packed states from components, and takes the resulting states apart again.
 *
 * A *packed state* is the words that generated code reads (interface.h). A *local state* has only the bits of one node
 * or of the *centre*, the variables of no node; so local states are combined by a bitwise or. A *component* is a local
 * state with an inbox, and a *batch* is a set of messages. A handler gets its one message as an input, so only the
 * messages of the centre are written to a packed state.
 *
 * Results are left in the vectors and packed states of the worker, and the next call overwrites them. An action without
 * the centre is assumed to stop before it would use it (actions.py).
 */
#ifndef MODEL_CALLS_H
#define MODEL_CALLS_H

#include "../worker.h"

/* A mark says what happened in some steps. The first marks are the actions that were taken. The others follow. */
HOT uint32_t mark_of_bound(const Task *task, uint32_t bound) { return (uint32_t)task->action_count + bound; }

#define BOUND_MARKS 64 /* program.py refuses a model with more bounds */
#define MARK_UNDEFINED(task) mark_of_bound(task, BOUND_MARKS)
#define MARK_FULL(task) mark_of_bound(task, BOUND_MARKS + 1)
#define MARK_WATCHED(task) mark_of_bound(task, BOUND_MARKS + 2) /* a step may read the message with `sent` */
#define MARK_NEEDS_CENTRE(task, action) mark_of_bound(task, BOUND_MARKS + 3 + (action))

HOT uint32_t inbox_words(const Component *component) { return component->entry.size / 8 - 1; }

HOT size_t batch_size(const Batch *batch) { return batch->entry.size / sizeof(Message *); }

HOT Message *message_at(const Search *search, uint64_t node, uint64_t slot)
{
    return GET(search->slots[node].at)[slot];
}

/* for (each slot in the inbox of a component) */
#define FOR_EACH_SLOT(slot, component) FOR_EACH_BIT_IN_ROW(slot, (component)->inbox, 0, 64 * inbox_words(component))

/* for (each message of a batch), as a pointer to the message */
#define FOR_EACH_MESSAGE(m, batch) \
    for (Message *const *m = (batch)->messages; m < (batch)->messages + batch_size(batch); m++)

/* --- from components to packed states ----------------------------------------------------------------------------- */

/* One of two packed states, with the variables and messages of a centre, and without the variables of nodes. */
INTERNAL uint64_t *with_centre(Worker *w, int which, const Component *centre);

HOT void add_local(const Task *task, uint64_t *state, const Local *local)
{
    for (uint32_t i = 0; i < task->variable_words; i++) state[i] |= local->words[i];
}

/* --- goals -------------------------------------------------------------------------------------------------------- */

/* The events of a goal, as bits. It can be called while the model takes a step. */
INTERNAL uint32_t look(Worker *w, uint64_t goal, const uint64_t *before, const uint64_t *after);

/* Whether a test of a message is true or undefined in a packed state. */
INTERNAL bool may_pass(Worker *w, uint32_t test, uint64_t *state, const Message *message);

/* Whether a node with these variables may read the message with `sent`. */
INTERNAL bool is_watched(Worker *w, const Local *local, const Message *message);

/* --- from packed states to components ----------------------------------------------------------------------------- */

/* The local state of a node in a packed state. */
INTERNAL Local *local_in(Worker *w, uint64_t node, const uint64_t *state);

/* Set `gathered` to the messages of `after` that are not in `before`. */
INTERNAL void gather_new(Worker *w, const uint64_t *before, const uint64_t *after);

/* The batch of these messages, which are sorted for it. */
INTERNAL const Batch *batch_of(Worker *w, Messages *messages);

/* --- actions ------------------------------------------------------------------------------------------------------ */

HOT void forget_steps(Worker *w)
{
    w->steps.count = w->states.count = 0;
    for (uint32_t i = 0; i < w->search->mark_words; i++) w->marks[i] = 0;
}

/* Add the steps of an action to `steps`, without their `from`, and its marks to `marks`. `centre` may be NULL. */
INTERNAL void take(Worker *w, uint32_t action, const Local *local, const Message *message, const Component *centre);

/* Set `steps` and `marks` to those of all handlers of a message, or of all other actions if it is NULL. With a centre,
 * only actions that may use it are taken. */
INTERNAL void take_all(Worker *w, const Local *local, const Message *message, const Component *centre);

/* Count marks as those of steps from a reachable state. Returns whether a step is undefined. */
INTERNAL bool count_marks(Worker *w, const uint64_t *marks);

/* --- renamings ---------------------------------------------------------------------------------------------------- */

/* The state `alone` after a renaming. */
INTERNAL const uint64_t *renamed_state(Worker *w, uint32_t renaming);

/* A packed state with the variables of a local state after a renaming. */
INTERNAL const uint64_t *renamed_variables(Worker *w, const Local *local, uint32_t renaming);

INTERNAL Message *renamed_message(Worker *w, const Message *message, uint32_t renaming);

#endif
