/* Fair loops with symmetry reduction: from a fair component of canonical states to a run of the model.
 *
 * Each place of the path has the names that the elements of its canonical state have in the run.
 */
#if defined SORTS && !defined SYMMETRIC_LOOPS_H
#define SYMMETRIC_LOOPS_H

#include "fair_graph.h"
#include "fair_paths.h"
#include "renamings.h"
#include "stored_states.h"

/* A group that a search follows to a state, with the names of this state. `edge` leads there from the lead `before`.
 * `other` is another lead in the same state, or NONE. */
typedef struct {
    uint32_t state, group, before, other;
    uint64_t edge;
} Lead;

/* The queue of a breadth-first search. `last` has the last lead in each state, or NONE. */
typedef struct {
    Lead *all;
    uint32_t *last, count, capacity;
} Leads;

static void add_lead(FairGraph *g, Leads *leads, Lead lead)
{
    lead.other = leads->last[lead.state];
    for (uint32_t i = lead.other; i != NONE; i = leads->all[i].other)
        if (leads->all[i].group == lead.group) return;
    if (leads->count == leads->capacity) {
        uint64_t capacity = 2 * (uint64_t)leads->capacity + 256, bytes = capacity * sizeof lead;
        bool fits = capacity < NONE && g->search->bytes + bytes <= g->search->options.max_bytes;
        Lead *all = fits ? realloc(leads->all, bytes) : NULL;
        if (!all) fail(g, FAIR_MEMORY);
        if (!all) return;
        leads->all = all;
        leads->capacity = (uint32_t)capacity;
    }
    leads->last[lead.state] = leads->count;
    leads->all[leads->count++] = lead;
}

/* Tally the groups that are enabled at the last place of the path. */
static void tally_last(FairGraph *g, const FairQuestion *q)
{
    uint32_t last = g->path_length - 1;
    g->names[g->path[last]] = g->path_names[last];
    tally_enabled(g, q, &g->tally, g->path[last], last - g->loop_from);
}

static void put_step(FairGraph *g, const FairQuestion *q, Edge edge)
{
    uint32_t last = g->path_length - 1;
    if (!put(g, edge.target)) return;
    if (group_of(edge)) g->tally.taken[group_in(g, g->path[last], edge)] = 1;
    g->path_names[last + 1] = composed(edge.back, g->path_names[last]);
    tally_last(g, q);
}

/* Adds the steps to a lead. This reverses the links between the leads on the way. */
static void put_steps(FairGraph *g, const FairQuestion *q, Lead *all, uint32_t lead)
{
    uint32_t next = NONE;
    for (uint32_t before; (before = all[lead].before) != NONE; next = lead, lead = before) all[lead].before = next;
    for (; next != NONE; next = all[next].before) put_step(g, q, g->edges[all[next].edge]);
}

static bool is_enabled(const FairGraph *g, const FairQuestion *q, uint32_t s, uint32_t group)
{
    for (uint64_t e = g->first[s]; e < g->first[s + 1]; e++)
        if (group_of(g->edges[e]) == group && counts(q, g->edges[e])) return true;
    return false;
}

/* Adds a shortest path inside the component that serves the group of a lead. Group 0: that returns to the start. */
static void follow_leads(FairGraph *g, const FairQuestion *q, Leads *leads)
{
    uint32_t start = g->path[g->loop_from];
    for (uint32_t i = 0; i < leads->count && (i % 1024 || going(g)); i++) {
        Lead lead = leads->all[i];
        for (uint64_t e = g->first[lead.state]; e < g->first[lead.state + 1]; e++) {
            Edge edge = g->edges[e];
            if (!inside(g, q, g->component[start], edge)) continue;
            uint32_t group = renamed_group(g, lead.group, inverse(edge.back));
            if (group ? group_of(edge) == lead.group || (!is_strong(g, group) && !is_enabled(g, q, edge.target, group))
                      : edge.target == start) {
                put_steps(g, q, leads->all, i);
                put_step(g, q, edge);
                return;
            }
            add_lead(g, leads, (Lead){.state = edge.target, .group = group, .before = i, .edge = e});
        }
    }
    fail(g, FAIR_UNSUPPORTED);
}

/* The loop ends in a renaming of its first state. Repeat it with these names until the first state itself returns. */
static void close_loop(FairGraph *g)
{
    State first, last;
    uint32_t end = g->path_length - 1, steps = end - g->loop_from;
    Names turn = composed(inverse(g->path_names[g->loop_from]), g->path_names[end]);
    state_on_path(g, g->loop_from, &first);
    while (going(g)) {
        state_on_path(g, end, &last);
        if (compare_states(&first, &last) == 0) return;
        for (uint32_t i = 0; i < steps && put(g, g->path[end + 1 - steps]); i++, end++)
            g->path_names[end + 1] = composed(g->path_names[end + 1 - steps], turn);
    }
}

static void put_loop(FairGraph *g, const FairQuestion *q, uint32_t *before, uint32_t *queue)
{
    Tally *t = &g->tally;
    Leads leads = {.last = memset(before, 0xff, (size_t)g->states * sizeof *before)};
    (void)queue; /* there can be more leads than states */
    tally_last(g, q);
    while (going(g)) {
        Lead lead = {.state = g->path[g->path_length - 1], .before = NONE};
        if (!find_unserved(g, t, g->path_length - g->loop_from)) {
            if (lead.state == g->path[g->loop_from]) break;
            add_lead(g, &leads, lead);
        }
        for (uint32_t i = 0; i < t->count; i++) {
            if (!t->unserved[t->groups[i]]) continue;
            lead.group = renamed_group(g, t->groups[i], inverse(g->names[lead.state]));
            add_lead(g, &leads, lead);
        }
        follow_leads(g, q, &leads);
        while (leads.count) leads.last[leads.all[--leads.count].state] = NONE;
    }
    free(leads.all);
    clear_tally(t);
    close_loop(g);
}

/* Finds the names for a path from an initial state. */
static void name_stem(FairGraph *g, uint32_t first)
{
    g->path_names[first] = same_names();
    for (uint32_t i = first + 1; i < g->path_length; i++) {
        const Edge *edge = &g->edges[g->first[g->path[i - 1]]];
        while (edge->target != g->path[i]) edge++;
        g->path_names[i] = composed(edge->back, g->path_names[i - 1]);
    }
}

#endif
