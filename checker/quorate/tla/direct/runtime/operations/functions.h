/* Operations on functions, records, sequences and strings. */
#ifndef TLA_FUNCTIONS_H
#define TLA_FUNCTIONS_H

#include "sets.h"

#include <stdio.h>

/* The position of a key, or at least the length of the function if it is missing. */
HOT uint32_t position_of_key(Machine *m, Value f, Value key)
{
    if (form_of(f) == FUNCTION) return position_in(m, items_of(f)[length_of(f)], key);
    with_form(m, f, SEQUENCE);
    if (is_small_number(key)) return key - ZERO - 1;
    return kind_of(key) == NUMBER_KIND && (uint64_t)integer(m, key) < UINT32_MAX ? (uint32_t)integer(m, key) - 1
                                                                                 : UINT32_MAX;
}

OPERATION(tuple) { return pop_value(m, SEQUENCE, push_parts(m, n, 0)); }
OPERATION(is_function) { return truth(kind_of(evaluate(m, n->a)) == FUNCTION_KIND); }
OPERATION(domain) { return domain_of(m, evaluate(m, n->a)); }

/* The set of the fields, and then their values. */
OPERATION(record)
{
    Value *first = push_parts(m, n, 1);
    push_word(m, evaluate(m, n->a));
    return pop_value(m, FUNCTION, first);
}

OPERATION(apply)
{
    Value f = evaluate(m, n->a);
    uint32_t i = position_of_key(m, f, evaluate(m, n->b));
    require(m, i < length_of(f));
    return items_of(f)[i];
}

/* For `EXCEPT`: the position of a key, or UINT32_MAX if it is missing. */
HOT uint32_t position_to_replace(Machine *m, const Node *n, Value f, Value key)
{
    uint32_t i = position_of_key(m, f, key);
    if (i < length_of(f)) return i;
    require(m, !is_inexact(key));
    Value domain = domain_of(m, f);
    FOR_EACH_ITEM(other, domain) {
        compare(m, key, *other);
        if (!needs_all_elements(m, domain)) break;
    }
    flag_if_incomparable(m, n);
    if (!has_flag(n, MISSED_KEY)) remark(n, MISSED_KEY);
    return UINT32_MAX;
}

HOT Value replace_item(Machine *m, Value f, uint32_t position, Value v)
{
    Value *first = m->top;
    push_words(m, items_of(f), length_of(f) + (form_of(f) == FUNCTION));
    first[position] = v;
    return pop_value(m, form_of(f), first);
}

/* The name of the old value, the function, a key, and the new value. */
OPERATION(except)
{
    Value f = evaluate(m, n->b), key = evaluate(m, n->parts[2]), *name = &m->registers[n->a->reg], outer = *name;
    uint32_t i = position_to_replace(m, n, f, key);
    if (i == UINT32_MAX) return f;
    *name = items_of(f)[i];
    Value v = evaluate(m, n->parts[3]);
    *name = outer;
    return v == items_of(f)[i] ? f : replace_item(m, f, i, v);
}

OPERATION(singleton)
{
    Value *first = m->top;
    push_word(m, evaluate(m, n->a));
    Value domain = pop_value(m, SET, first);
    push_word(m, evaluate(m, n->b));
    return pop_function(m, domain, first);
}

OPERATION(merge)
{
    Value f = evaluate(m, n->a), g = evaluate(m, n->b), left = domain_of(m, f), right = domain_of(m, g);
    Value domain = union_of(m, n, left, right), *first = reserve_words(m, length_of(domain));
    uint32_t i = 0, j = 0;
    FOR_EACH_ITEM(key, domain) {
        bool is_left = i < length_of(left) && items_of(left)[i] == *key;
        push_word(m, is_left ? items_of(f)[i] : items_of(g)[j]);
        i += is_left;
        j += j < length_of(right) && items_of(right)[j] == *key;
    }
    return pop_function(m, domain, first);
}

/* --- sequences and strings ---------------------------------------------------------------------------------------- */

/* Like `pop_value`, but a string of the module's text becomes its atom. Those were stored first, and in their order. */
static Value pop_sequence(Machine *m, Form form, Value *first)
{
    Value v = pop_value(m, form, first);
    if (form != TEXT || v > heap.texts) return v;
    uint32_t low = 0, high = length_of(heap.texts);
    while (high - low > 1) *(items_of(heap.texts)[(low + high) / 2] <= v ? &low : &high) = (low + high) / 2;
    return items_of(heap.texts)[low] == v ? heap.first_string + low : v;
}

/* A sequence, or the characters of a string. */
HOT Value as_sequence(Machine *m, Value v)
{
    if (form_of(v) == SEQUENCE) return v;
    require(m, kind_of(v) == STRING_KIND);
    if (!__atomic_load_n(&program.has_read_text, __ATOMIC_RELAXED))
        __atomic_store_n(&program.has_read_text, true, __ATOMIC_RELAXED);
    return v < FIRST_STORED ? items_of(heap.texts)[v - heap.first_string] : v;
}

static Value subsequence(Machine *m, Value whole, int64_t from, int64_t to)
{
    Value *first = m->top;
    require(m, from > to || (from >= 1 && to <= length_of(whole)));
    if (from <= to) push_words(m, items_of(whole) + from - 1, (uint32_t)(to - from + 1));
    return pop_sequence(m, form_of(whole), first);
}

OPERATION(length) { return number(m, length_of(as_sequence(m, evaluate(m, n->a)))); }
OPERATION(is_sequence) { return truth(form_of(evaluate(m, n->a)) == SEQUENCE); }

OPERATION(head)
{
    Value whole = with_form(m, evaluate(m, n->a), SEQUENCE);
    require(m, length_of(whole));
    return items_of(whole)[0];
}

OPERATION(tail)
{
    Value whole = as_sequence(m, evaluate(m, n->a));
    require(m, length_of(whole));
    return subsequence(m, whole, 2, length_of(whole));
}

OPERATION(subsequence)
{
    Value whole = as_sequence(m, evaluate(m, n->a));
    int64_t from = integer(m, evaluate(m, n->b));
    return subsequence(m, whole, from, integer(m, evaluate(m, n->parts[2])));
}

OPERATION(append)
{
    Value whole = with_form(m, evaluate(m, n->a), SEQUENCE), v = evaluate(m, n->b), *first = m->top;
    push_words(m, items_of(whole), length_of(whole));
    push_word(m, v);
    return pop_value(m, SEQUENCE, first);
}

OPERATION(concat)
{
    Value a = as_sequence(m, evaluate(m, n->a)), b = with_form(m, as_sequence(m, evaluate(m, n->b)), form_of(a));
    Value *first = m->top;
    push_words(m, items_of(a), length_of(a));
    push_words(m, items_of(b), length_of(b));
    return pop_sequence(m, form_of(a), first);
}

static void push_characters(Machine *m, const char *text)
{
    for (reserve_words(m, strlen(text)); *text; text++) push_word(m, (Value)*text);
}

/* Pushes the text of a value, if it has only one in TLC; see `has_one_text` in values.py. `names` are those of model
 * values. */
static void push_text(Machine *m, Value v, Value names)
{
    char digits[24];
    check_depth(m);
    if (is_model_value(v)) {
        Value name = as_sequence(m, items_of(names)[v - FIRST_ATOM]);
        push_words(m, items_of(name), length_of(name));
    } else if (kind_of(v) == STRING_KIND) {
        Value text = as_sequence(m, v);
        FOR_EACH_ITEM(c, text)
            if (*c < ' ' || *c == '"' || *c == '\\') fail_with(m, TOO_LARGE);
        push_characters(m, "\"");
        push_words(m, items_of(text), length_of(text));
        push_characters(m, "\"");
    } else if (kind_of(v) == BOOLEAN_KIND) {
        push_characters(m, v == TRUE_VALUE ? "TRUE" : "FALSE");
    } else if (kind_of(v) == NUMBER_KIND) {
        snprintf(digits, sizeof digits, "%lld", (long long)integer(m, v));
        push_characters(m, digits);
    } else {
        if (form_of(v) != SEQUENCE) fail_with(m, TOO_LARGE);
        push_characters(m, "<<");
        FOR_EACH_ITEM(item, v) {
            push_characters(m, item > items_of(v) ? ", " : "");
            push_text(m, *item, names);
        }
        push_characters(m, ">>");
    }
}

OPERATION(to_string)
{
    Value v = evaluate(m, n->a), names = evaluate(m, n->b), *first = m->top;
    push_text(m, v, names);
    return pop_sequence(m, TEXT, first);
}

#endif
