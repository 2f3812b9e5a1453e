/* The functions of model.h that only the kernel for walks needs. */
#ifndef TLA_WALKS_H
#define TLA_WALKS_H

#ifndef WALKS
#define WALKS 1
#endif

#include "outlines.h"
#include "states.h"

#define TALLIES 64

/* Steps with the same arguments are told apart by their order, which the `tallies` count. */
typedef struct {
    Task task;
    uint32_t tallies[TALLIES];
} Offers;

/* Within `pick_one`, a step is named by the `path` of elements and by its order after them. So its name does not depend
 * on the other elements that were tried. */
typedef struct {
    Worker *worker;
    uint64_t path, steps;
    Value element;
    const Rest *rest;
} Picks;

static _Thread_local Picks picks;

static uint64_t common_divisor(uint64_t a, uint64_t b) { return b ? common_divisor(b, a % b) : a; }

static Value execute_picked(Machine *m, const Node *n)
{
    Value element = picks.element;
    execute_with(m, n, &element, 1, picks.rest);
    return TRUE_VALUE;
}

/* Tries the elements from a random one on, with a random stride. When a walk is repeated, an element that it has not
 * tried can be undefined. */
STATEMENT(pick_one)
{
    Value set = evaluate_set(m, n->b);
    Picks outer = picks;
    Worker *w = outer.worker;
    uint64_t count = length_of(set), least = w->least;
    if (!count) return;
    uint64_t position = draw(w) % count, stride = draw(w) % count;
    while (common_divisor(count, stride) != 1) stride++;
    if (w->picks_one) w->least = UINT64_MAX; /* until a step is taken */
    for (uint64_t left = count; left-- && (!w->picks_one || w->least == UINT64_MAX); position += stride) {
        position %= count;
        picks = (Picks){w, mix(mix(outer.path, n->number), position) | 1, 0, items_of(set)[position], rest};
        spend(m, 2);
        if (w->choice == LIKE)
            attempt_up_to(m, execute_picked, n, TOO_DEEP);
        else
            execute_picked(m, n);
    }
    if (least < w->least) w->least = least;
    picks = outer;
}

/* Adds a value to the nodes of a step, if it is one. Returns whether the walk admits it. */
HOT bool add_participant(const Worker *w, Value v, uint64_t *party)
{
    uint32_t node = node_number(v);
    if (node && *party < UINT16_MAX) *party = *party * (outlines.node_count + 1) + node;
    return !node || admits(w, node - 1);
}

/* Offers a step to the walk. Its nodes are among its arguments, or are named in a message there. */
static void offer_step(Machine *m, const Rest *rest)
{
    Offers *offers = (Offers *)rest;
    Worker *w = offers->task.worker;
    if (picks.path) {
        offer(w, mix(picks.path, picks.steps++), 0, false);
        if (accepts(w)) finish_step(m, rest);
        return;
    }
    uint64_t key = 0, party = 0;
    bool is_admitted = true;
    for (const Value *choice = m->choices; choice < m->choices + MAX_CHOICES; choice++) {
        key = mix(key, outline_of(m, *choice, NO_VALUE, FEATURE_DEPTH));
        is_admitted &= add_participant(w, *choice, &party);
        if (form_of(*choice) != FUNCTION && form_of(*choice) != SEQUENCE) continue;
        FOR_EACH_ITEM(item, *choice) is_admitted &= is_small_number(*item) || add_participant(w, *item, &party);
    }
    key += offers->tallies[mix(key, party) % TALLIES]++;
    spend(m, 16);
    if (!is_admitted) return;
    offer(w, key, party, raises_number(m, primed_registers(m), state_registers(m)));
    if (accepts(w)) finish_step(m, rest);
}

static void take_action_steps(Machine *m, void *task)
{
    Task *t = task;
    load_state_registers(m, t->state, NULL);
    execute(m, roots.actions->parts[t->action], &t->rest);
}

static void test_step(Machine *m, const Rest *rest UNUSED)
{
    check_new_values(m, primed_registers(m), state_registers(m));
    first_cut(m, roots.step_constraints);
}

/* Makes the next steps serve a fairness condition. As in `emit_step`, its strength stands for the action. */
static void serve_condition(Worker *w, uint32_t number)
{
    w->leader = (uint32_t)roots.fairness->parts[number]->detail;
    w->group = number + 1;
}

/* Offers a step once for each fairness condition that it serves. */
static void offer_fair_step(Machine *m, const Rest *rest)
{
    const Task *t = (const Task *)rest;
    t->worker->offered.action = m->label ? (uint16_t)m->label->detail : 0;
    for (uint32_t i = 0; i < roots.fairness->count; i++) {
        if (!t->fairness[i] || !test(m, roots.fairness->parts[i]->b)) continue;
        serve_condition(t->worker, i);
        offer_step(m, rest);
    }
}

/* A condition can be enabled by a step that the model lacks, so each enabled one is also reported as a cut step. */
static void take_fair_steps(Machine *m, void *task)
{
    Task *t = task;
    bool is_any_enabled = false;
    load_state_registers(m, t->state, NULL);
    t->fairness = (uint8_t *)reserve_words(m, roots.fairness->count);
    m->top += roots.fairness->count;
    for (uint32_t i = 0; i < roots.fairness->count; i++) {
        if (!(t->fairness[i] = test(m, roots.fairness->parts[i]->a))) continue;
        is_any_enabled = true;
        serve_condition(t->worker, i);
        t->worker->visit_cut(t->worker);
    }
    if (is_any_enabled) execute(m, roots.next, &t->rest);
}

/* Fairness belongs to formulas and not to actions, so this lists the fair steps of the whole relation. */
static void expand_fair_steps(Worker *w, const State *s)
{
    Offers offers = {.task = {{offer_fair_step}, .worker = w, .state = s}};
    if (!is_error(w, run_job(true, take_fair_steps, &offers))) return;
    undefined(w, ERROR, 0);
    w->group = UNDEFINED_GROUP;
    emit(w, 0, 0, s);
}

/* Offers the steps of an action. It can fail in a branch that the whole relation does not reach, so the latter decides
 * on errors. */
static inline void expand_action(Worker *w, uint32_t action, const State *s)
{
    if (action >= roots.actions->count) return;
    picks = (Picks){.worker = w};
    if (w->visit_cut) { /* only a hunt for liveness sets it, and then asks for one action */
        expand_fair_steps(w, s);
        return;
    }
    Offers offers = {.task = {{offer_step}, .worker = w, .state = s, .action = action}};
    if (!is_error(w, run_job(true, take_action_steps, &offers))) return;
    if (is_error(w, run_job(true, take_module_steps, &(Task){{test_step}, .state = s}))) undefined(w, ERROR, action);
}

static void finish_cut_step(Machine *m, const Rest *rest)
{
    const Task *t = (const Task *)rest;
    const Value *now = state_registers(m), *values = primed_registers(m);
    check_new_values(m, values, now);
    if (first_cut(m, roots.step_constraints) < 0 || same_words(values, now, program.variables)) return;
    State next = *t->state;
    pack(m, values, now, program.variables, next.w);
    check_goals(task_of_step(m, t, 0, &next, false));
    check_goals(task_of_step(m, t, 0, &next, true));
}

static inline void check_beyond(Worker *w, const State *s)
{
    Task t = {{finish_cut_step}, .worker = w, .state = s};
    if (is_error(w, run_job(true, take_module_steps, &t))) undefined(w, ERROR, 0);
}

static inline bool is_fault(uint32_t action UNUSED) { return false; }
static inline bool terminal(Worker *w UNUSED, const State *s UNUSED) { return false; }

#endif
