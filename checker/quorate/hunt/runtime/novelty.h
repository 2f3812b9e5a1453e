/* The novelty search: an archive keeps the cheapest state for each feature, and short walks start from rare features.
 *
 * A state is cheaper if the run to it has fewer costly steps, such as faults, or else fewer steps. In each walk, a random group of nodes acts,
 * and some actions are nearly switched off. So messages stay in transit, and nodes fall behind, for many steps.
 */
#ifndef NOVELTY_H
#define NOVELTY_H

#include "features.h"

#define TOURNAMENT 4    /* a walk starts from the rarest of so many features */
#define IN_GROUPS 85    /* percent of the walks */
#define CALM 50         /* percent of the walks in which the rare actions are switched off */
#define SWITCHED_OFF 20 /* percent of the actions */
#define PATIENCE 10000  /* steps without a new feature, after which the next view is added */
#define USUAL 10        /* the weight of an action that is not rare */

enum { SINGLES, PAIRS, WHOLE };

/* A kind of feature: some fields of each node or of each pair, with those of the global state; or the whole state. */
typedef struct {
    uint64_t fields;
    uint32_t scope;
} View;

/* See `Tactic` in tactics.py. */
typedef struct {
    const Leaf *leaves;
    const View *views;       /* from coarse to fine */
    const uint32_t *weights; /* of each action, at most USUAL */
    const uint32_t *roles;   /* the number of nodes of each */
    uint32_t leaf_count, view_count, first_views, role_count, length, thrift;
} Strategy;

typedef struct {
    uint32_t spent, depth; /* the costly steps of a run (see `offer` in model.h), and all its steps */
} Cost;

/* A kept state. `users`: the number of features that have it. `fresh`: no walk has started from it. */
typedef struct {
    Cost cost;
    uint32_t trail, users;
    bool fresh;
} Entry;

/* `visits`: the number of walks that saw it, of which the last was `walk`. */
typedef struct {
    Cost cost;
    uint32_t entry, starts, visits, walk;
} Feature;

#define NO_ENTRY UINT32_MAX
#define LEVELS 24

/* The features of a view, by the costly steps of their states. Dear ones are far more numerous, and would crowd out
 * the others. A feature that becomes cheaper also stays on its former level. */
typedef struct {
    LIST(uint32_t) levels[LEVELS];
    uint32_t used[LEVELS], count; /* the levels that are not empty */
} Shelf;

typedef struct {
    Walk walk;
    const Strategy *strategy;
    Features hashes;
    uint32_t views; /* the number in use */

    Table numbers, counted; /* the number of each feature, from 1; the states that the tally has counted */
    LIST(Feature) features;
    Shelf *shelves; /* for each view */
    LIST(uint32_t) unused;
    LIST(Entry) entries;
    LIST(uint64_t) states;

    /* The current walk. `entry` is that of its state, if it has one. */
    Cost cost;
    uint32_t entry;
    uint8_t *group;
    uint32_t *odds, *untried;
    uint64_t *local;
} Novelty;

/* --- the archive -------------------------------------------------------------------------------------------------- */

static uint32_t new_entry(Novelty *n)
{
    Walk *walk = &n->walk;
    if (!n->unused.count) {
        APPEND(walk, n->unused, (uint32_t)n->entries.count);
        APPEND(walk, n->entries, (Entry){.users = 0});
        RESERVE(walk, n->states, walk->words);
        n->states.count += walk->words;
    }
    uint32_t entry = n->unused.at[--n->unused.count];
    bool fresh = is_new(walk, &n->counted, hash_state(walk, walk->state));
    walk->tally->states += fresh;
    if (n->cost.depth) walk->tally->discovered[walk->worker.label.action] += fresh;
    n->entries.at[entry] = (Entry){n->cost, linked(walk), 0, fresh};
    memcpy(n->states.at + (uint64_t)entry * walk->words, walk->state, 8 * walk->words);
    return entry;
}

static void shelve(Novelty *n, Shelf *shelf, uint32_t feature)
{
    uint32_t level = n->cost.spent < LEVELS ? n->cost.spent : LEVELS - 1;
    if (!shelf->levels[level].count) shelf->used[shelf->count++] = level;
    APPEND(&n->walk, shelf->levels[level], feature);
    n->features.at[feature].starts = 0;
}

/* The current state shows a feature. */
static void show(Novelty *n, uint32_t view, uint64_t hash)
{
    Walk *walk = &n->walk;
    Slot *slot = slot_of(walk, &n->numbers, scrambled(hash + view));
    if (!slot->value) {
        APPEND(walk, n->features, (Feature){.cost = {UINT32_MAX, UINT32_MAX}, .entry = NO_ENTRY});
        slot->value = (uint32_t)n->features.count;
    }
    Feature *feature = &n->features.at[slot->value - 1];
    feature->visits += feature->walk != (uint32_t)walk->tally->walks;
    feature->walk = (uint32_t)walk->tally->walks;
    if (n->cost.spent < feature->cost.spent)
        shelve(n, &n->shelves[view], slot->value - 1);
    else if (n->cost.spent > feature->cost.spent || n->cost.depth >= feature->cost.depth)
        return;
    if (n->entry == NO_ENTRY) n->entry = new_entry(n);
    n->entries.at[n->entry].users++;
    if (feature->entry != NO_ENTRY && !--n->entries.at[feature->entry].users) APPEND(walk, n->unused, feature->entry);
    feature->entry = n->entry;
    feature->cost = n->cost;
}

/* Show the features of a view that the last step has changed, or `all` of them. */
static void show_view(Novelty *n, uint32_t number, bool all)
{
    const View *view = &n->strategy->views[number];
    const Features *hashes = &n->hashes;
    uint32_t nodes = n->walk.task->nodes;
    if (view->scope == WHOLE) return show(n, number, hash_state(&n->walk, n->walk.state));
    if (!all && !(hashes->changes & view->fields)) return;
    uint64_t global = 3 * seen_as(hashes, nodes, view->fields);
    if (!nodes) return show(n, number, global);
    all |= (hashes->changed[nodes] & view->fields) != 0;
    for (uint32_t a = 0; a < nodes; a++) n->local[a] = seen_as(hashes, a, view->fields);
    for (uint32_t a = 0; a < nodes; a++) {
        if (!all && !(hashes->changed[a] & view->fields)) continue;
        if (view->scope == SINGLES || nodes == 1)
            show(n, number, global + n->local[a]);
        else
            for (uint32_t b = all ? a + 1 : 0; b < nodes; b++)
                if (b != a) show(n, number, global + n->local[a] + n->local[b]);
    }
}

/* The result is whether the current state has a new feature. */
static bool show_state(Novelty *n, bool all)
{
    uint64_t before = n->features.count;
    n->entry = NO_ENTRY;
    describe(&n->walk, &n->hashes);
    for (uint32_t view = 0; view < n->views; view++) show_view(n, view, all);
    return n->features.count > before;
}

HOT double wear(const Novelty *n, const Feature *feature)
{
    uint32_t shift = n->strategy->thrift * (feature->cost.spent < 16 ? feature->cost.spent : 16);
    return (feature->starts + 1.0) * (feature->starts + 1.0) * feature->visits * (double)(UINT64_C(1) << shift);
}

/* The entry of a rare feature, or NO_ENTRY. Every other candidate is a recent one, which would wait long for its turn. */
static uint32_t rare_entry(Novelty *n)
{
    const Shelf *shelf = &n->shelves[below(&n->walk, n->views)];
    if (!shelf->count) return NO_ENTRY;
    Feature *best = NULL;
    for (int i = 0; i < TOURNAMENT; i++) {
        uint32_t level = shelf->used[below(&n->walk, shelf->count)];
        uint64_t count = shelf->levels[level].count, newest = count;
        if (i % 2) newest >>= below(&n->walk, 64 - (uint32_t)__builtin_clzll(count));
        Feature *other = &n->features.at[shelf->levels[level].at[count - 1 - below(&n->walk, newest)]];
        if (!best || wear(n, other) < wear(n, best)) best = other;
    }
    best->starts++;
    return best->entry;
}

/* --- walks -------------------------------------------------------------------------------------------------------- */

/* Choose who takes part: of each role, at most a majority. */
static void draw_group(Novelty *n)
{
    Walk *walk = &n->walk;
    walk->worker.admitted = chance(walk, IN_GROUPS) ? n->group : walk->everyone;
    uint8_t *member = n->group;
    for (uint32_t role = 0; role < n->strategy->role_count; role++) {
        uint32_t size = n->strategy->roles[role], majority = size / 2 + 1;
        uint32_t places = chance(walk, 40) ? majority : 1 + below(walk, majority);
        for (; size; size--) places -= *member++ = below(walk, size) < places;
    }
}

static void draw_odds(Novelty *n)
{
    bool calm = chance(&n->walk, CALM);
    for (uint32_t action = 0; action < n->walk.model->actions; action++) {
        uint32_t weight = n->strategy->weights[action];
        n->odds[action] = weight * (chance(&n->walk, SWITCHED_OFF) || (calm && weight < USUAL) ? 1 : 1000);
    }
}

/* Take a random step of a random action, if there is one. */
static bool try_actions(Novelty *n)
{
    Walk *walk = &n->walk;
    uint32_t sum = 0;
    for (uint32_t action = 0; action < walk->model->actions; action++) sum += n->untried[action] = n->odds[action];
    while (sum) {
        uint32_t action = 0;
        for (uint32_t left = below(walk, sum); left >= n->untried[action]; action++) left -= n->untried[action];
        if (walk->model->act(&walk->worker, action)) return true;
        sum -= n->untried[action];
        n->untried[action] = 0;
    }
    return false;
}

/* Take a step, with all nodes if the group has none. */
static bool random_step(Novelty *n)
{
    Walk *walk = &n->walk;
    Worker *w = &walk->worker;
    w->choice = ANY;
    w->alive = w->faulty = false;
    w->cuts = 0;
    bool moved = try_actions(n);
    if (!moved && w->admitted != walk->everyone) {
        w->admitted = walk->everyone;
        moved = try_actions(n);
    }
    if (!w->alive && walk->wanted[DEADLOCK] && is_deadlock(walk)) note(walk, DEADLOCK);
    if (w->faulty) note(walk, FAULT);
    return moved;
}

/* Go to the state from which the next walk starts. The result is whether it is the first walk from there. */
static bool choose_start(Novelty *n)
{
    Walk *walk = &n->walk;
    uint32_t number = chance(walk, 1) ? NO_ENTRY : rare_entry(n);
    if (number == NO_ENTRY) {
        begin_at(walk, below(walk, walk->task->start_count));
        n->cost = (Cost){0, 0};
        show_state(n, true);
        return false;
    }
    Entry *entry = &n->entries.at[number];
    bool fresh = entry->fresh;
    entry->fresh = false;
    n->cost = entry->cost;
    go_to(walk, n->states.at + (uint64_t)number * walk->words, entry->trail);
    describe(walk, &n->hashes);
    return fresh;
}

static void wander(Novelty *n)
{
    Walk *walk = &n->walk;
    walk->tally->walks++;
    bool fresh = choose_start(n);
    uint32_t affordable = n->cost.spent + 1; /* a dearer state has many new features, but does not prolong the walk */
    draw_group(n);
    draw_odds(n);
    for (uint32_t left = n->strategy->length; left-- && walk->tally->steps < walk->task->steps; fresh = false) {
        if (*walk->task->stop) return;
        bool moved = random_step(n);
        if (fresh) count_bounds(walk);
        if (!moved) return;
        count_step(walk, ++n->cost.depth);
        n->cost.spent += walk->worker.label.costly;
        inspect_step(walk);
        APPEND(walk, walk->recent, walk->worker.label);
        advance(walk);
        if (show_state(n, false) && n->cost.spent <= affordable) left = n->strategy->length;
    }
}

static int seek_novelty(Walk *walk)
{
    Novelty *n = (Novelty *)walk;
    const Strategy *strategy = n->strategy;
    const Tally *tally = walk->tally;
    prepare_features(walk, &n->hashes, strategy->leaves, strategy->leaf_count);
    n->shelves = allocate(walk, strategy->view_count * sizeof *n->shelves);
    n->group = allocate(walk, walk->task->nodes);
    n->local = allocate(walk, 8 * walk->task->nodes);
    n->odds = allocate(walk, 4 * walk->model->actions);
    n->untried = allocate(walk, 4 * walk->model->actions);
    n->views = strategy->first_views;
    for (uint64_t last_news = 0; tally->steps < walk->task->steps && tally->walks < walk->task->steps;) {
        if (*walk->task->stop) return STOPPED;
        uint64_t known = n->features.count;
        wander(n);
        if (n->features.count > known) last_news = tally->steps;
        if (tally->steps - last_news > PATIENCE && n->views < strategy->view_count) n->views++, last_news = tally->steps;
    }
    return SPENT;
}

#endif
