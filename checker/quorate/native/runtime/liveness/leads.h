/* Leads: runs that keep a goal pending until a bound stops them. The search for an endless run continues them.
 *
 * Nearly any run can waste the elements of an order if it puts off a fair step. So walks through the graph are fair,
 * and their length is counted in passes: a pass ends when each group that was enabled at its start was taken or
 * disabled. No choice depends on the numbers of states, which differ with the threads. Leads decide nothing.
 */
#ifndef LEADS_H
#define LEADS_H

#include "fair_search.h"

#define LEADS 64 /* as in library.py */
#define LEADS_ALIKE \
    4                  /* the most that end with the same fair actions, so that one kind does not displace all others \
                        * \ */
#define MOST_DETOURS 4 /* steps in a pass that are not due */
#define LEAST_EDGES 100000 /* that the walks may look at; each edge of the graph adds one */
#define MOST_EDGES 4000000

/* The run to `state` is in the path of the graph, from `first` up to `end`. Without `passes`, there is no lead. */
typedef struct {
    uint32_t passes, state, first, end;
} FairLead;

typedef struct {
    FairGraph *graph;
    const FairQuestion *question;
    uint32_t *due, clock; /* for each group, the last time at which the pass was waiting for it */
    uint32_t *taken;      /* and at which it was taken */
    uint64_t edges;       /* that were looked at */
} Scout;

/* The ways on from a state: the step that is due and was not taken for longest, and one that is not due. Neither passes
 * over a strongly fair step. */
typedef struct {
    const Edge *due, *detour;
    bool is_waiting;
    bool is_threatened; /* a step that is due reaches the goal */
} Ways;

static bool is_lasting(const FairGraph *g, const FairQuestion *q, uint32_t s)
{
    return during(g, q, s) && (g->goals[s] & q->lasting) == q->lasting;
}

/* `component` has the last walk that has passed each state. No walk passes a state twice. */
static Ways ways_from(Scout *scout, uint32_t s, bool is_new_pass)
{
    FairGraph *g = scout->graph;
    const FairQuestion *q = scout->question;
    Ways ways = {0};
    uint32_t before = scout->clock++, start = g->component[s];
    uint64_t least[2] = {UINT64_MAX, UINT64_MAX}, oldest_strong = UINT32_MAX;
    for (const Edge *edge = g->edges + g->first[s]; edge < g->edges + g->first[s + 1]; edge++, scout->edges++) {
        uint32_t group = group_in(g, s, *edge), t = edge->target;
        bool is_due = group && (is_new_pass || scout->due[group] >= before);
        if (is_due) scout->due[group] = scout->clock;
        ways.is_waiting |= is_due;
        uint64_t turn = is_due && scout->taken[group] > start ? scout->taken[group] : 0;
        if (is_due && is_strong(g, group) && turn < oldest_strong) oldest_strong = turn;
        if (t == NONE || q->excluded[action_of_edge(*edge)]) continue;
        if (is_due && !during(g, q, t)) ways.is_threatened = true;
        uint64_t rank = turn << 32 | (uint32_t)mix(scout->edges, start);
        if (!is_lasting(g, q, t) || g->component[t] == start || rank >= least[is_due]) continue;
        least[is_due] = rank;
        *(is_due ? &ways.due : &ways.detour) = edge;
    }
    if (least[true] >> 32 > oldest_strong) ways.due = ways.detour = NULL;
    return ways;
}

/* A walk is a lead if it stops, if a bound disables a fair step at its end, or if it has escaped the goal before. In
 * the last case, a step that need not be taken, or a choice of an element, may have used up the bound. */
static FairLead walk_from(Scout *scout, uint32_t s)
{
    FairGraph *g = scout->graph;
    uint32_t number = scout->clock += 2, passes = 0, detours = 0;
    bool has_missed = true, is_threatened = false, has_escaped = false;
#ifdef SORTS
    g->names[s] = same_names();
#endif
    for (;;) {
        g->component[s] = number;
        has_missed |= misses(g, scout->question, s);
        Ways ways = ways_from(scout, s, false);
        if (!ways.is_waiting) {
            passes += has_missed;
            has_escaped |= is_threatened;
            detours = has_missed = false;
            ways = ways_from(scout, s, true);
        }
        is_threatened = ways.is_threatened;
        if (!ways.due && !is_threatened && (g->bounded[s] & CUTS_FAIR_STEP || !ways.is_waiting))
            return (FairLead){passes, s, 0, 0};
        const Edge *edge = ways.due ? ways.due : detours++ < MOST_DETOURS ? ways.detour : NULL;
        if (!edge) return (FairLead){has_escaped || g->bounded[s] & CUTS_FAIR_STEP ? passes : 0, s, 0, 0};
        scout->due[group_in(g, s, *edge)] = 0;
        scout->taken[group_in(g, s, *edge)] = scout->clock;
#ifdef SORTS
        g->names[edge->target] = composed(edge->back, g->names[s]);
#endif
        s = edge->target;
    }
}

static void keep_lead(const Scout *scout, FairLead *leads, FairLead lead)
{
    const FairGraph *g = scout->graph;
    uint64_t kind = 0;
    for (const Edge *edge = g->edges + g->first[lead.state]; edge < g->edges + g->first[lead.state + 1]; edge++)
        if (group_of(*edge)) kind += mix(action_of_edge(*edge) + 1, 1);
    FairLead *worst = &leads[kind % LEADS];
    for (uint32_t i = 0; i < LEADS_ALIKE; i++) {
        FairLead *other = &leads[(kind + i) % LEADS];
        bool is_same = other->passes && other->state == lead.state;
        if (is_same || other->passes < worst->passes) worst = other;
        if (is_same) break;
    }
    if (lead.passes > worst->passes) *worst = lead;
}

/* The walks start in states of all depths, which get equal shares of the work. */
static void look_for_leads(Scout *scout, FairLead *leads, uint32_t *before, uint32_t *queue)
{
    FairGraph *g = scout->graph;
    const FairQuestion *q = scout->question;
    uint32_t size = queue_initial(g, q, before, queue), starts = 0;
    sort_level(g, queue, size);
    for (uint32_t i = 0; i < size; i++) {
        if (i % CLOCK_EVERY == 0 && !going(g)) return;
        size = queue_successors(g, q, before, queue, size, queue[i]);
        if (queue[i] & 1 && is_lasting(g, q, queue[i] / 2)) queue[starts++] = queue[i] / 2;
    }
    uint64_t work = LEAST_EDGES + (g->first[g->states] < MOST_EDGES ? g->first[g->states] : MOST_EDGES);
    memset(g->component, 0, g->states * sizeof *g->component);
    for (uint32_t i = 0; i < starts; i++)
        if (!g->component[queue[i]] && scout->edges <= work * i / starts)
            keep_lead(scout, leads, walk_from(scout, queue[i]));
    for (FairLead *lead = leads; lead < leads + LEADS && going(g); lead++) {
        if (!lead->passes) continue;
        lead->first = g->path_length;
        put_path(g, before, 2 * lead->state + 1, false);
        lead->end = g->path_length;
#ifdef SORTS
        if (g->status == FOUND_NONE) name_stem(g, lead->first);
#endif
    }
}

/* Fills `LEADS` zeroed leads for a question. Check the status afterwards. */
void fair_leads(FairGraph *g, const FairQuestion *q, FairLead *leads)
{
    uint32_t kept = g->array_count;
    uint32_t *before = new_array(g, g->states, 2 * sizeof *before), *queue = new_array(g, g->states, 2 * sizeof *queue);
    Scout scout = {.graph = g, .question = q, .due = new_array(g, GROUPS, sizeof *scout.due)};
    scout.taken = new_array(g, GROUPS, sizeof *scout.taken);
    g->path_length = 0;
    if (g->status == FOUND_NONE) look_for_leads(&scout, leads, before, queue);
    free_arrays(g, kept);
}

#endif
