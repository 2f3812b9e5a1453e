#include "symmetry.h"

#include "../containers/memory.h"
#include "../nodes/model_calls.h"
#include "../nodes/nodes.h"
#include "components.h"

#define CACHED_RENAMINGS (1 << 16) /* entries of each cache of a thread; more save renamings, and cost memory */

void prepare_caches(Worker *w)
{
    if (w->image_cache || w->task->renaming_count == 1) return;
    w->hash_cache = allocate(w, ROUND, CACHED_RENAMINGS * sizeof(Renamed));
    w->image_cache = allocate(w, ROUND, CACHED_RENAMINGS * sizeof(Renamed));
}

HOT Renamed *cache_entry(Renamed *cache, const Component *component, uint32_t renaming)
{
    return &cache[mix((uintptr_t)component, renaming) % CACHED_RENAMINGS];
}

inline Component *component_image(Worker *w, Component *component, uint32_t renaming)
{
    if (!renaming) return component;
    Renamed *cached = cache_entry(w->image_cache, component, renaming);
    if (cached->of == component && cached->renaming == renaming) return cached->image;
    Local *local = local_image(w, component->local, renaming);
    if (local->node == w->centre) reach(w, local, GET(component->local->rank));
    Words *draft = begin_draft(w, &w->draft, local);
    FOR_EACH_SLOT(slot, component) {
        Message *image = message_image(w, message_at(w->search, component->local->node, slot), renaming);
        add_to_draft(w, draft, class_of(local->classes, slot_of(w, image, local->node)));
    }
    *cached = (Renamed){component, renaming, .image = component_of(w, draft)};
    return cached->image;
}

/* A hash of the image of a centre. Two images with one hash make the reduction weaker, but not wrong. */
static uint64_t hash_of_image(Worker *w, const Component *centre, uint32_t renaming)
{
    Renamed *cached = cache_entry(w->hash_cache, centre, renaming);
    if (cached->of == centre && cached->renaming == renaming) return cached->hash;
    const uint64_t *words = renamed_variables(w, centre->local, renaming), count = w->task->variable_words;
    uint64_t hash = 0;
    for (uint32_t i = 0; i < count; i++) hash = mix(hash, words[i] & w->task->masks[w->centre * count + i]);
    FOR_EACH_SLOT(slot, centre)
        hash += mix(1, message_image(w, message_at(w->search, w->centre, slot), renaming)->entry.number);
    *cached = (Renamed){centre, renaming, .hash = hash};
    return hash;
}

static const Orbit *new_orbit(Worker *w, Local *local)
{
    const Local *least = local;
    uint32_t count = 0;
    for (uint32_t r = 0; r < w->task->renaming_count; r++) {
        const Local *image = local_image(w, local, r);
        if (image->entry.number < least->entry.number) least = image, count = 0;
        count += image == least;
    }
    Orbit *orbit = allocate(w, LASTING, sizeof(Orbit) + count * sizeof(uint16_t));
    orbit->least = least;
    for (uint32_t r = 0; r < w->task->renaming_count; r++)
        if (local_image(w, local, r) == least) orbit->renamings[orbit->count++] = (uint16_t)r;
    SET(local->orbit, orbit);
    return orbit;
}

/* Set `ties` to the renamings that give the local states with the fewest such renamings their least image. */
static void first_ties(Worker *w, Component *const *state)
{
    uint64_t best = UINT64_MAX;
    for (uint32_t node = 0; node < w->centre; node++) {
        const Orbit *orbit = GET(state[node]->local->orbit);
        if (!orbit) orbit = new_orbit(w, state[node]->local);
        uint64_t key = (uint64_t)orbit->count << 32 | orbit->least->entry.number;
        if (key < best) best = key, w->ties.count = 0;
        if (key == best) APPEND(w, w->ties, orbit->renamings, orbit->count);
    }
    for (uint32_t r = 0; !w->centre && r < w->task->renaming_count; r++) PUSH(w, w->ties, (uint16_t)r);
}

/* Keep the `ties` with the least value of an expression in `renaming`. */
#define KEEP_LEAST(w, renaming, value) \
    do { \
        uint64_t least_ = UINT64_MAX; \
        size_t kept_ = 0; \
        FOR_EACH_ITEM(tie_, (w)->ties) { \
            uint32_t renaming = *tie_; \
            uint64_t value_ = (value); \
            if (value_ < least_) least_ = value_, kept_ = 0; \
            if (value_ == least_) (w)->ties.items[kept_++] = *tie_; \
        } \
        (w)->ties.count = kept_; \
    } while (0)

void find_ties(Worker *w, Component *const *state)
{
    w->ties.count = 0;
    if (w->task->renaming_count == 1) {
        PUSH(w, w->ties, 0);
        return;
    }
    first_ties(w, state);
    for (uint32_t node = 0; node < w->centre && w->ties.count > 1; node++)
        KEEP_LEAST(w, r, local_image(w, state[sources_of(w, r)[node]]->local, r)->entry.number);
    if (w->ties.count > 1) KEEP_LEAST(w, r, hash_of_image(w, exact_part(state[w->centre]), r));
    if (w->task->reductions & SUBSUMPTION) return;
    for (uint32_t node = 0; node <= w->centre && w->ties.count > 1; node++)
        KEEP_LEAST(w, r, component_image(w, state[sources_of(w, r)[node]], r)->entry.number);
    w->ties.count = 1;
}
