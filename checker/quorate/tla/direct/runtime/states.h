/* The functions of model.h.
 *
 * A state has a word for each *bundle* of variables: the value of a single one, or else the tuple of several. A view has
 * the same form. Symmetry is a view too, so a stored state is never renamed.
 */
#ifndef TLA_STATES_H
#define TLA_STATES_H

#include "permutations.h"
#include "statements.h"
#include "threads.h"

#ifdef WALKS
#include "outlines.h"
#endif

/* The roots of a program, as in program.py. Each of the last eight is a list. */
static struct {
    const Node *initial, *next;
    const Node *step_class; /* a number, which the graph of fair runs has in place of the action */
    const Node *constraints, *step_constraints;
    const Node *initial_goals, *state_goals, *step_goals; /* the `detail` of a goal is its finding */
    const Node *view;
    const Node *fairness; /* each has the parts "is enabled" and "is taken", and whether it is strong as its `detail` */
    const Node *actions;  /* for walks, the parts of `next` with one label each */
} roots;

typedef Value __attribute__((may_alias)) Bundle;

HOT uint32_t bundle_start(uint32_t bundle, uint32_t count) { return (bundle * count + BUNDLES - 1) / BUNDLES; }

HOT void unpack(const State *s, Value *values)
{
    const Bundle *bundles = (const Bundle *)s->w;
    for (uint32_t i = 0, from = 0, to; i < BUNDLES; i++, from = to) {
        to = bundle_start(i + 1, program.variables);
        const Bundle *items = to - from > 1 ? items_of(bundles[i]) : &bundles[i];
        for (uint32_t k = from; k < to; k++) values[k] = *items++;
    }
}

/* Only the bundles in which the values differ from the `old` ones are written, or all if there are none. */
HOT void pack(Machine *m, const Value *values, const Value *old, uint32_t count, Bundle *bundles)
{
    for (uint32_t i = 0, from = 0, to; i < BUNDLES; i++, from = to) {
        to = bundle_start(i + 1, count);
        if (to - from == 1) bundles[i] = values[from];
        if (to - from < 2 || (old && same_words(values + from, old + from, to - from))) continue;
        if (!(bundles[i] = intern(&m->chunk, SEQUENCE, values + from, to - from))) fail_with(m, NO_MEMORY);
    }
}

HOT void load_state_registers(Machine *m, const State *s, const State *next)
{
    memset(state_registers(m), 0, 2 * program.width * sizeof(Value));
    if (s) unpack(s, state_registers(m));
    if (next) unpack(next, primed_registers(m));
    m->unassigned = program.variables;
}

/* A job that the kernel has asked for. `rest` is the end of each step. */
typedef struct {
    Rest rest;
    Worker *worker;
    const State *state, *next;
    const Node *goals;
    uint32_t action;
    bool is_cut; /* the goals are about the state after a step that a constraint has cut */
    State *view;
    uint8_t *fairness; /* for each condition: 1 if it is enabled, 2 once it is taken; NULL if the kernel does not ask */
} Task;

/* Whether a failure is an error of the module. Any other one ends a search, and makes a walk drop the step. */
static bool is_error(Worker *w, Failure failure)
{
#ifdef WALKS
    if (failure >= NO_MEMORY) overflow(w);
#else
    if (failure == NO_MEMORY) halt(w->search, STOPPED_MEMORY);
    if (failure == STOPPED) halt(w->search, STOPPED_INTERRUPTED);
#endif
    if (failure == TOO_LARGE) __atomic_store_n(&program.is_too_large, true, __ATOMIC_RELAXED);
    return failure && failure < NO_MEMORY;
}

/* --- goals ----------------------------------------------------------------------------------------------------------- */

static void report_finding(const Task *t, uint32_t finding)
{
    if (t->next) found_step(t->worker, finding, t->state, t->action, t->next);
    else found(t->worker, finding, t->state);
}

static void test_goals(Machine *m, void *task)
{
    const Task *t = task;
    load_state_registers(m, t->is_cut ? t->next : t->state, t->is_cut ? NULL : t->next);
    for (uint32_t i = 0; i < t->goals->count; i++) {
        const Node *goal = t->goals->parts[i];
        if (wanted(t->worker, (uint32_t)goal->detail) && test(m, goal->a)) report_finding(t, (uint32_t)goal->detail);
    }
}

HOT void check_goals(Task t)
{
    if (t.goals->count && is_error(t.worker, run_job(false, test_goals, &t))) report_finding(&t, ERROR);
}

static inline void check_state(Worker *w, uint64_t touched UNUSED, const State *s)
{
    check_goals((Task){.worker = w, .state = s, .goals = roots.state_goals});
}

static inline void check_step(Worker *w, uint64_t touched UNUSED, const State *s, uint32_t action, const State *next)
{
    check_goals((Task){.worker = w, .state = s, .next = next, .action = action, .goals = roots.step_goals});
}

HOT void check_cut_step(const Task *t, uint32_t action, const State *next)
{
    check_step(t->worker, ALL_TOUCHED, t->state, action, next);
    check_goals((Task){.worker = t->worker, .state = t->state, .next = next, .action = action, .is_cut = true,
                       .goals = roots.state_goals});
}

#ifndef WALKS
/* `expand` has checked these steps already. */
static inline void check_beyond(Worker *w UNUSED, const State *s UNUSED) {}

/* The steps from a state may be incomplete once the search is stopped. */
static inline bool terminal(Worker *w, const State *s UNUSED) { return __atomic_load_n(&w->search->stopped, __ATOMIC_RELAXED); }
#endif

#ifdef VIEW_AT
static void compute_view(Machine *m, void *task)
{
    const Task *t = task;
    load_state_registers(m, t->state, NULL);
    Value *values = push_parts(m, roots.view, 0);
    if (group.all) make_canonical(m, values, roots.view->count);
    pack(m, values, NULL, roots.view->count, (Bundle *)&t->view->w[VIEW_AT]);
}

static inline bool view_of(Worker *w, const State *s, State *out)
{
    return !is_error(w, run_job(false, compute_view, &(Task){.state = s, .view = out}));
}
#endif

/* --- steps ----------------------------------------------------------------------------------------------------------- */

/* The number of the first constraint that is false, or -1. */
HOT int32_t first_cut(Machine *m, const Node *constraints)
{
    for (uint32_t i = 0; i < constraints->count; i++)
        if (!test(m, constraints->parts[i])) return (int32_t)i;
    return -1;
}

HOT void check_new_values(Machine *m, const Value *values, const Value *old)
{
    require(m, !m->unassigned);
    spend(m, 16);
    if (!__atomic_load_n(&program.has_clashed, __ATOMIC_RELAXED)) return;
    for (uint32_t i = 0; i < program.variables; i++) require(m, (old && values[i] == old[i]) || !has_mixed_set(m, values[i]));
}

#ifdef FAIRNESS
/* A step that serves several conditions is reported once for each. */
static void emit_step(Machine *m, const Task *t, uint32_t action UNUSED, const State *next)
{
    uint32_t class = t->fairness ? (uint32_t)integer(m, evaluate(m, roots.step_class)) : 0, served = 0;
    for (uint32_t i = 0; t->fairness && i < roots.fairness->count; i++) {
        const Node *condition = roots.fairness->parts[i];
        if (!t->fairness[i] || !test(m, condition->b)) continue;
        t->fairness[i] = 2;
        served++;
        fair(t->worker, (uint32_t)condition->detail, i + 1);
        emit(t->worker, class, ALL_TOUCHED, next);
    }
    fair(t->worker, 0, 0);
    if (!served) emit(t->worker, class, ALL_TOUCHED, next);
}
#else
HOT void emit_step(Machine *m UNUSED, const Task *t, uint32_t action, const State *next)
{
    emit(t->worker, action, ALL_TOUCHED, next);
}
#endif

static void finish_step(Machine *m, const Rest *rest)
{
    const Task *t = (const Task *)rest;
    const Value *now = state_registers(m), *values = primed_registers(m);
    uint32_t action = m->label ? (uint32_t)m->label->detail : 0;
    check_new_values(m, values, now);
    int32_t bound = first_cut(m, roots.step_constraints);
    if (same_words(values, now, program.variables)) {
        emit_still(t->worker, action);
#if !defined FAIRNESS && !defined WALKS
        check_step(t->worker, ALL_TOUCHED, t->state, action, t->state); /* a subscript can be undefined */
#endif
        return;
    }
    State next = *t->state;
    pack(m, values, now, program.variables, (Bundle *)next.w);
    if (bound < 0) {
#ifdef WALKS
        write_outlines(m, values, now, &next);
#endif
        emit_step(m, t, action, &next);
        return;
    }
#ifndef FAIRNESS
    cut(t->worker, (uint32_t)bound);
#endif
#if !defined FAIRNESS && !defined WALKS
    check_cut_step(t, action, &next);
#endif
}

static void take_module_steps(Machine *m, void *task)
{
    Task *t = task;
    load_state_registers(m, t->state, NULL);
#ifdef FAIRNESS
    uint32_t count = wants_fairness(t->worker) ? roots.fairness->count : 0;
    if (wants_fairness(t->worker)) t->fairness = (uint8_t *)reserve_words(m, count);
    m->top += count;
    for (uint32_t i = 0; i < count; i++) t->fairness[i] = test(m, roots.fairness->parts[i]->a);
#endif
    execute(m, roots.next, &t->rest);
#ifdef FAIRNESS
    for (uint32_t i = 0; i < count; i++) { /* no stored step takes it, so it counts as a step beyond the bounds */
        if (t->fairness[i] != 1) continue;
        fair(t->worker, (uint32_t)roots.fairness->parts[i]->detail, i + 1);
        cut(t->worker, 0);
    }
#endif
}

static inline void expand(Worker *w, const State *s)
{
    Task t = {{finish_step}, .worker = w, .state = s};
    if (is_error(w, run_job(true, take_module_steps, &t))) undefined(w, ERROR, 0);
}

static inline void expand_protocol(Worker *w, const State *s) { expand(w, s); }
static inline void expand_faults(Worker *w UNUSED, const State *s UNUSED) {}

static void finish_initial_state(Machine *m, const Rest *rest)
{
    const Task *t = (const Task *)rest;
    State s = {{0}};
    check_new_values(m, state_registers(m), NULL);
    pack(m, state_registers(m), NULL, program.variables, (Bundle *)s.w);
    bool is_inside = first_cut(m, roots.constraints) < 0;
    if (is_inside) emit_initial(t->worker, &s);
#ifndef FAIRNESS
    if (!is_inside) check_state(t->worker, ALL_TOUCHED, &s);
    check_goals((Task){.worker = t->worker, .state = &s, .goals = roots.initial_goals});
#endif
}

static void find_initial_states(Machine *m, void *task)
{
    load_state_registers(m, NULL, NULL);
    execute(m, roots.initial, task);
}

/* An error is reported with a state that is zero. */
static inline void initial_states(Worker *w)
{
    Task t = {{finish_initial_state}, .worker = w};
    if (!is_error(w, run_job(true, find_initial_states, &t))) return;
#ifdef FAIRNESS
    overflow(w);
#else
    found(w, ERROR, &(State){{0}});
#endif
}

#endif
