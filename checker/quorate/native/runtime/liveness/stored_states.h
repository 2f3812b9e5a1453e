/* Connects a graph to the search that has stored its states: reads these states, and obeys the limits of the search.
 *
 * It defines the functions that fair_graph.h and fair_paths.h leave to the including file.
 */
#ifndef STORED_STATES_H
#define STORED_STATES_H

#include "visited.h"

#include "fair_graph.h"
#include "fair_paths.h"
#include "renamings.h"

/* Also checks the time. */
static bool going(FairGraph *g)
{
    poll_limits(g->search);
    if (__atomic_load_n(&g->search->stopped, __ATOMIC_RELAXED)) fail(g, FAIR_STOPPED);
    return __atomic_load_n(&g->status, __ATOMIC_RELAXED) == FOUND_NONE;
}

static void abandon(FairGraph *g) { halt(g->search, STOPPED_CAPACITY); }

static inline Image image_at(const FairGraph *g, uint32_t s) { return g->images ? g->images[s] : (Image){s, 0}; }

static int compare_contents(const FairGraph *g, uint32_t s, uint32_t t)
{
    Image a = image_at(g, s), b = image_at(g, t);
    if (a.stored == b.stored) return (a.permutation > b.permutation) - (a.permutation < b.permutation);
    State x, y;
    load_state(g->search, entry_at(g->search, a.stored), &x);
    load_state(g->search, entry_at(g->search, b.stored), &y);
    return compare_states(&x, &y);
}

/* Writes the state at a place of the path, with the names that it has in the run. */
static void state_on_path(const FairGraph *g, uint32_t place, State *state)
{
    load_state(g->search, entry_at(g->search, image_at(g, g->path[place]).stored), state);
#ifdef SORTS
    Renaming to;
    State stored = *state;
    unpack_names(g->path_names[place], &to);
    permute(&stored, &to, state);
#endif
}

#endif
