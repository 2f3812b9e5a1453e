/* A sample of reachable states, from random walks. Most walks continue from a sampled state with rare values, and all
 * prefer actions that were seldom taken. So the sample has deep states, which uniform walks almost never reach. */
#ifndef WALKS_H
#define WALKS_H

#include <stdlib.h>

#include "hash_table.h"
#include "walker.h"

#define COUNTERS (1 << 18) /* shared by all views; with fewer, more rare values collide with common ones */
#define MOST_CANDIDATES 12 /* states of which the rarest is continued; more make the sample deeper, but less varied */
#define RESTART_ONE_IN 4   /* of the walks begin in a start state, so that the sample has shallow states too */
#define KEEP_ONE_IN 6      /* of the states of a walk are kept, because neighbours refute nearly the same clauses */
#define IDLE_WALKS 400     /* without a new state, after which the instance counts as exhausted */
#define FORGIVEN_WALKS 8   /* are subtracted from these for each walk with a new state */
#define EXPENSIVE 1000     /* values for one attempt; the number of walks limits the work of cheaper actions */

/* Each walk draws its settings from powers of two, because no single value suits all protocols. */
#define SHORTEST_WALK 4u
#define LENGTH_LEVELS 5
#define ODDS_LEVELS 4   /* against a costly step */
#define WEIGHT_LEVELS 4 /* of an action; these are powers of four */

#define TAKEN_OFFSET 100 /* is added to the steps of each action, so that its first steps change its weight little */
#define ABSENCE_STEPS 16 /* for which a node may take no part, so that it falls behind */

typedef struct {
    const Walker *model;
    const uint64_t *starts;
    const uint64_t *views; /* masks over states; a state is rare if few others agree with it in some view */
    uint64_t *states;      /* the sample: `count` states, with room for `wanted` */
    uint64_t *costs; /* for each action, the values that one attempt tries: an estimate, or the most offers so far */
    uint64_t work;   /* the values that each expensive action may try in all */
    uint64_t seed;
    int32_t start_count, view_count, nodes, count, wanted;
} Sampling;

typedef struct {
    Worker worker;
    Sampling *task;
    size_t words;
    HashTable seen;
    uint64_t *here, *spent;
    uint32_t *counters;
    double *taken, *weights, *left;
    uint8_t *admitted;
} Sampler;

static uint32_t below(Sampler *s, uint32_t limit) { return (uint32_t)((draw(&s->worker) >> 32) * limit >> 32); }

static uint64_t hash_in_view(const Sampler *s, const uint64_t *state, const uint64_t *view, uint64_t hash)
{
    for (size_t i = 0; i < s->words; i++)
        if (!view || view[i]) hash = mix(hash, view ? state[i] & view[i] : state[i]);
    return hash;
}

static uint32_t *counter(const Sampler *s, const uint64_t *state, int32_t view)
{
    return &s->counters[hash_in_view(s, state, s->task->views + (size_t)view * s->words, (uint64_t)view) % COUNTERS];
}

static double rarity(const Sampler *s, const uint64_t *state)
{
    double sum = 0;
    for (int32_t view = 0; view < s->task->view_count; view++) sum += 1.0 / (1 + *counter(s, state, view));
    return sum;
}

/* Count a state, unless it is known. The result is whether it is new. */
static bool note(Sampler *s, const uint64_t *state)
{
    if (claim_slot(&s->seen, hash_in_view(s, state, NULL, 0))->value++) return false;
    for (int32_t view = 0; view < s->task->view_count; view++) ++*counter(s, state, view);
    return true;
}

static void keep(Sampler *s)
{
    Sampling *task = s->task;
    if (task->count < task->wanted && note(s, s->here))
        memcpy(task->states + (size_t)task->count++ * s->words, s->here, 8 * s->words);
}

static const uint64_t *origin(Sampler *s)
{
    const Sampling *task = s->task;
    const uint64_t *best = task->starts + below(s, (uint32_t)task->start_count) * s->words;
    double most = -1;
    for (uint32_t candidates = task->count && below(s, RESTART_ONE_IN) ? 1 + below(s, MOST_CANDIDATES) : 0; candidates;
         candidates--) {
        const uint64_t *state = task->states + below(s, (uint32_t)task->count) * s->words;
        double rare = rarity(s, state);
        if (rare > most) most = rare, best = state;
    }
    return best;
}

/* Try an action, unless it has used up its work. The other actions go on from the states that it has led to. */
static bool attempt(Sampler *s, uint32_t action)
{
    uint64_t *cost = &s->task->costs[action];
    if (*cost > EXPENSIVE) {
        if (*cost > s->task->work - s->spent[action]) return false;
        s->spent[action] += *cost;
    }
    s->worker.offers = 0;
    bool taken = s->task->model->act(&s->worker, action);
    if (s->worker.offers > *cost) *cost = s->worker.offers;
    return taken;
}

/* Take a step, if there is one. A costly step is taken only with the odds 1 to `costly_odds`, or if there is no
 * other. */
static bool step(Sampler *s, uint32_t costly_odds)
{
    uint32_t actions = s->task->model->actions, put_off = actions;
    double *left = memcpy(s->left, s->weights, actions * sizeof *left);
    for (uint32_t tries = 0; tries <= actions; tries++) {
        uint32_t action = put_off;
        double total = 0;
        for (uint32_t a = 0; a < actions; a++) total += left[a];
        double point = total * (double)(draw(&s->worker) >> 11) / 0x1p53;
        for (uint32_t a = 0; a < actions && point >= 0; point -= left[a++])
            if (left[a] > 0) action = a;
        if (action == actions) return false;
        left[action] = 0;
        if (!attempt(s, action)) continue;
        if (total > 0 && s->worker.label.costly && below(s, costly_odds)) {
            put_off = action;
            continue;
        }
        s->taken[action]++;
        memcpy(s->here, s->worker.next, 8 * s->words);
        return true;
    }
    return false;
}

static void walk(Sampler *s)
{
    uint32_t nodes = (uint32_t)s->task->nodes, costly_odds = 1u << below(s, ODDS_LEVELS);
    uint32_t length = SHORTEST_WALK << below(s, LENGTH_LEVELS);
    memcpy(s->here, origin(s), 8 * s->words);
    for (uint32_t a = 0; a < s->task->model->actions; a++)
        s->weights[a] = (1 << 2 * below(s, WEIGHT_LEVELS)) / (s->taken[a] + TAKEN_OFFSET);
    keep(s);
    for (uint32_t steps = 0; steps < length; steps++) {
        if (steps % ABSENCE_STEPS == 0) {
            memset(s->admitted, 1, nodes);
            if (nodes > 1 && below(s, 2)) s->admitted[below(s, nodes)] = 0;
        }
        if (!step(s, costly_odds)) break;
        if (!below(s, KEEP_ONE_IN)) keep(s);
    }
    keep(s);
}

/* Add states to the sample until it has `wanted`, or no new ones are found. The result is false if there is no
 * memory. */
bool sample(Sampling *task)
{
    size_t words = task->model->words, actions = task->model->actions, slots = 2;
    while (slots < 2 * (size_t)task->wanted) slots *= 2;
    Sampler s = {
        .task = task,
        .words = words,
        .seen = {.slots = calloc(slots, sizeof(Slot)), .size = slots},
        .here = calloc(2 * words + actions, sizeof *s.here),
        .counters = calloc(COUNTERS, sizeof *s.counters),
        .taken = calloc(3 * actions, sizeof *s.taken),
        .admitted = calloc((size_t)task->nodes + task->model->findings + 1, 1),
    };
    bool allocated = s.seen.slots && s.here && s.counters && s.taken && s.admitted;
    if (allocated) {
        s.spent = s.here + 2 * words;
        s.weights = s.taken + actions, s.left = s.weights + actions;
        s.worker = (Worker){.state = s.here, .next = s.here + words, .choice = ANY, .random = task->seed};
        s.worker.admitted = s.admitted, s.worker.wanted = s.admitted + task->nodes;
        for (int32_t i = 0; i < task->count; i++) note(&s, task->states + (size_t)i * words);
        for (int32_t idle = 0; task->count < task->wanted && idle < IDLE_WALKS;) {
            int32_t before = task->count;
            walk(&s);
            idle = task->count > before ? (idle > FORGIVEN_WALKS ? idle - FORGIVEN_WALKS : 0) : idle + 1;
        }
    }
    free(s.seen.slots), free(s.here), free(s.counters), free(s.taken), free(s.admitted);
    return allocated;
}

#endif
