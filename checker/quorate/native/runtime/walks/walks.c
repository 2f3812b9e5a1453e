/* The functions that walker.py calls. Each search runs in the calling thread, and returns why it ended. */
#include "sample.h"
#include "shrink.h"
#include "sweep.h"

int sweep(const Task *task, Counts *counts)
{
    Sweep search = {.depth = 0};
    return perform(&search.walk, task, counts, sweep_states);
}

int sample(const Task *task, Counts *counts, uint64_t walks)
{
    Sample search = {.take_step = step_to_any_successor,
                     .walks = walks,
                     .most_states = UINT64_MAX,
                     .hashed_words = task->model->words};
    return perform(&search.walk, task, counts, sample_walks);
}

int simulate(const Task *task, Counts *counts, uint64_t first, uint64_t walks, uint64_t most_states, uint64_t words)
{
    Sample search = {.take_step = step_by_any_action,
                     .first = first,
                     .walks = walks,
                     .most_states = most_states,
                     .hashed_words = (uint32_t)words};
    return perform(&search.walk, task, counts, sample_walks);
}

/* Shrink a run in place, and write its states after the first one in `states`. */
int shrink(const Task *task, Counts *counts, uint32_t finding, uint64_t most_offers, Run *run, uint64_t *states)
{
    Shrinking search = {.finding = finding, .most_offers = most_offers, .run = run, .states = states};
    return perform(&search.walk, task, counts, shrink_run);
}

/* Free a run that a search has recorded. */
void forget(Run *run) { free(run->labels); }
