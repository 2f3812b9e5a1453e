/* The words after the variables in the state of a walk. Each describes one part of a variable, for the features of a
 * hunt.
 *
 * They depend on the values and not on their places in the heap, so a seed repeats a hunt.
 */
#ifndef TLA_OUTLINES_H
#define TLA_OUTLINES_H

#include "../operations/order.h"

#define MAX_KEYS 3 /* as in features.py, like the next one */
#define LENGTH_BITS 6
#define FEATURE_DEPTH 4 /* of nested values */

/* The entry of a variable at some `keys`, which belongs to the node `own`. Parts of one `field` are neighbours. */
typedef struct {
    uint32_t variable, field, is_number;
    Value own, keys[MAX_KEYS];
} Part;

static struct {
    const Value *nodes;
    const Part *parts;
    uint32_t node_count, part_count;
} outlines;

/* The number of a node from 1 on, or 0 if the value is not a node. */
HOT uint32_t node_number(Value v)
{
    uint32_t i = find_word(outlines.nodes, outlines.node_count, v);
    return i < outlines.node_count ? i + 1 : 0;
}

/* A hash in which the name of a node counts only as `own` or another one. A number may mean something else. */
static uint64_t outline_of(Machine *m, Value v, Value own, uint32_t depth)
{
    Form form = form_of(v);
    if (form == IMMEDIATE) return mix(!is_small_number(v) && node_number(v) ? UINT64_MAX - (v == own) : v, 0);
    uint64_t hash = mix(form, length_of(v));
    const Value *keys = form == FUNCTION ? items_of(domain_of(m, v)) : NULL;
    for (uint32_t i = 0; depth && i < length_of(v); i++) {
        uint64_t item = form > FUNCTION ? items_of(v)[i] : outline_of(m, items_of(v)[i], own, depth - 1);
        hash += mix(item, keys ? outline_of(m, keys[i], own, depth - 1) : form == SET ? 0 : i);
    }
    return hash;
}

/* The value of a part, or NO_VALUE if the variable has no such entry. */
static Value value_of_part(Machine *m, const Part *part, const Value *values)
{
    Value v = values[part->variable];
    for (const Value *key = part->keys; key < part->keys + MAX_KEYS && *key; key++) {
        if (form_of(v) != FUNCTION && form_of(v) != SEQUENCE) return NO_VALUE;
        uint32_t i =
            form_of(v) == FUNCTION ? find_word(items_of(domain_of(m, v)), length_of(v), *key) : *key - ZERO - 1;
        if (i >= length_of(v)) return NO_VALUE;
        v = items_of(v)[i];
    }
    return v;
}

HOT uint32_t *feature_words(State *s) { return (uint32_t *)s->w + BUNDLES; }

/* Writes a word for each changed part: a number as it is, or else a hash with the length in the lowest bits. */
static void write_features(Machine *m, const Value *values, const Value *old, State *s)
{
    for (uint32_t i = 0; i < outlines.part_count; i++) {
        const Part *part = &outlines.parts[i];
        if (old && values[part->variable] == old[part->variable]) continue;
        Value v = value_of_part(m, part, values);
        if (old && v == value_of_part(m, part, old)) continue;
        uint32_t word = v - ZERO, length = form_of(v) ? length_of(v) % (1 << LENGTH_BITS) : 0;
        if (!is_small_number(v)) word = (uint32_t)outline_of(m, v, part->own, FEATURE_DEPTH) << LENGTH_BITS | length;
        memcpy(feature_words(s) + i, &word, sizeof word);
    }
}

/* Whether a step raises the greatest number that the nodes have in some field, as a new ballot does. */
static bool raises_number(Machine *m, const Value *values, const Value *old)
{
    Value before = 0, after = 0;
    for (const Part *part = outlines.parts, *end = part + outlines.part_count; part < end; part++) {
        if (!part->is_number || !part->own || values[part->variable] == old[part->variable]) continue;
        Value a = value_of_part(m, part, old), b = value_of_part(m, part, values);
        if (is_small_number(a) && a > before) before = a;
        if (is_small_number(b) && b > after) after = b;
        if (part + 1 < end && part[1].field == part->field) continue;
        if (after > before) return true;
        before = after = 0;
    }
    return false;
}

#endif
