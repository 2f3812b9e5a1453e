/* Hashes of the fields of each node. features.py describes them as leaves: small parts of the packed state.
 *
 * A hash is the sum of its leaves, so a step costs only as much as the leaves that it changes.
 */
#ifndef FEATURES_H
#define FEATURES_H

#include "walk.h"

#define FIELDS 64 /* if there are more, some share a number */

enum { VALUE, EQUALS, MEMBERS }; /* what a leaf contributes: its value, whether that is `operand`, or its number of bits */

/* The value is (bits - skip) / divisor % modulus, where a modulus of 0 is none. The last node stands for global state. */
typedef struct {
    uint64_t skip, divisor, modulus, operand, salt;
    uint32_t at, width, node, field, reading;
} Leaf;

typedef struct {
    uint64_t bits;
    uint32_t leaf;
} Reader;

typedef struct {
    const Leaf *leaves;
    LIST(Reader) *readers; /* for each word of a state */
    uint64_t *state, *values;
    uint64_t (*hashes)[FIELDS];
    uint64_t *changed; /* for each node, the bits of the fields that the last `describe` changed */
    uint64_t changes;  /* their union */
} Features;

static uint64_t leaf_value(const Leaf *leaf, const uint64_t *state)
{
    uint32_t word = leaf->at / 64, shift = leaf->at % 64;
    uint64_t value = state[word] >> shift;
    if (shift + leaf->width > 64) value |= state[word + 1] << (64 - shift);
    value &= (UINT64_C(1) << leaf->width) - 1;
    if (value < leaf->skip) return 0;
    if (leaf->modulus) value = (value - leaf->skip) / leaf->divisor % leaf->modulus;
    if (leaf->reading == EQUALS) value = value == leaf->operand;
    if (leaf->reading == MEMBERS) value = (uint64_t)__builtin_popcountll(value);
    return scrambled(leaf->salt + value);
}

HOT void read_leaf(Features *features, uint32_t number, const uint64_t *state)
{
    const Leaf *leaf = &features->leaves[number];
    uint64_t difference = leaf_value(leaf, state) - features->values[number];
    if (!difference) return;
    features->values[number] += difference;
    features->hashes[leaf->node][leaf->field] += difference;
    features->changed[leaf->node] |= UINT64_C(1) << leaf->field;
    features->changes |= UINT64_C(1) << leaf->field;
}

static void prepare_features(Walk *walk, Features *features, const Leaf *leaves, uint32_t count)
{
    features->leaves = leaves;
    features->readers = allocate(walk, walk->words * sizeof *features->readers);
    features->state = allocate(walk, 8 * walk->words);
    features->values = allocate(walk, 8 * (uint64_t)count);
    features->hashes = allocate(walk, (walk->task->nodes + 1) * sizeof *features->hashes);
    features->changed = allocate(walk, (walk->task->nodes + 1) * sizeof *features->changed);
    for (uint32_t i = 0; i < count; i++) {
        uint32_t word = leaves[i].at / 64, shift = leaves[i].at % 64;
        uint64_t bits = (UINT64_C(1) << leaves[i].width) - 1;
        APPEND(walk, features->readers[word], (Reader){bits << shift, i});
        if (shift + leaves[i].width > 64) APPEND(walk, features->readers[word + 1], (Reader){bits >> (64 - shift), i});
        read_leaf(features, i, features->state);
    }
}

/* Make the hashes those of the current state. */
static void describe(const Walk *walk, Features *features)
{
    memset(features->changed, 0, (walk->task->nodes + 1) * sizeof *features->changed);
    features->changes = 0;
    for (uint32_t word = 0; word < walk->words; word++) {
        uint64_t difference = walk->state[word] ^ features->state[word];
        if (!difference) continue;
        features->state[word] = walk->state[word];
        const Reader *readers = features->readers[word].at;
        for (uint64_t i = features->readers[word].count; i--;)
            if (readers[i].bits & difference) read_leaf(features, readers[i].leaf, walk->state);
    }
}

/* The hash of some fields of a node. */
HOT uint64_t seen_as(const Features *features, uint32_t node, uint64_t fields)
{
    uint64_t sum = 0;
    FOR_EACH_BIT(field, fields) sum += features->hashes[node][field];
    return scrambled(sum);
}

#endif
