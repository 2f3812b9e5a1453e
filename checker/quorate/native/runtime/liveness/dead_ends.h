/* Dead ends: states from which no fair run satisfies the assumptions of a property, as in fair_runs.py. */
#ifndef DEAD_ENDS_H
#define DEAD_ENDS_H

#include "fair_search.h"

/* Sets `alive` for the states in which such a run can stop or loop, or in which a bound excuses that it cannot. */
static void mark_ends(FairGraph *g, const FairQuestion *q, bool unaided, uint8_t *alive)
{
    FairQuestion any = {.lasting = q->lasting, .excluded = q->excluded, .unaided = unaided};
    uint32_t kept = g->array_count;
    Components c = new_components(g);
    if (g->status == FOUND_NONE) {
        uint32_t lasting = mark_region(g, &any, c.list);
        mark_stops(g, &any, c.list, lasting);
        mark_fair(g, &any, &c, lasting);
        for (uint32_t s = 0; s < g->states; s++) {
            alive[s] = (g->mark[s] & FAIR) != 0;
            for (const Edge *edge = g->edges + g->first[s]; edge < g->edges + g->first[s + 1]; edge++)
                alive[s] |= !unaided && edge->target == NONE && !q->excluded[action_of_edge(*edge)];
        }
    }
    free_arrays(g, kept);
}

/* Whether a step can lead out of a state. If `unaided`, it is fair, or the assumptions demand a way out. */
static bool leads_on(const FairGraph *g, const FairQuestion *q, bool unaided, uint32_t s, Edge edge)
{
    return edge.target != NONE && (!unaided || group_of(edge) || (g->goals[s] & q->lasting) != q->lasting);
}

/* Sets `alive` for all states that lead to one of these. */
static void mark_sources(FairGraph *g, const FairQuestion *q, bool unaided, uint8_t *alive)
{
    uint32_t kept = g->array_count, size = 0;
    uint64_t *end = new_array(g, g->states, sizeof *end);
    uint32_t *sources = new_array(g, g->first[g->states], sizeof *sources),
             *queue = new_array(g, g->states, sizeof *queue);
    if (g->status == FOUND_NONE) {
        for (uint32_t s = 0; s < g->states; s++)
            for (uint64_t e = g->first[s]; e < g->first[s + 1]; e++)
                if (leads_on(g, q, unaided, s, g->edges[e])) end[g->edges[e].target + 1]++;
        for (uint32_t s = 0; s < g->states; s++) end[s + 1] += end[s];
        for (uint32_t s = 0; s < g->states; s++) {
            if (alive[s]) queue[size++] = s;
            for (uint64_t e = g->first[s]; e < g->first[s + 1]; e++)
                if (leads_on(g, q, unaided, s, g->edges[e])) sources[end[g->edges[e].target]++] = s;
        }
        for (uint32_t i = 0; i < size; i++)
            for (uint64_t e = queue[i] ? end[queue[i] - 1] : 0; e < end[queue[i]]; e++)
                if (!alive[sources[e]]) alive[queue[size++] = sources[e]] = true;
    }
    free_arrays(g, kept);
}

static bool enables_one_of(const FairGraph *g, const uint8_t *actions, uint32_t s)
{
    for (const Edge *edge = g->edges + g->first[s]; edge < g->edges + g->first[s + 1]; edge++)
        if (actions[action_of_edge(*edge)]) return true;
    return false;
}

/* Looks for a shortest run to a dead end in the region of a question. FOUND_RUN: `fair_path` has it.
 * Unless `needed` is NULL, one of the actions that it marks is enabled there, and the way out must be unaided:
 * no bound and no step that is not fair excuses the state. */
uint32_t fair_dead_end(FairGraph *g, const FairQuestion *q, const uint8_t *needed)
{
    uint32_t kept = g->array_count;
    uint8_t *alive = new_array(g, g->states, 1);
    g->path_length = 0;
    mark_ends(g, q, needed != NULL, alive);
    mark_sources(g, q, needed != NULL, alive);
    uint32_t *list = new_array(g, g->states, sizeof *list);
    if (g->status == FOUND_NONE) {
        mark_region(g, q, list);
        for (uint32_t s = 0; s < g->states; s++)
            if (g->mark[s] == REGION && !alive[s] && misses(g, q, s) && (!needed || enables_one_of(g, needed, s)))
                g->mark[s] |= FAIR;
        put_run(g, q, false);
    }
    free_arrays(g, kept);
    return answer_of(g);
}

#endif
