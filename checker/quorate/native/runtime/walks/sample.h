/* Walks without memory, for `simulate`. The next state is chosen uniformly from the different successors, or as in TLC
 * from those of a random action. */
#ifndef SAMPLE_H
#define SAMPLE_H

#include "walk.h"

#define PAUSE 2 /* as the `stop` of a task: after this walk */

typedef struct Sample Sample;

struct Sample {
    Walk walk;
    bool (*take_step)(Sample *); /* from the current state, if the walk goes on */
    uint64_t first, walks;       /* the number of the first walk, which decides its seed, and how many follow */
    uint64_t most_states;        /* that are counted */
    uint32_t hashed_words;       /* the first ones of a state, which decide the others */
    HashTable seen;
    uint32_t *actions; /* in the order in which they were last tried */

    /* The successor with the least rank so far. The rank depends on `salt`, which is drawn for each step. */
    uint64_t salt, least, hash, touched, *chosen;
    Label label;
};

static void choose_step(Sample *sample, uint64_t rank)
{
    const Worker *w = &sample->walk.worker;
    sample->least = rank;
    sample->label = w->label;
    sample->touched = w->touched;
    memcpy(sample->chosen, w->next, 8 * sample->walk.words);
}

static void consider(Worker *w)
{
    Sample *sample = (Sample *)w;
    Walk *walk = &sample->walk;
    if (!compare_words(w->next, w->state, walk->words)) return inspect_step(walk);
    uint64_t hash = hash_state(walk, w->next), rank = scrambled(hash ^ sample->salt);
    if (rank >= sample->least) return;
    sample->hash = hash;
    choose_step(sample, rank);
}

/* The words of a module's state depend on its heap, so only the order of the steps decides their ranks. */
static void inspect_and_consider(Worker *w)
{
    Sample *sample = (Sample *)w;
    inspect_step(&sample->walk);
    uint64_t rank = draw(w) >> 1;
    if (rank < sample->least) choose_step(sample, rank);
}

static bool is_uncounted(Sample *sample, uint64_t hash)
{
    return sample->walk.counts->states < sample->most_states && is_new(&sample->walk, &sample->seen, hash);
}

static bool count_state(Sample *sample)
{
    bool fresh = is_uncounted(sample, sample->hash);
    sample->walk.counts->states += fresh;
    return fresh;
}

/* Record what the steps from the state with the hash `here` have shown. If the walk goes on, make the chosen step the
 * one that was taken. */
static bool conclude_state(Sample *sample, uint64_t here, bool deadlock)
{
    Walk *walk = &sample->walk;
    Worker *w = &walk->worker;
    inspect_cut_steps(walk);
    if (w->dropped) end_search(walk, STOPPED_CAPACITY);
    if (w->cuts && is_uncounted(sample, scrambled(here))) count_bounds(walk);
    if (deadlock) note(walk, DEADLOCK);
    if (w->has_error) note(walk, ERROR);
    if (w->has_error || sample->least == UINT64_MAX) return false;
    w->label = sample->label;
    w->touched = sample->touched;
    memcpy(w->next, sample->chosen, 8 * walk->words);
    count_step(walk, (uint32_t)walk->recent.count + 1);
    walk->counts->discovered[w->label.action] += count_state(sample);
    return true;
}

/* Tests only the step that it takes. */
static bool step_to_any_successor(Sample *sample)
{
    Walk *walk = &sample->walk;
    uint64_t here = sample->hash;
    sample->salt = draw(&walk->worker);
    sample->least = UINT64_MAX;
    if (!conclude_state(sample, here, expand_all(walk, consider))) return false;
    keep_step(walk);
    return true;
}

/* Tries the actions in a random order until one changes the state, and tests all steps that the model offers. */
static bool step_by_any_action(Sample *sample)
{
    Walk *walk = &sample->walk;
    Worker *w = &walk->worker;
    uint64_t here = sample->hash;
    sample->least = UINT64_MAX;
    begin_expansion(walk, inspect_and_consider);
    w->picks_one = true;
    for (uint32_t left = walk->model->actions; left && sample->least == UINT64_MAX && !w->has_error;) {
        uint32_t at = below(walk, left--), action = sample->actions[at];
        sample->actions[at] = sample->actions[left];
        sample->actions[left] = action;
        walk->model->act(w, action);
    }
    sample->hash = hash_words(sample->chosen, sample->hashed_words);
    if (!conclude_state(sample, here, !w->alive)) return false;
    PUSH(walk, walk->recent, w->label);
    advance(walk);
    return true;
}

/* The limit on steps is that of each walk. */
static int sample_walks(Walk *walk)
{
    Sample *sample = (Sample *)walk;
    const Task *task = walk->task;
    sample->chosen = allocate(walk, 8 * walk->words);
    sample->actions = allocate(walk, walk->model->actions * sizeof *sample->actions);
    for (; walk->counts->walks < sample->walks && *task->stop != PAUSE; walk->counts->walks++) {
        if (sample->take_step == step_by_any_action) {
            walk->worker.random = scrambled(scrambled(task->seed) + sample->first + walk->counts->walks);
            for (uint32_t action = 0; action < walk->model->actions; action++) sample->actions[action] = action;
        }
        uint32_t start = below(walk, task->start_count);
        sample->hash = hash_words(start_state(walk, start), sample->hashed_words);
        count_state(sample);
        begin_at(walk, start);
        do
            if (*task->stop & ~PAUSE) return STOPPED_INTERRUPTED;
        while (walk->recent.count < task->steps && sample->take_step(sample));
    }
    return walk->worker.dropped ? STOPPED_CAPACITY : STOPPED_STEPS;
}

#endif
