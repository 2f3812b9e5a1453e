/* Fair runs on the stored states of a search, for liveness properties; compiled with each model that defines FAIRNESS.
 *
 * After a complete search, `fair_graph` takes all steps again and stores them with their fairness groups,
 * on several threads. `fair_run` then looks for one kind of run, with the algorithm of fair_graph.py and fair_runs.py.
 *
 * With symmetry, an element can have another name in each canonical state, so each step also stores its renaming
 * (Emerson and Sistla, TOPLAS 1997). Groups are compared by the names that their parameters have along the tree of the
 * depth-first search. All other steps of a component close loops, which can permute the elements. If the component serves
 * a group, it also serves all images of this group under these permutations. No renaming may change a goal.
 */
#ifndef FAIRNESS_H
#define FAIRNESS_H

#include <stdlib.h>

#ifdef SORTS
#include "renamings.h"
#endif

#ifndef GROUP_BITS
#define GROUP_BITS 20 /* a group is its place in a table of keys; 0: not fair */
#endif
#define GROUPS (1u << GROUP_BITS)
#define NONE UINT32_MAX
#define CLOCK_EVERY 65536 /* states between two checks of the time */

#define OPEN (UINT32_C(1) << 31) /* the component is not known yet; the other bits are the place on the stack */
#define OUTSIDE (OPEN - 1)       /* the component of states that do not matter */

enum { REGION = 1, BARRED = 2, FAIR = 4 }; /* `BARRED`: a run cannot visit the state after it has begun */
enum { FOUND_NONE = 0, FOUND_RUN = 1, FAIR_STOPPED = 2, FAIR_MEMORY = 3, FAIR_UNSUPPORTED = 4 };

typedef struct {
    uint32_t target; /* NONE: a bound disables the step */
    uint32_t label;  /* group and action */
#ifdef SORTS
    Names back; /* renames the target to the state that the step leads to */
#endif
} Edge;

typedef struct FairGraph FairGraph;

/* The part of one thread: the steps from a range of states. */
typedef struct {
    FairGraph *graph;
    Worker *worker;
    uint32_t from, to;
    Edge *edges;
    uint64_t used, room;
    pthread_t thread;
#ifdef SORTS
    Names back[BATCH]; /* of the steps in the batch */
#endif
} Part;

/* The groups that are enabled in a list of states: in how many places, and whether a step takes them. */
typedef struct {
    uint32_t *number, *last, *groups;
    uint8_t *taken, *unserved;
    uint32_t count;
} Tally;

struct FairGraph {
    Search *search;
    const State *observed; /* the bits whose change is a change of the state */
    const uint8_t *strong; /* for each action, whether its fairness is strong */
    uint32_t states, initial;
    uint64_t *first; /* the first step of each state, and of the one after the last */
    Edge *edges;
    uint64_t *goals; /* the goals that are true in each state, as bits */
    uint64_t *groups; /* the keys of groups */
    uint32_t group_count, status;
    Tally tally; /* empty between two uses */
    uint8_t *mark;
    uint32_t *component, *path; /* `path`: the run that was found last */
    uint32_t path_length, path_room, loop_from;
#ifdef SORTS
    Names *names, *path_names; /* for each state and each place of the path: the names of its elements in a run */
#endif
};

/* The kind of run to look for; see `Wanted` in fair_runs.py. Goals are given as bits. */
typedef struct {
    uint64_t begin;   /* all of these are true in the first state */
    uint64_t avoid;   /* and from there on this one is false; 0: none */
    uint64_t lasting; /* all of these are true from some point on */
    uint32_t initial; /* 1: it begins in an initial state */
    uint32_t within;  /* 1: steps that a bound disables do not count as enabled */
    const uint8_t *excluded; /* for each action, whether it is not taken from some point on */
} FairQuestion;

static inline uint32_t group_of(Edge edge)
{
    return edge.label & (GROUPS - 1);
}

static inline uint32_t action_of_edge(Edge edge)
{
    return edge.label >> GROUP_BITS;
}

static void fail(FairGraph *g, uint32_t status)
{
    uint32_t none = FOUND_NONE;
    __atomic_compare_exchange_n(&g->status, &none, status, false, __ATOMIC_RELAXED, __ATOMIC_RELAXED);
}

/* Whether to continue. Checks the time. */
static bool going(FairGraph *g)
{
    look_at_clock(&g->search->workers[0]);
    if (__atomic_load_n(&g->search->stopped, __ATOMIC_RELAXED)) fail(g, FAIR_STOPPED);
    return __atomic_load_n(&g->status, __ATOMIC_RELAXED) == FOUND_NONE;
}

/* --- the graph ------------------------------------------------------------------------------------------------------ */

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
                halt(g->search, STOPPED_CAPACITY);
            }
            return at;
        }
        if (seen == key) return at;
    }
}

static inline bool is_strong(const FairGraph *g, uint32_t group)
{
    return g->strong[g->groups[group] & 4095];
}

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

static bool more_edges(Part *part)
{
    FairGraph *g = part->graph;
    uint64_t room = part->room ? part->room * 2 : 4096;
    uint64_t bytes = g->search->bytes + room * sizeof(Edge) * (g->search->options.threads + 1);
    Edge *edges = bytes > g->search->options.max_bytes ? NULL : realloc(part->edges, room * sizeof(Edge));
    if (!edges) {
        fail(g, FAIR_MEMORY);
        halt(g->search, STOPPED_MEMORY);
        return false;
    }
    part->edges = edges;
    part->room = room;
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

static void add_edges(Worker *w, uint32_t count)
{
    Part *part = w->fair;
    FairGraph *g = part->graph;
    Candidate *batch = w->batch;
    for (uint32_t i = 0; i < count; i++)
        if (!batch[i].disabled) approach(w->search, &batch[i]);
    for (uint32_t i = 0; i < count; i++) {
        Candidate *c = &batch[i];
        uint32_t target = c->disabled ? NONE : stored_at(w->search, c);
        if (!c->disabled && (target == NONE || c->group & UNDEFINED_GROUP)) fail(g, FAIR_UNSUPPORTED);
        if (part->used == part->room && !more_edges(part)) return;
        uint32_t group = c->group ? group_number(g, c->group << 12 | c->action) : 0; /* without UNDEFINED_GROUP */
        part->edges[part->used++] = (Edge){.target = target, .label = c->action << GROUP_BITS | group};
#ifdef SORTS
        part->edges[part->used - 1].back = part->back[i];
#endif
        g->first[c->source + 1]++;
    }
}

/* Add the current step of a state: to `next`, or NULL if a bound disables it. */
static void add_step(Worker *w, uint32_t action, const State *next)
{
    const FairGraph *g = ((Part *)w->fair)->graph;
    const State *s = w->state;
    Candidate *c = (Candidate *)w->batch + w->pending;
    bool changed = !next;
    if (next) {
        FOR_EACH_WORD(i, changed |= ((s->w[i] ^ next->w[i]) & g->observed->w[i]) != 0);
#ifdef SORTS
        Renaming used;
        canonical_by(next, &c->state, &used);
        ((Part *)w->fair)->back[w->pending] = names_before(&used);
#else
        FOR_EACH_WORD(i, c->state.w[i] = next->w[i]);
#endif
        c->hash = hash_of(&c->state);
        __builtin_prefetch(&w->search->slots[c->hash & w->search->mask]);
    }
    c->disabled = !next;
    c->source = w->source;
    c->action = action;
    c->group = changed ? w->group : 0;
    if (++w->pending == BATCH) flush(w);
}

static void *take_steps(void *argument)
{
    Part *part = argument;
    FairGraph *g = part->graph;
    Worker *w = part->worker;
    for (uint32_t s = part->from; s < part->to; s++) {
        State state;
        if (s % 1024 == 0 && !going(g)) break;
        load_state(g->search, entry_at(g->search, s), &state);
        w->source = s;
        w->met = 0;
        w->failed = false;
        check_state(w, ALL_TOUCHED, &state);
        g->goals[s] = w->met;
        expand_state(w, &state);
        if (w->failed || w->met & 2) fail(g, FAIR_UNSUPPORTED); /* something is undefined */
    }
    flush(w);
    return NULL;
}

static bool start_part(FairGraph *g, Part *part, uint32_t number, uint32_t parts)
{
    const uint64_t states = g->states;
    *part = (Part){.graph = g, .from = (uint32_t)(states * number / parts), .to = (uint32_t)(states * (number + 1) / parts)};
    void *worker;
    if (posix_memalign(&worker, OWN, sizeof(Worker))) return false;
    Worker *w = part->worker = memset(worker, 0, sizeof(Worker));
    w->search = g->search;
    w->fair = part;
    w->spare = NO_INDEX;
    w->batch = calloc(BATCH, sizeof(Candidate));
    w->taken = calloc(ACTIONS + 1, sizeof *w->taken);
    w->bounds = calloc(BOUNDS + 1, sizeof *w->bounds);
    w->marks = calloc(MARKS + 1, 1);
    return w->batch && w->taken && w->bounds && w->marks;
}

static void end_part(Part *part)
{
    if (part->worker) {
        free(part->worker->batch);
        free(part->worker->taken);
        free(part->worker->bounds);
        free(part->worker->marks);
    }
    free(part->worker);
    free(part->edges);
}

/* The steps of all parts in one array. Within a part, the steps are in the order of their states. */
static void join_parts(FairGraph *g, Part *parts, uint32_t count)
{
    uint64_t used = 0;
    for (uint32_t s = 0; s < g->states; s++) g->first[s + 1] += g->first[s];
    g->edges = malloc((g->first[g->states] + 1) * sizeof(Edge));
    if (!g->edges) fail(g, FAIR_MEMORY);
    for (uint32_t i = 0; i < count && g->edges; i++) {
        if (parts[i].used) memcpy(g->edges + used, parts[i].edges, parts[i].used * sizeof(Edge));
        used += parts[i].used;
    }
}

static void take_all_steps(FairGraph *g)
{
    uint32_t threads = g->states < 4096 ? 1 : g->search->options.threads, made = 0, running = 1;
    Part *parts = calloc(threads, sizeof *parts);
    bool room = parts != NULL;
    while (room && made < threads) room = start_part(g, &parts[made], made, threads), made++;
    if (!room) fail(g, FAIR_MEMORY);
    while (room && running < threads && !pthread_create(&parts[running].thread, NULL, take_steps, &parts[running]))
        running++;
    if (room) take_steps(&parts[0]);
    for (uint32_t i = 1; i < running; i++) pthread_join(parts[i].thread, NULL);
    for (uint32_t i = running; room && i < threads; i++) take_steps(&parts[i]);
    if (g->status == FOUND_NONE) join_parts(g, parts, threads);
    for (uint32_t i = 0; i < made; i++) end_part(&parts[i]);
    free(parts);
}

void fair_free(FairGraph *g)
{
    if (!g) return;
    free(g->first);
    free(g->edges);
    free(g->goals);
    free(g->groups);
    free(g->mark);
    free(g->component);
    free(g->tally.number);
    free(g->tally.last);
    free(g->tally.groups);
    free(g->tally.taken);
    free(g->tally.unserved);
    free(g->path);
#ifdef SORTS
    free(g->names);
    free(g->path_names);
#endif
    free(g);
}

/* The graph of a complete search, which must outlive it. NULL: out of memory. */
FairGraph *fair_graph(Search *search, const uint64_t *observed, const uint8_t *strong)
{
    FairGraph *g = calloc(1, sizeof *g);
    if (!g) return NULL;
    g->search = search;
    g->observed = (const State *)observed;
    g->strong = strong;
    g->states = (uint32_t)search->used;
    g->initial = (uint32_t)search->levels[1];
    if (search->used >= OUTSIDE) fail(g, FAIR_UNSUPPORTED);
    uint64_t room = g->status ? 1 : g->states + UINT64_C(1);
    g->first = calloc(room, sizeof *g->first);
    g->goals = calloc(room, sizeof *g->goals);
    g->groups = calloc(GROUPS, sizeof *g->groups);
    g->mark = calloc(room, 1);
    g->component = calloc(room, sizeof *g->component);
    g->tally = (Tally){.number = calloc(GROUPS, 4), .last = calloc(GROUPS, 4), .groups = calloc(GROUPS, 4),
                       .taken = calloc(GROUPS, 1), .unserved = calloc(GROUPS, 1)};
#ifdef SORTS
    if (!(g->names = calloc(room, sizeof *g->names))) fail(g, FAIR_MEMORY);
#endif
    const Tally *t = &g->tally;
    if (!g->first || !g->goals || !g->groups || !g->mark || !g->component) fail(g, FAIR_MEMORY);
    if (!t->number || !t->last || !t->groups || !t->taken || !t->unserved) fail(g, FAIR_MEMORY);
    if (g->status == FOUND_NONE) take_all_steps(g);
    return g;
}

uint32_t fair_status(const FairGraph *g)
{
    return g->status;
}

/* Why the search was stopped, if the status is FAIR_STOPPED. */
uint32_t fair_outcome(const FairGraph *g)
{
    return g->search->outcome;
}

/* --- regions --------------------------------------------------------------------------------------------------------- */

static bool during(const FairGraph *g, const FairQuestion *q, uint32_t s)
{
    return !(g->goals[s] & q->avoid);
}

static bool begins(const FairGraph *g, const FairQuestion *q, uint32_t s)
{
    return (g->goals[s] & q->begin) == q->begin && (!q->initial || s < g->initial) && during(g, q, s);
}

static bool counts(const FairQuestion *q, Edge edge)
{
    return group_of(edge) && !(q->within && edge.target == NONE);
}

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

/* --- components ------------------------------------------------------------------------------------------------------ */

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

static bool inside(const FairGraph *g, const FairQuestion *q, uint32_t component, Edge edge)
{
    return edge.target != NONE && g->component[edge.target] == component && !q->excluded[action_of_edge(edge)];
}

#ifdef SORTS
/* The permutations of elements by the loops of a component. */
static void find_turns(const FairGraph *g, const FairQuestion *q, const uint32_t *states, uint32_t count, Generators *turns)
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
        for (uint32_t i = from; i < to; i++) g->mark[c->out[i]] |= FAIR;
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
        if (edge.target == NONE || q->excluded[action_of_edge(edge)]) continue;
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

/* Marks all states in which a fair run can stay forever: `FAIR`, with the numbers of their components. */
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

/* --- short runs -------------------------------------------------------------------------------------------------------- */

static _Thread_local const FairGraph *sorting;

/* Compare states by content, so that the reported run does not depend on the order in which threads stored them. */
static int compare_numbers(const void *a, const void *b)
{
    State x, y;
    uint32_t s = *(const uint32_t *)a, t = *(const uint32_t *)b;
    load_state(sorting->search, entry_at(sorting->search, s / 2), &x);
    load_state(sorting->search, entry_at(sorting->search, t / 2), &y);
    int order = compare_states(&x, &y);
    return order ? order : (s > t) - (s < t);
}

static void sort_level(const FairGraph *g, uint32_t *from, uint32_t count)
{
    sorting = g;
    qsort(from, count, sizeof *from, compare_numbers);
}

static bool put(FairGraph *g, uint32_t s)
{
    if (g->path_length == g->path_room) {
        uint32_t room = g->path_room ? g->path_room * 2 : 256, *path = realloc(g->path, room * sizeof *path);
        if (!path) fail(g, FAIR_MEMORY);
        if (!path) return false;
        g->path = path;
#ifdef SORTS
        Names *names = realloc(g->path_names, room * sizeof *names);
        if (!names) fail(g, FAIR_MEMORY);
        if (!names) return false;
        g->path_names = names;
#endif
        g->path_room = room;
    }
    g->path[g->path_length++] = s;
    return true;
}

/* Puts the path to a node into `path`, without the first node if the path is not empty. A node is a state times 2, plus
 * one if the run has begun. */
static void put_path(FairGraph *g, const uint32_t *before, uint32_t node)
{
    uint32_t start = g->path_length, skip = start > 0;
    for (uint32_t n = node;; n = before[n]) {
        if (!(skip && before[n] == n)) put(g, n / 2);
        if (before[n] == n) break;
    }
    for (uint32_t i = start, j = g->path_length; i + 1 < j; i++) {
        uint32_t s = g->path[i];
        g->path[i] = g->path[--j];
        g->path[j] = s;
    }
}

/* A shortest path from an initial state to a fair state, on which the run begins. */
static void put_stem(FairGraph *g, const FairQuestion *q, uint32_t *before, uint32_t *queue)
{
    uint32_t size = 0, from = 0;
    memset(before, 0xff, 2 * (size_t)g->states * sizeof *before);
    for (uint32_t s = 0; s < g->initial; s++) {
        uint32_t node = 2 * s + begins(g, q, s);
        before[node] = node;
        queue[size++] = node;
    }
    while (from < size) {
        uint32_t end = size;
        sort_level(g, queue + from, end - from);
        for (uint32_t i = from; i < end; i++)
            if (queue[i] & 1 && g->mark[queue[i] / 2] & FAIR) {
                put_path(g, before, queue[i]);
                return;
            }
        for (; from < end; from++) {
            uint32_t s = queue[from] / 2;
            for (uint64_t e = g->first[s]; e < g->first[s + 1]; e++) {
                uint32_t t = g->edges[e].target;
                if (t == NONE) continue;
                uint32_t node = 2 * t + ((queue[from] & 1 && during(g, q, t)) || begins(g, q, t));
                if (before[node] != NONE) continue;
                before[node] = queue[from];
                queue[size++] = node;
            }
        }
    }
    fail(g, FAIR_UNSUPPORTED);
}

static void state_on_path(const FairGraph *g, uint32_t place, State *state)
{
    load_state(g->search, entry_at(g->search, g->path[place]), state);
#ifdef SORTS
    Renaming to;
    State stored = *state;
    unpack_names(g->path_names[place], &to);
    permute(&stored, &to, state);
#endif
}

#ifdef SORTS
#include "symmetric_loops.h"
#else
/* Whether a step serves a group that is not served yet: it takes it, or leads to a state in which it is disabled. */
static bool serves(const FairGraph *g, const FairQuestion *q, const Tally *t, uint32_t weak, Edge edge)
{
    uint32_t enabled = 0, s = edge.target;
    if (t->unserved[group_of(edge)]) return true;
    if (!weak) return false;
    for (uint64_t e = g->first[s]; e < g->first[s + 1]; e++) {
        bool again = false;
        if (!counts(q, g->edges[e]) || t->unserved[group_of(g->edges[e])] != 1) continue;
        for (uint64_t f = g->first[s]; f < e && !again; f++)
            again = counts(q, g->edges[f]) && group_of(g->edges[f]) == group_of(g->edges[e]);
        enabled += !again;
    }
    return enabled < weak;
}

/* Adds a shortest path inside the component whose last step serves a group, or else returns to the start. */
static void put_next(FairGraph *g, const FairQuestion *q, const Tally *t, bool back, uint32_t *before, uint32_t *queue)
{
    uint32_t here = g->path[g->path_length - 1], start = g->path[g->loop_from], size = 0, from = 0, weak = 0;
    uint32_t component = g->component[here];
    for (uint32_t i = 0; i < t->count; i++) weak += t->unserved[t->groups[i]] == 1;
    memset(before, 0xff, 2 * (size_t)g->states * sizeof *before);
    before[2 * here] = 2 * here;
    queue[size++] = 2 * here;
    while (from < size) {
        uint32_t end = size, best = NONE;
        sort_level(g, queue + from, end - from);
        for (; from < end; from++) {
            uint32_t s = queue[from] / 2;
            for (uint64_t e = g->first[s]; e < g->first[s + 1]; e++) {
                Edge edge = g->edges[e];
                uint32_t node = 2 * edge.target;
                if (!inside(g, q, component, edge)) continue;
                if ((back ? edge.target == start : serves(g, q, t, weak, edge))
                    && (best == NONE || compare_numbers(&node, &best) < 0))
                    best = node;
                if (before[node] != NONE) continue;
                before[node] = queue[from];
                queue[size++] = node;
            }
            if (best != NONE) {
                before[best + 1] = queue[from]; /* an odd node, because the last step may lead to a state on the path */
                put_path(g, before, best + 1);
                return;
            }
        }
    }
    fail(g, FAIR_UNSUPPORTED);
}

static void put_loop(FairGraph *g, const FairQuestion *q, uint32_t *before, uint32_t *queue)
{
    Tally *t = &g->tally;
    uint32_t start = g->path[g->loop_from];
    while (going(g)) {
        uint32_t places = g->path_length - g->loop_from;
        clear_tally(t);
        for (uint32_t i = 0; i < places; i++) tally_enabled(g, q, t, g->path[g->loop_from + i], i);
        for (uint32_t i = 0; i + 1 < places; i++) {
            uint32_t s = g->path[g->loop_from + i];
            for (uint64_t e = g->first[s]; e < g->first[s + 1]; e++)
                if (g->edges[e].target == g->path[g->loop_from + i + 1] && !q->excluded[action_of_edge(g->edges[e])])
                    t->taken[group_of(g->edges[e])] = group_of(g->edges[e]) != 0;
        }
        bool back = !find_unserved(g, t, places);
        if (back && places > 1 && g->path[g->path_length - 1] == start) break;
        put_next(g, q, t, back, before, queue);
    }
    clear_tally(t);
}
#endif

/* --- answers ------------------------------------------------------------------------------------------------------------- */

static void look_for_run(FairGraph *g, const FairQuestion *q, Components *c)
{
    uint32_t lasting = mark_region(g, q, c->list), stops = 0;
    for (uint32_t i = 0; i < lasting; i++)
        if (can_stop(g, q, c->list[i])) {
            g->mark[c->list[i]] |= FAIR;
            stops++;
        }
    if (!stops) mark_fair(g, q, c, lasting);
    bool any = false;
    for (uint32_t s = 0; s < g->states && !any; s++) any = g->mark[s] & FAIR;
    if (!any || !going(g)) return;
    uint32_t *before = malloc(2 * (size_t)g->states * sizeof *before), *queue = malloc(2 * (size_t)g->states * sizeof *queue);
    if (before && queue) {
        put_stem(g, q, before, queue);
#ifdef SORTS
        if (g->status == FOUND_NONE) name_stem(g);
#endif
        g->loop_from = g->path_length - 1;
        if (!stops && g->status == FOUND_NONE) put_loop(g, q, before, queue);
    } else
        fail(g, FAIR_MEMORY);
    free(before);
    free(queue);
}

/* Looks for a run. FOUND_RUN: `fair_path` has it. */
uint32_t fair_run(FairGraph *g, const FairQuestion *q)
{
    size_t n = g->states + UINT64_C(1);
    Components c = {.stack = malloc(n * 4), .list = malloc(n * 4), .out = malloc(n * 4),
                    .visits = malloc(n * sizeof(Visit)), .todo = malloc(n * sizeof(Interval))};
    bool room = c.stack && c.list && c.out && c.visits && c.todo;
    g->path_length = 0;
    if (room)
        look_for_run(g, q, &c);
    else
        fail(g, FAIR_MEMORY);
    free(c.stack);
    free(c.list);
    free(c.out);
    free(c.visits);
    free(c.todo);
    return g->status != FOUND_NONE ? g->status : g->path_length ? FOUND_RUN : FOUND_NONE;
}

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

/* Whether all of these goals are true in some state. */
bool fair_occurs(const FairGraph *g, uint64_t goals)
{
    for (uint32_t s = 0; s < g->states; s++)
        if ((g->goals[s] & goals) == goals) return true;
    return false;
}

/* Whether a bound disables a fair step in some state. */
bool fair_limited(const FairGraph *g)
{
    for (uint64_t e = 0; e < g->first[g->states]; e++)
        if (g->edges[e].target == NONE) return true;
    return false;
}

#endif
