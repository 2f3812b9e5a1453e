/* The novelty search: short walks start from the states of rare features.
 *
 * Most walks first imitate another run. Then a random group of nodes acts, and some actions are nearly switched off. So
 * messages stay in transit, and nodes fall behind, for many steps.
 */
#ifndef NOVELTY_H
#define NOVELTY_H

#include "archive.h"
#include "imitate.h"
#include "trim.h"

/* Each percentage divides the walks between two behaviours, because different bugs need different ones. */
#define IN_GROUPS_PERCENT 85    /* of the walks, in which only a group acts, so that the other nodes fall behind */
#define MAJORITY_PERCENT 40     /* of the groups, which are sure to have a majority of a role, and so can decide */
#define NO_RARE_PERCENT 50      /* of the walks, in which the rare actions are switched off and cannot undo progress */
#define SWITCHED_OFF_PERCENT 20 /* of the actions in a walk; with more, fewer exchanges are completed */
#define RESTART_PERCENT 1       /* of the walks, which begin in a start state and not in the archive */

#define SWITCHED_ON_FACTOR 1000 /* of the odds; an action that is switched off is still taken if no other can be */
#define USUAL_WEIGHT 10         /* of an action that is not rare, as in strategies.py */

/* Steps without a new feature. With fewer, fine features fill the archive before the coarse ones are exhausted. */
#define STEPS_UNTIL_NEXT_VIEW 10000

/* See `Strategy` in strategies.py. */
typedef struct {
    const Leaf *leaves;
    const View *views;       /* from coarse to fine */
    const Run *best_run;     /* unless NULL, look only for runs with fewer costly steps than this one */
    const uint32_t *weights; /* of each action, at most USUAL_WEIGHT */
    uint32_t leaf_count, view_count, first_views;
    uint32_t length, step_penalty, candidates, imitation, trimming;
} Strategy;

typedef struct {
    Archive archive;
    const Strategy *strategy;
    Trimming trimming;
    uint32_t most_costly; /* the costly steps that a run may have */

    /* Of the current walk. */
    Script script;
    const uint8_t *admitted;
    uint8_t *group;
    uint32_t *odds, *untried;
} Novelty;

/* Choose who takes part: of each role, at most a majority. */
static void draw_group(Novelty *n)
{
    Walk *walk = &n->archive.walk;
    n->admitted = chance(walk, IN_GROUPS_PERCENT) ? n->group : walk->everyone;
    uint8_t *member = n->group;
    for (uint32_t role = 0; role < walk->task->role_count; role++) {
        uint32_t size = walk->task->roles[role], majority = size / 2 + 1;
        uint32_t places = chance(walk, MAJORITY_PERCENT) ? majority : 1 + below(walk, majority);
        for (; size; size--) places -= *member++ = below(walk, size) < places;
    }
}

static void draw_odds(Novelty *n)
{
    bool no_rare = chance(&n->archive.walk, NO_RARE_PERCENT);
    for (uint32_t action = 0; action < n->archive.walk.model->actions; action++) {
        uint32_t weight = n->strategy->weights[action];
        n->odds[action] = weight
                          * (chance(&n->archive.walk, SWITCHED_OFF_PERCENT) || (no_rare && weight < USUAL_WEIGHT)
                                 ? 1
                                 : SWITCHED_ON_FACTOR);
    }
}

HOT bool is_affordable(const Novelty *n)
{
    return n->archive.cost.costly + n->archive.walk.worker.label.costly <= n->most_costly;
}

/* Take a random step of a random action, if there is one. */
static bool try_actions(Novelty *n)
{
    Walk *walk = &n->archive.walk;
    uint32_t sum = 0;
    for (uint32_t action = 0; action < walk->model->actions; action++) sum += n->untried[action] = n->odds[action];
    while (sum) {
        uint32_t action = 0;
        for (uint32_t left = below(walk, sum); left >= n->untried[action]; action++) left -= n->untried[action];
        if (walk->model->act(&walk->worker, action) && is_affordable(n)) return true;
        sum -= n->untried[action];
        n->untried[action] = 0;
    }
    return false;
}

/* Take a step, with all nodes if the group has none. */
static bool random_step(Novelty *n)
{
    Walk *walk = &n->archive.walk;
    Worker *w = &walk->worker;
    w->choice = ANY;
    w->admitted = n->admitted;
    w->alive = w->has_error = false;
    bool moved = try_actions(n);
    if (!moved && w->admitted != walk->everyone) {
        w->admitted = n->admitted = walk->everyone;
        moved = try_actions(n);
    }
    if (!w->alive && walk->wanted[DEADLOCK] && is_deadlock(walk)) note(walk, DEADLOCK);
    inspect_cut_steps(walk);
    if (w->has_error) note(walk, ERROR);
    return moved;
}

/* Go to the state from which the next walk starts. The result is whether it is the first walk from there. */
static bool choose_start(Novelty *n)
{
    Archive *a = &n->archive;
    Walk *walk = &a->walk;
    uint32_t feature =
        chance(walk, RESTART_PERCENT) ? NONE : rare_feature(a, n->strategy->candidates, n->strategy->step_penalty);
    if (feature == NONE) {
        begin_at(walk, below(walk, walk->task->start_count));
        a->cost = (Cost){0, 0};
        show_state(a, true);
        return false;
    }
    if (n->trimming.steps < n->strategy->trimming * walk->counts->steps) trim(a, &n->trimming, feature);
    a->features.items[feature].starts++;
    uint32_t number = a->features.items[feature].entry;
    Entry *entry = &a->entries.items[number];
    bool fresh = entry->fresh;
    entry->fresh = false;
    a->cost = entry->cost;
    go_to(walk, a->states.items + (uint64_t)number * walk->words, entry->last_link);
    describe(walk, &a->current);
    return fresh;
}

static void take_walk(Novelty *n)
{
    Archive *a = &n->archive;
    Walk *walk = &a->walk;
    const Strategy *strategy = n->strategy;
    walk->counts->walks++;
    bool fresh = choose_start(n);
    /* a costlier state has many new features, but does not prolong the walk */
    uint32_t prolongs_up_to = a->cost.costly + 1;
    draw_group(n);
    draw_odds(n);
    n->script.count = 0;
    if (chance(walk, strategy->imitation)) {
        draw_script(a, &n->script);
        draw_permutation(walk, n->script.permutation);
    }
    for (uint32_t left = strategy->length; left && walk->counts->steps < walk->task->steps; fresh = false) {
        if (*walk->task->stop) return;
        walk->worker.cuts = 0;
        bool imitated = n->script.count && imitate(walk, &n->script) && is_affordable(n);
        bool moved = imitated || random_step(n);
        if (fresh) count_bounds(walk);
        if (!moved) return;
        left -= !imitated;
        count_step(walk, ++a->cost.depth);
        a->cost.costly += walk->worker.label.costly;
        keep_step(walk);
        if (show_state(a, false) && a->cost.costly <= prolongs_up_to) left = strategy->length;
    }
}

/* Fill the archive from the steps of the best run but the last one, as far as `most_costly` allows. */
static void follow_best_run(Novelty *n, const Run *best_run)
{
    Archive *a = &n->archive;
    Walk *walk = &a->walk;
    n->most_costly = 0;
    for (uint32_t i = 0; i < best_run->length; i++) n->most_costly += best_run->labels[i].costly;
    if (!n->most_costly--) end_search(walk, STOPPED_STEPS);
    walk->counts->walks++;
    begin_at(walk, best_run->start);
    walk->worker.choice = LIKE;
    while (a->cost.depth + 1 < best_run->length) {
        walk->worker.like = best_run->labels[a->cost.depth++];
        if (!walk->model->act(&walk->worker, walk->worker.like.action) || !is_affordable(n)) return;
        a->cost.costly += walk->worker.label.costly;
        keep_step(walk);
        show_state(a, true);
    }
}

static int seek_novelty(Walk *walk)
{
    Novelty *n = (Novelty *)walk;
    Archive *a = &n->archive;
    const Strategy *strategy = n->strategy;
    const Counts *counts = walk->counts;
    prepare_features(walk, &a->current, strategy->leaves, strategy->leaf_count, strategy->views, strategy->view_count);
    a->pools = allocate(walk, strategy->view_count * sizeof *a->pools);
    a->views = strategy->first_views;
    n->trimming.before = allocate(walk, LONGEST_TRIMMED * 8 * (uint64_t)walk->words);
    n->script.permutation = allocate(walk, 4 * walk->task->nodes);
    n->group = allocate(walk, walk->task->nodes);
    n->odds = allocate(walk, 4 * walk->model->actions);
    n->untried = allocate(walk, 4 * walk->model->actions);
    n->most_costly = UINT32_MAX;
    if (strategy->best_run) follow_best_run(n, strategy->best_run);
    for (uint64_t last_new_feature = 0; counts->steps < walk->task->steps && counts->walks < walk->task->steps;) {
        if (*walk->task->stop) return STOPPED_INTERRUPTED;
        uint64_t known = a->features.count;
        take_walk(n);
        if (a->features.count > known) last_new_feature = counts->steps;
        if (counts->steps - last_new_feature > STEPS_UNTIL_NEXT_VIEW && a->views < strategy->view_count)
            a->views++, last_new_feature = counts->steps;
    }
    return STOPPED_STEPS;
}

#endif
