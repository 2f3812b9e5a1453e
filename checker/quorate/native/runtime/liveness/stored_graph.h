/* The graph of the states that a search has stored, for a kernel whose model defines FAIRNESS.
 *
 * `fair_graph` takes all steps again and stores them with their fairness groups, on several threads, and evaluates the
 * goals. Meanwhile each worker has a `part`, and the kernel passes on to this file what the model reports. `fair_run`
 * looks for one kind of run in the graph.
 */
#ifndef STORED_GRAPH_H
#define STORED_GRAPH_H

#include "visited.h"

#include "dead_ends.h"
#include "fair_search.h"
#include "leads.h"
#include "stored_states.h"

/* A step whose target is in the batch, unless a bound disables it. */
typedef struct {
    uint64_t group;
    uint32_t source, leader;
    Edge edge; /* `target`: NONE or not known yet; `label`: only the action */
} Step;

/* The part of the graph that one worker builds: the steps from a range of states. */
typedef struct GraphPart {
    Candidate batch[BATCH];
    Step steps[BATCH];
    FairGraph *graph;
    uint32_t source, to, action; /* `action` stands for the current one in its fairness group */
    uint64_t group;              /* of the current step, or 0 if it is not fair */
    Edge *edges;
    uint64_t used, capacity;
} GraphPart;

/* A state of the graph, for the comparison with the interpreter. Its steps have the numbers from `first` up to
 * `end`. */
typedef struct {
    uint64_t first, end, goals;
    bool initial, bounded;
} FairNode;

/* It is not inlined, so that the steps of the model are compiled only once. */
static __attribute__((noinline)) void report_steps(Worker *w, const State *s)
{
    w->state = s;
    expand(w, s);
}

/* --- the graph ---------------------------------------------------------------------------------------------------- */

static bool more_edges(GraphPart *part)
{
    FairGraph *g = part->graph;
    uint64_t capacity = part->capacity ? part->capacity * 2 : 4096;
    uint64_t bytes = g->search->bytes + capacity * sizeof(Edge) * (g->search->options.threads + 1);
    Edge *edges = bytes > g->search->options.max_bytes ? NULL : realloc(part->edges, capacity * sizeof(Edge));
    if (!edges) {
        fail(g, FAIR_MEMORY);
        halt(g->search, STOPPED_MEMORY);
        return false;
    }
    part->edges = edges;
    part->capacity = capacity;
    return true;
}

static uint32_t stored_at(const Search *search, const Candidate *c)
{
    for (uint64_t at = c->at;; at = (at + 1) & search->mask) {
        uint64_t slot = search->slots[at];
        if (!slot) return NONE;
        if (tag_of(slot) == tag_of(c->hash) && same_state(search, entry_at(search, index_in(slot)), c))
            return (uint32_t)index_in(slot);
    }
}

static bool is_at_last_depth(const Search *search, uint32_t state)
{
    return search->depth >= search->break_depth && state >= search->levels[search->break_depth];
}

static void add_edges(Worker *w)
{
    GraphPart *part = w->part;
    FairGraph *g = part->graph;
    uint32_t count = w->pending;
    w->pending = 0;
    for (uint32_t i = 0; i < count; i++)
        if (part->steps[i].edge.target != NONE) approach(w->search, &part->batch[i]);
    for (uint32_t i = 0; i < count; i++) {
        const Step *step = &part->steps[i];
        if (part->used == part->capacity && !more_edges(part)) return;
        Edge *edge = &part->edges[part->used++];
        *edge = step->edge;
        if (edge->target != NONE) {
            edge->target = stored_at(w->search, &part->batch[i]);
            if (edge->target == NONE || step->group & UNDEFINED_GROUP) fail(g, FAIR_UNSUPPORTED);
            if (edge->target >= g->states || is_at_last_depth(w->search, step->source)) edge->target = NONE;
        }
        if (step->group) edge->label |= group_number(g, step->group << 12 | step->leader); /* drops that bit */
        g->first[step->source + 1]++;
    }
}

/* Add the current step of a state: to `next`, or NULL if a bound disables it. */
static void add_step(Worker *w, uint32_t action, const State *next)
{
    GraphPart *part = w->part;
    const State *s = w->state;
    const uint64_t *observed = part->graph->observed;
    Candidate *c = &part->batch[w->pending];
    Step *step = &part->steps[w->pending];
    bool changed = !next;
#ifdef TWINS
    changed |= part->group >> RENAMING_SHIFT != 0; /* it may lead to a twin of this state */
#endif
    if (next) {
        FOR_EACH_WORD(i, changed |= ((s->w[i] ^ next->w[i]) & observed[i]) != 0);
#ifdef SORTS
        Renaming used;
        canonical_by(next, &c->state, &used);
        step->edge.back = names_before(&used);
#else
        FOR_EACH_WORD(i, c->state.w[i] = next->w[i]);
#endif
        locate(w->search, c);
    }
    step->edge.target = next ? 0 : NONE;
    step->edge.label = action << GROUP_BITS;
    step->source = part->source;
    step->leader = part->action;
    step->group = changed ? part->group : 0;
    if (++w->pending == BATCH) add_edges(w);
}

static void *take_steps(void *argument)
{
    Worker *w = argument;
    GraphPart *part = w->part;
    FairGraph *g = part->graph;
    for (State state; part->source < part->to && !needs_rest(g->search) && (part->source % 1024 || going(g));
         part->source++) {
        load_state(g->search, entry_at(g->search, part->source), &state);
        check_state(w, ALL_TOUCHED, &state);
        report_steps(w, &state);
        if (w->failed || g->goals[part->source] >> ERROR & 1) fail(g, FAIR_UNSUPPORTED);
    }
    add_edges(w);
    going(g); /* the model may have been stopped within the last states */
    return NULL;
}

/* Build the parts with the workers of the search, and join them. In each, the steps are in the order of their
 * states. */
static void take_all_steps(FairGraph *g)
{
    Worker *workers = g->search->workers;
    uint32_t threads = g->states < 4096 ? 1 : g->search->options.threads;
    for (uint64_t i = 0; i < threads; i++) {
        GraphPart *part = workers[i].part = own_memory(sizeof *part);
        if (!part) {
            fail(g, FAIR_MEMORY);
            return;
        }
        part->graph = g;
        part->source = (uint32_t)(g->states * i / threads);
        part->to = (uint32_t)(g->states * (i + 1) / threads);
    }
    do {
        uint32_t running = 1;
        while (running < threads && start_thread(&workers[running].thread, take_steps, &workers[running])) running++;
        take_steps(&workers[0]);
        for (uint32_t i = 1; i < running; i++) pthread_join(workers[i].thread, NULL);
        for (uint32_t i = running; i < threads; i++) take_steps(&workers[i]);
    } while (take_rest(g->search));
    going(g); /* a stop during the last moments cancels a rest, and leaves states without their steps */
    for (uint32_t s = 0; s < g->states; s++) g->first[s + 1] += g->first[s];
    g->edges = new_array(g, g->first[g->states], sizeof(Edge));
    for (uint64_t i = 0, used = 0; i < threads; i++) {
        const GraphPart *part = workers[i].part;
        if (g->edges && part->used) memcpy(g->edges + used, part->edges, part->used * sizeof(Edge));
        used += part->used;
        free(part->edges);
    }
}

static void free_parts(Search *search)
{
    for (Worker *w = search->workers; w < search->workers + search->options.threads; w++) {
        free(w->part);
        w->part = NULL;
    }
}

void fair_free(FairGraph *g)
{
    if (!g) return;
    free_arrays(g, 0);
    free(g->path);
#ifdef SORTS
    free(g->path_names);
#endif
    free(g);
}

/* The graph of a search that is complete or in a break, and must outlive it. It has only the expanded states, so a step
 * to any other one is like a step that a bound disables. So is each step from the depth of the break. NULL: out of
 * memory. */
FairGraph *fair_graph(Search *search, const uint64_t *observed, const uint8_t *strong)
{
    FairGraph *g = calloc(1, sizeof *g);
    if (!g) return NULL;
    search->options.max_states = 0; /* the graph adds none */
    g->search = search;
    g->observed = observed;
    g->strong = strong;
    g->states = (uint32_t)search->level_start;
    g->initial = g->states ? (uint32_t)search->levels[1] : 0;
    if (search->used >= OUTSIDE) fail(g, FAIR_UNSUPPORTED);
    g->groups = new_array(g, GROUPS, sizeof *g->groups);
    new_arrays(g);
    if (g->status == FOUND_NONE) take_all_steps(g);
    free_parts(search);
    return g;
}

uint32_t fair_status(const FairGraph *g) { return g->status; }

/* Why the search was stopped, if the status is FAIR_STOPPED. */
uint32_t fair_outcome(const FairGraph *g) { return g->search->outcome; }

/* --- what the model reports --------------------------------------------------------------------------------------- */

static inline bool wants_fairness(const Worker *w) { return w->part; }

static inline void fair(Worker *w, uint32_t action, uint64_t group)
{
    if (!w->part) return;
    w->part->action = action;
    w->part->group = group;
}

static inline void add_cut(Worker *w)
{
    GraphPart *part = w->part;
    part->graph->bounded[part->source] |= part->group ? CUTS_FAIR_STEP : CUTS_STEP;
    if (part->group) add_step(w, part->action, NULL);
}

static inline void add_goal(Worker *w, uint32_t finding)
{
    w->part->graph->goals[w->part->source] |= UINT64_C(1) << finding;
}

/* --- answers ------------------------------------------------------------------------------------------------------ */

/* The number of states of the last run that was found, and the position where its loop begins. */
uint32_t fair_path(const FairGraph *g, uint32_t *loop_from)
{
    *loop_from = g->loop_from;
    return g->path_length;
}

/* One state of this run, packed. */
void fair_state(const FairGraph *g, uint32_t place, uint8_t *packed)
{
    State state;
    state_on_path(g, place, &state);
    memcpy(packed, &state, STATE_BYTES);
}

/* What the graph has for a canonical state. Returns false if the state is not stored. */
bool fair_node(const FairGraph *g, const uint64_t *state, FairNode *node)
{
    Candidate c;
    memcpy(c.state.w, state, sizeof c.state);
    locate(g->search, &c);
    approach(g->search, &c);
    uint32_t s = stored_at(g->search, &c);
    if (s != NONE) *node = (FairNode){g->first[s], g->first[s + 1], g->goals[s], s < g->initial, g->bounded[s]};
    return s != NONE;
}

/* A step of the graph: its action, the key of its group or 0, and the state after it, with the names of the state
 * before it. Returns false if a bound disables the step. */
bool fair_edge(const FairGraph *g, uint64_t number, uint32_t *action, uint64_t *key, uint8_t *packed)
{
    Edge edge = g->edges[number];
    State state;
    *action = action_of_edge(edge);
    *key = group_of(edge) ? g->groups[group_of(edge)] : 0;
    if (edge.target == NONE) return false;
    load_state(g->search, entry_at(g->search, edge.target), &state);
#ifdef SORTS
    Renaming to;
    State stored = state;
    unpack_names(edge.back, &to);
    permute(&stored, &to, &state);
#endif
    memcpy(packed, &state, STATE_BYTES);
    return true;
}

/* Whether all of these goals are true in some state. */
bool fair_occurs(const FairGraph *g, uint64_t goals)
{
    for (uint32_t s = 0; s < g->states; s++)
        if ((g->goals[s] & goals) == goals) return true;
    return false;
}

/* Whether a bound disables any step in the region of a question. */
bool fair_meets_bound(FairGraph *g, const FairQuestion *q)
{
    bool found = false;
    uint32_t kept = g->array_count, *list = new_array(g, g->states, sizeof *list);
    if (g->status == FOUND_NONE) mark_region(g, q, list);
    for (uint32_t s = 0; s < g->states && !found; s++) found = g->mark[s] == REGION && g->bounded[s];
    free_arrays(g, kept);
    return found;
}

/* Whether a bound disables a fair step in some state. */
bool fair_limited(const FairGraph *g)
{
    for (uint64_t e = 0; e < g->first[g->states]; e++)
        if (g->edges[e].target == NONE) return true;
    return false;
}

#endif
