/* Types, and the operations that need them: the check of ranges, and the order of values.
 *
 * An option has the type of its content, so each function first tests for NONE_VALUE.
 */
#ifndef TYPES_H
#define TYPES_H

#include "operations.h"

/* As in types.py. */
typedef enum {
    SCALAR,   /* from `a` to `b` */
    ELEMENT,  /* of the permuted sort `a` */
    QUORUM,   /* a position in the list `a` of sets, whose type is the part */
    RECORD,   /* with a part for each field */
    SEQUENCE, /* of the part */
    SORTED,   /* a set or bag of the part */
    MAP,      /* to the first part from the list `a` of keys, whose type is the second part */
    QUEUED,   /* a kind and a message, with a part for each kind */
} Kind;

/* It is in the code, and its parts are the positions of other types. */
typedef struct {
    int32_t kind, has_ranges, is_renamed, a, b, parts[];
} Type;

static const Type any_integer = {SCALAR, false, false, 0, 0};

HOT const Type *type_at(int32_t position) { return (const Type *)(all_code + position); }
HOT int32_t position_of(const Type *type) { return (int32_t)((const int32_t *)type - all_code); }

/* The type of the item i of a list. */
HOT const Type *item_type(const Type *type, Value list, int32_t i)
{
    if (type->kind == QUEUED) return i ? type_at(type->parts[*items_of(list)]) : &any_integer;
    return type_at(type->parts[type->kind == RECORD ? i : 0]);
}

static bool is_in_range(const Type *type, Value value)
{
    if (!type->has_ranges || value == NONE_VALUE) return true;
    if (type->kind == SCALAR) return type->a <= value && value <= type->b;
    if (*checked_type_of(value) == position_of(type)) return true;
    work += (uint32_t)length_of(value);
    for (int32_t i = 0; i < length_of(value); i++)
        if (!is_in_range(item_type(type, value, i), items_of(value)[i])) return false;
    *checked_type_of(value) = position_of(type);
    return true;
}

UNARY(in_range) { return is_in_range(type_at(n->a), x) ? x : UNDEFINED; }

/* The two orders differ only for sets; see `Domains.key` and first_element.py. */
typedef enum { OF_LOOPS, OF_CHOOSE } Order;

static bool precedes(const Type *type, Order order, Value x, Value y);

/* Of the elements that only one set has, the least comes first for `choose`, and the greatest comes last for loops. */
static bool set_precedes(const Type *item, Order order, Value x, Value y)
{
    Value sets[] = {x, y}, decisive = 0;
    int owner = -1;
    for (int side = 0; side < 2; side++)
        FOR_EACH_ITEM(element, sets[side]) {
            if (contains(sets[!side], *element)) continue;
            if (owner >= 0 && precedes(item, order, *element, decisive) != (order == OF_CHOOSE)) continue;
            decisive = *element;
            owner = side;
        }
    return owner == (order == OF_LOOPS);
}

static bool precedes(const Type *type, Order order, Value x, Value y)
{
    work++;
    if (x == y || x == NONE_VALUE || y == NONE_VALUE || type->kind < RECORD) return x < y;
    if (type->kind == SORTED && (order == OF_LOOPS || length_of(x) == length_of(y)))
        return set_precedes(type_at(type->parts[0]), order, x, y);
    if (length_of(x) != length_of(y)) return length_of(x) < length_of(y);
    int32_t i = 0;
    while (items_of(x)[i] == items_of(y)[i]) i++;
    return precedes(item_type(type, x, i), order, items_of(x)[i], items_of(y)[i]);
}

/* `choose`, for elements of the type `a`. */
UNARY(first)
{
    Value least = UNDEFINED;
    FOR_EACH_ITEM(item, x)
        if (least == UNDEFINED || precedes(type_at(n->a), OF_CHOOSE, *item, least)) least = *item;
    return least;
}

/* The elements of a set, of the type `a`, in the order of the interpreter's loops. */
UNARY(ordered)
{
    Value *first = heap.top;
    add_all(x);
    for (Value *next = first; next < heap.top; next++) {
        Value moved = *next, *at = next;
        for (; at > first && precedes(type_at(n->a), OF_LOOPS, moved, at[-1]); at--) *at = at[-1];
        *at = moved;
        if (!may_continue()) return discard(first, UNDEFINED);
    }
    return finish(first, AS_LIST);
}

#endif
