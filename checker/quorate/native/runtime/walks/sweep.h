/* A short breadth-first search. It finds the shallow bugs that walks can miss, and notices if an instance is small. */
#ifndef SWEEP_H
#define SWEEP_H

#include "walk.h"

typedef struct {
    Walk walk;
    HashTable seen;
    VECTOR(uint64_t) states; /* in the order of their links */
    uint32_t depth;
} Sweep;

static void keep_state(Sweep *sweep, const uint64_t *state)
{
    Walk *walk = &sweep->walk;
    RESERVE(walk, sweep->states, walk->words);
    memcpy(sweep->states.items + sweep->states.count, state, 8 * walk->words);
    sweep->states.count += walk->words;
    walk->counts->states = sweep->seen.count;
}

static void sweep_step(Worker *w)
{
    Sweep *sweep = (Sweep *)w;
    Walk *walk = &sweep->walk;
    inspect_step(walk);
    bool fresh = is_new(walk, &sweep->seen, hash_state(walk, w->next));
    count_step(walk, sweep->depth + fresh);
    if (!fresh) return;
    walk->counts->discovered[w->label.action]++;
    PUSH(walk, walk->links, (Link){w->label, walk->last_link});
    keep_state(sweep, w->next);
}

static int sweep_states(Walk *walk)
{
    Sweep *sweep = (Sweep *)walk;
    for (uint32_t start = 0; start < walk->task->start_count; start++) {
        is_new(walk, &sweep->seen, hash_state(walk, start_state(walk, start)));
        keep_state(sweep, start_state(walk, start));
        begin_at(walk, start);
    }
    for (uint64_t i = 0, level_end = walk->links.count; i < walk->links.count; i++) {
        if (*walk->task->stop) return STOPPED_INTERRUPTED;
        if (walk->counts->steps >= walk->task->steps) return STOPPED_STEPS;
        if (i == level_end) sweep->depth++, level_end = walk->links.count;
        go_to(walk, sweep->states.items + i * walk->words, (uint32_t)i);
        if (expand_all(walk, sweep_step)) note(walk, DEADLOCK);
        inspect_cut_steps(walk);
        if (walk->worker.has_error) note(walk, ERROR);
        count_bounds(walk);
    }
    return walk->worker.dropped ? STOPPED_CAPACITY : COMPLETE;
}

#endif
