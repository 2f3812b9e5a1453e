/* Avoids most evaluations of a goal that reads all nodes at once, such as a bound on the sum of their balances.
 *
 * A stored state stands for a *product*: each combination of one *component* (variables and inbox) for each node. Such
 * a combination, an *element*, is built node by node (goals.h). The nodes that have no component yet are *open*. A
 * *summary* is all that a part of a goal needs to know about the others, such as their partial sum (summaries.py). So
 * of several beginnings with one summary, only the first has to be completed, and none for which the part is *settled*.
 * The *chosen* nodes come first, and summaries are compared only as long as their components stay the same.
 *
 * A worker remembers the summaries of one product, in a hash table with chains. To forget one only costs time.
 */
#ifndef SUMMARIES_H
#define SUMMARIES_H

#include "../worker.h"

/* The packed states before and after a step. They are the same if there is none. */
typedef struct {
    uint64_t *before, *after;
} Packed;

/* Empty the table, because the product or a chosen component changes. */
INTERNAL void forget_summaries(Worker *w);

/* Whether the `open` nodes of these packed states have to be enumerated. If a list is too short, nothing is known. */
INTERNAL bool is_worth_completing(Worker *w, const Part *part, uint64_t open, uint64_t chosen, Packed packed);

#endif
