/* What the evaluator does for generated code: each case that is rare, makes a value, or can set a flag. */
#ifndef TLA_SERVICES_H
#define TLA_SERVICES_H

#include "../machine/memos.h"
#include "functions.h"
#include "statements.h"

#define OUTCOME_BITS 15
#define REPLACEMENT UINT32_MAX /* in place of a node */

/* --- recent outcomes of operations on values ---------------------------------------------------------------------- */

/* An operation leaves its flags at its node, so the node is part of the key. */
typedef struct Outcome {
    uint32_t node;
    Value a, b, c, result;
} Outcome;

HOT Outcome *outcome_for(const Machine *m, uint32_t node, Value a, Value b, Value c)
{
    uint64_t hash = ((uint64_t)a << 32 | b) * key_factors[0] + ((uint64_t)c << 32 | node) * key_factors[1];
    return &m->outcomes[hash >> (64 - OUTCOME_BITS)];
}

static Value cache_outcome(Machine *m, Outcome outcome)
{
    if (!m->outcomes) {
        if (!(m->outcomes = calloc(1 << OUTCOME_BITS, sizeof outcome))) fail_with(m, NO_MEMORY);
        count_own_bytes(m, sizeof outcome << OUTCOME_BITS);
    }
    *outcome_for(m, outcome.node, outcome.a, outcome.b, outcome.c) = outcome;
    return outcome.result;
}

typedef Value OnValues(Machine *m, uint32_t node, Value a, Value b, Value c);

static __attribute__((noinline)) Value compute_outcome(Machine *m, uint32_t node, Value a, Value b, Value c,
                                                       OnValues *compute)
{
    return cache_outcome(m, (Outcome){node, a, b, c, compute(m, node, a, b, c)});
}

/* The cached or computed result. `a` must not be NO_VALUE, which marks a free place. */
HOT Value recall_outcome(Machine *m, uint32_t node, Value a, Value b, Value c, OnValues *compute)
{
    if (m->outcomes) {
        const Outcome *known = outcome_for(m, node, a, b, c);
        m->work += 2;
        if (!((known->node ^ node) | (known->a ^ a) | (known->b ^ b) | (known->c ^ c))) return known->result;
    }
    return compute_outcome(m, node, a, b, c, compute);
}

/* Runs the operation of a node on a copy whose parts are registers with these values. */
static Value operate(Machine *m, uint32_t node, Value a, Value b, Value c)
{
    static const Node *const parts[OPERANDS] = {&program.operands[0], &program.operands[1], &program.operands[2]};
    const Node *n = &program.nodes[node];
    Value *operands = m->registers + parts[0]->reg;
    operands[0] = a;
    operands[1] = b;
    operands[2] = c;
    Node copy = {.count = n->count, .a = parts[0], .b = parts[1], .parts = parts, .detail = n->detail, .number = node};
    return n->compute(m, &copy);
}

static Value test_equal(Machine *m, uint32_t node, Value a, Value b, Value c UNUSED)
{
    return are_equal(m, &program.nodes[node], a, b);
}

static Value test_same(Machine *m, uint32_t node, Value a, Value b, Value c UNUSED)
{
    return are_same(m, &program.nodes[node], a, b);
}

static Value replace(Machine *m, uint32_t node UNUSED, Value f, Value v, Value position)
{
    return replace_item(m, f, position, v);
}

/* --- the services ------------------------------------------------------------------------------------------------- */

static void serve_fail(Machine *m) { fail_with(m, UNDEFINED); }

/* The value of a node, without the generated code that it may have. */
static Value serve_interpret(Machine *m, uint32_t node)
{
    const Node *n = &program.nodes[node];
    if (n->reg >= program.changing) return evaluate_constant(m, n);
    return n->key_count ? recall_by_many(m, n) : n->compute(m, n);
}

/* A *plan* is the number of a node, a count, and so many registers. They get some `values` while the node runs. */
HOT void swap_planned_registers(Machine *m, const uint32_t *plan, Value *values)
{
    for (uint32_t i = 0; i < plan[1]; i++) swap_words(m->registers + plan[2 + i], values + i, 1);
}

static Value serve_interpret_with(Machine *m, const uint32_t *plan, Value *values)
{
    swap_planned_registers(m, plan, values);
    Value v = serve_interpret(m, plan[0]);
    swap_planned_registers(m, plan, values);
    return v;
}

/* The statement that runs, in a list of plans that ends with 0. */
typedef struct {
    Rest rest;
    const uint32_t *plan;
    Value *values;
    const Rest *outer;
} Planned;

static void leave_plan(Machine *m, const Rest *rest);

HOT void execute_plans(Machine *m, const uint32_t *plan, Value *values, const Rest *outer)
{
    if (!plan[0]) return go_on(m, outer);
    swap_planned_registers(m, plan, values);
    execute(m, &program.nodes[plan[0]], &(Planned){{leave_plan}, plan, values, outer}.rest);
    swap_planned_registers(m, plan, values);
}

static void leave_plan(Machine *m, const Rest *rest)
{
    const Planned *p = (const Planned *)rest;
    swap_planned_registers(m, p->plan, p->values);
    execute_plans(m, p->plan + 2 + p->plan[1], p->values + p->plan[1], p->outer);
    swap_planned_registers(m, p->plan, p->values);
}

/* Finishes a step that generated code has begun. The `plan` has a count, so many primed variables that still lack a
 * value, and a list of plans. In generated code, the registers of these variables have the old values. */
static void serve_execute(Machine *m, const uint32_t *plan, Value *values, const Rest *rest)
{
    uint32_t count = m->unassigned = *plan++;
    for (uint32_t i = 0; i < count; i++) m->registers[plan[i]] = NO_VALUE;
    execute_plans(m, plan + count, values, rest);
    for (uint32_t i = 0; i < count; i++) m->registers[plan[i]] = m->registers[plan[i] - program.width];
    m->unassigned = 0;
}

static Value serve_operate(Machine *m, uint32_t node, Value a, Value b, Value c)
{
    return recall_outcome(m, node, a, b, c, operate);
}
static Value serve_are_equal(Machine *m, uint32_t node, Value a, Value b)
{
    return recall_outcome(m, node, a, b, 0, test_equal);
}
static Value serve_are_same(Machine *m, uint32_t node, Value a, Value b)
{
    return recall_outcome(m, node, a, b, 0, test_same);
}

/* `needs_all_elements` for a loop over the elements of a set, or over the values of a function or a sequence. */
static bool serve_needs_all_items(Machine *m, Value list)
{
    return form_of(list) != SEQUENCE && needs_all_elements(m, form_of(list) == SET ? list : domain_of(m, list));
}

static uint32_t serve_position_to_replace(Machine *m, uint32_t node, Value f, Value key)
{
    return position_to_replace(m, &program.nodes[node], f, key);
}

static Value serve_replace_item(Machine *m, Value f, uint32_t position, Value v)
{
    return recall_outcome(m, REPLACEMENT, f, v, position, replace);
}

static Value serve_remember(Machine *m, uint32_t node, const Value *key, Value result, uint64_t work)
{
    const Node *n = &program.nodes[node];
    Results *results = &m->memos[n->memo];
    uint64_t hash = 0;
    if (!results->table) resize_memo(m, n, results, FIRST_ROWS);
    for (uint32_t i = 0; i < n->key_count; i++) hash += key[i] * key_factor(i);
    Value *row = row_with_hash(results, hash, n->key_count);
    row[0] = result;
    for (uint32_t i = 0; i < n->key_count; i++) row[i + 1] = key[i];
    note_stored_row(m, n, row);
    count_miss(m, n, results, work);
    return result;
}

static const struct Services services = {
    .fail = serve_fail,
    .review_limits = review_limits,
    .interpret = serve_interpret,
    .interpret_with = serve_interpret_with,
    .execute = serve_execute,
    .operate = serve_operate,
    .are_equal = serve_are_equal,
    .are_same = serve_are_same,
    .needs_all_items = serve_needs_all_items,
    .as_sequence = as_sequence,
    .position_to_replace = serve_position_to_replace,
    .replace_item = serve_replace_item,
    .store = store_value,
    .reserve_words = reserve_words,
    .pop_value = pop_value,
    .pop_set = pop_set,
    .pop_related_set = pop_related_set,
    .pop_function = pop_function,
    .remember = serve_remember,
};

#endif
