/* After a tie, a job is repeated in the images of its state. ties.py has the argument.
 *
 * A state is a tuple here, and a step is a tuple of its label and the values after it.
 */
#ifndef TLA_TIES_H
#define TLA_TIES_H

#include "../machine/memos.h"
#include "../operations/statements.h"
#include "refinement.h"

#define MAX_IMAGES (1 << 16)
#define IMAGE_BUCKETS 1021

/* --- the images of a state ---------------------------------------------------------------------------------------- */

/* An image, which a `generator` makes of its `parent`. `earlier` continues the list of its bucket. */
typedef struct {
    Value state, steps;
    uint32_t parent, generator, earlier;
} Member;

/* The `members` follow the `generators` on the stack, and the first is the state itself. A list has their numbers plus
 * one. */
typedef struct {
    const Value *generators;
    Member *members;
    uint32_t count, buckets[IMAGE_BUCKETS];
} Orbit;

static Member *find_member(const Orbit *orbit, Value state)
{
    for (uint32_t at = orbit->buckets[state % IMAGE_BUCKETS]; at; at = orbit->members[at - 1].earlier)
        if (orbit->members[at - 1].state == state) return &orbit->members[at - 1];
    return NULL;
}

static void add_member(Machine *m, Orbit *orbit, Value state, uint32_t parent, uint32_t generator)
{
    uint32_t *bucket = &orbit->buckets[state % IMAGE_BUCKETS];
    push_words(m, (Value[]){state, NO_VALUE, parent, generator, *bucket}, sizeof(Member) / sizeof(Value));
    *bucket = ++orbit->count;
}

#define FOR_EACH_GENERATOR(g, orbit) for (const Value *g = (orbit)->generators; g < (Value *)(orbit)->members; g++)

/* Pushes some permutations that generate the group. */
static void push_generators(Machine *m)
{
    const uint32_t *given = program.ties.generators;
    for (uint32_t i = 0; i < program.ties.generator_count; i++) {
        Value *first = reserve_words(m, group.size + 1);
        for (uint32_t k = 0; k < group.size; k++) push_word(m, given[i * group.width + group.atoms[k]]);
        Value permutation = group.size ? pop_value(m, SEQUENCE, first) : given[i];
        push_word(m, permutation);
    }
}

/* Lists the different images of a state. If they are too many, it leaves the tie open, and lists none. */
static void list_orbit(Machine *m, Value state, Orbit *orbit)
{
    *orbit = (Orbit){.generators = m->top};
    push_generators(m);
    orbit->members = (Member *)m->top;
    prepare_images(m);
    add_member(m, orbit, state, 0, 0);
    for (uint32_t i = 0; i < orbit->count && orbit->count <= MAX_IMAGES; i++) FOR_EACH_GENERATOR(g, orbit)
        {
            Value image = image_of(m, orbit->members[i].state, *g);
            if (!find_member(orbit, image)) add_member(m, orbit, image, i, *g);
        }
    if (orbit->count > MAX_IMAGES) leave_tie_open(), orbit->count = 0;
}

/* Undoes the renaming that leads to a member. A generator returns to each value if it is applied often enough. */
static Value rename_back(Machine *m, const Orbit *orbit, const Member *member, Value v)
{
    for (; member != orbit->members; member = &orbit->members[member->parent])
        for (Value image = v, next; (next = image_of(m, v, member->generator)) != image;) v = next;
    return v;
}

static void load_tuple(Machine *m, Value tuple)
{
    memcpy(state_registers(m), items_of(tuple), length_of(tuple) * sizeof(Value));
}

/* --- goals and constraints ---------------------------------------------------------------------------------------- */

static __attribute__((noinline)) bool test_with_images(Machine *m, const Node *n)
{
    bool had_tie = take_tie(m), result = test(m, n);
    if (m->has_tie && !has_tie_outcome(OPEN_TIE)) {
        Value *top = m->top, own = store_value(m, SEQUENCE, state_registers(m), 2 * program.width);
        Orbit orbit;
        list_orbit(m, own, &orbit);
        for (uint32_t i = 1; i < orbit.count; i++) {
            load_tuple(m, orbit.members[i].state);
            if (attempt_up_to(m, evaluate_part, n, TOO_DEEP) != truth(result)) leave_tie_open();
        }
        load_tuple(m, own);
        m->top = top;
    }
    take_tie(m);
    m->has_tie = had_tie;
    return result;
}

/* Tests a state or a step. After a tie, each image must have the same result. */
HOT bool test_orbit(Machine *m, const Node *n)
{
    return has_role(n, LEADS_TO_TIE) ? test_with_images(m, n) : test(m, n);
}

/* --- steps -------------------------------------------------------------------------------------------------------- */

static int compare_step_words(const void *a, const void *b)
{
    return (*(const Value *)a > *(const Value *)b) - (*(const Value *)a < *(const Value *)b);
}

/* The list of the steps on the stack. They are sorted by their words, and one that occurs twice stays so. */
static Value pop_steps(Machine *m, Value *first)
{
    qsort(first, (size_t)(m->top - first), sizeof *first, compare_step_words);
    return pop_value(m, SEQUENCE, first);
}

typedef struct {
    Rest rest;
    Value steps; /* a pair of the last step and the earlier ones, or an empty tuple */
} StepList;

static void link_step(Machine *m, const Rest *rest)
{
    StepList *list = (StepList *)rest;
    Value *first = reserve_words(m, 1);
    require(m, !m->unassigned);
    push_word(m, ZERO + (Value)m->label->detail);
    push_words(m, primed_registers(m), program.variables);
    list->steps = store_value(m, SEQUENCE, (Value[]){pop_value(m, SEQUENCE, first), list->steps}, 2);
}

static void enter_state(Machine *m, Value state)
{
    memset(state_registers(m), 0, 2 * program.width * sizeof(Value));
    load_tuple(m, state);
    m->unassigned = program.variables;
}

static Value list_steps(Machine *m, const Node *action, Value state)
{
    StepList list = {{link_step}, heap.empty_sequence};
    Value *first = m->top;
    enter_state(m, state);
    execute(m, action, &list.rest);
    for (Value link = list.steps; length_of(link); link = items_of(link)[1]) push_words(m, items_of(link), 1);
    return pop_steps(m, first);
}

static Value rename_steps(Machine *m, Value steps, uint32_t generator)
{
    Value *first = reserve_words(m, length_of(steps));
    FOR_EACH_ITEM(step, steps) push_word(m, image_of(m, *step, generator));
    return pop_steps(m, first);
}

/* Leaves the tie open unless each permutation maps the steps of each member to those of its image. */
static void require_equal_steps(Machine *m, const Orbit *orbit)
{
    for (const Member *each = orbit->members; each < orbit->members + orbit->count; each++) FOR_EACH_GENERATOR(g, orbit)
    if (rename_steps(m, each->steps, *g) != find_member(orbit, image_of(m, each->state, *g))->steps) leave_tie_open();
}

/* Pushes the canonical image of a step from a state, unless the stack has it since `known`. Returns whether it has. */
static bool push_new_step(Machine *m, const Value *known, Value state, Value step)
{
    Value *first = m->top;
    push_words(m, items_of(state), length_of(state));
    push_words(m, items_of(step), length_of(step));
    make_canonical(m, first, (uint32_t)(m->top - first));
    Value canonical = pop_value(m, SEQUENCE, first);
    for (; known < m->top; known++)
        if (*known == canonical) return false;
    push_word(m, canonical);
    return true;
}

static void take_listed_step(Machine *m, Value state, Value step, const Rest *rest)
{
    Node label = {.detail = (int32_t)(items_of(step)[0] - ZERO)};
    enter_state(m, state);
    memcpy(primed_registers(m), items_of(step) + 1, program.variables * sizeof(Value));
    m->unassigned = 0;
    m->label = &label;
    go_on(m, rest);
    m->label = NULL;
}

static bool is_deadlock(Machine *m, const Node *next, Value state)
{
    enter_state(m, state);
    return !is_possible(m, next->interpret, next);
}

/* Finds the steps of images that are not images of the state's own steps. It takes them with `rest` if the rule allows
 * that, and else leaves the tie open. `next` has all actions, or is NULL if deadlocks do not matter. */
static void cover_other_steps(Machine *m, const Orbit *orbit, const Node *next, const Rest *rest)
{
    const Member *own = orbit->members;
    const Value *known = m->top;
    for (const Member *each = own + 1; each < own + orbit->count; each++) {
        if (next && !length_of(each->steps) != !length_of(own->steps)
            && is_deadlock(m, next, length_of(own->steps) ? each->state : own->state))
            leave_tie_open();
        if (each->steps == rename_steps(m, orbit->members[each->parent].steps, each->generator)) continue;
        if (known == m->top)
            FOR_EACH_ITEM(step, own->steps) push_new_step(m, known, own->state, *step);
        FOR_EACH_ITEM(step, each->steps) {
            if (!push_new_step(m, known, each->state, *step)) continue;
            if (program.ties.rule != ADD_STEPS) return leave_tie_open();
            note_tie_outcome(ADDED_STEP);
            take_listed_step(m, own->state, rename_back(m, orbit, each, *step), rest);
        }
    }
}

/* Repeats each of the actions that meets a tie in a state, in all images of that state. */
static UNUSED void repeat_tied_actions(Machine *m, const Node *actions, Value state, const Node *next, const Rest *rest)
{
    Orbit orbit;
    orbit.members = NULL;
    for (uint32_t i = 0; i < actions->count; i++) {
        if (!has_role(actions->parts[i], LEADS_TO_TIE)) continue;
        take_tie(m);
        Value own = list_steps(m, actions->parts[i], state);
        if (!m->has_tie) continue;
        if (!orbit.members) list_orbit(m, state, &orbit);
        for (uint32_t k = 0; k < orbit.count; k++)
            orbit.members[k].steps = k ? list_steps(m, actions->parts[i], orbit.members[k].state) : own;
        Value *top = m->top;
        if (program.ties.rule == EQUAL_STEPS)
            require_equal_steps(m, &orbit);
        else
            cover_other_steps(m, &orbit, next, rest);
        m->top = top;
    }
}

/* --- functions for ties.py ---------------------------------------------------------------------------------------- */

/* Starts to watch ties, or with the rule 0 ends that. Call it after `module_set_group`, which empties the memos. The
 * `roles` of the nodes and the `generators` must stay until the next program. */
void module_watch_ties(TieRule rule, const uint8_t *roles, const uint32_t *generators, uint32_t count)
{
    program.ties = (__typeof__(program.ties)){rule, rule ? roles : NULL, generators, count, 0};
}

void module_add_tie_outcomes(uint8_t outcomes) { note_tie_outcome(outcomes); }

#endif
