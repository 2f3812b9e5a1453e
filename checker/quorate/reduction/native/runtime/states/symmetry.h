/* Symmetry reduction: finds the renamings that give a state its canonical form.
 *
 * A *renaming* permutes the symmetric sorts, and its result is an *image*. The renamings of the task are assumed to be
 * a group, with the identity first. The canonical form is the least image of the variables and exact messages (data.h),
 * in any fixed order.
 *
 * A *local state* is the variables of one node, and its *orbit* has all its images. One local state selects a few
 * renamings, and the others then decide between these. The *ties* are the renamings that are equally good so far. With
 * subsumption, inboxes do not break ties, so store.h compares the image under each one that remains.
 */
#ifndef REDUCED_SYMMETRY_H
#define REDUCED_SYMMETRY_H

#include "../nodes/nodes.h"
#include "../worker.h"

/* Make the caches of this thread, before it renames a component. They last for one round. */
INTERNAL void prepare_caches(Worker *w);

INTERNAL Component *component_image(Worker *w, Component *component, uint32_t renaming);

/* Set `ties` to the renamings that lead to the least form. Without subsumption, it includes the inboxes. */
INTERNAL void find_ties(Worker *w, Component *const *state);

/* Set `image` to the components of a state after a renaming. */
HOT void state_image(Worker *w, Component *const *state, uint32_t renaming, Component **image)
{
    const uint8_t *sources = sources_of(w, renaming);
    for (uint32_t node = 0; node <= w->centre; node++) image[node] = component_image(w, state[sources[node]], renaming);
}

#endif
