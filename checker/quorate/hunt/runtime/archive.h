/* The archive of a novelty search: it keeps the cheapest state for each feature, and chooses rare features.
 *
 * A state is cheaper if the run to it has fewer costly steps, such as faults, or else fewer steps.
 */
#ifndef ARCHIVE_H
#define ARCHIVE_H

#include "features.h"

typedef struct {
    uint32_t costly, depth; /* the costly steps of a run (see `offer` in model.h), and all its steps */
} Cost;

/* A kept state. */
typedef struct {
    Cost cost;
    uint32_t last_link; /* of the run to it */
    uint32_t users;     /* the features that have it; without any, the entry is used again */
    bool fresh;         /* no walk has started from it */
    bool trimmed;       /* trim.h has tried to shorten its run */
} Entry;

/* A feature that some state has shown. */
typedef struct {
    uint64_t hash;
    Cost cost; /* of the cheapest state that shows it */
    uint32_t view;
    uint32_t entry;  /* of that state */
    uint32_t starts; /* the walks that began there, since its costly steps last became fewer */
    uint32_t visits; /* the walks that saw it */
    uint32_t walk;   /* the last of these */
} Feature;

#define NONE UINT32_MAX   /* in place of the number of an entry or a feature */
#define LEVELS 24         /* of a pool; runs with more costly steps share the last one */
#define MOST_PENALISED 16 /* costly steps that count for the step penalty, so that its shift fits into a word */

/* The features of a view, by the costly steps of their states. Costly ones are far more numerous, and would crowd out
 * the others. A feature that becomes cheaper also stays on its former level. */
typedef struct {
    VECTOR(uint32_t) levels[LEVELS];
    uint32_t used[LEVELS], count; /* the levels that are not empty */
} Pool;

typedef struct {
    Walk walk;
    Features current;
    uint32_t views; /* the number in use */

    HashTable numbers, counted; /* the number of each feature, from 1; the states that are counted */
    VECTOR(Feature) features;
    Pool *pools; /* for each view */
    VECTOR(uint32_t) unused;
    VECTOR(Entry) entries;
    VECTOR(uint64_t) states;

    /* Of the current state. */
    Cost cost;
    uint32_t entry;
} Archive;

static uint32_t new_entry(Archive *a)
{
    Walk *walk = &a->walk;
    if (!a->unused.count) {
        PUSH(walk, a->unused, (uint32_t)a->entries.count);
        PUSH(walk, a->entries, (Entry){.users = 0});
        RESERVE(walk, a->states, walk->words);
        a->states.count += walk->words;
    }
    uint32_t entry = a->unused.items[--a->unused.count];
    bool fresh = is_new(walk, &a->counted, hash_state(walk, walk->state));
    walk->counts->states += fresh;
    if (a->cost.depth) walk->counts->discovered[walk->worker.label.action] += fresh;
    a->entries.items[entry] = (Entry){a->cost, linked(walk), 0, fresh, false};
    memcpy(a->states.items + (uint64_t)entry * walk->words, walk->state, 8 * walk->words);
    return entry;
}

static void add_to_pool(Archive *a, Pool *pool, uint32_t feature)
{
    uint32_t level = a->cost.costly < LEVELS ? a->cost.costly : LEVELS - 1;
    if (!pool->levels[level].count) pool->used[pool->count++] = level;
    PUSH(&a->walk, pool->levels[level], feature);
    a->features.items[feature].starts = 0;
}

/* The current state shows a feature. */
static void show(Archive *a, uint32_t view, uint64_t hash)
{
    Walk *walk = &a->walk;
    Slot *slot = slot_of(walk, &a->numbers, scrambled(hash + view));
    if (!slot->value) {
        Cost max_cost = {UINT32_MAX, UINT32_MAX};
        PUSH(walk, a->features, (Feature){.hash = hash, .view = view, .cost = max_cost, .entry = NONE});
        slot->value = (uint32_t)a->features.count;
    }
    Feature *feature = &a->features.items[slot->value - 1];
    feature->visits += feature->walk != (uint32_t)walk->counts->walks;
    feature->walk = (uint32_t)walk->counts->walks;
    if (a->cost.costly < feature->cost.costly)
        add_to_pool(a, &a->pools[view], slot->value - 1);
    else if (a->cost.costly > feature->cost.costly || a->cost.depth >= feature->cost.depth)
        return;
    if (a->entry == NONE) a->entry = new_entry(a);
    a->entries.items[a->entry].users++;
    if (feature->entry != NONE && !--a->entries.items[feature->entry].users) PUSH(walk, a->unused, feature->entry);
    feature->entry = a->entry;
    feature->cost = a->cost;
}

/* Show the features that the last step has changed, or `all` of them. The result is whether one is new. */
static bool show_state(Archive *a, bool all)
{
    uint64_t before = a->features.count;
    a->entry = NONE;
    describe(&a->walk, &a->current);
    for (uint32_t view = 0; view < a->views; view++) {
        list_features(&a->walk, &a->current, view, all);
        for (uint64_t i = 0; i < a->current.found.count; i++) show(a, view, a->current.found.items[i]);
    }
    return a->features.count > before;
}

/* A random feature on a random level of a pool. If `recent`, one of the last ones is more likely. */
static uint32_t any_feature(Archive *a, const Pool *pool, bool recent)
{
    uint32_t level = pool->used[below(&a->walk, pool->count)];
    uint64_t count = pool->levels[level].count, newest = count;
    if (recent) newest >>= below(&a->walk, 64 - (uint32_t)__builtin_clzll(count));
    return pool->levels[level].items[count - 1 - below(&a->walk, newest)];
}

/* The lower it is, the better the feature is as the start of a walk. */
HOT double commonness(const Feature *feature, uint32_t step_penalty)
{
    uint32_t shift = step_penalty * (feature->cost.costly < MOST_PENALISED ? feature->cost.costly : MOST_PENALISED);
    return (feature->starts + 1.0) * (feature->starts + 1.0) * feature->visits * (double)(UINT64_C(1) << shift);
}

/* The rarest of some candidates, or NONE. Every other one is recent, because it would wait long for its turn. */
static uint32_t rare_feature(Archive *a, uint32_t candidates, uint32_t step_penalty)
{
    const Pool *pool = &a->pools[below(&a->walk, a->views)];
    uint32_t best = NONE;
    for (uint32_t i = 0; i < candidates && pool->count; i++) {
        uint32_t other = any_feature(a, pool, i % 2);
        if (best == NONE
            || commonness(&a->features.items[other], step_penalty) < commonness(&a->features.items[best], step_penalty))
            best = other;
    }
    return best;
}

#endif
