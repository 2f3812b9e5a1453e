/* What an evaluation must also do for the states that a search with orbits does not store; see orbits.py.
 *
 * In those states, the elements of a set come in other orders, unless no permutation moves an atom within it.
 */
#ifndef TLA_REORDERING_H
#define TLA_REORDERING_H

#include "machine.h"

#define IS_MOVED (UINT32_C(1) << 31) /* beside a value in `moved_values` */

static __attribute__((noinline)) bool has_moved_atom(Machine *m, Value v)
{
    if (v < FIRST_STORED) return v < reordering.width && reordering.is_moved[v];
    if (form_of(v) > FUNCTION) return false;
    Value *known = &m->moved_values[v % MOVED_VALUES];
    if ((*known & ~IS_MOVED) == v) return *known & IS_MOVED;
    check_depth(m);
    bool found = false;
    for (uint32_t i = 0; i < length_of(v) + (form_of(v) == FUNCTION) && !found; i++) found = has_moved_atom(m, items_of(v)[i]);
    *known = found ? v | IS_MOVED : v;
    return found;
}

/* Whether a loop over a set must go on after its result is known, because a later element may be undefined or clash. */
HOT bool needs_all_elements(Machine *m, Value set)
{
    return __builtin_expect(reordering.is_on, 0) && length_of(set) > 1 && has_moved_atom(m, set);
}

#endif
