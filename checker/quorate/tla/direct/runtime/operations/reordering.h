/* What an evaluation must also do for the states that a search with orbits does not store; see orbits.py.
 *
 * In those states, the elements of a set come in other orders, unless no permutation moves an atom within it.
 */
#ifndef TLA_REORDERING_H
#define TLA_REORDERING_H

#include "../machine/machine.h"
#include "../machine/numbers.h"

#define IS_MOVED (UINT32_C(1) << 31) /* beside a value in `moved_values` */

static __attribute__((noinline)) bool has_moved_atom(Machine *m, Value v)
{
    if (v < FIRST_STORED) return v < reordering.width && reordering.is_moved[v];
    if (form_of(v) > FUNCTION) return false;
    Value *known = &m->moved_values[v % MOVED_VALUES];
    if ((*known & ~IS_MOVED) == v) return *known & IS_MOVED;
    check_depth(m);
    bool found = false;
    for (uint32_t i = 0; i < length_of(v) + (form_of(v) == FUNCTION) && !found; i++)
        found = has_moved_atom(m, items_of(v)[i]);
    *known = found ? v | IS_MOVED : v;
    return found;
}

/* Whether a loop over a set must go on after its result is known, because a later element may be undefined or
 * incomparable. */
HOT bool needs_all_elements(Machine *m, Value set)
{
    return __builtin_expect(reordering.is_on, 0) && length_of(set) > 1 && has_moved_atom(m, set);
}

/* --- values of different kinds
 * ------------------------------------------------------------------------------------------
 *
 * Whether a comparison fails can depend on the order of the items of a set or a function. It cannot if the values have
 * only one kind at each place. A place is a way into a value, on which all items that can be reordered count as one.
 * No model value has a type here, so they are comparable with all values.
 */

#define MAX_PLACES 128

typedef struct {
    uint64_t places[MAX_PLACES]; /* their hashes. Two that collide can only give up the symmetry */
    Kind kinds[MAX_PLACES];
    uint32_t count;
} Places;

enum { ELEMENT_STEP = 1, ENTRY_STEP, DOMAIN_STEP };

/* Notes the kinds within a value. Returns false if a place has two, or if there are too many places. */
static bool note_kinds(Machine *m, Places *known, Value v, uint64_t place)
{
    Kind kind = kind_of(v);
    if (kind == MODEL_KIND) return true;
    uint32_t at = 0;
    while (at < known->count && known->places[at] != place) at++;
    if (at == MAX_PLACES) return false;
    if (at == known->count) known->places[at] = place, known->kinds[known->count++] = kind;
    if (known->kinds[at] != kind) return false;
    if (kind < SET_KIND) return true;
    check_depth(m);
    spend(m, length_of(v));
    Value domain = kind == FUNCTION_KIND ? domain_of(m, v) : NO_VALUE;
    for (uint32_t i = 0; i < length_of(v); i++) {
        uint64_t step = !domain ? ELEMENT_STEP : has_moved_atom(m, domain) ? ENTRY_STEP : (uint64_t)domain << 32 | i;
        if (!note_kinds(m, known, items_of(v)[i], mix(place, step))) return false;
    }
    /* of one size, they are compared */
    return !domain || note_kinds(m, known, domain, mix(mix(place, DOMAIN_STEP), length_of(v)));
}

/* Gives up the symmetry unless two values have one kind at each place. `b` may be NO_VALUE, or stand for an element of
 * `a`. */
static __attribute__((noinline)) void check_mixed_kinds(Machine *m, Value a, Value b, bool as_element)
{
    uint64_t pair = (uint64_t)a << 32 | b | (as_element ? IS_MOVED : 0),
             *unmixed = &m->unmixed_pairs[pair % MOVED_VALUES];
    if (*unmixed == pair) return;
    Places known;
    known.count = 0;
    if (note_kinds(m, &known, a, 0) && note_kinds(m, &known, b, as_element ? mix(0, ELEMENT_STEP) : 0))
        *unmixed = pair;
    else
        note_order_dependence();
}

/* The set that gives the items of a set or a function their order. */
HOT Value ordering_set(Value v) { return form_of(v) == FUNCTION ? items_of(v)[length_of(v)] : v; }

/* Checks the kinds in two compared values of one form and length, if a permutation reorders their items. */
HOT void check_mixed_pair(Machine *m, Value a, Value b)
{
    if (form_of(a) == SEQUENCE || !(needs_all_elements(m, ordering_set(a)) || needs_all_elements(m, ordering_set(b))))
        return;
    m->has_compared_moved = true;
    check_mixed_kinds(m, a, b, false);
}

/* Checks the kinds in a set that was sorted or searched, and returns it. Another order would compare other
 * neighbours. */
HOT Value check_mixed_set(Machine *m, Value set, Value sought)
{
    if (__builtin_expect(m->has_compared_moved, 0)) check_mixed_kinds(m, set, sought, true);
    m->has_compared_moved = false;
    return set;
}

#endif
