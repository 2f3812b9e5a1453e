/* States as tables of small numbers, and the evaluation of circuits on them: for one state, or for a block at once. */
#ifndef CIRCUIT_H
#define CIRCUIT_H

#include <stdlib.h>

#include "model.h"

#define LANES 256 /* states of a block */
#define LANE_WORDS (LANES / 64)
#define MOST_KEYS 6     /* of a table */
#define MOST_REGISTERS 64 /* the holes of an atom, then the variables of its quantifiers */
#define EACH_LANE for (int i = 0; i < LANES; i++)

typedef int8_t Cell;

/* See `Operation` in circuit.py. */
enum { CONSTANT, REGISTER, ELEMENTS, LOAD, KEY, NOT, AND, OR, EQUAL, LESS, ADD, SUBTRACT, MULTIPLY, SELECT, SOME, SUM };

typedef struct {
    int32_t operation, a, b, c;
} Gate;

typedef struct {
    int32_t keys, domain[MOST_KEYS];
} Table;

/* Up to LANES states of one instance. Cell k of a table in state i is `cells[(first[table] + k) * stride + i]`. */
typedef struct {
    int32_t count, stride; /* the stride is 1 for a single state, and LANES otherwise */
    int32_t *low, *size;   /* of each domain */
    size_t *first;
    Cell *cells;
} Block;

typedef struct {
    const Gate *gates;
    const Table *tables;
    int32_t table_count, domain_count;
} Circuit;

typedef struct {
    const Circuit *circuit;
    const Block *block;
    int32_t lane; /* for `value_in_lane` */
    int32_t registers[MOST_REGISTERS];
} Evaluation;

static int value_in_lane(Evaluation *e, int32_t number)
{
    const Gate *gates = e->circuit->gates, *g = &gates[number];
    const Block *block = e->block;
    switch (g->operation) {
    case CONSTANT: return g->a;
    case REGISTER: return e->registers[g->a];
    case ELEMENTS: return block->size[g->a];
    case LOAD: {
        const int32_t *domain = e->circuit->tables[g->a].domain;
        size_t cell = 0;
        for (int32_t link = g->b; gates[link].operation == KEY; link = gates[link].b, domain++) {
            int key = value_in_lane(e, gates[link].a) - block->low[*domain];
            if (key < 0 || key >= block->size[*domain]) return 0;
            cell = cell * (size_t)block->size[*domain] + (size_t)key;
        }
        return block->cells[(block->first[g->a] + cell) * (size_t)block->stride + (size_t)e->lane];
    }
    case NOT: return !value_in_lane(e, g->a);
    case AND: return value_in_lane(e, g->a) && value_in_lane(e, g->b);
    case OR: return value_in_lane(e, g->a) || value_in_lane(e, g->b);
    case EQUAL: return value_in_lane(e, g->a) == value_in_lane(e, g->b);
    case LESS: return value_in_lane(e, g->a) < value_in_lane(e, g->b);
    case ADD: return (Cell)(value_in_lane(e, g->a) + value_in_lane(e, g->b));
    case SUBTRACT: return (Cell)(value_in_lane(e, g->a) - value_in_lane(e, g->b));
    case MULTIPLY: return (Cell)(value_in_lane(e, g->a) * value_in_lane(e, g->b));
    case SELECT: return value_in_lane(e, value_in_lane(e, g->a) ? g->b : g->c);
    default: {
        int32_t outer = e->registers[g->a], total = 0;
        for (int32_t k = 0; k < block->size[g->b] && !(total && g->operation == SOME); k++) {
            e->registers[g->a] = block->low[g->b] + k;
            total += value_in_lane(e, g->c);
        }
        e->registers[g->a] = outer;
        return (Cell)total;
    }
    }
}

static void values(Evaluation *e, int32_t number, Cell *restrict out);

/* The entries of a table. The keys before `link` have selected `cell`. A key that differs between the states is tried
 * with each of its values, which is faster than a lookup for each state. */
static void load(Evaluation *e, int32_t table, const int32_t *domain, int32_t link, size_t cell, Cell *restrict out)
{
    const Gate *gates = e->circuit->gates;
    const Block *block = e->block;
    if (gates[link].operation != KEY) {
        memcpy(out, block->cells + (block->first[table] + cell) * LANES, LANES);
        return;
    }
    int32_t low = block->low[*domain], size = block->size[*domain], key = gates[link].a;
    if (gates[key].operation <= REGISTER) {
        int32_t k = value_in_lane(e, key) - low;
        if (k < 0 || k >= size) memset(out, 0, LANES);
        else load(e, table, domain + 1, gates[link].b, cell * (size_t)size + (size_t)k, out);
        return;
    }
    Cell keys[LANES], entry[LANES];
    values(e, key, keys);
    memset(out, 0, LANES);
    for (int32_t k = 0; k < size; k++) {
        load(e, table, domain + 1, gates[link].b, cell * (size_t)size + (size_t)k, entry);
        EACH_LANE out[i] |= entry[i] & -(keys[i] == (Cell)(low + k));
    }
}

static void values(Evaluation *e, int32_t number, Cell *restrict out)
{
    const Gate *g = &e->circuit->gates[number];
    Cell other[LANES];
    if (g->operation <= ELEMENTS) memset(out, value_in_lane(e, number), LANES);
    else if (g->operation == LOAD) load(e, g->a, e->circuit->tables[g->a].domain, g->b, 0, out);
    else if (g->operation == NOT) {
        values(e, g->a, out);
        EACH_LANE out[i] ^= 1;
    } else if (g->operation == SELECT) {
        Cell test[LANES];
        values(e, g->a, test), values(e, g->b, out), values(e, g->c, other);
        EACH_LANE out[i] = (Cell)((out[i] & -test[i]) | (other[i] & (test[i] - 1)));
    } else if (g->operation >= SOME) {
        int32_t outer = e->registers[g->a];
        memset(out, 0, LANES);
        for (int32_t k = 0; k < e->block->size[g->b]; k++) {
            e->registers[g->a] = e->block->low[g->b] + k;
            values(e, g->c, other);
            if (g->operation == SOME) EACH_LANE out[i] |= other[i];
            else EACH_LANE out[i] = (Cell)(out[i] + other[i]);
        }
        e->registers[g->a] = outer;
    } else {
        values(e, g->a, out), values(e, g->b, other);
        switch (g->operation) {
        case AND: EACH_LANE out[i] &= other[i]; break;
        case OR: EACH_LANE out[i] |= other[i]; break;
        case EQUAL: EACH_LANE out[i] = out[i] == other[i]; break;
        case LESS: EACH_LANE out[i] = out[i] < other[i]; break;
        case ADD: EACH_LANE out[i] = (Cell)(out[i] + other[i]); break;
        case SUBTRACT: EACH_LANE out[i] = (Cell)(out[i] - other[i]); break;
        default: EACH_LANE out[i] = (Cell)(out[i] * other[i]);
        }
    }
}

/* One bit for each state of a block. */
typedef struct {
    uint64_t word[LANE_WORDS];
} Lanes;

static Lanes all_lanes(const Block *block)
{
    Lanes all;
    for (int w = 0; w < LANE_WORDS; w++) {
        int rest = block->count - 64 * w;
        all.word[w] = rest >= 64 ? UINT64_MAX : rest > 0 ? (UINT64_C(1) << rest) - 1 : 0;
    }
    return all;
}

/* The states of the block in which a gate is true. The bits of unused lanes have no meaning. */
static Lanes where_true(Evaluation *e, int32_t gate)
{
    Lanes found = {{0}};
    if (e->block->stride == 1) {
        e->lane = 0;
        found.word[0] = (uint64_t)value_in_lane(e, gate);
        return found;
    }
    Cell truth[LANES];
    values(e, gate, truth);
    for (int i = 0; i < LANES / 8; i++) {
        uint64_t eight;
        memcpy(&eight, truth + 8 * i, 8);
        found.word[i / 8] |= eight * UINT64_C(0x0102040810204080) >> 56 << i % 8 * 8;
    }
    return found;
}

/* The number of states of the block in which a closed formula is true. */
int32_t count_true(const Circuit *circuit, const Block *block, int32_t gate)
{
    Evaluation e = {.circuit = circuit, .block = block};
    Lanes truth = where_true(&e, gate), all = all_lanes(block);
    int32_t count = 0;
    for (int w = 0; w < LANE_WORDS; w++) count += __builtin_popcountll(truth.word[w] & all.word[w]);
    return count;
}

#endif
