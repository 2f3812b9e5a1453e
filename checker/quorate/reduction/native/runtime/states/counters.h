/* The counters of limits such as `crashes <= 2`: a state that has counted fewer steps subsumes one that has counted
 * more.
 *
 * A counter is a variable of the *centre*, the component of all variables that belong to no single node. A step is
 * assumed to use it only to test that it is below its limit, and to add one. No goal reads it. So with lower counters,
 * a state has each step that it has with higher ones. The step has the same effect, and the counters after it are again
 * not higher.
 */
#ifndef COUNTERS_H
#define COUNTERS_H

#include "../worker.h"

HOT uint64_t ordered_counters(const Task *task) { return task->reductions & SUBSUMPTION ? task->counter_count : 0; }

/* The variables of the centre, with each counter at zero. */
INTERNAL Local *without_counters(Worker *w, Local *centre);

/* Whether no counter is higher in the first centre than in the second. A counter can lie in two words. */
HOT bool has_counted_no_more(const Task *task, const Local *first, const Local *second)
{
    for (uint64_t counter = 0; first != second && counter < ordered_counters(task); counter++) {
        const uint64_t *mask = task->counters + counter * task->variable_words;
        uint64_t i = task->variable_words - 1;
        while (i && !((first->words[i] ^ second->words[i]) & mask[i])) i--;
        if ((first->words[i] & mask[i]) > (second->words[i] & mask[i])) return false;
    }
    return true;
}

#endif
