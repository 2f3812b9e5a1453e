/* The description of a problem, which program.py writes, and the form of its states.
 *
 * The variables are divided into BUNDLES. A state has one value for each: the list of the values of its variables. Most
 * steps change few bundles, and many states share each of them. A view is one more value, in the last word.
 */
#ifndef PROGRAM_H
#define PROGRAM_H

#include "nodes.h"

#define BUNDLES 6

typedef struct {
    Operand body;
    int32_t is_fault, group_type; /* the type of the list of its fair parameters */
} Action;

typedef struct {
    Operand condition;
    int32_t is_violation, is_step, is_partial;
} Goal;

/* As in library.py. The first registers are the variables, and the next ones the same before the step. */
typedef struct {
    const int32_t *code;
    Value *step_registers, *goal_registers; /* the kernel checks goals in the middle of a step */
    const Action *actions;
    const Goal *goals;
    uint64_t last_nodes;
    int32_t action_count, goal_count, bound_count, has_step_goals;
    int32_t bundle_starts[BUNDLES + 1], bundle_types[BUNDLES];
    Value initial; /* the bundles of all initial states, as a list of lists */
    Operand terminal, view;
    int32_t view_type;
} Program;

static Program program;

typedef Value __attribute__((may_alias)) Bundle;

HOT Bundle *bundles_of(const State *s) { return (Bundle *)s->w; }
HOT Value *before_step(Value *r) { return r + program.bundle_starts[BUNDLES]; }

static void unpack(const State *s, Value *r)
{
    work += 2 * BUNDLES;
    for (int i = 0; i < BUNDLES; i++)
        FOR_EACH_ITEM(value, bundles_of(s)[i]) *r++ = *value;
}

/* Change the state before a step into the one after it. Returns whether they differ. */
static bool pack(Value *r, State *s)
{
    bool has_changed = false;
    work += 2 * BUNDLES;
    for (int i = 0; i < BUNDLES; i++) {
        int32_t first = program.bundle_starts[i], count = program.bundle_starts[i + 1] - first;
        if (same_values(r + first, before_step(r) + first, count)) continue;
        bundles_of(s)[i] = list_of(r + first, count);
        has_changed = true;
    }
    return has_changed;
}

#endif
