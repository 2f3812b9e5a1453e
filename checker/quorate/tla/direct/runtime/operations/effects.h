/* The operations that reach outside of the evaluator, and the text of JSON. */
#ifndef TLA_EFFECTS_H
#define TLA_EFFECTS_H

#include "services.h"

/* Gets a node with its values, in any thread, and must make no value. Returns whether it wants more. */
typedef bool Printer(uint32_t node, Value shown, Value result);

static Printer *printer;

static Value call_printer(Machine *m UNUSED, uint32_t node, Value shown, Value result, Value c UNUSED)
{
    Printer *own = __atomic_load_n(&printer, __ATOMIC_RELAXED);
    if (own && !own(node, shown, result)) __atomic_store_n(&printer, NULL, __ATOMIC_RELAXED);
    return TRUE_VALUE;
}

/* The second part, which is also printed with a `detail`. The first one may be too large to list, but not undefined.
 * The printer shows each line once, so it does not matter whether a memo skips this. */
OPERATION(print)
{
    Value shown = attempt(m, evaluate_part, n->a);
    if (!shown && m->failure == UNDEFINED) fail_with(m, UNDEFINED);
    Value result = evaluate(m, n->b);
    if (shown && __atomic_load_n(&printer, __ATOMIC_RELAXED))
        recall_outcome(m, n->number, shown, n->detail ? result : NO_VALUE, 0, call_printer);
    return result;
}

/* `TLCSet("exit", …)`. The search ends with the level that it is filling, so the result does not depend on threads. */
OPERATION(exit)
{
    if (evaluate(m, n->a) != TRUE_VALUE) return TRUE_VALUE;
#ifndef WALKS
    if (limits.search && program.obeys_exit) {
        __atomic_store_n(&limits.search->options.max_depth, limits.search->depth + 1, __ATOMIC_RELAXED);
        __atomic_store_n(&program.has_exited, true, __ATOMIC_RELAXED);
    }
#endif
    return TRUE_VALUE;
}

/* What a `TLCSet` has stored: its first value, and the range of its numbers. As in interface.py. */
typedef struct {
    int64_t least, greatest;
    Value first;
} Stored;

static Stored *stored_by_node;

/* `entries` has one for each node of the loaded program, and must stay until the next program. */
void module_record_registers(Stored *entries) { stored_by_node = entries; }

static void extend_range(int64_t *end, int64_t i, bool is_upper)
{
    int64_t old = __atomic_load_n(end, __ATOMIC_RELAXED);
    while (is_upper ? i > old : i < old)
        if (__atomic_compare_exchange_n(end, &old, i, true, __ATOMIC_RELAXED, __ATOMIC_RELAXED)) return;
}

/* `TLCSet` with a key and a value. No evaluation sees its effect, so neither threads nor memos change the result; see
 * registers.py. */
OPERATION(set_register)
{
    Value v = evaluate(m, n->b);
    Stored *stored = &stored_by_node[n->number];
    if (!__atomic_load_n(&stored->first, __ATOMIC_RELAXED)) __atomic_store_n(&stored->first, v, __ATOMIC_RELAXED);
    if (!is_integer(v)) return TRUE_VALUE;
    extend_range(&stored->least, integer(m, v), false);
    extend_range(&stored->greatest, integer(m, v), true);
    return TRUE_VALUE;
}

/* --- draws that can be repeated, as in draws.py ------------------------------------------------------------------- */

static uint64_t mix_for_draw(uint64_t state, uint64_t word)
{
    uint64_t z = state + (word + 1) * UINT64_C(0x9E3779B97F4A7C15);
    z = (z ^ z >> 30) * UINT64_C(0xBF58476D1CE4E5B9);
    z = (z ^ z >> 27) * UINT64_C(0x94D049BB133111EB);
    return z ^ z >> 31;
}

/* It depends only on the value, and not on its place in the heap. */
static uint64_t hash_for_draw(Machine *m, Value v, Value names)
{
    check_depth(m);
    spend(m, 1);
    if (is_model_value(v)) v = items_of(names)[v - FIRST_ATOM];
    Kind kind = kind_of(v);
    if (kind == BOOLEAN_KIND) return mix_for_draw(0, v == TRUE_VALUE);
    if (kind == NUMBER_KIND) return is_inexact(v) ? 0 : mix_for_draw(0, (uint64_t)integer(m, v));
    if (v < FIRST_STORED) v = items_of(heap.texts)[v - heap.first_string];
    uint64_t sum = 0;
    for (uint32_t i = 0; i < length_of(v); i++) {
        Value item = items_of(v)[i];
        uint64_t hash = kind == STRING_KIND ? mix_for_draw(0, item) : hash_for_draw(m, item, names);
        if (form_of(v) == FUNCTION)
            hash = mix_for_draw(hash_for_draw(m, items_of(domain_of(m, v))[i], names), hash);
        else if (kind != SET_KIND)
            hash = mix_for_draw(mix_for_draw(0, i + 1), hash);
        sum += hash;
    }
    return mix_for_draw(kind == SET_KIND ? 1 : 2, sum);
}

/* The parts are a key, the names of the model values, and the arguments of `RandomElement` or `RandomSubset`. */
OPERATION(draw)
{
    Value key = evaluate(m, n->a), names = evaluate(m, n->b), set = evaluate_set(m, last_part(n));
    uint64_t seed = hash_for_draw(m, key, names);
    uint32_t count = length_of(set);
    if (n->count == 3) {
        require(m, count > 0);
        return items_of(set)[seed % count];
    }
    int64_t size = integer(m, evaluate(m, n->parts[2]));
    require(m, size >= 0);
    spend(m, count);
    Value *first = m->top;
    for (uint32_t i = 0; i < count; i++)
        if ((int64_t)(mix_for_draw(seed, i) % (count - i)) < size - (m->top - first))
            push_words(m, items_of(set) + i, 1);
    return pop_value(m, SET, first);
}

/* --- JSON, as in json_values.py ----------------------------------------------------------------------------------- */

typedef enum { ANY_JSON, JSON_ARRAY, JSON_OBJECT } JsonForm;

static void push_json_string(Machine *m, Value string)
{
    static const char special[] = "\"\\\b\f\n\r\t", letters[] = "\"\\bfnrt";
    Value text = as_sequence(m, string);
    char escape[16];
    push_characters(m, "\"");
    FOR_EACH_ITEM(c, text) {
        const char *listed = *c && *c < 128 ? strchr(special, (int)*c) : NULL;
        if (!listed && *c >= ' ' && *c != 0x2028 && *c != 0x2029) {
            push_words(m, c, 1);
            continue;
        }
        if (listed)
            snprintf(escape, sizeof escape, "\\%c", letters[listed - special]);
        else
            snprintf(escape, sizeof escape, "\\u%04x", (unsigned)*c);
        push_characters(m, escape);
    }
    push_characters(m, "\"");
}

static void push_json_key(Machine *m, Value key, Value names)
{
    if (kind_of(key) != STRING_KIND) {
        Value *first = m->top;
        push_text(m, key, names);
        key = pop_sequence(m, TEXT, first);
    }
    push_json_string(m, key);
}

static void push_json(Machine *m, Value v, Value names, JsonForm wanted)
{
    Form form = form_of(v);
    check_depth(m);
    spend(m, 1);
    if (form != SET && form != SEQUENCE && form != FUNCTION) {
        require(m, wanted == ANY_JSON);
        if (kind_of(v) == BOOLEAN_KIND)
            push_characters(m, v == TRUE_VALUE ? "true" : "false");
        else if (kind_of(v) == NUMBER_KIND)
            push_text(m, v, names);
        else
            push_json_key(m, v, names);
        return;
    }
    require(m, form != SET || wanted != JSON_OBJECT);
    bool is_object = form == FUNCTION || wanted == JSON_OBJECT;
    push_characters(m, is_object ? "{" : "[");
    for (uint32_t i = 0; i < length_of(v); i++) {
        push_characters(m, i ? "," : "");
        if (is_object) push_json_key(m, form == FUNCTION ? items_of(domain_of(m, v))[i] : number(m, i), names);
        push_characters(m, is_object ? ":" : "");
        push_json(m, items_of(v)[i], names, ANY_JSON);
    }
    push_characters(m, is_object ? "}" : "]");
}

/* The `detail` is a JsonForm. */
OPERATION(to_json)
{
    Value v = evaluate(m, n->a), names = evaluate(m, n->b), *first = m->top;
    push_json(m, v, names, (JsonForm)n->detail);
    return pop_sequence(m, TEXT, first);
}

#endif
