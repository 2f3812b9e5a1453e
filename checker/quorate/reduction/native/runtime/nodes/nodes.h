/* Records for each node the messages that it can get, their effects, and the graph of its states.
 *
 * A *local state* is the variables of one node. The *graph* of a node has its local states and the steps between them.
 * A *slot* is the number of a message at a node that reads it; slot 0 stands for no message. An *effect* is what the
 * steps for one slot do in one local state, without the variables of the centre. An *image* is the result of a renaming
 * of symmetric sorts, and renaming 0 changes nothing.
 *
 * Messages and edges are always recorded with all their images. So the classes of equivalent messages (classes.h) are
 * symmetric, too.
 *
 * An effect is assumed to depend only on the local state and the message. So it is computed once, and lasts for the
 * whole search. Several threads may record at once.
 */
#ifndef NODES_H
#define NODES_H

#include "../containers/memory.h"
#include "../worker.h"

/* --- images ------------------------------------------------------------------------------------------------------- */

INTERNAL Message *message_image(Worker *w, Message *message, uint32_t renaming);

HOT const uint8_t *sources_of(const Worker *w, uint32_t renaming)
{
    return w->task->sources + renaming * (w->centre + 1);
}

/* For `local_image`: compute the image. */
INTERNAL Local *new_image(Worker *w, const Local *local, uint32_t renaming);

/* The image of a local state. Those of the centre are not kept, because it may have as many states as the system. */
static inline Local *local_image(Worker *w, Local *local, uint32_t renaming)
{
    if (!renaming) return local;
    if (local->node == w->centre) return new_image(w, local, renaming);
    Local *_Atomic *images = GET(local->images);
    if (!images) SET(local->images, images = allocate(w, LASTING, w->task->renaming_count * sizeof *images));
    Local *image = GET(images[renaming]);
    if (!image) SET(images[renaming], image = new_image(w, local, renaming));
    return image;
}

/* --- slots -------------------------------------------------------------------------------------------------------- */

/* Returns the new slot. The caller must hold the lock of the search, or be the only thread. */
INTERNAL uint32_t add_slot(Worker *w, uint64_t node, Message *message);

/* Give a message and its images a slot at each of their readers and watchers. */
INTERNAL void announce(Worker *w, Message *message);

HOT uint32_t slot_of(Worker *w, Message *message, uint64_t node)
{
    if (!GET(message->slots)) announce(w, message);
    return GET(message->slots)[node];
}

/* The slot whose effect says whether a watcher can read a message with `sent`. It is in no inbox, so the message can
 * leave an inbox while the centre still needs it. */
HOT uint32_t watched_slot(Worker *w, Message *message, uint64_t node)
{
    return slot_of(w, message, w->centre + 1 + node);
}

/* The slot that stands for the class of a slot, or 0 if its message is dead. */
HOT uint32_t class_of(const Classes *classes, uint64_t slot)
{
    return classes && slot < classes->entry.size / 4 ? classes->first[slot] : (uint32_t)slot;
}

/* --- effects ------------------------------------------------------------------------------------------------------ */

HOT bool is_eager(const Worker *w, const Local *from, const Step *step)
{
    return w->task->reductions & EAGER && step->to == from && !step->sent->exact;
}

HOT size_t outcome_count(const Result *result) { return result->entry.size / sizeof(Outcome); }

/* For `effect_of`: compute the effect, and remember it. */
INTERNAL const Effect *new_effect(Worker *w, Local *local, uint64_t slot);

/* The effect of the message in a slot, or of the steps without a message for slot 0. */
HOT const Effect *effect_of(Worker *w, Local *local, uint64_t slot)
{
    const Effects *effects = GET(local->effects);
    const Effect *effect = effects && slot < effects->capacity ? GET(effects->of[slot]) : NULL;
    return effect ? effect : new_effect(w, local, slot);
}

/* --- graphs ------------------------------------------------------------------------------------------------------- */

/* Add a local state and its images to the graphs. Until the next analysis, `rank` is a guess of their depth. */
INTERNAL void reach(Worker *w, Local *local, uint32_t rank);

/* Add a step and its images to the graphs. */
INTERNAL void learn_edge(Worker *w, Local *from, Local *to);

#endif
