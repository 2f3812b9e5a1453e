/* Operations on listed sets. */
#ifndef TLA_SETS_H
#define TLA_SETS_H

#include "order.h"

OPERATION(set) { return pop_set(m, n, push_parts(m, n, 0)); }
OPERATION(cardinality) { return number(m, length_of(evaluate_set(m, n->a))); }

OPERATION(in)
{
    Value v = evaluate(m, n->a);
    return truth(is_element(m, n, evaluate_set(m, n->b), v));
}

/* Whether the number `a` is in the range of the other two parts. */
OPERATION(between)
{
    Value v = evaluate(m, n->a);
    int64_t low = integer(m, evaluate(m, n->b)), high = integer(m, evaluate(m, n->parts[2]));
    if (is_small_number(v) || kind_of(v) == NUMBER_KIND) return truth(integer(m, v) >= low && integer(m, v) <= high);
    if (low > high) return FALSE_VALUE;
    require(m, n->detail || is_model_value(v)); /* with a `detail`, another kind only gets a flag */
    if (!is_model_value(v) || type_of(v)) flag_incomparable(m, n);
    return FALSE_VALUE;
}

/* The set, whose elements must fit a pattern with `detail` names. */
OPERATION(tuples)
{
    Value set = evaluate_set(m, n->a);
    FOR_EACH_ITEM(item, set) require(m, length_of(with_form(m, *item, SEQUENCE)) == (uint32_t)n->detail);
    return set;
}

/* `a \cup {b}` */
OPERATION(with)
{
    Value set = evaluate_set(m, n->a), v = evaluate(m, n->b), *first = m->top;
    uint32_t count = length_of(set);
    if (position_in(m, set, v) < count) return set;
    uint32_t rank = rank_among(m, items_of(set), count, v);
    check_mixed_set(m, set, v);
    flag_if_incomparable(m, n);
    push_words(m, items_of(set), rank);
    push_word(m, v);
    push_words(m, items_of(set) + rank, count - rank);
    return pop_value(m, SET, first);
}

/* `a \ {b}` */
OPERATION(without)
{
    Value set = evaluate_set(m, n->a), v = evaluate(m, n->b), *first = m->top;
    if (!is_element(m, n, set, v)) return set;
    uint32_t i = position_in(m, set, v);
    push_words(m, items_of(set), i);
    push_words(m, items_of(set) + i + 1, length_of(set) - i - 1);
    return pop_value(m, SET, first);
}

/* Like `pop_value`, for a set that contains another one or is part of it. */
HOT Value pop_related_set(Machine *m, Value other, Value *first)
{
    if ((uint32_t)(m->top - first) != length_of(other))
        return m->top == first ? heap.empty_set : pop_value(m, SET, first);
    m->top = first;
    return other;
}

static Value union_of(Machine *m, const Node *n, Value a, Value b)
{
    Value *first = m->top;
    push_union(m, items_of(a), length_of(a), items_of(b), length_of(b));
    flag_if_incomparable(m, n);
    return check_mixed_set(m, pop_related_set(m, length_of(a) < length_of(b) ? b : a, first), NO_VALUE);
}

OPERATION(union)
{
    Value a = evaluate_set(m, n->a);
    return union_of(m, n, a, evaluate_set(m, n->b));
}

/* The second operand, in which the elements of the first are looked up. Without any, it can be of any kind. */
HOT Value evaluate_searched_set(Machine *m, const Node *n, Value first)
{
    return length_of(first) ? evaluate_set(m, n->b) : evaluate(m, n->b);
}

HOT Value elements_of_first(Machine *m, const Node *n, bool are_in_second)
{
    Value a = evaluate_set(m, n->a), b = evaluate_searched_set(m, n, a), *first = reserve_words(m, length_of(a));
    FOR_EACH_ITEM(item, a)
        if (is_element(m, n, b, *item) == are_in_second) push_word(m, *item);
    spend(m, 2 * length_of(a));
    return pop_related_set(m, a, first);
}

OPERATION(intersection) { return elements_of_first(m, n, true); }
OPERATION(difference) { return elements_of_first(m, n, false); }

OPERATION(subset_eq)
{
    Value a = evaluate_set(m, n->a), b = evaluate_searched_set(m, n, a);
    spend(m, 2 * length_of(a));
    bool is_subset = true;
    FOR_EACH_ITEM(item, a)
        if (!(is_subset &= is_element(m, n, b, *item)) && !needs_all_elements(m, a)) break;
    return truth(is_subset);
}

OPERATION(flatten)
{
    Value sets = evaluate_set(m, n->a), *first = m->top;
    FOR_EACH_ITEM(set, sets) push_words(m, items_of(with_form(m, *set, SET)), length_of(*set));
    return pop_set(m, n, first);
}

/* --- subsets. They come by size, and those of one size in the order of their elements. So they are sorted --------- */

/* Pushes the positions of the elements of the first subset of a size. */
static uint32_t *push_positions(Machine *m, uint32_t size)
{
    uint32_t *positions = reserve_words(m, size);
    for (uint32_t i = 0; i < size; i++) push_word(m, i);
    return positions;
}

/* Moves to the next subset of the same size. Returns false after the last one. */
static bool advance_positions(uint32_t *positions, uint32_t size, Value set)
{
    uint32_t moved = size;
    while (moved && positions[moved - 1] == length_of(set) - size + moved - 1) moved--;
    if (!moved) return false;
    positions[moved - 1]++;
    for (uint32_t i = moved; i < size; i++) positions[i] = positions[i - 1] + 1;
    return true;
}

static Value subset_at(Machine *m, const uint32_t *positions, uint32_t size, Value set)
{
    Value *first = reserve_words(m, size);
    for (uint32_t i = 0; i < size; i++) push_word(m, items_of(set)[positions[i]]);
    return pop_value(m, SET, first);
}

/* The number of subsets of a size, or else a number that is too large for the stack. */
static uint64_t count_subsets(Value set, uint32_t size)
{
    uint64_t count = 1, all = length_of(set), fewer = size < all - size ? size : all - size;
    for (uint64_t i = 0; i < fewer && count <= STACK_WORDS; i++) count = count * (all - i) / (i + 1);
    return count;
}

static void push_subsets(Machine *m, Value set, uint32_t size)
{
    uint64_t count = count_subsets(set, size);
    Value *subsets = reserve_words(m, count);
    m->top += count;
    uint32_t *positions = push_positions(m, size);
    do *subsets++ = subset_at(m, positions, size, set);
    while (advance_positions(positions, size, set));
    m->top = positions;
}

OPERATION(subsets)
{
    Value set = evaluate_set(m, n->a);
    if (length_of(set) >= 32) fail_with(m, TOO_LARGE);
    Value *first = reserve_words(m, UINT64_C(1) << length_of(set));
    for (uint32_t size = 0; size <= length_of(set); size++) push_subsets(m, set, size);
    return pop_value(m, SET, first);
}

/* The candidates for a filter that compares their size with `b`. If that is no possible size, the empty set stands for
 * all of them: the comparison is false for each, or undefined. */
OPERATION(subsets_of_size)
{
    Value set = evaluate_set(m, n->a), size = evaluate(m, n->b), *first = m->top;
    push_subsets(m, set, is_small_number(size) && size - ZERO <= length_of(set) ? size - ZERO : 0);
    return pop_value(m, SET, first);
}

/* --- products ----------------------------------------------------------------------------------------------------- */

/* All functions with a value of each of the sets on the stack. The last one changes fastest, so they are sorted. */
static Value pop_product(Machine *m, Value domain, Value *sets)
{
    uint32_t count = length_of(domain);
    uint64_t total = 1;
    for (uint32_t i = 0; i < count; i++) {
        total *= length_of(with_form(m, sets[i], SET));
        if (total > STACK_WORDS) total = STACK_WORDS;
    }
    Value *first = reserve_words(m, total + count);
    for (uint32_t k = 0; k < total; k++) {
        Value *values = m->top;
        m->top += count;
        for (uint32_t i = count, rest = k; i--; rest /= length_of(sets[i]))
            values[i] = items_of(sets[i])[rest % length_of(sets[i])];
        push_word(m, pop_function(m, domain, values));
    }
    Value product = pop_value(m, SET, first);
    m->top = sets;
    return product;
}

/* Records or tuples: the domain, and then a set for each of its elements. */
OPERATION(product)
{
    Value domain = evaluate(m, n->a);
    return pop_product(m, domain, push_parts(m, n, 1));
}

OPERATION(functions)
{
    Value domain = evaluate_set(m, n->a),
          range = length_of(domain) ? evaluate_set(m, n->b) : attempt(m, evaluate_part, n->b);
    require(m, range ? form_of(range) == SET : m->failure == TOO_LARGE);
    Value *sets = reserve_words(m, length_of(domain));
    FOR_EACH_ITEM(key, domain) push_word(m, range);
    return pop_product(m, domain, sets);
}

#endif
