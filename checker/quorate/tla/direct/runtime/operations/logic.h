/* Logic, numbers and primes. */
#ifndef TLA_LOGIC_H
#define TLA_LOGIC_H

#include "order.h"

OPERATION(undefined) { fail_with(m, UNDEFINED); }
OPERATION(unlisted) { fail_with(m, TOO_LARGE); }

/* A register that is empty. A variable of an instance then has the value of its expression. */
OPERATION(register)
{
    require(m, n->count);
    return evaluate(m, n->a);
}

OPERATION(not) { return truth(!test(m, n->a)); }

OPERATION(and)
{
    for (uint32_t i = 0; i < n->count; i++)
        if (!test(m, n->parts[i])) return FALSE_VALUE;
    return TRUE_VALUE;
}

OPERATION(or)
{
    for (uint32_t i = 0; i < n->count; i++)
        if (test(m, n->parts[i])) return TRUE_VALUE;
    return FALSE_VALUE;
}

/* As in a guard of an action, all parts are evaluated. */
OPERATION(or_of_all)
{
    bool any = false;
    for (uint32_t i = 0; i < n->count; i++) any |= test(m, n->parts[i]);
    return truth(any);
}

OPERATION(iff)
{
    bool a = test(m, n->a);
    return truth(a == test(m, n->b));
}

/* The arm that applies. The parts are pairs of a condition and an arm, and one more arm. */
HOT const Node *chosen_arm(Machine *m, const Node *n)
{
    uint32_t i = 0;
    for (; i + 1 < n->count; i += 2)
        if (test(m, n->parts[i])) return n->parts[i + 1];
    return n->parts[i];
}

OPERATION(case) { return evaluate(m, chosen_arm(m, n)); }

OPERATION(equal)
{
    Value a = evaluate(m, n->a);
    return truth(are_equal(m, n, a, evaluate(m, n->b)));
}

OPERATION(same)
{
    Value a = evaluate(m, n->a);
    return truth(are_same(m, n, a, evaluate(m, n->b)));
}

/* Fails unless each part has a value. It reads only registers: a variable of an instance must not fall back on its
 * expression. */
OPERATION(assigned)
{
    for (uint32_t i = 0; i < n->count; i++) require(m, m->registers[n->parts[i]->reg]);
    return TRUE_VALUE;
}

/* The test of a kind before a membership. Another kind is undefined, or only gets a flag. */
OPERATION(of_kind)
{
    Value v = evaluate(m, n->a);
    require(m, (kind_of(v) == (Kind)n->detail && !is_inexact(v)) || is_model_value(v));
    if (type_of(v)) flag_incomparable(m, n);
    return truth(!is_model_value(v));
}

OPERATION(perhaps_of_kind)
{
    Value v = evaluate(m, n->a);
    require(m, n->detail != NUMBER_KIND || !is_inexact(v));
    if (kind_of(v) == (Kind)n->detail) return TRUE_VALUE;
    if (!is_model_value(v) || type_of(v)) flag_incomparable(m, n);
    return FALSE_VALUE;
}

OPERATION(prime)
{
    Value *saved = m->top, *now = state_registers(m);
    size_t bytes = program.width * sizeof(Value);
    push_words(m, now, 2 * program.width);
    memcpy(now, primed_registers(m), bytes);
    memset(primed_registers(m), 0, bytes);
    Value v = evaluate(m, n->a);
    memcpy(now, saved, 2 * bytes);
    m->top = saved;
    return v;
}

/* --- numbers ------------------------------------------------------------------------------------------------------ */

/* An operation on the integers `a` and `b`. */
#define ON_INTEGERS(name) \
    HOT Value name##_body(Machine *m, const Node *n, int64_t a, int64_t b); \
    OPERATION(name) \
    { \
        int64_t a = integer(m, evaluate(m, n->a)); \
        return name##_body(m, n, a, integer(m, evaluate(m, n->b))); \
    } \
    HOT Value name##_body(Machine *m UNUSED, const Node *n UNUSED, int64_t a, int64_t b)

/* The value of a result. As in TLC, it is undefined if it needs more than 32 bits. */
HOT Value result(Machine *m, int64_t i, bool has_overflowed)
{
    require(m, !has_overflowed && i == (int32_t)i);
    return number(m, i);
}

#define CHECKED(name, builtin) \
    ON_INTEGERS(name) \
    { \
        bool has_overflowed = builtin(a, b, &a); \
        return result(m, a, has_overflowed); \
    }

CHECKED(plus, __builtin_add_overflow)
CHECKED(minus, __builtin_sub_overflow)
CHECKED(times, __builtin_mul_overflow)

ON_INTEGERS(quotient)
{
    require(m, b > 0);
    return result(m, a / b - (a % b < 0), false);
}

ON_INTEGERS(remainder)
{
    require(m, b > 0);
    return number(m, a % b + (a % b < 0 ? b : 0));
}

ON_INTEGERS(power)
{
    int64_t product = 1;
    bool has_overflowed = false;
    require(m, b > 0 || (b == 0 && a));
    if (a >= -1 && a <= 1 && b > 2) b = 2 - b % 2;
    for (; b && !has_overflowed; b--) has_overflowed = __builtin_mul_overflow(product, a, &product);
    return result(m, product, has_overflowed);
}

ON_INTEGERS(less) { return truth(a < b); }
ON_INTEGERS(at_most) { return truth(a <= b); }
ON_INTEGERS(greater) { return truth(a > b); }
ON_INTEGERS(at_least) { return truth(a >= b); }
ON_INTEGERS(range) { return interval(m, a, b); }

#endif
