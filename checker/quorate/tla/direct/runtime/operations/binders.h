/* Operations that bind names. Their first parts are the names, and their last part is the body. */
#ifndef TLA_BINDERS_H
#define TLA_BINDERS_H

#include "functions.h"
#include "tags.h"

#define MAX_RIVALS (1 << 20)
#define MAX_TERMS 100 /* no sum of so many differences of small numbers overflows */

/* An operation with the register `name`, which is restored afterwards, and the value `over` of its second part. */
#define BINDER(operation) \
    HOT Value operation##_body(Machine *m, const Node *n, Value *name, Value over, const Node *body); \
    OPERATION(operation) \
    { \
        Value over = evaluate(m, n->b), *name = &m->registers[n->a->reg], outer = *name; \
        Value v = operation##_body(m, n, name, over, last_part(n)); \
        *name = outer; \
        return v; \
    } \
    HOT Value operation##_body(Machine *m, const Node *n UNUSED, Value *name, Value over, const Node *body)

#define FOR_EACH_BINDING(list) \
    FOR_EACH_ITEM(item, list) \
        if (*name = *item, spend(m, 2), true)

BINDER(let)
{
    *name = over;
    return evaluate(m, body);
}

BINDER(forall)
{
    with_form(m, over, SET);
    bool all = true;
    TagTest tags = read_tag_test(m, n);
    FOR_EACH_BINDING(over)
        if (!repeats_failure(&tags, *item) && !(all &= test(m, body)) && !needs_all_elements(m, over)) break;
    return truth(all);
}

/* For each value of a function. */
BINDER(forall_values)
{
    require(m, kind_of(over) == FUNCTION_KIND);
    bool all = true;
    FOR_EACH_BINDING(over)
        if (!(all &= test(m, body)) && !(form_of(over) == FUNCTION && needs_all_elements(m, domain_of(m, over)))) break;
    return truth(all);
}

BINDER(exists)
{
    with_form(m, over, SET);
    bool any = false;
    TagTest tags = read_tag_test(m, n);
    FOR_EACH_BINDING(over)
        if (!repeats_failure(&tags, *item) && (any |= test(m, body)) && !needs_all_elements(m, over)) break;
    return truth(any);
}

/* As in a guard of an action, all elements are tried. */
BINDER(exists_of_all)
{
    bool any = false;
    with_form(m, over, SET);
    TagTest tags = read_tag_test(m, n);
    FOR_EACH_BINDING(over) any |= !repeats_failure(&tags, *item) && test(m, body);
    return truth(any);
}

BINDER(filter)
{
    Value *first = reserve_words(m, length_of(with_form(m, over, SET)));
    TagTest tags = read_tag_test(m, n);
    FOR_EACH_BINDING(over)
        if (!repeats_failure(&tags, *item) && test(m, body)) push_word(m, *item);
    return pop_related_set(m, over, first);
}

BINDER(select)
{
    Value *first = reserve_words(m, length_of(with_form(m, over, SEQUENCE)));
    FOR_EACH_BINDING(over)
        if (test(m, body)) push_word(m, *item);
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

/* --- results that can depend on the order of values --------------------------------------------------------------- */

/* A flag shows the first tie of a node. A search that watches the node needs one for each job; see ties.h. */
HOT bool seeks_tie(const Machine *m, const Node *n)
{
    return !has_flag(n, TIE) || (!m->has_tie && has_role(n, HAS_TIES));
}

static void note_tie(Machine *m, const Node *n, uint8_t flags)
{
    m->has_tie |= has_role(n, HAS_TIES);
    flags |= has_role(n, HAS_TIES | REDUCES) ? WATCHED : 0;
    if ((__atomic_load_n(&n->remarks, __ATOMIC_RELAXED) & flags) != flags) remark(n, flags);
}

/* Whether to look for a tie. Among values other than numbers, one can break a symmetry, and is ambiguous if TLC may
 * reorder them. `is_sorted`: TLC sorts this set. One flag of each kind for a node is enough. */
HOT bool needs_tie_check(Machine *m, const Node *n, Value set, bool is_sorted)
{
    const Value *items = items_of(set);
    if (length_of(set) < 2) return false;
    if (is_integer(items[0]) && is_integer(items[length_of(set) - 1])) return false;
    return seeks_tie(m, n) || !(has_flag(n, AMBIGUOUS) || (is_sorted && has_known_order(m, set)));
}

/* Whether two elements agree at the only key at which a `CHOOSE` with four parts is read. Then they are not rivals. */
static bool have_same_entry(Machine *m, const Node *n, Value a, Value b)
{
    if (n->count < 4 || kind_of(a) != FUNCTION_KIND || kind_of(b) != FUNCTION_KIND) return false;
    Value key = evaluate(m, n->parts[2]);
    uint32_t i = position_of_key(m, a, key), j = position_of_key(m, b, key);
    return i < length_of(a) && j < length_of(b) && items_of(a)[i] == items_of(b)[j];
}

/* Tests an element after the chosen one, and returns whether it has caused a new flag. One for which the body is
 * undefined is a rival too, because it is an error in another order. */
static bool check_rival(Machine *m, const Node *n, Value chosen, Value rival, const Node *body)
{
    bool may_be_tie = seeks_tie(m, n), may_precede = !has_flag(n, AMBIGUOUS) && !is_known_less(m, chosen, rival);
    if (!may_be_tie && !may_precede) return false;
    Value fits = attempt(m, evaluate_part, body);
    if (fits == FALSE_VALUE || (fits == TRUE_VALUE && have_same_entry(m, n, chosen, rival))) return false;
    note_tie(m, n, may_precede ? TIE | AMBIGUOUS : TIE);
    return true;
}

BINDER(choose)
{
    Value chosen = NO_VALUE;
    if (length_of(with_form(m, over, SET)) > MAX_TERMS && has_role(n, SUMS)) leave_tie_open();
    FOR_EACH_BINDING(over) {
        if (!chosen) {
            if (!test(m, body)) continue;
            chosen = *item;
            if (!needs_tie_check(m, n, over, true)) break;
        } else if (!is_integer(chosen) || !is_integer(*item)) {
            if (check_rival(m, n, chosen, *item, body) && !needs_tie_check(m, n, over, true)) break;
        }
    }
    require(m, chosen);
    return chosen;
}

/* Like `choose` for the subsets of a set, which it makes one by one. If too many are left to test them all as rivals,
 * it flags the ties that they may have. */
BINDER(choose_subset)
{
    Value chosen = NO_VALUE, *top = m->top;
    bool is_known = known_order.ranks && !known_order.has_k_subsets && has_known_order(m, with_form(m, over, SET));
    for (uint32_t size = 0, rivals = 0; size <= length_of(with_form(m, over, SET)); size++, m->top = top) {
        uint32_t *positions = push_positions(m, size);
        do {
            *name = subset_at(m, positions, size, over);
            if (!chosen) {
                if (test(m, body)) chosen = *name;
                continue;
            }
            bool may_precede = !is_known && (size == length_of(chosen) || !known_order.ranks);
            if (rivals++ == MAX_RIVALS) note_tie(m, n, may_precede ? TIE | AMBIGUOUS : TIE);
            if (!seeks_tie(m, n) && (!may_precede || has_flag(n, AMBIGUOUS))) {
                m->top = top;
                return chosen;
            }
            check_rival(m, n, chosen, *name, body);
        } while (advance_positions(positions, size, over));
    }
    require(m, chosen);
    return chosen;
}

/* The parts are the names of an element and of the result so far, the first result, the set, and the body. */
/* ROTATED begins with the second element, so each has another position, also the middle one. */
typedef enum { FORWARDS, BACKWARDS, ROTATED } Direction;

HOT Value fold_elements(Machine *m, const Node *n, Direction direction)
{
    Value *item = &m->registers[n->a->reg], *so_far = &m->registers[n->b->reg], outer[] = {*item, *so_far};
    Value set = evaluate_set(m, n->parts[3]), v = evaluate(m, n->parts[2]);
    int64_t swing = is_integer(v) ? llabs(integer(m, v)) : 0; /* no sum in any order is further from 0 */
    for (uint32_t i = 0, count = length_of(set); i < count; i++) {
        *item = items_of(set)[direction == FORWARDS ? i : direction == BACKWARDS ? count - 1 - i : (i + 1) % count];
        *so_far = v;
        spend(m, 2);
        v = evaluate(m, n->parts[4]);
        if (is_integer(v) && is_integer(*so_far) && swing <= INT32_MAX)
            swing += llabs(integer(m, v) - integer(m, *so_far));
    }
    if (swing > INT32_MAX) note_order_dependence();
    *item = outer[0];
    *so_far = outer[1];
    return v;
}

static Value fold_backwards(Machine *m, const Node *n) { return fold_elements(m, n, BACKWARDS); }
static Value fold_rotated(Machine *m, const Node *n) { return fold_elements(m, n, ROTATED); }

/* Folds a set, and flags a result that depends on the order. TLC sorts it with `detail`; else it has its own order for
 * products and their unions. */
OPERATION(fold)
{
    Value v = fold_elements(m, n, FORWARDS), set = evaluate(m, n->parts[3]);
    if (!length_of(set)) return v;
    bool is_sorted =
        n->detail || !(known_order.has_lazy_unions || kind_of(items_of(set)[length_of(set) - 1]) >= SET_KIND);
    if (!needs_tie_check(m, n, set, is_sorted)) return v;
    note_tie(m, n, ORDER);
    bool is_known = is_sorted && has_known_order(m, set);
    if (attempt(m, fold_backwards, n) != v || (!is_known && length_of(set) > 2 && attempt(m, fold_rotated, n) != v))
        note_tie(m, n, is_known ? TIE : TIE | AMBIGUOUS);
    return v;
}

/* --- recursion ---------------------------------------------------------------------------------------------------- */

HOT void swap_registers(Machine *m, const Node *const *names, Value *values, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        Value other = m->registers[names[i]->reg];
        m->registers[names[i]->reg] = values[i];
        values[i] = other;
    }
}

/* Pushes the arguments of a call, whose parts are the parameters, the arguments and the body. TLC evaluates lazily, so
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
    if (!is_small_number(v) && has_role(n, SUMS)) leave_tie_open();
    swap_registers(m, n->parts, values, n->count / 2);
    m->top = values;
    return v;
}

#endif
