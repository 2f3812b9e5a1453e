/* Operations that bind names. Their first parts are the names, and their last part is the body. */
#ifndef TLA_BINDERS_H
#define TLA_BINDERS_H

#include "sets.h"

/* An operation with the register `name`, which is restored afterwards, and the value `over` of its second part. */
#define BINDER(operation) \
    HOT Value operation##_body(Machine *m, const Node *n, Value *name, Value over, const Node *body); \
    OPERATION(operation) \
    { \
        Value over = evaluate(m, n->b), *name = &m->registers[n->a->reg], outer = *name; \
        Value v = operation##_body(m, n, name, over, n->parts[2]); \
        *name = outer; \
        return v; \
    } \
    HOT Value operation##_body(Machine *m, const Node *n UNUSED, Value *name, Value over, const Node *body)

#define FOR_EACH_BINDING(list) FOR_EACH_ITEM(item, list) if (*name = *item, spend(m, 2), true)

BINDER(let)
{
    *name = over;
    return evaluate(m, body);
}

BINDER(forall)
{
    with_form(m, over, SET);
    FOR_EACH_BINDING(over) if (!test(m, body)) return FALSE_VALUE;
    return TRUE_VALUE;
}

/* For each value of a function. */
BINDER(forall_values)
{
    require(m, kind_of(over) == FUNCTION_KIND);
    FOR_EACH_BINDING(over) if (!test(m, body)) return FALSE_VALUE;
    return TRUE_VALUE;
}

BINDER(exists)
{
    with_form(m, over, SET);
    FOR_EACH_BINDING(over) if (test(m, body)) return TRUE_VALUE;
    return FALSE_VALUE;
}

/* As in a guard of an action, all elements are tried. */
BINDER(exists_of_all)
{
    bool any = false;
    with_form(m, over, SET);
    FOR_EACH_BINDING(over) any |= test(m, body);
    return truth(any);
}

BINDER(filter)
{
    Value *first = reserve_words(m, length_of(with_form(m, over, SET)));
    FOR_EACH_BINDING(over) if (test(m, body)) push_word(m, *item);
    return pop_related_set(m, over, first);
}

BINDER(select)
{
    Value *first = reserve_words(m, length_of(with_form(m, over, SEQUENCE)));
    FOR_EACH_BINDING(over) if (test(m, body)) push_word(m, *item);
    return pop_value(m, SEQUENCE, first);
}

BINDER(image)
{
    Value *first = reserve_words(m, length_of(with_form(m, over, SET)));
    FOR_EACH_BINDING(over) push_word(m, evaluate(m, body));
    return pop_set(m, n, first);
}

BINDER(function)
{
    Value *first = reserve_words(m, length_of(with_form(m, over, SET)));
    FOR_EACH_BINDING(over) push_word(m, evaluate(m, body));
    return pop_function(m, over, first);
}

/* --- results that can depend on the order of values ------------------------------------------------------------------ */

/* TLC is known to have the same order only for numbers. One remark for each node is enough. */
HOT bool seeks_tie(const Node *n, Value set)
{
    const Value *items = items_of(set);
    if (length_of(set) < 2 || has_remark(n, TIE)) return false;
    return kind_of(items[0]) != NUMBER_KIND || kind_of(items[length_of(set) - 1]) != NUMBER_KIND;
}

BINDER(choose)
{
    Value chosen = NO_VALUE;
    with_form(m, over, SET);
    FOR_EACH_BINDING(over) {
        if (!chosen) {
            if (!test(m, body)) continue;
            chosen = *item;
            if (!seeks_tie(n, over)) break;
        } else if (kind_of(chosen) != NUMBER_KIND || kind_of(*item) != NUMBER_KIND) {
            if (attempt(m, evaluate_part, body) != TRUE_VALUE) continue;
            remark(n, TIE);
            break;
        }
    }
    require(m, chosen);
    return chosen;
}

/* The parts are the names of an element and of the result so far, the first result, the set, and the body. */
HOT Value fold_elements(Machine *m, const Node *n, bool is_backwards)
{
    Value *item = &m->registers[n->a->reg], *so_far = &m->registers[n->b->reg], outer[] = {*item, *so_far};
    Value set = evaluate_set(m, n->parts[3]), v = evaluate(m, n->parts[2]);
    for (uint32_t i = 0, count = length_of(set); i < count; i++) {
        *item = items_of(set)[is_backwards ? count - 1 - i : i];
        *so_far = v;
        spend(m, 2);
        v = evaluate(m, n->parts[4]);
    }
    *item = outer[0];
    *so_far = outer[1];
    return v;
}

static Value fold_backwards(Machine *m, const Node *n) { return fold_elements(m, n, true); }

OPERATION(fold)
{
    Value v = fold_elements(m, n, false);
    if (!seeks_tie(n, evaluate(m, n->parts[3]))) return v;
    if (!has_remark(n, ORDER)) remark(n, ORDER);
    if (attempt(m, fold_backwards, n) != v) remark(n, TIE);
    return v;
}

/* The second part. The first one must not be undefined, but it may be too large to list. */
OPERATION(print)
{
    if (!attempt(m, evaluate_part, n->a) && m->failure == UNDEFINED) fail_with(m, UNDEFINED);
    return evaluate(m, n->b);
}

/* --- recursion ------------------------------------------------------------------------------------------------------- */

HOT void swap_registers(Machine *m, const Node *const *names, Value *values, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        Value other = m->registers[names[i]->reg];
        m->registers[names[i]->reg] = values[i];
        values[i] = other;
    }
}

/* The parts of a call are the parameters, the arguments, and the body. TLC evaluates an argument only if it is needed. So
 * an undefined one leaves its register empty. */
static Value *push_arguments(Machine *m, const Node *n)
{
    Value *first = reserve_words(m, n->count);
    check_depth(m);
    spend(m, 8);
    for (uint32_t count = n->count / 2, i = count; i < 2 * count; i++) {
        Value v = m->registers[n->parts[i]->reg];
        push_word(m, v ? v : attempt(m, evaluate_part, n->parts[i]));
    }
    return first;
}

OPERATION(call)
{
    Value *values = push_arguments(m, n);
    swap_registers(m, n->parts, values, n->count / 2);
    Value v = evaluate(m, last_part(n));
    swap_registers(m, n->parts, values, n->count / 2);
    m->top = values;
    return v;
}

#endif
