/* The operations that bind names: calls and loops.
 *
 * A loop puts each item of its first operand into the register `a`. If a bound cuts the body for one item, the loop
 * goes on, so that the bound does not hide an undefined operation at another item.
 */
#ifndef BINDERS_H
#define BINDERS_H

#include "operations.h"

/* The operands are a body, `a` values, and the registers for these. All values are evaluated before one is bound. */
OPERATION(let)
{
    Value values[n->a + 1];
    for (int32_t i = 0; i < n->a; i++)
        if (is_failure(values[i] = OPERAND(1 + i))) return values[i];
    for (int32_t i = 0; i < n->a; i++) r[~n->operands[1 + n->a + i]] = values[i];
    return OPERAND(0);
}

/* The code whose position is the operand: the body of a recursion, or the statements after the call of a procedure. */
OPERATION(jump)
{
    if (!has_stack()) return give_up(DEEP_CALLS);
    return may_continue() ? evaluate(OPERAND(0), r) : UNDEFINED;
}

/* The first operand. Afterwards, the registers that are the other operands have their old values again. */
OPERATION(preserving)
{
    Value saved[n->count];
    for (int32_t i = 1; i < n->count; i++) saved[i] = r[~n->operands[i]];
    Value result = OPERAND(0);
    for (int32_t i = 1; i < n->count; i++) r[~n->operands[i]] = saved[i];
    return result;
}

BINARY(decreases) { return 0 <= x && x < y ? true : UNDEFINED; }

/* The second operand of a loop for one item. */
HOT Value body_for(const Node *n, Value *r, Value item)
{
    r[n->a] = item;
    return may_continue() ? OPERAND(1) : UNDEFINED;
}

/* Whether the body has the value `b` for all items: then `b`, else the opposite. The body must be total. */
OPERATION(until)
{
    TRY(domain, OPERAND(0));
    FOR_EACH_ITEM(item, domain) {
        Value value = body_for(n, r, *item);
        if (value != n->b) return value;
    }
    return n->b;
}

/* The same for any body, which is evaluated for all items. */
OPERATION(each)
{
    TRY(domain, OPERAND(0));
    Value result = n->b;
    FOR_EACH_ITEM(item, domain) {
        Value value = body_for(n, r, *item);
        if (value == UNDEFINED) return value;
        if (value != n->b && !is_failure(result)) result = value;
    }
    return result;
}

/* All that the operand yields, collected as `a` says. */
OPERATION(collect)
{
    Value *first = heap.top, outcome = OPERAND(0);
    return is_failure(outcome) ? discard(first, outcome) : finish(first, (Collecting)n->a);
}

UNARY(yield)
{
    add(x);
    return false;
}

/* The operands after the body are the first value of the accumulator, and its register. b: a cut ends the loop. */
OPERATION(fold)
{
    TRY(domain, OPERAND(0));
    TRY(result, OPERAND(2));
    Value failure = 0;
    FOR_EACH_ITEM(item, domain) {
        r[~n->operands[3]] = result;
        Value value = body_for(n, r, *item);
        if (value == UNDEFINED || (is_failure(value) && n->b)) return value;
        if (!failure) *(is_failure(value) ? &failure : &result) = value;
    }
    return failure ? failure : result;
}

/* The only item with the greatest (b = 1) or least key. The body selects items, and the third operand is the key. */
OPERATION(extreme)
{
    TRY(domain, OPERAND(0));
    Value failure = 0, best = 0, best_key = 0, winners = 0;
    FOR_EACH_ITEM(item, domain) {
        Value is_selected = body_for(n, r, *item);
        if (!is_selected) continue;
        Value key = is_failure(is_selected) ? is_selected : OPERAND(2);
        if (key == UNDEFINED) return key;
        if (is_failure(key) && !failure) failure = key;
        if (!winners || (n->b ? key > best_key : key < best_key)) {
            best = *item;
            best_key = key;
            winners = 0;
        }
        winners += key == best_key;
    }
    return failure ? failure : winners == 1 ? best : UNDEFINED;
}

#define MOST_REACHED (1 << 14) /* the time for a closure is quadratic */

/* The least set with the items, and with the set that the body gives for each of its elements. */
OPERATION(closure)
{
    TRY(start, OPERAND(0));
    Value *first = heap.top, failure = 0;
    add_all(start);
    for (const Value *next = first; next < heap.top; next++) {
        Value successors = body_for(n, r, *next);
        if (successors == UNDEFINED) return discard(first, UNDEFINED);
        if (is_failure(successors)) {
            if (!failure) failure = successors;
            continue;
        }
        FOR_EACH_ITEM(item, successors) {
            const Value *known = first;
            while (known < heap.top && *known != *item) known++;
            work += (uint64_t)(known - first) / 4;
            if (known == heap.top) add(*item);
            if (heap.top - first > MOST_REACHED) return discard(first, give_up(LARGE_VALUE));
        }
    }
    return failure ? discard(first, failure) : finish(first, AS_SET);
}

#endif
