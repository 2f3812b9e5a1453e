/* The order of values, as `Order` in values.py, and comparisons of values of different kinds.
 *
 * TLC stops at such a comparison, but whether it gets there can depend on its order of strings. So a comparison fails
 * only if the values are incomparable in each order, as in incomparable.py. Otherwise its node gets a flag, which
 * becomes a warning.
 */
#ifndef TLA_ORDER_H
#define TLA_ORDER_H

#include "../machine/numbers.h"
#include "reordering.h"

#define SCANNED 128 /* the most elements that are searched one by one */

/* --- the order ---------------------------------------------------------------------------------------------------- */

static int compare_different(Machine *m, Value a, Value b);

HOT int compare(Machine *m, Value a, Value b) { return a == b ? 0 : compare_different(m, a, b); }

static int compare_different(Machine *m, Value a, Value b)
{
    for (;;) {
        if (a >= FIRST_STORED && b >= FIRST_STORED && *header_of(a) == *header_of(b) && form_of(a) <= FUNCTION) {
            const Value *x = items_of(a), *y = items_of(b);
            uint32_t length = length_of(a);
            uint32_t i = form_of(a) == FUNCTION && x[length] != y[length] ? length : first_difference(x, y, length);
            if (reordering.is_on) check_mixed_pair(m, a, b);
            a = x[i];
            b = y[i];
            continue;
        }
        Kind kind = kind_of(a), other = kind_of(b);
        if (kind != other) {
            m->met_incomparable |= (kind != MODEL_KIND && other != MODEL_KIND) || type_of(a) || type_of(b);
            return kind < other ? -1 : 1;
        }
        if (type_of(a) && type_of(b)) m->met_incomparable |= type_of(a) != type_of(b);
        if (a < FIRST_STORED && b < FIRST_STORED) return a < b ? -1 : 1;
        if (is_integer(a) && is_integer(b)) return integer(m, a) < integer(m, b) ? -1 : 1;
        m->met_inexact |= kind == NUMBER_KIND;
        if (is_inexact(a) != is_inexact(b)) return is_inexact(b) ? -1 : 1;
        if (a < FIRST_STORED || b < FIRST_STORED) return a < b ? -1 : 1; /* computed strings come last */
        const Value *x = items_of(a), *y = items_of(b);
        uint32_t length = length_of(a), i = 0;
        if (kind < SET_KIND) {
            while (i < length && i < length_of(b) && x[i] == y[i]) i++;
            return i == length || (i < length_of(b) && x[i] < y[i]) ? -1 : 1;
        }
        if (length != length_of(b)) return length < length_of(b) ? -1 : 1;
        a = domain_of(m, a); /* of a sequence and another function */
        b = domain_of(m, b);
    }
}

/* The number of items that are less than a value. */
static uint32_t rank_among(Machine *m, const Value *items, uint32_t count, Value v)
{
    uint32_t low = 0;
    while (low < count) {
        uint32_t middle = (low + count) / 2;
        int order = compare(m, items[middle], v);
        if (!order) return middle;
        if (order < 0)
            low = middle + 1;
        else
            count = middle;
    }
    return low;
}

/* The position of an element, or at least the length of the set if it is missing. */
HOT uint32_t position_in(Machine *m, Value set, Value v)
{
    const Value *items = items_of(set);
    uint32_t count = length_of(set);
    if (__builtin_expect(count <= SCANNED, 1)) return find_word(items, count, v);
    uint32_t i = rank_among(m, items, count, v);
    m->met_incomparable = false; /* the set itself is mixed, or the caller compares again */
    return i < count && items[i] == v ? i : count;
}

/* --- what is known of TLC's order --------------------------------------------------------------------------------- */

/* As in `Order`. `ranks` has the three other ranks of each string of the module, or zeros. If it is NULL, only numbers
 * are known. */
static struct {
    const uint32_t *ranks;
    bool has_lazy_unions, has_k_subsets;
} known_order;

HOT bool is_known_less_string(Value a, Value b)
{
    if (a >= FIRST_STORED || b >= FIRST_STORED) return false;
    const uint32_t *low = known_order.ranks + 3 * (a - heap.first_string);
    const uint32_t *high = known_order.ranks + 3 * (b - heap.first_string);
    return low[0] && low[0] < high[0] && low[1] < high[1] && low[2] < high[2];
}

static bool is_known_less(Machine *m, Value a, Value b);

/* `is_known_less` for sets of one size. The least element that only one of them has decides. */
static bool is_known_less_set(Machine *m, Value a, Value b)
{
    if (known_order.has_k_subsets) return false;
    uint32_t count = length_of(a), first = first_difference(items_of(a), items_of(b), count);
    for (const Value *item = items_of(b) + first; item < items_of(b) + count; item++)
        if (find_word(items_of(a), count, *item) >= count && !is_known_less(m, items_of(a)[first], *item)) return false;
    return true;
}

/* `is_known_less` for functions of one size. The domains decide, and then the least key at which the values differ. */
static bool is_known_less_function(Machine *m, Value a, Value b)
{
    Value domain = domain_of(m, a);
    if (domain != domain_of(m, b)) return is_known_less(m, domain, domain_of(m, b));
    const Value *x = items_of(a), *y = items_of(b), *keys = items_of(domain);
    uint32_t first = first_difference(x, y, length_of(a));
    for (uint32_t i = first + 1; i < length_of(a); i++)
        if (x[i] != y[i] && !is_known_less(m, keys[first], keys[i])) return false;
    return is_known_less(m, x[first], y[first]);
}

/* Whether `a`, which is less than `b` here, is known to be less in TLC too. */
static bool is_known_less(Machine *m, Value a, Value b)
{
    Kind kind = kind_of(a);
    if (is_inexact(a) || is_inexact(b)) return false;
    if (!known_order.ranks) return kind == NUMBER_KIND && kind_of(b) == NUMBER_KIND;
    if (kind != kind_of(b)) return kind == MODEL_KIND;
    if (kind == STRING_KIND) return is_known_less_string(a, b);
    if (kind < SET_KIND || length_of(a) != length_of(b)) return true;
    check_depth(m);
    return kind == SET_KIND ? is_known_less_set(m, a, b) : is_known_less_function(m, a, b);
}

static bool has_known_order(Machine *m, Value set)
{
    Value *known = &m->ordered_sets[set % ORDERED_SETS];
    if (*known == set) return true;
    for (uint32_t i = 1; i < length_of(set); i++)
        if (!is_known_less(m, items_of(set)[i - 1], items_of(set)[i])) return false;
    *known = set;
    return true;
}

/* --- incomparable
 * values--------------------------------------------------------------------------------------------- */

static bool always_incomparable(Machine *m, Value a, Value b)
{
    Kind kind = kind_of(a), other = kind_of(b);
    check_depth(m);
    if (kind != other) return kind != MODEL_KIND && other != MODEL_KIND;
    if (is_inexact(a) || is_inexact(b)) return a != b;
    if (a == b || kind < SET_KIND || length_of(a) != length_of(b)) return false;
    if (kind == SET_KIND) {
        FOR_EACH_ITEM(x, a)
            FOR_EACH_ITEM(y, b)
                if (!always_incomparable(m, *x, *y)) return false;
        return true;
    }
    if (domain_of(m, a) != domain_of(m, b)) return always_incomparable(m, domain_of(m, a), domain_of(m, b));
    for (uint32_t i = 0; i < length_of(a); i++)
        if (items_of(a)[i] != items_of(b)[i] && !always_incomparable(m, items_of(a)[i], items_of(b)[i])) return false;
    return true;
}

static __attribute__((noinline, cold)) void flag_incomparable(Machine *m, const Node *n)
{
    m->met_incomparable = false;
    remark(n, CLASH);
    __atomic_store_n(&program.met_incomparable, true, __ATOMIC_RELAXED);
}

/* Flags a node if it has compared incomparable values. Call this after its comparisons. */
HOT void flag_if_incomparable(Machine *m, const Node *n)
{
    if (m->met_incomparable) flag_incomparable(m, n);
}

/* Whether the comparisons of a node so far can be an error. Sorting alone is not a use of an inexact number. */
HOT bool may_be_undefined(Machine *m, const Node *n)
{
    bool met_inexact = m->met_inexact;
    m->met_inexact = false;
    return (m->met_incomparable || met_inexact) && !n->detail;
}

/* Equality for `UNCHANGED`. TLC compares the values only in some cases, so incomparable ones only get a flag. */
HOT bool are_same(Machine *m, const Node *n, Value a, Value b)
{
    compare(m, a, b);
    m->has_compared_moved = false;
    flag_if_incomparable(m, n);
    return a == b;
}

/* Whether two words differ, and need no further comparison: it could not fail or set a flag. */
HOT bool are_plainly_different(Value a, Value b)
{
    return a != b && (a | b) < FIRST_STORED && kind_of(a) == kind_of(b) && !heap.types;
}

/* Equality, which is undefined for incomparable values. At a node with `detail`, these only get a flag. */
HOT bool are_equal(Machine *m, const Node *n, Value a, Value b)
{
    if (a == b) return true;
    if (are_plainly_different(a, b)) return false;
    compare_different(m, a, b);
    m->has_compared_moved = false;
    if (may_be_undefined(m, n)) require(m, !always_incomparable(m, a, b));
    flag_if_incomparable(m, n);
    return false;
}

/* Compares a value with the elements of a set that lacks it, as `are_equal` does. */
static void compare_missing(Machine *m, const Node *n, Value set, Value v)
{
    rank_among(m, items_of(set), length_of(set), v);
    check_mixed_set(m, set, v);
    if (may_be_undefined(m, n))
        FOR_EACH_ITEM(item, set) require(m, !always_incomparable(m, v, *item));
    flag_if_incomparable(m, n);
}

HOT bool is_element(Machine *m, const Node *n, Value set, Value v)
{
    if (position_in(m, set, v) < length_of(set)) return true;
    if (length_of(set) && (heap.types || !is_model_value(v))) compare_missing(m, n, set, v);
    return false;
}

/* Whether a set within a value has incomparable neighbours. TLC sorts each set of a state, and so stops at these. */
static bool has_mixed_set(Machine *m, Value v)
{
    if (v < FIRST_STORED) return false;
    Value *known = &m->unmixed_values[v % MOVED_VALUES];
    if (*known == v || kind_of(v) < SET_KIND) return false;
    check_depth(m);
    if (form_of(v) == FUNCTION && has_mixed_set(m, domain_of(m, v))) return true;
    FOR_EACH_ITEM(item, v)
        if (has_mixed_set(m, *item)
            || (form_of(v) == SET && item > items_of(v) && always_incomparable(m, item[-1], *item)))
            return true;
    *known = v;
    return false;
}

/* --- sorting ------------------------------------------------------------------------------------------------------ */

/* Pushes the union of two sorted lists. */
static void push_union(Machine *m, const Value *a, uint32_t a_count, const Value *b, uint32_t b_count)
{
    const Value *a_end = a + a_count, *b_end = b + b_count;
    reserve_words(m, (uint64_t)a_count + b_count);
    while (a < a_end && b < b_end) {
        int order = compare(m, *a, *b);
        push_word(m, order <= 0 ? *a : *b);
        a += order <= 0;
        b += order >= 0;
    }
    while (a < a_end) push_word(m, *a++);
    while (b < b_end) push_word(m, *b++);
    spend(m, a_count + b_count);
}

/* Sorts a list, and returns the number of its different items. */
static uint32_t sort_items(Machine *m, Value *items, uint32_t count)
{
    if (count < 2) return count;
    uint32_t half = count / 2, left = sort_items(m, items, half), right = sort_items(m, items + half, count - half);
    if (left == half && compare(m, items[half - 1], items[half]) < 0) return left + right;
    Value *merged = m->top;
    push_union(m, items, left, items + half, right);
    count = (uint32_t)(m->top - merged);
    memcpy(items, merged, count * sizeof *items);
    m->top = merged;
    return count;
}

/* Like `pop_value`, for a set whose elements come in any order. */
static Value pop_set(Machine *m, const Node *n, Value *first)
{
    m->top = first + sort_items(m, first, (uint32_t)(m->top - first));
    flag_if_incomparable(m, n);
    return check_mixed_set(m, pop_value(m, SET, first), NO_VALUE);
}

/* Like `pop_value`, for the values of a function in the order of its domain. */
static Value pop_function(Machine *m, Value domain, Value *first)
{
    uint32_t count = length_of(domain);
    if (!count) return heap.empty_sequence;
    if (items_of(domain)[0] == ZERO + 1 && items_of(domain)[count - 1] == number(m, count))
        return pop_value(m, SEQUENCE, first);
    push_word(m, domain);
    return pop_value(m, FUNCTION, first);
}

#endif
