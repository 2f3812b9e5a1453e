/* The states that the walks of a hunt for liveness have passed, and the steps between them.
 *
 * The search for fair runs (liveness/fair_graph.h) takes this as the graph of an instance. A fair step to a state
 * outside counts as enabled and is never taken, like one that a bound disables. A loop passes only states whose fair
 * steps are all known. So each fair run of the subgraph is one of the instance.
 */
#ifndef SUBGRAPH_H
#define SUBGRAPH_H

#define GROUP_BITS 18
#define BARRED_STEP 4096 /* more than each action */

#include "liveness/fair_graph.h"
#include "liveness/fair_search.h"
#include "novelty.h"
#include "walks/walk.h"

/* A clause for one choice of its names. Formulas are given as findings. */
typedef struct {
    uint32_t premise, goal;
    uint32_t initial;                      /* the run begins in its first state */
    uint32_t again;                        /* the goal need only be false again and again */
    uint32_t first_assumed, assumed_count; /* these formulas are true from some point on */
} Target;

/* What a round looks for: a fair run that violates one property. */
typedef struct {
    const Target *targets;
    const uint64_t *observed;                                 /* as in `FairGraph` */
    const uint8_t *fair, *strong, *excluded, *loses, *faults; /* for each action */
    uint32_t *undefined; /* set if a formula or a `fair where` has no value in a state */
    uint32_t target_count;
    uint32_t shortening_work; /* the most that is spent on a shorter run */
    uint32_t barred;          /* 0, or the finding of a step that is `excluded` as its action plus BARRED_STEP */
} HuntedProperty;

enum { PREMISE = 1, GOAL = 2, ASSUMED = 4 }; /* the formulas of a target that are true in a state */

typedef struct {
    uint64_t hash;
    bool expanded;
    bool lasting; /* a loop may pass it */
} Vertex;

typedef struct {
    uint64_t target;        /* the hash of a state; 0 if a bound disables the step */
    uint32_t source, label; /* `label`: as in `Edge` */
} Arc;

/* A step from the current state. `id` is the key of its fairness group, or stands for a step that is not fair. */
typedef struct {
    Label label;
    uint64_t id, rank;
    bool fair;
} Move;

typedef struct {
    Novelty novelty; /* first, because it begins with the walk */
    const HuntedProperty *hunted;
    FairGraph graph;
    Worker judge, step_judge; /* evaluate the formulas, and the `barred` one */
    uint64_t work;            /* the computed states */

    HashTable numbers, linked; /* the number of each state, from 1; the arcs of `link_to` */
    VECTOR(Vertex) vertices;
    VECTOR(uint64_t) states;
    VECTOR(uint8_t) formulas; /* for each vertex and target */
    VECTOR(Arc) arcs;
    uint64_t growth; /* the vertices that were added or expanded */

    uint32_t here; /* the vertex of the current state */
    VECTOR(Move) moves;
    VECTOR(uint64_t) successors; /* the state after each move */
} Subgraph;

static bool going(FairGraph *g) { return g->status == FOUND_NONE; }
static void abandon(FairGraph *g UNUSED) {}
static int compare_contents(const FairGraph *g UNUSED, uint32_t s, uint32_t t) { return (s > t) - (s < t); }

HOT Walk *walk_of(Subgraph *s) { return &s->novelty.archive.walk; }
HOT const uint64_t *state_at(Subgraph *s, uint32_t vertex)
{
    return s->states.items + (uint64_t)vertex * walk_of(s)->words;
}

HOT uint8_t formulas_at(const Subgraph *s, uint32_t vertex, uint32_t target)
{
    return s->formulas.items[(uint64_t)vertex * s->hunted->target_count + target];
}

static bool is_hit(const Worker *w, uint32_t finding)
{
    for (uint32_t i = 0; i < w->hit_count; i++)
        if (w->hits[i] == finding) return true;
    return false;
}

/* If a formula has no value in the state, no violation passes it. */
static void add_formulas(Subgraph *s, const uint64_t *state)
{
    const HuntedProperty *hunted = s->hunted;
    Worker *w = &s->judge;
    w->state = state;
    w->dropped = 0;
    walk_of(s)->model->check_start(w);
    bool defined = !w->dropped && !is_hit(w, ERROR);
    *hunted->undefined |= is_hit(w, ERROR);
    for (const Target *t = hunted->targets; t < hunted->targets + hunted->target_count; t++) {
        bool assumed = true;
        for (uint32_t i = 0; i < t->assumed_count; i++) assumed &= is_hit(w, t->first_assumed + i);
        PUSH(walk_of(s), s->formulas,
             defined ? PREMISE * is_hit(w, t->premise) | GOAL * is_hit(w, t->goal) | ASSUMED * assumed : GOAL);
    }
}

/* The entry of `excluded` for a step of an action from the current state. An edge has it in place of the action. */
static uint32_t kind_of_step(Subgraph *s, uint32_t action, const uint64_t *next)
{
    Worker *w = &s->step_judge;
    if (!s->hunted->barred) return action;
    w->state = walk_of(s)->state;
    w->next = (uint64_t *)next;
    w->dropped = 0;
    walk_of(s)->model->check(w);
    return action + (w->hit_count || w->dropped ? BARRED_STEP : 0);
}

/* The vertex of a state, which may be new. */
static uint32_t vertex_of(Subgraph *s, const uint64_t *state)
{
    Walk *walk = walk_of(s);
    uint64_t hash = hash_state(walk, state) | 1;
    Slot *slot = slot_of(walk, &s->numbers, hash);
    s->work++;
    if (!slot->value) {
        PUSH(walk, s->vertices, (Vertex){.hash = hash});
        APPEND(walk, s->states, state, walk->words);
        add_formulas(s, state);
        slot->value = (uint32_t)s->vertices.count;
        s->growth++;
        if (s->vertices.count > walk->counts->states) walk->counts->states = s->vertices.count;
    }
    return slot->value - 1;
}

/* The start states are the first vertices. */
static void prepare_subgraph(Subgraph *s)
{
    Walk *walk = walk_of(s);
    uint32_t findings = walk->model->findings;
    s->judge.hits = allocate(walk, findings * sizeof *s->judge.hits);
    s->judge.wanted = memset(allocate(walk, findings), 1, findings);
    s->judge.goals = UINT64_MAX;
    uint8_t *only_barred = allocate(walk, findings);
    only_barred[s->hunted->barred] = true;
    s->step_judge = (Worker){.wanted = only_barred, .goals = UINT64_MAX, .touched = UINT64_MAX, .hits = s->judge.hits};
    s->graph.strong = s->hunted->strong;
    s->graph.groups = allocate(walk, GROUPS * sizeof *s->graph.groups);
    for (uint32_t start = 0; start < walk->task->start_count; start++) vertex_of(s, start_state(walk, start));
    s->graph.initial = (uint32_t)s->vertices.count;
}

static void go_to_vertex(Subgraph *s, uint32_t vertex)
{
    go_to(walk_of(s), state_at(s, vertex), 0);
    s->here = vertex;
}

/* Keep a step from the current state as one that need not be taken. */
static void link_to(Subgraph *s, uint32_t vertex, uint32_t action)
{
    uint64_t hash = s->vertices.items[vertex].hash;
    if (vertex == s->here || !is_new(walk_of(s), &s->linked, mix(hash, (uint64_t)s->here << 32 | action))) return;
    Arc arc = {hash, s->here, kind_of_step(s, action, state_at(s, vertex)) << GROUP_BITS};
    PUSH(walk_of(s), s->arcs, arc);
}

/* --- the fair steps of a state ------------------------------------------------------------------------------------ */

HOT uint64_t group_key(const Worker *w) { return w->group << 12 | w->leader; } /* as in stored_graph.h */

static void add_move(Subgraph *s, uint64_t id, bool fair)
{
    Walk *walk = walk_of(s);
    PUSH(walk, s->moves, (Move){.label = walk->worker.label, .id = id, .fair = fair});
    APPEND(walk, s->successors, walk->worker.next, walk->words);
    s->work++;
}

static void add_arc(Subgraph *s, uint64_t target, uint32_t action)
{
    uint32_t group = group_number(&s->graph, group_key(&walk_of(s)->worker));
    PUSH(walk_of(s), s->arcs, (Arc){target, s->here, action << GROUP_BITS | group});
}

static const uint64_t *state_after(Subgraph *s, const Move *move)
{
    return s->successors.items + (uint64_t)(move - s->moves.items) * walk_of(s)->words;
}

static void visit_fair_step(Worker *w)
{
    Subgraph *s = (Subgraph *)w;
    uint64_t changed = 0;
    for (uint32_t i = 0; i < walk_of(s)->words; i++) changed |= (w->state[i] ^ w->next[i]) & s->hunted->observed[i];
    if (w->group & UNDEFINED_GROUP) *s->hunted->undefined = w->has_error = true;
    if (!changed || !w->group) return;
    add_move(s, group_key(w), true);
    if (s->vertices.items[s->here].expanded) return;
    add_arc(s, hash_state(walk_of(s), w->next) | 1, kind_of_step(s, w->label.action, w->next));
}

static void visit_cut_step(Worker *w)
{
    Subgraph *s = (Subgraph *)w;
    if (!s->vertices.items[s->here].expanded) add_arc(s, 0, w->leader);
}

/* Make the fair steps of the current state the only moves. The first time, they also become arcs. */
static void expand_fair_steps(Subgraph *s)
{
    Walk *walk = walk_of(s);
    Worker *w = &walk->worker;
    uint64_t dropped = w->dropped;
    s->moves.count = s->successors.count = 0;
    w->choice = EACH;
    w->visit = visit_fair_step;
    w->visit_cut = visit_cut_step;
    w->admitted = walk->everyone;
    w->has_error = false;
    for (uint32_t action = 0; action < walk->model->actions; action++)
        if (s->hunted->fair[action]) walk->model->act(w, action);
    w->visit_cut = NULL;
    s->work += walk->model->actions;
    Vertex *vertex = &s->vertices.items[s->here];
    if (vertex->expanded) return;
    vertex->expanded = true;
    vertex->lasting = !w->has_error && w->dropped == dropped;
    s->growth++;
}

static void visit_wanted_step(Worker *w)
{
    Subgraph *s = (Subgraph *)w;
    if (!compare_words(w->next, s->successors.items, walk_of(s)->words)) w->like = w->label;
}

/* The label of a step of an action from the current state to a vertex. */
static Label label_between(Subgraph *s, uint32_t vertex, uint32_t action)
{
    Walk *walk = walk_of(s);
    s->successors.count = 0;
    APPEND(walk, s->successors, state_at(s, vertex), walk->words);
    walk->worker.choice = EACH;
    walk->worker.visit = visit_wanted_step;
    walk->worker.admitted = walk->everyone;
    walk->model->act(&walk->worker, action);
    return walk->worker.like;
}

/* --- fair runs ---------------------------------------------------------------------------------------------------- */

/* Make `graph` of the vertices and arcs so far. */
static void build_graph(Subgraph *s)
{
    FairGraph *g = &s->graph;
    free_arrays(g, 0);
    g->states = (uint32_t)s->vertices.count;
    new_arrays(g);
    g->edges = new_array(g, s->arcs.count, sizeof *g->edges);
    if (g->status != FOUND_NONE) end_search(walk_of(s), STOPPED_MEMORY);
    FOR_EACH_ITEM(arc, s->arcs) g->first[arc->source]++;
    for (uint32_t vertex = 0; vertex < g->states; vertex++) g->first[vertex + 1] += g->first[vertex];
    FOR_EACH_ITEM(arc, s->arcs) {
        /* an empty slot gives NONE */
        uint32_t target = arc->target ? probe(&s->numbers, arc->target)->value - 1 : NONE;
        if (!arc->target) g->bounded[arc->source] = CUTS_FAIR_STEP;
        g->edges[--g->first[arc->source]] = (Edge){target, arc->label};
    }
}

/* The question for the runs that violate a target. It gives `graph` the formulas of that target. */
static FairQuestion question_for(Subgraph *s, uint32_t number)
{
    FairGraph *g = &s->graph;
    const Target *t = &s->hunted->targets[number];
    for (uint32_t vertex = 0; vertex < g->states; vertex++)
        g->goals[vertex] = formulas_at(s, vertex, number) & (s->vertices.items[vertex].lasting ? ~0 : ~ASSUMED);
    return (FairQuestion){.begin = PREMISE,
                          .avoid = t->again ? 0 : GOAL,
                          .lasting = ASSUMED,
                          .initial = t->initial,
                          .excluded = s->hunted->excluded,
                          .missed = t->again ? GOAL : 0};
}

/* Whether `graph` has a fair run that violates a target. It is then the path of the graph. */
static bool has_fair_run(Subgraph *s, uint32_t target)
{
    FairQuestion question = question_for(s, target);
    return fair_run(&s->graph, &question) == FOUND_RUN;
}

#endif
