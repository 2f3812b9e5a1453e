/* Statements find the states that satisfy an initial predicate or an action, from left to right as TLC does.
 *
 * A statement goes on with its `Rest` once for each of its choices, and then restores the registers that it has
 * changed.
 */
#ifndef TLA_STATEMENTS_H
#define TLA_STATEMENTS_H

#include "binders.h"
#include "logic.h"

#define STATEMENT(name) void statement_##name(Machine *m, const Node *n, const Rest *rest)

HOT void go_on(Machine *m, const Rest *rest) { rest->resume(m, rest); }

HOT void execute(Machine *m, const Node *n, const Rest *rest)
{
    if (n->interpret)
        __atomic_load_n(&n->execute, __ATOMIC_ACQUIRE)(m, n, rest);
    else if (test(m, n))
        go_on(m, rest);
}

/* --- conjunctions ------------------------------------------------------------------------------------------------- */

typedef struct {
    Rest rest;
    const Node *const *from, *const *to;
    const Rest *outer;
} Conjuncts;

static void resume_conjuncts(Machine *m, const Rest *rest);

HOT void execute_conjuncts(Machine *m, const Node *const *from, const Node *const *to, const Rest *outer)
{
    for (; from < to; from++) {
        if ((*from)->interpret) {
            Conjuncts later = {{resume_conjuncts}, from + 1, to, outer};
            execute(m, *from, from + 1 < to ? &later.rest : outer);
            return;
        }
        if (!test(m, *from)) return;
    }
    go_on(m, outer);
}

static void resume_conjuncts(Machine *m, const Rest *rest)
{
    const Conjuncts *later = (const Conjuncts *)rest;
    execute_conjuncts(m, later->from, later->to, later->outer);
}

STATEMENT(all)
{
    spend(m, 1);
    execute_conjuncts(m, n->parts, n->parts + n->count, rest);
}

STATEMENT(branch) { execute(m, chosen_arm(m, n), rest); }

/* Its part is a branch whose coverage is measured. */
STATEMENT(mark)
{
    uint32_t before = m->steps;
    execute(m, n->a, rest);
    if ((m->steps != before || m->has_found_step) && !has_flag(n, TAKEN)) remark(n, TAKEN);
}

/* TLC follows all branches of a guard only while a variable lacks its value. The parts are for these two cases. */
STATEMENT(guard)
{
    if (test(m, m->unassigned ? n->a : n->b)) go_on(m, rest);
}

/* --- alternatives ------------------------------------------------------------------------------------------------- */

static void note_step_found(Machine *m, const Rest *rest UNUSED) { m->has_found_step = true; }

static bool is_possible(Machine *m, Statement *statement, const Node *n)
{
    static const Rest end = {note_step_found};
    statement(m, n, &end);
    bool found = m->has_found_step;
    m->has_found_step = false;
    return found;
}

/* Executes a choice. Once all variables have values, the first alternative that is true is enough. */
HOT void execute_alternatives(Machine *m, Statement *statement, const Node *n, const Rest *rest)
{
    if (m->unassigned)
        statement(m, n, rest);
    else if (is_possible(m, statement, n))
        go_on(m, rest);
}

static void execute_each_part(Machine *m, const Node *n, const Rest *rest)
{
    spend(m, 1);
    for (uint32_t i = 0; i < n->count && !m->has_found_step; i++) execute(m, n->parts[i], rest);
}

STATEMENT(any) { execute_alternatives(m, execute_each_part, n, rest); }

/* --- bound names -------------------------------------------------------------------------------------------------- */

/* The end of the scope of names. The rest can use their registers for other names. */
typedef struct {
    Rest rest;
    const Node *const *names;
    Value *hidden;
    uint32_t count;
    const Rest *outer;
} Scope;

static void leave_scope(Machine *m, const Rest *rest)
{
    const Scope *scope = (const Scope *)rest;
    swap_registers(m, scope->names, scope->hidden, scope->count);
    go_on(m, scope->outer);
    swap_registers(m, scope->names, scope->hidden, scope->count);
}

/* Whether the loop over a set ends. Call this after each element, with `had_step` false at first. */
HOT bool ends_loop(Machine *m, Value set, const Value *item, bool *had_step)
{
    if (!m->has_found_step && !*had_step) return false;
    *had_step = true;
    return m->has_found_step = !needs_all_elements(m, set) || item + 1 == items_of(set) + length_of(set);
}

static void execute_each_binding(Machine *m, const Node *n, const Rest *rest)
{
    Value set = evaluate_set(m, n->b), *name = &m->registers[n->a->reg], outer = *name;
    Scope scope = {{leave_scope}, n->parts, &outer, 1, rest};
    bool had_step = false;
    TagTest tags = read_tag_test(m, n);
    FOR_EACH_BINDING(set) {
        if (!repeats_failure(&tags, *item)) execute(m, n->parts[2], &scope.rest);
        if (ends_loop(m, set, item, &had_step)) break;
    }
    *name = outer;
}

STATEMENT(pick) { execute_alternatives(m, execute_each_binding, n, rest); }

HOT void execute_with(Machine *m, const Node *n, Value *values, uint32_t count, const Rest *rest)
{
    Scope scope = {{leave_scope}, n->parts, values, count, rest};
    swap_registers(m, n->parts, values, count);
    execute(m, last_part(n), &scope.rest);
    swap_registers(m, n->parts, values, count);
}

STATEMENT(bind)
{
    Value v = evaluate(m, n->b);
    execute_with(m, n, &v, 1, rest);
}

STATEMENT(recur)
{
    Value *values = push_arguments(m, n);
    execute_with(m, n, values, n->count / 2, rest);
    m->top = values;
}

typedef struct {
    Rest rest;
    const Node *quantifier;
    const Value *from, *to;
    const Rest *outer;
} Elements;

static void resume_elements(Machine *m, const Rest *rest)
{
    Elements later = *(const Elements *)rest;
    if (later.from == later.to) {
        go_on(m, later.outer);
        return;
    }
    Value v = *later.from++;
    check_depth(m);
    execute_with(m, later.quantifier, &v, 1, &later.rest);
}

STATEMENT(each)
{
    Value set = evaluate_set(m, n->b);
    Elements all = {{resume_elements}, n, items_of(set), items_of(set) + length_of(set), rest};
    resume_elements(m, &all.rest);
}

/* --- assignments -------------------------------------------------------------------------------------------------- */

HOT void assign_and_resume(Machine *m, Value *target, Value v, const Rest *rest)
{
    *target = v;
    m->unassigned--;
    go_on(m, rest);
    m->unassigned++;
    *target = NO_VALUE;
}

STATEMENT(assign)
{
    Value v = evaluate(m, n->b), *target = &m->registers[n->a->reg];
    if (!*target)
        assign_and_resume(m, target, v, rest);
    else if (are_equal(m, n, *target, v))
        go_on(m, rest);
}

/* The variable, its set, and the test for a variable that has a value already. */
STATEMENT(assign_any)
{
    Value *target = &m->registers[n->a->reg];
    if (*target) {
        execute(m, n->parts[2], rest);
        return;
    }
    Value set = evaluate_set(m, n->b);
    bool had_step = false;
    FOR_EACH_ITEM(item, set) {
        spend(m, 2);
        assign_and_resume(m, target, *item, rest);
        if (ends_loop(m, set, item, &had_step)) break;
    }
}

/* `UNCHANGED` of at most 64 variables, whose registers are the keys of the node. */
STATEMENT(keep)
{
    const Value *now = m->registers;
    Value *next = m->registers + program.width;
    uint64_t assigned = 0;
    uint32_t i = 0, before = m->unassigned, count = 0;
    for (; i < n->key_count; i++) {
        uint32_t k = n->keys[i];
        if (!now[k] || (next[k] && !are_same(m, n, next[k], now[k]))) break;
        assigned |= (uint64_t)!next[k] << i;
        count += !next[k];
        next[k] = now[k];
    }
    m->unassigned -= count;
    if (i == n->key_count)
        go_on(m, rest);
    else
        require(m, now[n->keys[i]]);
    m->unassigned = before;
    FOR_EACH_BIT(bit, assigned) next[n->keys[bit]] = NO_VALUE;
}

/* --- actions within actions --------------------------------------------------------------------------------------- */

/* `hidden` has the primed variables from before the first action, or the variables from before the second. */
typedef struct {
    Rest rest;
    const Node *second;
    Value *hidden;
    uint32_t unassigned;
    const Rest *outer;
} Composition;

static void swap_words(Value *a, Value *b, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        Value other = a[i];
        a[i] = b[i];
        b[i] = other;
    }
}

static void leave_second_action(Machine *m, const Rest *rest)
{
    const Composition *c = (const Composition *)rest;
    swap_words(state_registers(m), c->hidden, program.width);
    go_on(m, c->outer);
    swap_words(state_registers(m), c->hidden, program.width);
}

static void enter_second_action(Machine *m, const Rest *rest)
{
    Composition c = *(const Composition *)rest;
    uint32_t unassigned = m->unassigned, width = program.width;
    Value *first = m->top, *known = c.hidden;
    push_words(m, state_registers(m), 2 * width);
    memcpy(state_registers(m), first + width, width * sizeof *first);
    memcpy(primed_registers(m), known, width * sizeof *first);
    m->unassigned = c.unassigned;
    execute(m, c.second, &(Composition){{leave_second_action}, .hidden = first, .outer = c.outer}.rest);
    m->unassigned = unassigned;
    memcpy(state_registers(m), first, 2 * width * sizeof *first);
    m->top = first;
}

STATEMENT(compose)
{
    Composition c = {{enter_second_action}, n->b, m->top, m->unassigned, rest};
    push_words(m, primed_registers(m), program.width);
    memset(primed_registers(m), 0, program.width * sizeof(Value));
    m->unassigned = program.variables ? program.variables : UINT32_MAX; /* the program of a constant has none */
    execute(m, n->a, &c.rest);
    m->unassigned = c.unassigned;
    memcpy(primed_registers(m), c.hidden, program.width * sizeof(Value));
    m->top = c.hidden;
}

/* Whether a statement allows the step that the registers have. */
OPERATION(allows) { return truth(is_possible(m, n->a->interpret, n->a)); }

OPERATION(enabled)
{
    Value *saved = m->top;
    uint32_t unassigned = m->unassigned;
    push_words(m, primed_registers(m), program.width);
    memset(primed_registers(m), 0, program.width * sizeof(Value));
    m->unassigned = UINT32_MAX;
    spend(m, 8);
    bool is_enabled = n->a->interpret ? is_possible(m, n->a->interpret, n->a) : test(m, n->a);
    m->unassigned = unassigned;
    memcpy(primed_registers(m), saved, program.width * sizeof(Value));
    m->top = saved;
    return truth(is_enabled);
}

/* An action with the number `detail`. The parts are its body, and the tuple of its arguments. */
STATEMENT(label)
{
    m->label = n;
#ifdef WALKS
    for (uint32_t i = 0; i < MAX_CHOICES; i++) {
        uint32_t reg = i < n->b->count ? n->b->parts[i]->reg : 0;
        m->choices[i] = reg < program.changing ? m->registers[reg] : NO_VALUE;
    }
#endif
    if (m->is_describing) m->arguments = attempt_up_to(m, evaluate_part, n->b, TOO_DEEP);
    execute(m, n->a, rest);
}

#endif
