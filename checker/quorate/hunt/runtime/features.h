/* The features of the current state. features.py describes fields as leaves: small parts of the packed state.
 *
 * A hash is the sum of its leaves, so a step costs only as much as the leaves that it changes.
 */
#ifndef FEATURES_H
#define FEATURES_H

#include "values.h"
#include "walks/walk.h"

#define FIELDS 64 /* if there are more, some share a number */

/* What a leaf contributes; see `Reading` in features.py. The elements of all orders are the bits of one word. */
enum { VALUE, EQUALS, MEMBERS, RANK };

/* A part of a number: (number - skip) / weight % base. A number below `skip` has no such part. */
typedef struct {
    uint64_t skip, weight, base;
} Digit;

/* The value is a digit of a digit ... of some bits. The last node stands for global state. */
typedef struct {
    const Digit *digits;
    uint64_t operand, salt;
    uint32_t digit_count, at, width, node, field, reading;
} Leaf;

typedef struct {
    uint64_t bits;
    uint32_t leaf;
} Reader;

enum { SINGLES, PAIRS, WHOLE };

/* A kind of feature: some fields of each node or of each pair, with those of the global state; or the whole state. */
typedef struct {
    uint64_t fields;
    uint32_t scope;
} View;

/* The fields of a node in a view: the elements that count by rank, for each the sum of the salts of its leaves, and a
 * hash of the rest. */
typedef struct {
    uint64_t version, rest, elements, salts[64];
} Summary;

typedef struct {
    const Leaf *leaves;
    const View *views;
    uint32_t nodes;
    VECTOR(Reader) *readers;  /* for each word of a state */
    VECTOR(uint32_t) *ranked; /* for each node, its leaves that count by rank */
    uint64_t firsts;          /* the first element of each order, which always has a rank of its own */
    uint64_t *state, *values;
    uint64_t (*hashes)[FIELDS]; /* of the other leaves */
    uint64_t *changed;          /* for each node, the bits of the fields that the last `describe` changed */
    uint64_t changes;           /* their union */
    uint64_t *versions;         /* for each node, the number of changes so far */
    Summary *summaries;         /* for each view and node; they are updated when they are needed */
    VECTOR(uint64_t) found;
} Features;

static uint64_t leaf_value(const Leaf *leaf, const uint64_t *state)
{
    uint64_t value = load(state, leaf->at, leaf->width);
    for (const Digit *digit = leaf->digits, *end = digit + leaf->digit_count; digit < end; digit++) {
        if (value < digit->skip) return 0;
        value = (value - digit->skip) / digit->weight % digit->base;
    }
    if (leaf->reading == RANK) return UINT64_C(1) << (leaf->operand + value);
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
    if (leaf->reading != RANK) features->hashes[leaf->node][leaf->field] += difference;
    features->changed[leaf->node] |= UINT64_C(1) << leaf->field;
    features->changes |= UINT64_C(1) << leaf->field;
    features->versions[leaf->node]++;
}

static void prepare_features(Walk *walk, Features *features, const Leaf *leaves, uint32_t count, const View *views,
                             uint32_t view_count)
{
    features->leaves = leaves;
    features->views = views;
    features->nodes = walk->task->nodes;
    features->versions = allocate(walk, (walk->task->nodes + 1) * sizeof *features->versions);
    features->summaries = allocate(walk, (uint64_t)view_count * (walk->task->nodes + 1) * sizeof *features->summaries);
    features->readers = allocate(walk, walk->words * sizeof *features->readers);
    features->ranked = allocate(walk, (walk->task->nodes + 1) * sizeof *features->ranked);
    features->state = allocate(walk, 8 * walk->words);
    features->values = allocate(walk, 8 * (uint64_t)count);
    features->hashes = allocate(walk, (walk->task->nodes + 1) * sizeof *features->hashes);
    features->changed = allocate(walk, (walk->task->nodes + 1) * sizeof *features->changed);
    for (uint32_t i = 0; i < count; i++) {
        uint32_t word = leaves[i].at / 64, shift = leaves[i].at % 64;
        uint64_t bits = (UINT64_C(1) << leaves[i].width) - 1;
        PUSH(walk, features->readers[word], (Reader){bits << shift, i});
        if (shift + leaves[i].width > 64) PUSH(walk, features->readers[word + 1], (Reader){bits >> (64 - shift), i});
        if (leaves[i].reading == RANK) {
            PUSH(walk, features->ranked[leaves[i].node], i);
            features->firsts |= UINT64_C(1) << leaves[i].operand;
        }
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
        const Reader *readers = features->readers[word].items;
        for (uint64_t i = features->readers[word].count; i--;)
            if (readers[i].bits & difference) read_leaf(features, readers[i].leaf, walk->state);
    }
}

static const Summary *summary_of(Features *features, uint32_t view, uint32_t node)
{
    Summary *summary = &features->summaries[view * (features->nodes + 1) + node];
    uint64_t fields = features->views[view].fields, elements = 0, rest = 0;
    if (summary->version == features->versions[node] + 1) return summary;
    FOR_EACH_BIT(field, fields) rest += features->hashes[node][field];
    for (uint64_t i = 0; i < features->ranked[node].count; i++) {
        uint32_t number = features->ranked[node].items[i];
        uint64_t element = features->values[number];
        if (!element || !(fields >> features->leaves[number].field & 1)) continue;
        uint64_t *salts = &summary->salts[__builtin_ctzll(element)];
        *salts = features->leaves[number].salt + (elements & element ? *salts : 0);
        elements |= element;
    }
    summary->elements = elements;
    summary->rest = rest;
    summary->version = features->versions[node] + 1;
    return summary;
}

/* The hash of a summary, in which each element counts by its rank among the `known` ones. */
HOT uint64_t seen_as(const Summary *summary, uint64_t known)
{
    uint64_t sum = summary->rest, rank = 0;
    if (summary->elements)
        FOR_EACH_BIT(element, known) {
            rank++;
            if (summary->elements >> element & 1) sum += scrambled(summary->salts[element] + rank);
        }
    return scrambled(sum);
}

/* The feature of two nodes, or of one if they are the same, with the global state. */
static uint64_t feature_of(Features *features, uint32_t view, uint32_t a, uint32_t b)
{
    const Summary *first = summary_of(features, view, a), *second = summary_of(features, view, b);
    const Summary *global = summary_of(features, view, features->nodes);
    uint64_t known = features->firsts | first->elements | second->elements | global->elements;
    return 3 * seen_as(global, known) + seen_as(first, known) + (a == b ? 0 : seen_as(second, known));
}

/* List in `found` the features of a view that the last `describe` has changed, or `all` of them. */
static void list_features(Walk *walk, Features *features, uint32_t number, bool all)
{
    const View *view = &features->views[number];
    uint32_t nodes = features->nodes;
    features->found.count = 0;
    if (view->scope == WHOLE) PUSH(walk, features->found, hash_state(walk, walk->state));
    if (view->scope == WHOLE || (!all && !(features->changes & view->fields))) return;
    if (!nodes) PUSH(walk, features->found, feature_of(features, number, 0, 0));
    all |= (features->changed[nodes] & view->fields) != 0;
    for (uint32_t a = 0; a < nodes; a++) {
        if (!all && !(features->changed[a] & view->fields)) continue;
        if (view->scope == SINGLES || nodes == 1)
            PUSH(walk, features->found, feature_of(features, number, a, a));
        else
            for (uint32_t b = all ? a + 1 : 0; b < nodes; b++)
                if (b != a) PUSH(walk, features->found, feature_of(features, number, a, b));
    }
}

#endif
