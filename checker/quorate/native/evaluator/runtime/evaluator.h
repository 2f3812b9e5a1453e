/* A model (model.h) that evaluates the code of any spec, and its functions for library.py.
 *
 * Unlike a generated model, it has static variables. So a library serves one problem at a time, on one thread.
 * It is compiled with the macros SORTS, VIEW_AT and FAIRNESS that this kind of problem needs.
 */
#ifndef EVALUATOR_H
#define EVALUATOR_H

#include "binders.h"
#include "messages.h"
#include "renaming.h"
#include "review.h"
#include "steps.h"
#include "types.h"

extern const Kernel kernel;

Kernel sized_kernel; /* with the findings and bounds of the program */

/* Begin a problem whose values may take this many bytes. Call `evaluator_close` even if it fails. */
bool evaluator_open(uint64_t bytes)
{
    trouble = NO_TROUBLE;
    work = next_review = 0;
    memset(results, 0, sizeof results);
#ifdef SORTS
    sort_count = 0;
#endif
    return open_heap(bytes);
}

/* The arrays of the program must stay until the evaluator is closed. */
void evaluator_load(const Program *given, Operation *const *table, uint32_t count)
{
    program = *given;
    all_code = program.code;
    memcpy(operations, table, count * sizeof *table);
    sized_kernel = kernel;
    sized_kernel.shape.findings = FIRST_GOAL + (uint32_t)program.goal_count;
    sized_kernel.shape.bounds = (uint32_t)program.bound_count;
}

void evaluator_close(void) { close_heap(); }
Value evaluator_list(const Value *items, int32_t count) { return list_of(items, count); }
const Value *evaluator_heap(void) { return heap.words; }
Trouble evaluator_trouble(void) { return trouble; }
int32_t evaluator_unchecked(void) { return unchecked_states; }
uint64_t evaluator_work(void) { return work; }

#endif
