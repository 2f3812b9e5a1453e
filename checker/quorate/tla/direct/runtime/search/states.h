/* The functions of model.h.
 *
 * A state has a word for each *bundle* of variables: the value of a single one, or else the tuple of several. The
 * *busiest* variable, such as the messages, is alone, because a tuple with it would be new in almost each state. A view
 * has the same form. A declared symmetry is a view too, so a stored state is never renamed. With TWINS, a search can
 * begin to merge orbits after any level. It then stores the canonical image of each new state; orbits.py has the
 * argument.
 *
 * With FLAT, a state and a view each have so many bytes for the form of flat.h. Reading it is costly, so a step checks
 * the goals and writes the view while it has the values. If orbits are merged, all flat states are canonical.
 */
#ifndef TLA_STATES_H
#define TLA_STATES_H

#include "../operations/statements.h"
#include "../symmetry/refinement.h"
#include "../symmetry/ties.h"
#include "flat.h"
#include "threads.h"

#ifdef WALKS
#include "outlines.h"
#endif

#define MAX_STEPS (UINT64_C(1) << 54) /* of one worker, with those of twins */

/* The roots of a program, as in system.py. Each of the last nine is a list. */
static struct {
    const Node *initial, *next;
    const Node *step_class; /* a number, which the graph of fair runs has in place of the action */
    const Node *constraints, *step_constraints;
    const Node *initial_goals, *state_goals, *step_goals; /* the `detail` of a goal is its finding */
    const Node *view;
    const Node *fairness; /* each has the parts "is enabled" and "is taken", and whether it is strong as its `detail` */
    const Node *actions;  /* for walks, the parts of `next` with one label each */
    const Node *tied_actions; /* those of these parts that can meet a tie */
} roots;

/* What a search that may merge orbits has noticed, and how it counts them. */
static struct {
    bool has_rivals;      /* its order decides which state it keeps for some view */
    bool has_huge_counts; /* with their twins, the states or the steps may be too many for 64 bits */
    bool ignores_twins;   /* an orbit counts as one state */
} merging;

/* Whether two lists are equal. Unlike `same_words`, it reads single words, so it need not wait for those just
 * written. */
HOT bool are_unchanged(const Value *values, const Value *old, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++)
        if (values[i] != old[i]) return false;
    return true;
}

/* The number of the other states of an orbit. */
HOT uint64_t count_twins(Canonical canonical)
{
    if (merging.ignores_twins) return 0;
    if (canonical.orbit == MAX_ORBIT) __atomic_store_n(&merging.has_huge_counts, true, __ATOMIC_RELAXED);
    return canonical.orbit - 1;
}

/* Writes the flat form in which a search stores a state, into `room` bytes that are zero. With orbits, this is its
 * canonical image, and the number of its twins. Returns the least room that is enough. */
static UNUSED size_t write_stored_state(Machine *m, const Value *values, uint8_t *flat, size_t room)
{
    if (!program.merges_orbits) return write_flat(m, values, program.variables, flat, room - 1) + 1;
    Value *image = m->top;
    push_words(m, values, program.variables);
    size_t twin_bytes = group.size ? WIDE_TWIN_BYTES : TWIN_BYTES;
    write_twins(flat, room, count_twins(make_canonical(m, image, program.variables)), group.size);
    size_t used = write_flat(m, image, program.variables, flat, room - twin_bytes);
    m->top = image;
    return used + twin_bytes;
}

#ifdef FLAT
HOT void unpack(Machine *m, const State *s, Value *values) { read_flat(m, s, values, program.variables); }

HOT void pack(Machine *m, const Value *values, const Value *old UNUSED, uint32_t count, uint64_t *words)
{
    size_t used = write_flat(m, values, count, words, FLAT - 1); /* the kernel needs the last bit of a view */
    memset((char *)words + used, 0, FLAT - used);
}

HOT void pack_view(Machine *m, const Value *values, uint64_t *words)
{
    pack(m, values, NULL, roots.view->count, words);
}
#else
typedef Value __attribute__((may_alias)) Bundle;

/* The first of so many values in one of so many bundles. */
HOT uint32_t bundle_start(uint32_t bundle, uint32_t bundles, uint32_t count)
{
    return (bundle * count + bundles - 1) / bundles;
}

HOT uint32_t busiest_variable(void) { return (uint32_t)program.nodes->detail; }

HOT void unpack(Machine *m UNUSED, const State *s, Value *values)
{
    const Bundle *bundles = (const Bundle *)s->w;
    uint32_t count = program.variables;
    if (count <= BUNDLES) {
        for (uint32_t i = 0, at = 0; i < BUNDLES; i++)
            if (at < bundle_start(i + 1, BUNDLES, count)) values[at++] = bundles[i];
        return;
    }
    uint32_t busiest = busiest_variable();
    for (uint32_t i = 1, from = 0, to; i < BUNDLES; i++, from = to) {
        to = bundle_start(i, BUNDLES - 1, count - 1);
        const Bundle *items = to - from > 1 ? items_of(bundles[i]) : &bundles[i];
        for (uint32_t k = from; k < to; k++) values[k + (k >= busiest)] = *items++;
    }
    values[busiest] = bundles[0];
}

/* Writes the bundles in which the values differ from the `old` ones, or all if there are none. */
HOT void pack_around(Machine *m, const Value *values, const Value *old, uint32_t count, uint32_t busiest,
                     Bundle *bundles)
{
    if (count <= BUNDLES) {
        for (uint32_t i = 0, at = 0; i < BUNDLES; i++)
            if (at < bundle_start(i + 1, BUNDLES, count)) bundles[i] = values[at++];
        return;
    }
    Value *tuple = reserve_words(m, count);
    bundles[0] = values[busiest];
    for (uint32_t i = 1, from = 0, to; i < BUNDLES; i++, from = to) {
        Value changes = !old;
        to = bundle_start(i, BUNDLES - 1, count - 1);
        for (uint32_t k = from; k < to; k++) {
            uint32_t at = k + (k >= busiest);
            tuple[k] = values[at];
            if (old) changes |= values[at] ^ old[at];
        }
        if (!changes) continue;
        bundles[i] = to - from > 1 ? intern(&m->chunk, SEQUENCE, tuple + from, to - from) : tuple[from];
        if (!bundles[i]) fail_with(m, NO_MEMORY);
    }
}

HOT void pack(Machine *m, const Value *values, const Value *old, uint32_t count, uint64_t *words)
{
    pack_around(m, values, old, count, busiest_variable(), (Bundle *)words);
}

HOT void pack_view(Machine *m, const Value *values, uint64_t *words)
{
    pack_around(m, values, NULL, roots.view->count, (uint32_t)roots.view->detail, (Bundle *)words);
}
#endif

HOT void load_state_registers(Machine *m, const State *s, const State *next)
{
    memset(state_registers(m), 0, 2 * program.width * sizeof(Value));
    if (s) unpack(m, s, state_registers(m));
    if (next) unpack(m, next, primed_registers(m));
    m->unassigned = program.variables;
}

/* A job that the kernel has asked for. `rest` is the end of each step. */
typedef struct {
    Rest rest;
    Worker *worker;
    const State *state, *next;
    const Node *goals;
    uint32_t action;
    bool is_after; /* the job is about the state after the step */
    bool has_tie;  /* the steps have met one */
    State *view;
    const Value *values, *next_values; /* with FLAT, those of `state` and `next` */
    uint8_t *fairness; /* for each condition: 1 if it is enabled, 2 once it is taken; NULL if the kernel does not ask */
} Task;

static void load_task_registers(Machine *m, const Task *t)
{
#ifdef FLAT
    load_state_registers(m, NULL, NULL);
    memcpy(state_registers(m), t->is_after ? t->next_values : t->values, program.variables * sizeof(Value));
    if (t->next && !t->is_after) memcpy(primed_registers(m), t->next_values, program.variables * sizeof(Value));
#else
    load_state_registers(m, t->is_after ? t->next : t->state, t->is_after ? NULL : t->next);
#endif
}

/* Whether a failure is an error of the module. Any other one ends a search, and makes a walk drop the step. */
static bool is_error(Worker *w, Failure failure)
{
#ifdef WALKS
    if (failure >= NO_MEMORY) overflow(w);
#else
    if (failure == NO_MEMORY) halt(w->search, STOPPED_MEMORY);
    if (failure == STOPPED) halt(w->search, STOPPED_INTERRUPTED);
    if (failure == NO_ROOM) overflow(w);
#endif
    if (failure == TOO_LARGE) __atomic_store_n(&program.is_too_large, true, __ATOMIC_RELAXED);
    return failure && failure < NO_MEMORY;
}

/* --- goals -------------------------------------------------------------------------------------------------------- */

static void report_finding(const Task *t, uint32_t finding)
{
    if (t->next)
        found_step(t->worker, finding, t->state, t->action, t->next);
    else
        found(t->worker, finding, t->state);
}

static void test_goals(Machine *m, void *task)
{
    const Task *t = task;
    load_task_registers(m, t);
    for (uint32_t i = 0; i < t->goals->count; i++) {
        const Node *goal = t->goals->parts[i];
        if (wanted(t->worker, (uint32_t)goal->detail) && test_orbit(m, goal->a))
            report_finding(t, (uint32_t)goal->detail);
    }
}

HOT void check_goals(Task t)
{
    if (t.goals->count && is_error(t.worker, run_job(false, test_goals, &t))) report_finding(&t, ERROR);
}

#ifdef FLAT
static inline void check_state(Worker *w UNUSED, uint64_t touched UNUSED, const State *s UNUSED) {}

static inline void check_step(Worker *w UNUSED, uint64_t touched UNUSED, const State *s UNUSED, uint32_t action UNUSED,
                              const State *next UNUSED)
{
}
#else
static inline void check_state(Worker *w, uint64_t touched UNUSED, const State *s)
{
    check_goals((Task){.worker = w, .state = s, .goals = roots.state_goals});
}

static inline void check_step(Worker *w, uint64_t touched UNUSED, const State *s, uint32_t action, const State *next)
{
    if (!roots.step_goals->count) return;
    if (program.merges_orbits) return; /* `next` is renamed, so `emit_orbit` has checked the step */
    check_goals((Task){.worker = w, .state = s, .next = next, .action = action, .goals = roots.step_goals});
}
#endif

/* A job about the step that a machine has taken, or about the state after it. */
HOT Task task_of_step(Machine *m, const Task *t, uint32_t action, const State *next, bool is_after)
{
    return (Task){.worker = t->worker,
                  .state = t->state,
                  .next = next,
                  .action = action,
                  .is_after = is_after,
                  .goals = is_after ? roots.state_goals : roots.step_goals,
                  .values = state_registers(m),
                  .next_values = primed_registers(m)};
}

#ifndef WALKS
/* `expand` has checked these steps already. */
static inline void check_beyond(Worker *w UNUSED, const State *s UNUSED) {}

/* The steps from a state may be incomplete once the search is stopped. */
static inline bool terminal(Worker *w, const State *s UNUSED)
{
    return __atomic_load_n(&w->search->stopped, __ATOMIC_RELAXED);
}
#endif

#ifdef VIEW_AT
static Value *push_view(Machine *m)
{
    Value *values = push_parts(m, roots.view, 0);
    if (group.all && !group.is_found) make_canonical(m, values, roots.view->count);
    return values;
}

static void compute_view(Machine *m, void *task)
{
    const Task *t = task;
    load_task_registers(m, t);
    pack_view(m, push_view(m), &t->view->w[VIEW_AT]);
}

static inline bool view_of(Worker *w UNUSED, const State *s, State *out)
{
#ifdef FLAT
    memcpy(&out->w[VIEW_AT], &s->w[VIEW_AT], FLAT);
    return true;
#else
    return !is_error(w, run_job(false, compute_view, &(Task){.state = s, .view = out}));
#endif
}
#endif

/* Gives a flat state its view, if it needs one. Returns false if that has failed. */
HOT bool complete_state(Task t UNUSED, State *s UNUSED)
{
#if defined FLAT && defined VIEW_AT
    t.view = s;
    Failure failure = run_job(false, compute_view, &t);
    if (is_error(t.worker, failure)) report_finding(&t, ERROR);
    return !failure;
#else
    return true;
#endif
}

/* --- steps -------------------------------------------------------------------------------------------------------- */

/* The number of the first constraint that is false, or -1. */
HOT int32_t first_cut(Machine *m, const Node *constraints)
{
    for (uint32_t i = 0; i < constraints->count; i++)
        if (!test_orbit(m, constraints->parts[i])) return (int32_t)i;
    return -1;
}

HOT void check_new_values(Machine *m, const Value *values, const Value *old)
{
    require(m, !m->unassigned);
    spend(m, 16);
    if (!__atomic_load_n(&program.met_incomparable, __ATOMIC_RELAXED)) return;
    for (uint32_t i = 0; i < program.variables; i++)
        require(m, (old && values[i] == old[i]) || !has_mixed_set(m, values[i]));
}

#ifdef FAIRNESS
/* Reports a step, once for each fairness condition that it serves. `next` is the image under a `renaming`. */
static void emit_step(Machine *m, const Task *t, uint32_t action, const State *next, uint64_t renaming)
{
    uint32_t class = t->fairness ? (uint32_t)integer(m, evaluate(m, roots.step_class)) : action, served = 0;
    for (uint32_t i = 0; t->fairness && i < roots.fairness->count; i++) {
        const Node *condition = roots.fairness->parts[i];
        if (!t->fairness[i] || !test(m, condition->b)) continue;
        t->fairness[i] = 2;
        served++;
        fair(t->worker, (uint32_t)condition->detail, renaming << RENAMING_SHIFT | (i + 1));
        emit(t->worker, class, ALL_TOUCHED, next);
    }
    fair(t->worker, 0, renaming << RENAMING_SHIFT);
    if (!served) emit(t->worker, class, ALL_TOUCHED, next);
}
#else
HOT void emit_step(Machine *m UNUSED, const Task *t, uint32_t action, const State *next, uint64_t renaming UNUSED)
{
    emit(t->worker, action, ALL_TOUCHED, next);
}
#endif

#if defined TWINS && defined FLAT
/* Emits the canonical image of the next state. The goals are checked with the step itself. */
static void emit_orbit(Machine *m, const Task *t, uint32_t action)
{
    State next = {{0}};
    write_stored_state(m, primed_registers(m), (uint8_t *)next.w, FLAT);
    emit_step(m, t, action, &next, 0);
    if (t->worker->pursuit) return;
    pack(m, primed_registers(m), NULL, program.variables, next.w);
    check_goals(task_of_step(m, t, action, &next, false));
    check_goals(task_of_step(m, t, action, &next, true));
}

static uint64_t twins_in_words(const uint64_t *state) { return read_twins((const uint8_t *)state, FLAT); }
HOT uint64_t twins_of_expanded(Machine *m UNUSED, const Task *t) { return twins_in_words(t->state->w); }
#elif defined TWINS
static uint32_t last_whole_level; /* if the search merges orbits: the deepest level of which all states are stored */

#ifdef VIEW_AT
static inline void note_rival_state(void)
{
    if (!__atomic_load_n(&merging.has_rivals, __ATOMIC_RELAXED))
        __atomic_store_n(&merging.has_rivals, true, __ATOMIC_RELAXED);
}

typedef struct {
    const Value *values;
    Canonical canonical;
} ViewRenaming;

static void find_canonical_view(Machine *m, void *task)
{
    ViewRenaming *r = task;
    load_state_registers(m, NULL, NULL);
    memcpy(state_registers(m), r->values, program.variables * sizeof(Value));
    r->canonical = find_canonical(m, push_parts(m, roots.view, 0), roots.view->count);
}

/* The image of a state that has the canonical view. If two images of the state have one view, they are rivals. */
static Canonical find_canonical_state(Machine *m, const Value *values)
{
    ViewRenaming r = {.values = values};
    Canonical own = find_canonical(m, values, program.variables);
    Failure failure = run_job(false, find_canonical_view, &r);
    if (failure >= NO_MEMORY) fail_with(m, failure);
    if (failure || r.canonical.orbit != own.orbit) note_rival_state();
    if (own.orbit == MAX_ORBIT && merging.ignores_twins) note_rival_state(); /* the sizes are unknown */
    return failure ? own : r.canonical;
}
#else
HOT Canonical find_canonical_state(Machine *m, const Value *values)
{
    return find_canonical(m, values, program.variables);
}
#endif

/* Writes the canonical image of the state with these values. `s` has the `old` values. */
static Canonical pack_orbit(Machine *m, const Value *values, const Value *old, State *s)
{
    Value *image = m->top;
    Canonical canonical = find_canonical_state(m, values);
    push_words(m, values, program.variables);
    permute_values(m, image, program.variables, canonical.permutation);
    pack(m, image, old, program.variables, s->w);
    m->top = image;
    return canonical;
}

/* Emits the canonical image of the next state. A run that is traced back also needs the state itself. */
static void emit_orbit(Machine *m, const Task *t, uint32_t action)
{
    State next = *t->state, image = next;
    if (roots.step_goals->count || t->worker->pursuit) {
        pack(m, primed_registers(m), state_registers(m), program.variables, next.w);
        check_goals(task_of_step(m, t, action, &next, false));
    }
    if (t->worker->pursuit) emit_step(m, t, action, &next, 0);
    Canonical canonical = pack_orbit(m, primed_registers(m), state_registers(m), &image);
    t->worker->next_twins = count_twins(canonical);
    emit_step(m, t, action, &image, canonical.permutation);
}

HOT uint64_t twins_of_expanded(Machine *m, const Task *t)
{
    if (t->worker->search->depth <= last_whole_level) return 0;
    return count_twins(find_canonical(m, state_registers(m), program.variables));
}
#endif

#if defined TWINS && defined FAIRNESS
typedef struct {
    const State *state;
    Value permutations;
} Renamings;

static void find_renamings(Machine *m, void *task)
{
    Renamings *r = task;
    load_state_registers(m, r->state, NULL);
    r->permutations = least_rows(m, state_registers(m), program.variables);
}

static const uint32_t *canonical_renamings(Worker *w, const State *s, uint32_t *count)
{
    Renamings r = {s, NO_VALUE};
    if (is_error(w, run_job(true, find_renamings, &r)) || !r.permutations) return NULL;
    *count = length_of(r.permutations);
    return items_of(r.permutations);
}
#endif

#ifdef FLAT
static Value pack_next_state(Machine *m, const Node *n UNUSED)
{
    write_stored_state(m, primed_registers(m), (uint8_t *)(State){{0}}.w, FLAT);
    return TRUE_VALUE;
}

/* Whether the next state fits into FLAT bytes. A checkpoint from memory is sized only for the stored states. */
static bool next_state_fits(Machine *m)
{
    if (attempt_up_to(m, pack_next_state, NULL, NO_ROOM)) return true;
    if (m->failure != NO_ROOM) fail_with(m, m->failure);
    return false;
}
#endif

static void finish_step(Machine *m, const Rest *rest)
{
    const Task *t = (const Task *)rest;
    const Value *now = state_registers(m), *values = primed_registers(m);
    uint32_t action = m->label ? (uint32_t)m->label->detail : 0;
    check_new_values(m, values, now);
    int32_t bound = first_cut(m, roots.step_constraints);
    m->steps += bound < 0;
    if (are_unchanged(values, now, program.variables)) {
        emit_still(t->worker, action);
#ifndef WALKS
        if (!t->fairness) check_goals(task_of_step(m, t, action, t->state, false)); /* a subscript can be undefined */
#endif
        return;
    }
#ifdef FLAT
    if (t->worker->pursuit && !next_state_fits(m)) return;
#endif
#ifdef TWINS
    if (program.merges_orbits && bound < 0) {
        emit_orbit(m, t, action);
        return;
    }
#endif
    State next = *t->state;
    pack(m, values, now, program.variables, next.w);
    if (bound < 0 && !complete_state(task_of_step(m, t, action, &next, true), &next)) {
        emit_still(t->worker, action); /* it is no deadlock */
        return;
    }
    if (bound < 0) {
#ifdef WALKS
        write_features(m, values, now, &next);
#endif
        emit_step(m, t, action, &next, 0);
#ifndef FLAT
        return;
#endif
    }
    if (t->fairness) return;
    if (bound >= 0) cut(t->worker, (uint32_t)bound);
#ifndef WALKS
    if (roots.step_goals->count) check_goals(task_of_step(m, t, action, &next, false));
    check_goals(task_of_step(m, t, action, &next, true));
#endif
}

static void take_module_steps(Machine *m, void *task)
{
    Task *t = task;
    load_state_registers(m, t->state, NULL);
#ifdef TWINS
    if (program.merges_orbits) t->worker->twins = twins_of_expanded(m, t);
    if (t->worker->steps > MAX_STEPS) __atomic_store_n(&merging.has_huge_counts, true, __ATOMIC_RELAXED);
#endif
#ifdef FAIRNESS
    if (wants_fairness(t->worker) && program.merges_orbits
        && items_of(least_rows(m, state_registers(m), program.variables))[0])
        return; /* a state of the first levels. The graph has the steps of its canonical image */
    uint32_t count = wants_fairness(t->worker) ? roots.fairness->count : 0;
    if (wants_fairness(t->worker)) t->fairness = (uint8_t *)reserve_words(m, count);
    m->top += count;
    for (uint32_t i = 0; i < count; i++) t->fairness[i] = test(m, roots.fairness->parts[i]->a);
#endif
    take_tie(m);
    execute(m, roots.next, &t->rest);
    t->has_tie = m->has_tie;
#ifdef FAIRNESS
    for (uint32_t i = 0; i < count; i++) { /* no stored step takes it, so it counts as a step beyond the bounds */
        if (t->fairness[i] != 1) continue;
        fair(t->worker, (uint32_t)roots.fairness->parts[i]->detail, i + 1);
        cut(t->worker, 0);
    }
#endif
}

#ifndef WALKS
static void take_steps_of_images(Machine *m, void *task)
{
    const Task *t = task;
    load_state_registers(m, t->state, NULL);
    Value state = store_value(m, SEQUENCE, state_registers(m), program.variables);
    bool seeks_deadlocks = t->worker->search->stop_on[DEADLOCK] != STOP_IGNORED;
    repeat_tied_actions(m, roots.tied_actions, state, seeks_deadlocks ? roots.next : NULL, &t->rest);
}

/* Once a tie is open, images are needed only to trace a run through the steps that they have added. */
static __attribute__((noinline)) void cover_ties(Worker *w, Task *t)
{
    if (w->pursuit ? program.ties.rule != ADD_STEPS : has_tie_outcome(OPEN_TIE)) return;
    Failure failure = run_job(true, take_steps_of_images, t);
    if (failure >= NO_MEMORY) is_error(w, failure);
    if (failure && failure < NO_MEMORY) leave_tie_open();
}
#endif

static inline void expand(Worker *w, const State *s)
{
    Task t = {{finish_step}, .worker = w, .state = s};
    if (is_error(w, run_job(true, take_module_steps, &t))) undefined(w, ERROR, 0);
#ifndef WALKS
    if (t.has_tie) cover_ties(w, &t);
#endif
}

static inline void expand_protocol(Worker *w, const State *s) { expand(w, s); }
static inline void expand_faults(Worker *w UNUSED, const State *s UNUSED) {}

static void finish_initial_state(Machine *m, const Rest *rest)
{
    const Task *t = (const Task *)rest;
    State s = {{0}};
    check_new_values(m, state_registers(m), NULL);
#ifdef FLAT
    write_stored_state(m, state_registers(m), (uint8_t *)s.w, FLAT); /* each image is an initial state too */
#else
    pack(m, state_registers(m), NULL, program.variables, s.w);
#endif
    Task start = {.worker = t->worker, .state = &s, .goals = roots.state_goals, .values = state_registers(m)};
    int32_t bound = first_cut(m, roots.constraints);
    bool is_inside = bound < 0;
    if (is_inside && complete_state(start, &s)) emit_initial(t->worker, &s);
#ifndef WALKS
    if (!is_inside) cut(t->worker, (uint32_t)bound);
#endif
#ifdef FLAT
    check_goals(start);
#else
    if (!is_inside) check_goals(start);
#endif
    start.goals = roots.initial_goals;
    check_goals(start);
}

static void find_initial_states(Machine *m, void *task)
{
    load_state_registers(m, NULL, NULL);
    execute(m, roots.initial, task);
}

/* Emits the initial states. An error is reported with a state that is zero. */
static inline void initial_states(Worker *w)
{
    Task t = {{finish_initial_state}, .worker = w};
    if (!is_error(w, run_job(true, find_initial_states, &t))) return;
    found(w, ERROR, &(State){{0}});
}

#endif
