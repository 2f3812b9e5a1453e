/* The operations that bind no names. Each evaluates its operands in the interpreter's order, up to the first failure.
 */
#ifndef OPERATIONS_H
#define OPERATIONS_H

#include "nodes.h"

/* An operation with one or two operands, which are `x` and `y` in the block that follows. */
#define UNARY(name) \
    HOT Value name##_body(const Node *n, Value x); \
    OPERATION(name) \
    { \
        TRY(x, OPERAND(0)); \
        return name##_body(n, x); \
    } \
    HOT Value name##_body(const Node *n UNUSED, Value x)
#define BINARY(name) \
    HOT Value name##_body(const Node *n, Value x, Value y); \
    OPERATION(name) \
    { \
        TRY(x, OPERAND(0)); \
        TRY(y, OPERAND(1)); \
        return name##_body(n, x, y); \
    } \
    HOT Value name##_body(const Node *n UNUSED, Value x, Value y)

/* --- logic -------------------------------------------------------------------------------------------------------- */

UNARY(not) { return !x; }
UNARY(unwrap) { return x == NONE_VALUE ? UNDEFINED : x; }

/* The first operand that is not `a`: 1 for a conjunction, 0 for a disjunction. */
OPERATION(junction)
{
    Value result = n->a;
    for (int32_t i = 0; i < n->count && result == n->a; i++) result = OPERAND(i);
    return result;
}

OPERATION(if)
{
    TRY(condition, OPERAND(0));
    return OPERAND(condition ? 1 : 2);
}

/* The operand, in a place where the end of an order is an error. */
OPERATION(uncut)
{
    Value value = OPERAND(0);
    return is_failure(value) ? UNDEFINED : value;
}

/* --- numbers ------------------------------------------------------------------------------------------------------ */

HOT Value integer(int64_t exact)
{
    return exact > NONE_VALUE && exact <= INT32_MAX ? (Value)exact : give_up(LARGE_INTEGER);
}

BINARY(equal) { return x == y; }
BINARY(unequal) { return x != y; }
BINARY(less) { return x < y; }
BINARY(at_most) { return x <= y; }
BINARY(greater) { return x > y; }
BINARY(at_least) { return x >= y; }
BINARY(add) { return integer((int64_t)x + y); }
BINARY(subtract) { return integer((int64_t)x - y); }
BINARY(multiply) { return integer((int64_t)x * y); }
BINARY(quotient) { return y > 0 ? x / y - (x % y < 0) : UNDEFINED; }
BINARY(remainder) { return y > 0 ? x % y + (x % y < 0 ? y : 0) : UNDEFINED; }
UNARY(next) { return x + 1 < n->a ? x + 1 : n->b; } /* a: the size of the order; b: the failure at its end */
UNARY(previous) { return x > 0 ? x - 1 : UNDEFINED; }

/* --- records, maps and sequences ---------------------------------------------------------------------------------- */

/* The operands, collected as `a` says. */
OPERATION(literal)
{
    Value *first = heap.top;
    for (int32_t i = 0; i < n->count; i++) {
        Value item = OPERAND(i);
        if (is_failure(item)) return discard(first, item);
        add(item);
    }
    return finish(first, (Collecting)n->a);
}

/* The items of both operands, collected as `a` says. */
BINARY(join)
{
    Value *first = heap.top;
    add_all(x);
    add_all(y);
    return finish(first, (Collecting)n->a);
}

HOT bool has_key(Value list, Value key, Value first_key)
{
    return (uint64_t)((int64_t)key - first_key) < (uint64_t)length_of(list);
}

UNARY(length) { return length_of(x); }
UNARY(field) { return items_of(x)[n->a]; }
UNARY(position) { return position_in(n->a, x); }
UNARY(short) { return length_of(x) <= n->a ? x : n->b; } /* b: the failure if it is too long */
BINARY(at) { return has_key(x, y, n->a) ? items_of(x)[y - n->a] : UNDEFINED; }
BINARY(prefix) { return y >= 0 && y <= length_of(x) ? list_of(items_of(x), y) : UNDEFINED; }
BINARY(suffix)
{
    return y >= 1 && y <= length_of(x) + 1 ? list_of(items_of(x) + y - 1, length_of(x) - y + 1) : UNDEFINED;
}

OPERATION(with_at)
{
    TRY(list, OPERAND(0));
    TRY(key, OPERAND(1));
    if (!has_key(list, key, n->a)) return UNDEFINED;
    TRY(value, OPERAND(2));
    const Value *place = items_of(list) + (key - n->a);
    if (*place == value) return list;
    Value *first = heap.top;
    FOR_EACH_ITEM(item, list) add(item == place ? value : *item);
    return finish(first, AS_LIST);
}

/* --- sets --------------------------------------------------------------------------------------------------------- */

BINARY(member) { return contains(y, x); }

BINARY(subset)
{
    work += (uint32_t)length_of(x);
    FOR_EACH_ITEM(item, x)
        if (!contains(y, *item)) return false;
    return true;
}

/* The intersection if `a` is 1, and the difference if it is 0. */
BINARY(select)
{
    Value *first = heap.top;
    work += (uint32_t)length_of(x);
    FOR_EACH_ITEM(item, x)
        if (contains(y, *item) == n->a) add(*item);
    return finish(first, AS_LIST);
}

BINARY(interval)
{
    Value *first = heap.top;
    if ((int64_t)y - x >= MOST_ITEMS) return give_up(LARGE_VALUE);
    for (int64_t i = x; i <= y; i++) add((Value)i);
    return finish(first, AS_LIST);
}

/* a: the most elements that the set may have. */
UNARY(subsets)
{
    if (length_of(x) > n->a) return UNDEFINED;
    Value *first = heap.top;
    for (uint64_t mask = 0; !(mask >> length_of(x)); mask++) {
        Value *subset = heap.top;
        FOR_EACH_BIT(i, mask) add(items_of(x)[i]);
        add(finish(subset, AS_LIST));
        if (trouble || !may_continue()) return discard(first, UNDEFINED);
    }
    return finish(first, AS_SET);
}

#endif
