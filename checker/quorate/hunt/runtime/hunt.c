/* The functions that novelty.py calls: those of plain walks, and the novelty search. */
#include "novelty.h"
#include "walks/walks.c"

int novelty(const Task *task, Counts *counts, const Strategy *strategy)
{
    Novelty search = {.strategy = strategy};
    return perform(&search.archive.walk, task, counts, seek_novelty);
}
