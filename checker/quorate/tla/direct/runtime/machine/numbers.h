/* Converts between values of TLA+ and integers of C, and builds intervals, such as the domain of a sequence. */
#ifndef TLA_NUMBERS_H
#define TLA_NUMBERS_H

#include "machine.h"

/* An `InexactNumber` of values.py has two zeros, and then the characters of its key. It comes after all integers. */
HOT bool is_inexact(Value v) { return form_of(v) == LARGE_NUMBER && length_of(v) > 2; }
HOT bool is_integer(Value v) { return kind_of(v) == NUMBER_KIND && !is_inexact(v); }

static __attribute__((noinline)) int64_t large_integer(Machine *m, Value v)
{
    int64_t i;
    require(m, !is_inexact(v));
    memcpy(&i, items_of(with_form(m, v, LARGE_NUMBER)), sizeof i);
    return i;
}

HOT int64_t integer(Machine *m, Value v) { return is_small_number(v) ? (int64_t)v - ZERO : large_integer(m, v); }

static __attribute__((noinline)) Value large_number(Machine *m, int64_t i)
{
    Value words[2], *first = m->top;
    memcpy(words, &i, sizeof i);
    push_words(m, words, 2);
    return pop_value(m, LARGE_NUMBER, first);
}

HOT Value number(Machine *m, int64_t i)
{
    return i >= FIRST_NUMBER - ZERO && i < FIRST_STORED - ZERO ? (Value)(i + ZERO) : large_number(m, i);
}

static Value interval(Machine *m, int64_t low, int64_t high)
{
    Value *known = (uint64_t)low < 2 && (uint64_t)high < INTERVALS ? &m->intervals[low][high] : NULL;
    if (known && *known) return *known;
    if (high < low) return heap.empty_set;
    if ((uint64_t)high - (uint64_t)low > STACK_WORDS) fail_with(m, TOO_LARGE);
    Value *first = reserve_words(m, (uint64_t)(high - low) + 1);
    for (int64_t i = 0; i <= high - low; i++) push_word(m, number(m, low + i));
    Value set = pop_value(m, SET, first);
    return known ? *known = set : set;
}

HOT Value domain_of(Machine *m, Value f)
{
    if (form_of(f) == FUNCTION) return items_of(f)[length_of(f)];
    return interval(m, 1, length_of(with_form(m, f, SEQUENCE)));
}

#endif
