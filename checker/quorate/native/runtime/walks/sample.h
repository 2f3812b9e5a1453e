/* Walks without memory, for `simulate`: the next state is chosen uniformly from the different successors. */
#ifndef SAMPLE_H
#define SAMPLE_H

#include "walk.h"

typedef struct {
    Walk walk;
    uint64_t walks;
    HashTable seen;

    /* The successor with the least hash so far. The hash depends on `salt`, which is drawn for each step. */
    uint64_t salt, least, hash, touched, *chosen;
    Label label;
} Sample;

static void consider(Worker *w)
{
    Sample *sample = (Sample *)w;
    Walk *walk = &sample->walk;
    if (!compare_words(w->next, w->state, walk->words)) return inspect_step(walk);
    uint64_t hash = hash_state(walk, w->next), rank = scrambled(hash ^ sample->salt);
    if (rank >= sample->least) return;
    sample->least = rank;
    sample->hash = hash;
    sample->label = w->label;
    sample->touched = w->touched;
    memcpy(sample->chosen, w->next, 8 * walk->words);
}

static bool count_state(Sample *sample)
{
    bool fresh = is_new(&sample->walk, &sample->seen, sample->hash);
    sample->walk.counts->states += fresh;
    return fresh;
}

/* Take a step from the current state, if the walk goes on. */
static bool sample_step(Sample *sample)
{
    Walk *walk = &sample->walk;
    Worker *w = &walk->worker;
    uint64_t here = sample->hash;
    sample->salt = draw(w);
    sample->least = UINT64_MAX;
    bool deadlock = expand_all(walk, consider);
    inspect_cut_steps(walk);
    if (w->dropped) end_search(walk, STOPPED_CAPACITY);
    if (w->cuts && is_new(walk, &sample->seen, scrambled(here))) count_bounds(walk);
    if (deadlock) note(walk, DEADLOCK);
    if (w->has_error) note(walk, ERROR);
    if (w->has_error || sample->least == UINT64_MAX) return false;
    w->label = sample->label;
    w->touched = sample->touched;
    memcpy(w->next, sample->chosen, 8 * walk->words);
    count_step(walk, (uint32_t)walk->recent.count + 1);
    walk->counts->discovered[w->label.action] += count_state(sample);
    keep_step(walk);
    return true;
}

/* The limit on steps is that of each walk. */
static int sample_walks(Walk *walk)
{
    Sample *sample = (Sample *)walk;
    sample->chosen = allocate(walk, 8 * walk->words);
    for (; walk->counts->walks < sample->walks; walk->counts->walks++) {
        uint32_t start = below(walk, walk->task->start_count);
        sample->hash = hash_state(walk, start_state(walk, start));
        count_state(sample);
        begin_at(walk, start);
        do
            if (*walk->task->stop) return STOPPED_INTERRUPTED;
        while (walk->recent.count < walk->task->steps && sample_step(sample));
    }
    return walk->worker.dropped ? STOPPED_CAPACITY : STOPPED_STEPS;
}

#endif
