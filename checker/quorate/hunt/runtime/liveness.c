/* A round of the hunt for liveness, which fair_walker.py calls.
 *
 * A novelty search finds rare states. From these, and after some losses, walks try to close a loop (schedule.h). Then
 * the search for fair runs looks at all that they have passed (subgraph.h). A fair run is made shorter by more walks,
 * which leave out some of its steps. The same graph gives the leads for a run beyond the bounds.
 */
#include "schedule.h"

#include "liveness/leads.h"

#define WORK_FACTOR 20       /* the states that walks compute, for each step of the novelty search */
#define LEAST_IDLE 20000     /* work without a new state, after which a round can end early */
#define MEMORY_SHARE 3       /* the walks leave room for growing vectors, and for the search for fair runs */
#define AGAIN_PERCENT 30     /* of the walks, which begin where an earlier one has passed */
#define LOSING_PERCENT 60    /* of the walks, before which messages are lost */
#define FAULT_PERCENT 50     /* of the walks in a round for leads alone, before which a fault happens */
#define MOST_RANDOM_STEPS 24 /* before a walk, to make a goal pending */
#define SHORT_WALK 250       /* steps; some walks are longer, because a protocol can take long to settle */
#define LONG_WALK 4000
#define MOST_FAILURES 5 /* attempts in a row that find no shorter run */

/* A fair run: its states, the place at which its loop begins, and the target that it violates. See `forget_lasso`.
 * A lead has `passes` in place of a loop. */
typedef struct {
    uint64_t *states;
    uint32_t length, loop_from, target, passes;
} Lasso;

/* A vertex in which the goal of a target is pending. */
typedef struct {
    uint32_t vertex, target;
} PendingGoal;

typedef struct {
    Subgraph subgraph;
    Lasso *lassos, *leads;
    uint32_t most_lassos, last_target;

    uint8_t *pending; /* for each target, whether the run to the current state has begun to violate it */
    VECTOR(PendingGoal) pending_goals;
    VECTOR(Label) stem;
    HashTable seen;
} Round;

/* --- runs to a pending goal --------------------------------------------------------------------------------------- */

static void update_pending(Round *r, bool first)
{
    const HuntedProperty *hunted = r->subgraph.hunted;
    for (uint32_t i = 0; i < hunted->target_count; i++) {
        uint8_t formulas = formulas_at(&r->subgraph, r->subgraph.here, i);
        bool begun = (r->pending[i] && !first) || (formulas & PREMISE && (first || !hunted->targets[i].initial));
        r->pending[i] = begun && (hunted->targets[i].again || !(formulas & GOAL));
    }
}

static void start_from(Round *r, uint32_t vertex)
{
    go_to_vertex(&r->subgraph, vertex);
    update_pending(r, true);
}

/* Go to the state after the step that was taken. */
static void step_on(Round *r)
{
    Subgraph *s = &r->subgraph;
    Worker *w = &walk_of(s)->worker;
    uint32_t after = vertex_of(s, w->next);
    link_to(s, after, w->label.action);
    count_step(walk_of(s), 0);
    go_to_vertex(s, after);
    update_pending(r, false);
}

/* Take the steps of `stem` from `first` up to `end`, or similar ones, as far as they are enabled. */
static void follow_stem(Round *r, uint64_t first, uint64_t end)
{
    Walk *walk = walk_of(&r->subgraph);
    walk->worker.choice = LIKE;
    walk->worker.admitted = walk->everyone;
    for (uint64_t i = first; i < end; i++) {
        walk->worker.like = r->stem.items[i];
        if (walk->model->act(&walk->worker, walk->worker.like.action)) step_on(r);
    }
}

/* A random target whose goal is pending, or NONE. */
static uint32_t pending_target(Round *r)
{
    uint32_t count = r->subgraph.hunted->target_count, first = below(walk_of(&r->subgraph), count);
    for (uint32_t i = 0; i < count; i++)
        if (r->pending[(first + i) % count]) return (first + i) % count;
    return NONE;
}

/* Repeat the run to a random state of the archive. */
static void go_to_rare_state(Round *r)
{
    Archive *a = &r->subgraph.novelty.archive;
    Walk *walk = &a->walk;
    const Pool *pool = &a->pools[below(walk, a->views)];
    uint32_t link = pool->count
                        ? a->entries.items[a->features.items[any_feature(a, pool, chance(walk, 50))].entry].last_link
                        : below(walk, walk->task->start_count);
    r->stem.count = 0;
    for (; link >= walk->task->start_count; link = walk->links.items[link].before)
        PUSH(walk, r->stem, walk->links.items[link].label);
    start_from(r, vertex_of(&r->subgraph, start_state(walk, link)));
    for (uint64_t i = r->stem.count; i--;) follow_stem(r, i, i + 1);
}

static void take_random_steps(Round *r)
{
    Novelty *n = &r->subgraph.novelty;
    uint32_t least = chance(&n->archive.walk, 50) ? 0 : below(&n->archive.walk, MOST_RANDOM_STEPS / 3);
    draw_group(n);
    draw_odds(n);
    for (uint32_t i = 0; i < MOST_RANDOM_STEPS && (i < least || pending_target(r) == NONE) && random_step(n); i++)
        step_on(r);
}

/* Lose all messages in transit, or some of each kind. */
static void lose_messages(Round *r)
{
    Walk *walk = walk_of(&r->subgraph);
    bool all = chance(walk, 50);
    walk->worker.choice = ANY;
    walk->worker.admitted = walk->everyone;
    for (uint32_t action = 0; action < walk->model->actions; action++)
        for (uint32_t left = r->subgraph.hunted->loses[action] ? SHORT_WALK : 0;
             left && (all || chance(walk, 60)) && walk->model->act(&walk->worker, action); left--)
            step_on(r);
}

/* Take a random fault, if one is enabled. */
static void take_fault(Round *r)
{
    Walk *walk = walk_of(&r->subgraph);
    uint32_t actions = walk->model->actions, first = below(walk, actions);
    walk->worker.choice = ANY;
    walk->worker.admitted = walk->everyone;
    for (uint32_t i = first; i < first + actions; i++)
        if (r->subgraph.hunted->faults[i % actions] && walk->model->act(&walk->worker, i % actions)) {
            step_on(r);
            return;
        }
}

static void try_to_close(Round *r, uint32_t target)
{
    Walk *walk = walk_of(&r->subgraph);
    uint32_t known = (uint32_t)r->subgraph.vertices.count;
    walk->counts->walks++;
    r->last_target = target;
    close_loop(&r->subgraph, target, chance(walk, 5) ? LONG_WALK : SHORT_WALK, &r->seen);
    if (r->subgraph.here >= known) PUSH(walk, r->pending_goals, (PendingGoal){r->subgraph.here, target});
}

static void take_fair_walk(Round *r)
{
    Subgraph *s = &r->subgraph;
    Walk *walk = walk_of(s);
    s->work++;
    if (r->pending_goals.count && chance(walk, AGAIN_PERCENT)) {
        PendingGoal earlier = r->pending_goals.items[below(walk, r->pending_goals.count)];
        go_to_vertex(s, earlier.vertex);
        for (uint32_t i = 0; i < s->hunted->target_count; i++) r->pending[i] = i == earlier.target;
    } else
        go_to_rare_state(r);
    take_random_steps(r);
    if (!r->most_lassos && chance(walk, FAULT_PERCENT)) take_fault(r);
    if (chance(walk, LOSING_PERCENT)) lose_messages(r);
    uint32_t target = pending_target(r);
    if (target != NONE) try_to_close(r, target);
}

/* `share`: the walks may fill one in so many bytes. */
static bool may_work(Round *r, uint64_t most, uint32_t share)
{
    const Walk *walk = walk_of(&r->subgraph);
    return r->subgraph.work < most && !*walk->task->stop && walk->blocks.bytes < walk->task->bytes / share;
}

/* --- shortening --------------------------------------------------------------------------------------------------- */

/* Make the steps before the loop of the last fair run the `stem`. */
static void read_stem(Round *r)
{
    Subgraph *s = &r->subgraph;
    Walk *walk = walk_of(s);
    const FairGraph *g = &s->graph;
    r->stem.count = 0;
    for (uint32_t place = 0; place < g->loop_from; place++) {
        const Edge *edge = g->edges + g->first[g->path[place]];
        while (edge->target != g->path[place + 1]) edge++;
        go_to_vertex(s, g->path[place]);
        PUSH(walk, r->stem, label_between(s, edge->target, action_of_edge(*edge) % BARRED_STEP));
    }
}

/* Walk from the stem without each block of its steps, and from each of its states. */
static void vary_stem(Round *r, uint32_t start, uint32_t target, uint64_t most)
{
    uint32_t length = (uint32_t)r->stem.count;
    for (uint32_t size = length; size; size /= 2)
        for (uint32_t first = 0; first < length && may_work(r, most, MEMORY_SHARE - 1);
             first += size == length ? 1 : size) {
            start_from(r, start);
            follow_stem(r, 0, first);
            follow_stem(r, first + size, length);
            if (!r->pending[target]) continue;
            uint32_t vertex = r->subgraph.here;
            try_to_close(r, target);
            go_to_vertex(&r->subgraph, vertex);
            try_to_close(r, target);
        }
}

/* The graph has a fair run for the target. Add states for shorter ones. */
static void shorten(Round *r, uint32_t target)
{
    Subgraph *s = &r->subgraph;
    uint64_t most = s->work + s->hunted->shortening_work;
    for (uint32_t failures = 0; failures < MOST_FAILURES && may_work(r, most, MEMORY_SHARE - 1);) {
        uint32_t before = s->graph.loop_from;
        read_stem(r);
        vary_stem(r, s->graph.path[0], target, most);
        build_graph(s);
        if (!has_fair_run(s, target)) return;
        failures = s->graph.loop_from < before ? 0 : failures + 1;
    }
}

/* --- results ------------------------------------------------------------------------------------------------------ */

/* Replace a lasso by one that has the states of the path of the graph, from a place on. */
static void keep_path(Subgraph *s, Lasso *kept, uint32_t first, Lasso lasso)
{
    uint64_t words = walk_of(s)->words;
    if (!(lasso.states = calloc(lasso.length, 8 * words))) end_search(walk_of(s), STOPPED_MEMORY);
    for (uint32_t i = 0; i < lasso.length; i++)
        memcpy(lasso.states + i * words, state_at(s, s->graph.path[first + i]), 8 * words);
    free(kept->states);
    *kept = lasso;
}

static void keep_lasso(Round *r, Lasso *lasso, uint32_t target)
{
    const FairGraph *g = &r->subgraph.graph;
    keep_path(&r->subgraph, lasso, 0, (Lasso){.length = g->path_length, .loop_from = g->loop_from, .target = target});
}

/* The leads for the target of the last walk. */
static void collect_leads(Round *r)
{
    Subgraph *s = &r->subgraph;
    uint32_t target = r->last_target;
    FairQuestion question = question_for(s, target);
    FairLead leads[LEADS] = {0};
    fair_leads(&s->graph, &question, leads);
    for (uint32_t i = 0; i < LEADS && going(&s->graph); i++) {
        Lasso lead = {.length = leads[i].end - leads[i].first, .target = target, .passes = leads[i].passes};
        if (lead.passes) keep_path(s, &r->leads[i], leads[i].first, lead);
    }
}

/* Exclude the loop of the last fair run. With `thinning`, also half of the others, so that the next run is less like
 * it. */
static void bar_loops(Subgraph *s, bool thinning)
{
    const FairGraph *g = &s->graph;
    bool stops = g->loop_from + 1 == g->path_length;
    uint32_t last = g->path[g->loop_from];
    uint64_t salt = draw(&walk_of(s)->worker);
    for (uint32_t vertex = 0; vertex < g->states; vertex++) {
        uint32_t loop = stops ? vertex : g->component[vertex];
        if (g->mark[vertex] & FAIR
            && (loop == (stops ? last : g->component[last]) || (thinning && mix(salt, loop) >> 63)))
            s->vertices.items[vertex].lasting = false;
    }
}

/* The result is whether there is a fair run. The first one is shortened. */
static bool collect_lassos(Round *r)
{
    Subgraph *s = &r->subgraph;
    uint32_t targets = s->hunted->target_count, first = below(walk_of(s), targets), count = 0;
    bool thinning = chance(walk_of(s), 50);
    build_graph(s);
    for (uint32_t i = 0; i < targets; i++)
        for (uint32_t target = (first + i) % targets; count < r->most_lassos && has_fair_run(s, target); count++) {
            keep_lasso(r, &r->lassos[count], target);
            if (!count) shorten(r, target);
            if (s->graph.status != FOUND_NONE) return true;
            if (!count && s->graph.loop_from <= r->lassos->loop_from) keep_lasso(r, r->lassos, target);
            bar_loops(s, thinning);
        }
    return count;
}

/* COMPLETE means that the walks have long found no new state. */
static int seek_lassos(Walk *walk)
{
    Round *r = (Round *)walk;
    Subgraph *s = &r->subgraph;
    if (seek_novelty(walk) == STOPPED_INTERRUPTED) return STOPPED_INTERRUPTED;
    prepare_subgraph(s);
    r->pending = allocate(walk, s->hunted->target_count);
    bool idle = false;
    for (uint64_t last_new = 0; !idle && may_work(r, WORK_FACTOR * walk->task->steps, MEMORY_SHARE);) {
        uint64_t before = s->growth;
        take_fair_walk(r);
        if (s->growth > before) last_new = s->work;
        idle = s->work > 2 * last_new + LEAST_IDLE;
    }
    bool has_lasso = collect_lassos(r);
    if (r->leads) collect_leads(r);
    return has_lasso ? STOPPED_FOUND : idle ? COMPLETE : STOPPED_STEPS;
}

/* `lassos` are zeroed, and so are the `leads`, unless NULL. Those that get states are results, however the round
 * ends. */
int fair_lassos(const Task *task, Counts *counts, const Strategy *strategy, const HuntedProperty *hunted, Lasso *lassos,
                uint32_t most, Lasso *leads)
{
    Round r = {.subgraph = {.novelty.strategy = strategy, .hunted = hunted},
               .lassos = lassos,
               .leads = leads,
               .most_lassos = most};
    int end = perform(walk_of(&r.subgraph), task, counts, seek_lassos);
    free_arrays(&r.subgraph.graph, 0);
    free(r.subgraph.graph.path);
    return end;
}

void forget_lasso(Lasso *lasso) { free(lasso->states); }

/* Free the run to an error, if the task has asked for it. */
void forget(Run *run) { free(run->labels); }
