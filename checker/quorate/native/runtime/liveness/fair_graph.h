/* The graph of all states with the fairness groups of its steps, and its fair components, as in fair_graph.py.
 *
 * With symmetry, an element can have another name in each canonical state, so each step also stores its renaming
 * (Emerson and Sistla, TOPLAS 1997). Groups are compared by the names that their parameters have along the tree of the
 * depth-first search. All other steps of a component close loops, which can permute the elements. If the component
 * serves a group, it also serves all images of this group under these permutations. No renaming may change a goal.
 *
 * Without symmetry, this file does not depend on a model. A hunt uses it for a part of the states.
 */
#ifndef FAIR_GRAPH_H
#define FAIR_GRAPH_H

#include "model.h"
#include "renamings.h"

#ifndef GROUP_BITS    /* the including file may choose fewer */
#define GROUP_BITS 20 /* a group is its place in a table of keys; 0: not fair */
#endif
#define GROUPS (1u << GROUP_BITS)
#define NONE UINT32_MAX
#define CLOCK_EVERY 65536 /* states between two checks of the time */

#define OPEN (UINT32_C(1) << 31) /* the component is not known yet; the other bits are the place on the stack */
#define OUTSIDE (OPEN - 1)       /* the component of states that do not matter */

enum { REGION = 1, BARRED = 2, FAIR = 4 }; /* `BARRED`: a run cannot visit the state after it has begun */
enum { CUTS_STEP = 1, CUTS_FAIR_STEP = 2 };
enum { FOUND_NONE = 0, FOUND_RUN = 1, FAIR_STOPPED = 2, FAIR_MEMORY = 3, FAIR_UNSUPPORTED = 4 };

typedef struct {
    uint32_t target; /* NONE: a bound disables the step */
    uint32_t label;  /* group and action */
#ifdef SORTS
    Names back; /* renames the target to the state that the step leads to */
#endif
} Edge;

/* A stored state, and the number of a permutation of it; see unfolding.h. */
typedef struct {
    uint32_t stored, permutation;
} Image;

/* The groups that are enabled in a list of states: in how many places, and whether a step takes them. */
typedef struct {
    uint32_t *number, *last, *groups;
    uint8_t *taken, *unserved;
    uint32_t count;
} Tally;

typedef struct {
    struct Search *search;    /* that has stored the states; NULL in a hunt */
    const uint64_t *observed; /* the bits whose change is a change of the state */
    const uint8_t *strong;    /* for each action, whether its fairness is strong */
    uint32_t states, initial;
    uint64_t *first; /* the first step of each state, and of the one after the last */
    Edge *edges;
    uint64_t *goals;  /* the goals that are true in each state, as bits */
    uint64_t *groups; /* the keys of groups */
    uint32_t group_count, status;
    Tally tally; /* empty between two uses */
    uint8_t *mark;
    uint8_t *bounded;           /* for each state, what a bound does there: `CUTS_STEP`, `CUTS_FAIR_STEP` */
    uint32_t *component, *path; /* `path`: the run that was found last */
    uint32_t path_length, path_capacity, loop_from;
    void *arrays[24]; /* see `new_array` */
    uint32_t array_count;
    Image *images; /* NULL, unless the graph is unfolded */
#ifdef SORTS
    Names *names, *path_names; /* for each state and each place of the path: the names of its elements in a run */
#endif
} FairGraph;

/* The kind of run to look for; see `Wanted` in fair_runs.py. Goals are given as bits. */
typedef struct {
    uint64_t begin;          /* all of these are true in the first state */
    uint64_t avoid;          /* and from there on this one is false; 0: none */
    uint64_t lasting;        /* all of these are true from some point on */
    uint32_t initial;        /* 1: it begins in an initial state */
    uint32_t within;         /* 1: steps that a bound disables do not count as enabled */
    const uint8_t *excluded; /* for each action, whether it is not taken from some point on */
    uint64_t missed;         /* this goal is false again and again; 0: none */
    uint32_t hidden;         /* 1: nobody sees the run, so its stem may depend on the order of the stored states */
    uint32_t unaided;        /* 1: its loop has only fair steps */
} FairQuestion;

static inline uint32_t group_of(Edge edge) { return edge.label & (GROUPS - 1); }

static inline uint32_t action_of_edge(Edge edge) { return edge.label >> GROUP_BITS; }

static void fail(FairGraph *g, uint32_t status)
{
    uint32_t none = FOUND_NONE;
    __atomic_compare_exchange_n(&g->status, &none, status, false, __ATOMIC_RELAXED, __ATOMIC_RELAXED);
}

/* --- functions that the including file defines -------------------------------------------------------------------- */

/* Whether to continue. It must be false once the status is not FOUND_NONE, and may call `fail` for a limit. */
static bool going(FairGraph *g);

/* Stop all threads that add steps, because there are too many groups. The status is already set. */
static void abandon(FairGraph *g);

/* --- groups ------------------------------------------------------------------------------------------------------- */

static uint32_t group_number(FairGraph *g, uint64_t key)
{
    uint32_t at = (uint32_t)(mix(key, 1) & (GROUPS - 1));
    for (;; at = (at + 1) & (GROUPS - 1)) {
        if (at == 0) continue;
        uint64_t seen = __atomic_load_n(&g->groups[at], __ATOMIC_RELAXED);
        if (seen == key) return at;
        if (seen) continue;
        if (__atomic_load_n(&g->status, __ATOMIC_RELAXED)) return 0; /* so the table never becomes full */
        if (__atomic_compare_exchange_n(&g->groups[at], &seen, key, false, __ATOMIC_RELAXED, __ATOMIC_RELAXED)) {
            if (__atomic_add_fetch(&g->group_count, 1, __ATOMIC_RELAXED) > GROUPS / 2) {
                fail(g, FAIR_UNSUPPORTED);
                abandon(g);
            }
            return at;
        }
        if (seen == key) return at;
    }
}

static inline bool is_strong(const FairGraph *g, uint32_t group) { return g->strong[g->groups[group] & 4095]; }

#ifdef SORTS
static uint32_t renamed_group(FairGraph *g, uint32_t group, Names names)
{
    Renaming to;
    uint32_t action = g->groups[group] & 4095;
    unpack_names(names, &to);
    return group ? group_number(g, permute_group(action, g->groups[group] >> 12, &to) << 12 | action) : 0;
}

/* The group of a step from a state, in a form that can be compared with those from other states. */
#define group_in(g, s, edge) renamed_group(g, group_of(edge), (g)->names[s])
#else
#define group_in(g, s, edge) group_of(edge)
#endif

/* --- regions ------------------------------------------------------------------------------------------------------ */

static bool during(const FairGraph *g, const FairQuestion *q, uint32_t s) { return !(g->goals[s] & q->avoid); }

static bool begins(const FairGraph *g, const FairQuestion *q, uint32_t s)
{
    return (g->goals[s] & q->begin) == q->begin && (!q->initial || s < g->initial) && during(g, q, s);
}

/* Whether the loop of a run can begin in a state. It returns there, so the run misses the goal again and again. */
static bool misses(const FairGraph *g, const FairQuestion *q, uint32_t s) { return !(g->goals[s] & q->missed); }

static bool counts(const FairQuestion *q, Edge edge) { return group_of(edge) && !(q->within && edge.target == NONE); }

/* Whether no fair step is enabled in a state, so that a run can stop there. */
static bool can_stop(const FairGraph *g, const FairQuestion *q, uint32_t s)
{
    for (uint64_t e = g->first[s]; e < g->first[s + 1]; e++)
        if (counts(q, g->edges[e])) return false;
    return true;
}

/* Mark the region of a question, and list its states in which all lasting goals are true. */
static uint32_t mark_region(FairGraph *g, const FairQuestion *q, uint32_t *list)
{
    uint32_t size = 0, lasting = 0;
    for (uint32_t s = 0; s < g->states; s++) {
        g->mark[s] = !during(g, q, s) ? BARRED : begins(g, q, s) ? REGION : 0;
        if (g->mark[s] == REGION) list[size++] = s;
    }
    for (uint32_t i = 0; i < size; i++) {
        if (i % CLOCK_EVERY == 0 && !going(g)) return 0;
        for (uint64_t e = g->first[list[i]]; e < g->first[list[i] + 1]; e++) {
            uint32_t t = g->edges[e].target;
            if (t == NONE || g->mark[t]) continue;
            g->mark[t] = REGION;
            list[size++] = t;
        }
    }
    for (uint32_t i = 0; i < size; i++)
        if ((g->goals[list[i]] & q->lasting) == q->lasting) list[lasting++] = list[i];
    return lasting;
}

/* --- components --------------------------------------------------------------------------------------------------- */

static void clear_tally(Tally *t)
{
    for (uint32_t i = 0; i < t->count; i++) {
        uint32_t group = t->groups[i];
        t->number[group] = t->last[group] = t->taken[group] = t->unserved[group] = 0;
    }
    t->count = 0;
}

static void tally_enabled(FairGraph *g, const FairQuestion *q, Tally *t, uint32_t s, uint32_t place)
{
    for (uint64_t e = g->first[s]; e < g->first[s + 1]; e++) {
        uint32_t group = group_in(g, s, g->edges[e]);
        if (!counts(q, g->edges[e]) || t->last[group] == place + 1) continue;
        if (!t->last[group]) t->groups[t->count++] = group;
        t->last[group] = place + 1;
        t->number[group]++;
    }
}

/* Marks the groups to which a run is unfair that repeats these places: bit 1 for weak fairness, 2 for strong. Returns
 * the bits that occur. */
static uint8_t find_unserved(const FairGraph *g, Tally *t, uint32_t places)
{
    uint8_t all = 0;
    for (uint32_t i = 0; i < t->count; i++) {
        uint32_t group = t->groups[i];
        t->unserved[group] = t->taken[group] ? 0 : is_strong(g, group) ? 2 : t->number[group] == places ? 1 : 0;
        all |= t->unserved[group];
    }
    return all;
}

typedef struct {
    uint32_t from, to;
} Interval;

/* A state on the path of Tarjan's algorithm, with its next step. `low` is the lowest place on the stack that it
 * reaches, in the form of `component`. */
typedef struct {
    uint32_t state, low;
    uint64_t next;
} Visit;

typedef struct {
    uint32_t *stack, *list, *out;
    Visit *visits;
    Interval *todo;
    uint32_t todo_count;
} Components;

/* Whether the loop of a run may have a step. */
static inline bool may_repeat(const FairQuestion *q, Edge edge)
{
    return edge.target != NONE && !q->excluded[action_of_edge(edge)] && (!q->unaided || group_of(edge));
}

static bool inside(const FairGraph *g, const FairQuestion *q, uint32_t component, Edge edge)
{
    return may_repeat(q, edge) && g->component[edge.target] == component;
}

#ifdef SORTS
/* The permutations of elements by the loops of a component. */
static void find_turns(const FairGraph *g, const FairQuestion *q, const uint32_t *states, uint32_t count,
                       Generators *turns)
{
    memset(turns, 0, offsetof(Generators, all));
    for (const uint32_t *s = states; s < states + count; s++)
        for (const Edge *edge = g->edges + g->first[*s]; edge < g->edges + g->first[*s + 1]; edge++)
            if (inside(g, q, g->component[*s], *edge))
                add_generator(turns, composed(inverse(g->names[edge->target]), composed(edge->back, g->names[*s])));
}

/* Marks each group as taken that the loops of a component turn into a group that it serves. Returns the same as
 * `find_unserved`. */
static uint8_t find_unserved_orbits(FairGraph *g, const FairQuestion *q, const uint32_t *states, uint32_t count)
{
    Tally *t = &g->tally;
    Generators turns;
    find_turns(g, q, states, count, &turns);
    for (;;) {
        uint8_t unserved = find_unserved(g, t, count);
        bool changed = false;
        for (uint32_t i = 0, known = t->count; i < known; i++)
            for (uint32_t k = 0, group = t->groups[i]; k < turns.count && t->unserved[group]; k++) {
                uint32_t image = renamed_group(g, group, turns.all[k]);
                if (!t->last[image]) { /* it is enabled nowhere; the next round decides whether this serves it */
                    t->groups[t->count++] = image;
                    t->last[image] = t->unserved[image] = changed = true;
                }
                if (!t->unserved[image]) t->taken[group] = changed = true;
            }
        if (!changed) return unserved;
    }
}
#endif

/* Whether a step leads from a state to a renaming of itself. */
static inline bool has_turn(const FairGraph *g, uint32_t s)
{
#ifdef SORTS
    for (uint64_t e = g->first[s]; e < g->first[s + 1]; e++)
        if (g->edges[e].target == s) return true;
#endif
    (void)g, (void)s;
    return false;
}

/* Check the component in out[from, to). If only strong groups are not served, keep the
 * states in which these are disabled, and check them later. */
static void judge(FairGraph *g, const FairQuestion *q, Components *c, uint32_t from, uint32_t to)
{
    Tally *t = &g->tally;
    uint32_t rest = from;
    if (to - from == 1 && !has_turn(g, c->out[from])) return; /* some group is enabled: else the run could stop */
    for (uint32_t i = from; i < to; i++) {
        uint32_t s = c->out[i];
        tally_enabled(g, q, t, s, i - from);
        for (uint64_t e = g->first[s]; e < g->first[s + 1]; e++) {
            Edge edge = g->edges[e];
            if (group_of(edge) && inside(g, q, g->component[s], edge)) t->taken[group_in(g, s, edge)] = 1;
        }
    }
    uint8_t unserved = find_unserved(g, t, to - from);
#ifdef SORTS
    if (unserved) unserved = find_unserved_orbits(g, q, c->out + from, to - from);
#endif
    if (!unserved)
        for (uint32_t i = from; i < to; i++) g->mark[c->out[i]] |= misses(g, q, c->out[i]) ? FAIR : 0;
    if (unserved == 2) {
        for (uint32_t i = from; i < to; i++) {
            bool keep = true;
            uint32_t s = c->out[i];
            for (uint64_t e = g->first[s]; keep && e < g->first[s + 1]; e++)
                keep = !counts(q, g->edges[e]) || !t->unserved[group_in(g, s, g->edges[e])];
            if (keep)
                c->out[rest++] = s;
            else
                g->component[s] = OUTSIDE;
        }
        if (rest > from) c->todo[c->todo_count++] = (Interval){from, rest};
    }
    clear_tally(t);
}

static void visit(FairGraph *g, Components *c, uint32_t depth, uint32_t size, uint32_t s)
{
    c->stack[size] = s;
    g->component[s] = OPEN | size;
    c->visits[depth] = (Visit){s, OPEN | size, g->first[s]};
#ifdef SORTS
    const Visit *v = &c->visits[depth];
    g->names[s] = depth ? composed(g->edges[v[-1].next - 1].back, g->names[v[-1].state]) : same_names();
#endif
}

/* Follow steps to states that are visited already. Returns the first state that is not, or NONE. */
static uint32_t next_unvisited(const FairGraph *g, const FairQuestion *q, Visit *v)
{
    for (uint64_t end = g->first[v->state + 1]; v->next < end;) {
        Edge edge = g->edges[v->next++];
        if (!may_repeat(q, edge)) continue;
        uint32_t component = g->component[edge.target];
        if (!component) return edge.target;
        if (component & OPEN && component < v->low) v->low = component;
    }
    return NONE;
}

/* Tarjan's algorithm from one state. The components are written to `out` from a place on, and judged. The number of a
 * component is one more than its place. Returns the place after the last one. */
static uint32_t components_from(FairGraph *g, const FairQuestion *q, Components *c, uint32_t root, uint32_t out)
{
    uint32_t depth = 1, size = 1;
    visit(g, c, 0, 0, root);
    while (depth) {
        Visit *v = &c->visits[depth - 1];
        uint32_t first = out, t = next_unvisited(g, q, v);
        if (t != NONE) {
            visit(g, c, depth++, size++, t);
            continue;
        }
        depth--;
        if (v->low != g->component[v->state]) {
            if (v->low < v[-1].low) v[-1].low = v->low;
            continue;
        }
        do {
            t = c->stack[--size];
            g->component[t] = first + 1;
            c->out[out++] = t;
        } while (t != v->state);
        judge(g, q, c, first, out);
    }
    return out;
}

/* Marks all states in which the loop of a fair run can begin: `FAIR`, with the numbers of their components. */
static void mark_fair(FairGraph *g, const FairQuestion *q, Components *c, uint32_t lasting)
{
    for (uint32_t s = 0; s < g->states; s++) g->component[s] = OUTSIDE;
    c->todo[c->todo_count++] = (Interval){0, lasting};
    while (c->todo_count && g->status == FOUND_NONE) {
        Interval now = c->todo[--c->todo_count];
        uint32_t out = now.from;
        for (uint32_t i = now.from; i < now.to; i++) g->component[c->list[i]] = 0;
        for (uint32_t i = now.from; i < now.to; i++) {
            if (i % CLOCK_EVERY == 0 && !going(g)) return;
            if (!g->component[c->list[i]]) out = components_from(g, q, c, c->list[i], out);
        }
        memcpy(c->list + now.from, c->out + now.from, (now.to - now.from) * sizeof *c->list);
    }
}

#endif
