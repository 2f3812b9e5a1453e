/* States as tables of small numbers, and the evaluation of circuits on them: for one state, or for a block at once.
 *
 * tables.py describes the tables, and gates.py the circuits. A *domain* is the values of a key or a cell. A *lane* is
 * the place of one state in a block. Values are single bytes, and arithmetic wraps: a wrong value can only mislead the
 * search, because the prover checks each lemma.
 */
#ifndef CIRCUIT_H
#define CIRCUIT_H

#include <stdlib.h>

#include "model.h"

#define LANES 256 /* states of a block */
#define LANE_WORDS (LANES / 64)
#define MOST_KEYS 6       /* of a table */
#define MOST_REGISTERS 64 /* the holes of an atom, then the variables of its quantifiers */
#define LOOP_SLOTS 512    /* of the cache of a block */
#define EACH_LANE for (int i = 0; i < LANES; i++)

typedef int8_t Cell;

/* See `Gate` in gates.py. */
enum {
    CONSTANT,
    CELL_KEY,
    REGISTER,
    ELEMENTS,
    LEAST,
    LOAD,
    KEY,
    NOT,
    AND,
    EQUAL,
    LESS,
    ADD,
    SUBTRACT,
    MULTIPLY,
    QUOTIENT,
    BIT,
    SELECT,
    SOME,
    SUM,
    GREATEST
};

typedef struct {
    int32_t operation, a, b, c;
} Gate;

enum { OF_VARIABLE, OF_CONSTANT, FIXED };

typedef struct {
    int32_t owner;
    int32_t values; /* their domain */
    int32_t keys, domain[MOST_KEYS];
} Table;

/* The result of a loop, for one choice of the registers that it reads. Many atoms and clauses share their loops. */
typedef struct {
    uint64_t hash;
    Cell lanes[LANES];
} Loop;

/* Up to LANES states of one instance. Cell k of a table in state i is `cells[(first[table] + k) * stride + i]`. */
typedef struct {
    int32_t count, stride; /* the stride is 1 for a single state, and LANES otherwise */
    int32_t *low, *size;   /* of each domain */
    int32_t *filled;       /* the same as `size`, but without the slots that were empty at first */
    size_t *first;
    Cell *cells;
    Loop *loops;    /* a cache, or NULL if the cells can change */
    int32_t number; /* in the cache of atoms, or 0; with the address as its key, the counted work would vary */
} Block;

typedef struct {
    const Gate *gates;
    const uint64_t *inputs; /* for each gate, a bit for each register that it reads */
    const Table *tables;
    int32_t table_count, domain_count;
} Circuit;

typedef struct {
    const Circuit *circuit;
    const Block *block;
    uint64_t work; /* grows by about 1 for each 3 ns */
    int32_t lane;  /* for `value_in_lane` */
    int32_t registers[MOST_REGISTERS];
} Evaluation;

/* The division is that of floats, which a compiler can vectorise. The offset makes it round down. */
HOT Cell divided(Cell a, Cell b) { return b > 0 ? (Cell)((int)((float)(a + 128 * b) / (float)b) - 128) : 0; }

/* A key of the cell with this number in `Cells` of tables.py. */
static int key_of_cell(const Block *block, const Table *table, int32_t number, int32_t position)
{
    for (int32_t k = 0;; k++) {
        int32_t size = block->size[table->domain[k]];
        if (size <= 0) return 0;
        if (k == position) return block->low[table->domain[k]] + number % size;
        number /= size;
    }
}

static int value_in_lane(Evaluation *e, int32_t number)
{
    const Gate *gates = e->circuit->gates, *g = &gates[number];
    const Block *block = e->block;
    e->work++;
    switch (g->operation) {
    case CONSTANT: return g->a;
    case CELL_KEY: return key_of_cell(block, &e->circuit->tables[g->b], e->registers[g->a], g->c);
    case REGISTER: return e->registers[g->a];
    case ELEMENTS: return block->size[g->a];
    case LEAST: return block->low[g->a];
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
    case EQUAL: return value_in_lane(e, g->a) == value_in_lane(e, g->b);
    case LESS: return value_in_lane(e, g->a) < value_in_lane(e, g->b);
    case ADD: return (Cell)(value_in_lane(e, g->a) + value_in_lane(e, g->b));
    case SUBTRACT: return (Cell)(value_in_lane(e, g->a) - value_in_lane(e, g->b));
    case MULTIPLY: return (Cell)(value_in_lane(e, g->a) * value_in_lane(e, g->b));
    case QUOTIENT: return divided((Cell)value_in_lane(e, g->a), (Cell)value_in_lane(e, g->b));
    case BIT: return value_in_lane(e, g->a) >> (value_in_lane(e, g->b) & 7) & 1;
    case SELECT: return value_in_lane(e, value_in_lane(e, g->a) ? g->b : g->c);
    default: {
        int32_t outer = e->registers[g->a], total = 0;
        for (int32_t k = 0; k < block->size[g->b] && !(total && g->operation == SOME); k++) {
            e->registers[g->a] = block->low[g->b] + k;
            int body = value_in_lane(e, g->c);
            total = g->operation != GREATEST ? total + body : body ? block->low[g->b] + k : total;
        }
        e->registers[g->a] = outer;
        return (Cell)total;
    }
    }
}

/* The functions for blocks return the value in each state: in `out`, or where the block has it. */
static const Cell *values(Evaluation *e, int32_t number, Cell *out);

#define LANEWISE(name, formula) \
    static const Cell *name(Cell *restrict out, const Cell *restrict a, const Cell *restrict b) \
    { \
        EACH_LANE out[i] = (Cell)(formula); \
        return out; \
    }

LANEWISE(lanes_and, a[i] & b[i])
LANEWISE(lanes_or_and, out[i] | (a[i] & -b[i]))
LANEWISE(lanes_equal, a[i] == b[i])
LANEWISE(lanes_equal_to, a[i] == b[0])
LANEWISE(lanes_set_to, a[i] ? b[0] : out[i])
LANEWISE(lanes_less, a[i] < b[i])
LANEWISE(lanes_add, a[i] + b[i])
LANEWISE(lanes_subtract, a[i] - b[i])
LANEWISE(lanes_multiply, a[i] * b[i])
LANEWISE(lanes_quotient, divided(a[i], b[i]))
LANEWISE(lanes_bit, a[i] >> (b[i] & 7) & 1)

static void lanes_add_to(Cell *restrict out, const Cell *restrict a) { EACH_LANE out[i] = (Cell)(out[i] + a[i]); }

static bool is_zero(const Cell *a)
{
    Cell any = 0;
    EACH_LANE any |= a[i];
    return !any;
}

/* The entries of a table. The keys before `link` have selected `cell`. A key that differs between the states is tried
 * with each of its values, which is faster than a lookup for each state. */
static const Cell *look_up(Evaluation *e, int32_t table, const int32_t *domain, int32_t link, size_t cell, Cell *out)
{
    const Gate *gates = e->circuit->gates;
    const Block *block = e->block;
    for (; gates[link].operation == KEY && gates[gates[link].a].operation <= REGISTER; link = gates[link].b, domain++) {
        int32_t key = value_in_lane(e, gates[link].a) - block->low[*domain];
        if (key < 0 || key >= block->size[*domain]) return memset(out, 0, LANES);
        cell = cell * (size_t)block->size[*domain] + (size_t)key;
    }
    if (gates[link].operation != KEY) return block->cells + (block->first[table] + cell) * LANES;
    Cell first[LANES], second[LANES], third[LANES];
    const Cell *keys = values(e, gates[link].a, first);
    size_t size = (size_t)block->size[*domain];
    memset(out, 0, LANES);
    for (size_t k = 0; k < size; k++) {
        Cell key = (Cell)(block->low[*domain] + (int32_t)k);
        lanes_or_and(out, look_up(e, table, domain + 1, gates[link].b, cell * size + k, second),
                     lanes_equal_to(third, keys, &key));
    }
    e->work += 4 * size;
    return out;
}

static const Cell *loop(Evaluation *e, const Gate *g, Cell *out)
{
    int32_t outer = e->registers[g->a];
    Cell buffer[LANES];
    memset(out, 0, LANES);
    for (int32_t k = 0; k < e->block->size[g->b]; k++) {
        Cell element = (Cell)(e->registers[g->a] = e->block->low[g->b] + k);
        const Cell *body = values(e, g->c, buffer);
        if (g->operation == SOME)
            lanes_or_and(out, body, body);
        else if (g->operation == SUM)
            lanes_add_to(out, body);
        else
            lanes_set_to(out, body, &element);
    }
    e->registers[g->a] = outer;
    return out;
}

static const Cell *known_loop(Evaluation *e, int32_t number, Cell *out)
{
    uint64_t hash = mix(1, (uint64_t)number);
    FOR_EACH_BIT(r, e->circuit->inputs[number]) hash = mix(hash, (uint64_t)e->registers[r]);
    Loop *known = &e->block->loops[hash % LOOP_SLOTS];
    if (known->hash == hash) return memcpy(out, known->lanes, LANES);
    memcpy(known->lanes, loop(e, &e->circuit->gates[number], out), LANES);
    known->hash = hash;
    return out;
}

static const Cell *values(Evaluation *e, int32_t number, Cell *out)
{
    const Gate *gates = e->circuit->gates, *g = &gates[number];
    Cell first[LANES], second[LANES], one = 0;
    e->work += 3;
    if (g->operation <= LEAST) return memset(out, value_in_lane(e, number), LANES);
    if (g->operation == LOAD) return look_up(e, g->a, e->circuit->tables[g->a].domain, g->b, 0, out);
    if (g->operation >= SOME) return e->block->loops ? known_loop(e, number, out) : loop(e, g, out);
    if (g->operation == EQUAL && gates[g->a].operation <= REGISTER) {
        one = (Cell)value_in_lane(e, g->a);
        return lanes_equal_to(out, values(e, g->b, first), &one);
    }
    const Cell *a = values(e, g->a, first);
    if (g->operation == NOT) return lanes_equal_to(out, a, &one);
    if (g->operation == AND && is_zero(a)) return memset(out, 0, LANES);
    const Cell *b = values(e, g->b, second);
    switch (g->operation) {
    case AND: return lanes_and(out, a, b);
    case EQUAL: return lanes_equal(out, a, b);
    case LESS: return lanes_less(out, a, b);
    case ADD: return lanes_add(out, a, b);
    case SUBTRACT: return lanes_subtract(out, a, b);
    case MULTIPLY: return lanes_multiply(out, a, b);
    case QUOTIENT: return lanes_quotient(out, a, b);
    case BIT: return lanes_bit(out, a, b);
    default: {
        Cell third[LANES], otherwise[LANES];
        lanes_or_and(memset(out, 0, LANES), b, a);
        return lanes_or_and(out, values(e, g->c, third), lanes_equal_to(otherwise, a, &one));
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
    Cell buffer[LANES];
    const Cell *truth = values(e, gate, buffer);
    for (int i = 0; i < LANES / 8; i++) {
        uint64_t eight;
        memcpy(&eight, truth + 8 * i, 8);
        found.word[i / 8] |= eight * UINT64_C(0x0102040810204080) >> 56 << i % 8 * 8;
    }
    return found;
}

/* The states of the block in which a closed formula is false. */
void violations(const Circuit *circuit, const Block *block, int32_t gate, Lanes *found)
{
    Evaluation e = {.circuit = circuit, .block = block};
    Lanes truth = where_true(&e, gate), all = all_lanes(block);
    for (int w = 0; w < LANE_WORDS; w++) found->word[w] = all.word[w] & ~truth.word[w];
}

/* The value of a gate in each state of a block. `picks` select an element of its domain for each of the first holes. */
void gate_values(const Circuit *circuit, const Block *block, int32_t gate, int32_t holes, const int32_t *domains,
                 const uint8_t *picks, Cell *out)
{
    Evaluation e = {.circuit = circuit, .block = block};
    for (int32_t i = 0; i < holes; i++)
        if (block->size[domains[i]]) e.registers[i] = block->low[domains[i]] + picks[i] % block->size[domains[i]];
    if (block->stride == 1)
        *out = (Cell)value_in_lane(&e, gate);
    else
        memmove(out, values(&e, gate, out), LANES);
}

#endif
