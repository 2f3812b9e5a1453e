/* Statements, and the functions of model.h that take steps and check goals.
 *
 * A statement has the rest of its step as an operand, and evaluates it once for each choice. Afterwards it restores the
 * register that it has changed. Its own value has no meaning.
 */
#ifndef STEPS_H
#define STEPS_H

#include "program.h"

/* The step that is being taken. One that a constraint has cut `is_beyond`: it goes on, but is only checked. */
static struct {
    Worker *worker;
    const State *state;
    uint32_t action;
    bool is_beyond;
} current;

/* Each function that the kernel calls begins with this. The result is the value of `stack_end` for `leave`. */
HOT uintptr_t enter(void)
{
    uintptr_t outer = stack_end;
    if (!outer) stack_end = (uintptr_t)__builtin_frame_address(0) - MOST_STACK_BYTES;
    return outer;
}

HOT void leave(Worker *w, uintptr_t outer)
{
    stack_end = outer;
    if (trouble) overflow(w);
}

/* --- goals -------------------------------------------------------------------------------------------------------- */

typedef enum { OF_STATE, OF_STEP, OF_CUT_STEP } Occasion;

static int32_t unchecked_states;

static void check_goals(Worker *w, Occasion occasion, Value *r, const State *s, uint32_t action, const State *next)
{
    uintptr_t outer = enter();
    for (int32_t i = 0; i < program.goal_count && !trouble; i++) {
        const Goal *goal = &program.goals[i];
        uint32_t finding = FIRST_GOAL + (uint32_t)i;
        bool applies = occasion == OF_CUT_STEP ? goal->is_violation : goal->is_step == (occasion == OF_STEP);
        if (!applies || !(goal->is_partial || wanted(w, finding))) continue;
        Value holds = evaluate(goal->condition, r);
        if (holds == goal->is_violation || trouble) continue;
        if (is_failure(holds)) finding = ERROR;
        if (occasion == OF_STATE)
            found(w, finding, s);
        else
            found_step(w, finding, s, action, next);
    }
    leave(w, outer);
}

static void check_transition(Worker *w, Occasion occasion, const State *s, uint32_t action, const State *next)
{
    if (program.has_step_goals) unpack(s, before_step(program.goal_registers));
    unpack(next, program.goal_registers);
    check_goals(w, occasion, program.goal_registers, s, action, next);
}

/* The cache of results does the job of `touched`. */
static inline void check_state(Worker *w, uint64_t touched UNUSED, const State *s)
{
    unpack(s, program.goal_registers);
    check_goals(w, OF_STATE, program.goal_registers, s, 0, NULL);
    unchecked_states += trouble != NO_TROUBLE;
}

static inline void check_step(Worker *w, uint64_t touched UNUSED, const State *s, uint32_t action, const State *next)
{
    if (program.has_step_goals) check_transition(w, OF_STEP, s, action, next);
}

/* `expand` has checked these steps already. */
static inline void check_beyond(Worker *w UNUSED, const State *s UNUSED) {}

static UNUSED Value value_in(Worker *w, Operand expression, const State *s)
{
    uintptr_t outer = enter();
    unpack(s, program.goal_registers);
    Value value = evaluate(expression, program.goal_registers);
    leave(w, outer);
    return value;
}

static inline bool terminal(Worker *w, const State *s)
{
    Value may_stop = value_in(w, program.terminal, s);
    if (is_failure(may_stop) && !trouble) undefined(w, ERROR, UINT32_MAX);
    return may_stop || trouble;
}

#ifdef VIEW_AT
static inline bool view_of(Worker *w, const State *s, State *out)
{
    Value view = value_in(w, program.view, s);
    bundles_of(out)[BUNDLES] = trouble ? NONE_VALUE : view;
    return trouble || !is_failure(view);
}
#endif

/* --- statements --------------------------------------------------------------------------------------------------- */

static __attribute__((noinline)) Value end_step_with(Value failure)
{
    if (trouble) return 0;
    if (failure == UNDEFINED)
        undefined(current.worker, ERROR, current.action);
    else if (!current.is_beyond)
        cut(current.worker, (uint32_t)(failure - CUT));
    return 0;
}

/* A statement whose first operand is `x` in the block that follows. */
#define STATEMENT(name) \
    HOT Value name##_body(const Node *n, Value *r, Value x); \
    OPERATION(name) \
    { \
        Value x = OPERAND(0); \
        return is_failure(x) ? end_step_with(x) : name##_body(n, r, x); \
    } \
    HOT Value name##_body(const Node *n, Value *r, Value x)

STATEMENT(require) { return x ? OPERAND(1) : 0; }
STATEMENT(branch) { return OPERAND(x ? 1 : 2); }
STATEMENT(within) { return x ? OPERAND(1) : end_step_with(n->a); }

/* Like `within`. The third operand is the rest of the step after all constraints. */
STATEMENT(constrain)
{
    if (x) return OPERAND(1);
    end_step_with(n->a);
    current.is_beyond = true;
    OPERAND(2);
    current.is_beyond = false;
    return 0;
}

STATEMENT(assign)
{
    if (!has_stack()) return give_up(DEEP_CALLS);
    Value old = r[n->a];
    r[n->a] = x;
    OPERAND(1);
    return r[n->a] = old;
}

STATEMENT(pick)
{
    Value old = r[n->a];
    FOR_EACH_ITEM(item, x) {
        if (!may_continue()) break;
        r[n->a] = *item;
        OPERAND(1);
    }
    return r[n->a] = old;
}

#ifdef FAIRNESS
/* The list of the fair parameters is the group of the action `a`, if the third operand is true. */
STATEMENT(fair)
{
    Value is_fair = OPERAND(2);
    fair(current.worker, (uint32_t)n->a, is_fair ? (uint64_t)x | (is_failure(is_fair) ? UNDEFINED_GROUP : 0) : 0);
    return OPERAND(1);
}
#endif

OPERATION(emit)
{
    State next = *current.state;
    bool has_changed = pack(r, &next);
    if (trouble) return 0;
    if (current.is_beyond)
        check_transition(current.worker, OF_CUT_STEP, current.state, current.action, &next);
    else if (has_changed)
        emit(current.worker, current.action, ALL_TOUCHED, &next);
    else
        emit_still(current.worker, current.action);
    return 0;
}

/* --- actions ------------------------------------------------------------------------------------------------------ */

static void take_actions(Worker *w, const State *s, bool faults)
{
    uintptr_t outer = enter();
    Value *r = NULL;
    current.worker = w;
    current.state = s;
    for (current.action = 0; current.action < (uint32_t)program.action_count && !trouble; current.action++) {
        if (program.actions[current.action].is_fault != faults || !may_continue()) continue;
        if (!r) {
            unpack(s, r = program.step_registers);
            unpack(s, before_step(r));
        }
#ifdef FAIRNESS
        fair(w, current.action, 0);
#endif
        evaluate(program.actions[current.action].body, r);
    }
    leave(w, outer);
}

static inline void expand_protocol(Worker *w, const State *s) { take_actions(w, s, false); }
static inline void expand_faults(Worker *w, const State *s) { take_actions(w, s, true); }

static inline void expand(Worker *w, const State *s)
{
    expand_protocol(w, s);
    expand_faults(w, s);
}

static inline void initial_states(Worker *w)
{
    FOR_EACH_ITEM(bundles, program.initial) {
        State s = {{0}};
        memcpy(&s, items_of(*bundles), BUNDLES * sizeof(Value));
        emit_initial(w, &s);
    }
}

#endif
