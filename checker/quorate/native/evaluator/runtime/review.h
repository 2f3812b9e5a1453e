/* The limits of a running search: its time and memory, and the work after which generated code is the better choice.
 *
 * That choice depends only on counts, so it is the same in each run.
 */
#ifndef REVIEW_H
#define REVIEW_H

#include "steps.h"
#include "search.h"

#define REVIEW_EVERY (1 << 18) /* units of work */

/* A search always gets the `least` work. It gets up to the `most` while it seems to end within that. */
static struct {
    Search *search;
    uint64_t least, most;
} allowance;

static bool is_last_level(const Search *search)
{
    for (uint32_t f = 0; f < search->kernel.shape.findings; f++) {
        bool stops = search->stop_on[f] == STOP_ALONE || search->stop_on[f] == STOP_TARGET;
        if (stops && record_at(search->workers->records, f, STATE_WORDS)->found) return true;
    }
    return search->depth + 1 == search->options.max_depth;
}

/* An estimate of all work. It assumes that the states grow at their present rate for a few more levels. */
static double expected_work(const Search *search)
{
    const Worker *w = search->workers;
    double expanded = (double)w->expanded + 1, states = (double)(search->used - (w->end - w->next));
    double growth = states / expanded, most = (double)search->options.max_states;
    for (uint32_t ahead = 2; ahead < 6 && search->depth + ahead < search->options.max_depth; ahead++) states *= growth;
    if (is_last_level(search)) states = (double)search->level_end;
    return (double)work / expanded * (most > 0 && most < states ? most : states);
}

__attribute__((noinline, visibility("hidden"))) bool review(void)
{
    Search *search = allowance.search;
    if (search && !trouble) {
        poll_limits(search);
        if (heap_bytes() + search->bytes > search->options.max_bytes) halt(search, STOPPED_MEMORY);
        if (__atomic_load_n(&search->stopped, __ATOMIC_RELAXED)) give_up(SEARCH_STOPPED);
        if (work > allowance.most || (work > allowance.least && expected_work(search) > (double)allowance.most))
            give_up(TOO_MUCH_WORK);
    }
    next_review = trouble ? 0 : work + REVIEW_EVERY;
    return !trouble;
}

/* Call this before a search runs, and with NULL after it. Its traces and samples have no limits. */
void evaluator_review(Search *search, uint64_t least, uint64_t most)
{
    if (search) unchecked_states = 0;
    allowance.search = search;
    allowance.least = least;
    allowance.most = most;
    if (trouble == SEARCH_STOPPED) trouble = NO_TROUBLE;
}

#endif
