/* Random changes to the states of a block.
 *
 * They give the mutated states of strength.py, the variants of variants.py, and the constants of valuations.py.
 */
#ifndef CHANGES_H
#define CHANGES_H

#include "unpack.h"

static Cell *cell_of(Block *block, size_t table, size_t entry, int32_t lane)
{
    return &block->cells[(block->first[table] + entry) * (size_t)block->stride + (size_t)lane];
}

static bool can_change(const Circuit *circuit, const Block *block, size_t table, int32_t owner)
{
    const Table *t = &circuit->tables[table];
    return t->owner == owner && block->size[t->values] && entries_of(circuit, block, table);
}

static Cell random_value(const Block *block, int32_t domain, uint64_t random)
{
    return (Cell)(block->low[domain] + (int32_t)(random % (uint64_t)block->size[domain]));
}

#define MUTATION_LEVELS 6   /* a state gets 1, 2, 4, ... changes; a long clause is seldom violated by few */
#define TRIES_PER_CHANGE 64 /* so that the loop ends if few tables can change */
#define CLEAR_ONE_IN 8      /* of the changes clear a table, which single changes would almost never do */

/* Give a cell a random value, or clear a table: once in some states, and often in others. The block must be new. */
void mutate(const Circuit *circuit, Block *block, uint64_t seed)
{
    for (int32_t lane = 0; lane < block->count && circuit->table_count; lane++)
        for (int32_t changes = 1 << lane % MUTATION_LEVELS, tries = TRIES_PER_CHANGE * changes; changes && tries;
             tries--) {
            size_t t = mix(seed++, 0) % (size_t)circuit->table_count, entries = entries_of(circuit, block, t);
            int32_t domain = circuit->tables[t].values;
            if (!can_change(circuit, block, t, OF_VARIABLE)) continue;
            if (mix(seed, 1) % CLEAR_ONE_IN)
                *cell_of(block, t, mix(seed, 2) % entries, lane) = random_value(block, domain, mix(seed, 3));
            else
                for (size_t k = 0; k < entries; k++) *cell_of(block, t, k, lane) = random_value(block, domain, 0);
            changes--;
        }
}

/* Formulas that must stay true. `reads[t * count + i]` says whether formula i reads table t. */
typedef struct {
    const int32_t *gates;
    const uint8_t *reads;
    int32_t count;
} Conditions;

#define TABLE_STRIDE 7919 /* a prime, so that its multiples visit each table once */

/* Make a state a variant of another: try to give each cell another value, in random order, as far as the
 * conditions and `work` allow. The value is the least one with the odds `clear_odds` to 4, and otherwise a random
 * one. */
void vary(const Circuit *circuit, Block *block, int32_t lane, int32_t parent, const Conditions *conditions,
          uint64_t seed, uint64_t clear_odds, uint64_t work)
{
    Evaluation e = {.circuit = circuit, .block = block, .lane = lane};
    free(block->loops), block->loops = NULL;
    size_t tables = (size_t)circuit->table_count;
    for (size_t t = 0; t < tables; t++)
        for (size_t k = 0; k < entries_of(circuit, block, t); k++)
            *cell_of(block, t, k, lane) = *cell_of(block, t, k, parent);
    int32_t failed = 0; /* the condition that failed last is likely to fail again */
    for (size_t i = 0, first = mix(seed, 0); i < tables; i++) {
        size_t t = (first % tables + i * TABLE_STRIDE) % tables, entries = entries_of(circuit, block, t);
        int32_t domain = circuit->tables[t].values;
        for (size_t k = 0; k < entries && can_change(circuit, block, t, OF_VARIABLE) && e.work < work; k++) {
            Cell *cell = cell_of(block, t, (first % entries + k) % entries, lane), old = *cell;
            seed++;
            *cell = random_value(block, domain, mix(seed, 1) % 4 < clear_odds ? 0 : mix(seed, 2));
            for (int32_t c = 0; c < conditions->count && *cell != old; c++) {
                int32_t next = (failed + c) % conditions->count;
                bool is_affected = conditions->reads[t * (size_t)conditions->count + (size_t)next];
                if (is_affected && !value_in_lane(&e, conditions->gates[next])) *cell = old, failed = next;
            }
        }
    }
}

/* The number of ways in which a formula is true: of the choices for its outermost quantifiers. */
static int64_t ways(Evaluation *e, int32_t number)
{
    const Gate *g = &e->circuit->gates[number];
    int64_t count = 0;
    if (g->operation == AND) return (count = ways(e, g->a)) ? count * ways(e, g->b) : 0;
    if (g->operation != SOME) return value_in_lane(e, number);
    int32_t outer = e->registers[g->a];
    for (int32_t k = 0; k < e->block->size[g->b]; k++) {
        e->registers[g->a] = e->block->low[g->b] + k;
        count += ways(e, g->c);
    }
    e->registers[g->a] = outer;
    return count;
}

static int64_t conflicts(Evaluation *e, const int32_t *negations, int32_t count)
{
    int64_t sum = 0;
    for (int32_t i = 0; i < count; i++) sum += ways(e, negations[i]);
    return sum;
}

/* Give a table of a single state random values. */
void scramble(const Circuit *circuit, Block *block, int32_t table, uint64_t seed)
{
    size_t t = (size_t)table;
    for (size_t k = 0; k < entries_of(circuit, block, t) && block->size[circuit->tables[t].values]; k++)
        *cell_of(block, t, k, 0) = random_value(block, circuit->tables[t].values, mix(seed, k));
}

/* The local search is simulated annealing, in cycles: heat leaves local minima, and cold removes the last conflicts. */
#define TEMPERATURES 4
#define TRIES_PER_CELL 8 /* at each temperature */

/* Change the constants of a single state until none of the `negations` is true, by a local search that sometimes
 * accepts more conflicts. The result is whether `work` was enough. */
bool settle(const Circuit *circuit, Block *block, const int32_t *negations, int32_t count, uint64_t seed, uint64_t work)
{
    Evaluation e = {.circuit = circuit, .block = block};
    size_t cells = 0;
    for (size_t t = 0; t < (size_t)circuit->table_count; t++)
        cells += can_change(circuit, block, t, OF_CONSTANT) * entries_of(circuit, block, t);
    int64_t now = conflicts(&e, negations, count);
    for (; now && cells && e.work < work; seed++, e.work++) {
        size_t t = 0, k = mix(seed, 1) % cells;
        for (; !can_change(circuit, block, t, OF_CONSTANT) || k >= entries_of(circuit, block, t); t++)
            k -= can_change(circuit, block, t, OF_CONSTANT) * entries_of(circuit, block, t);
        Cell *cell = cell_of(block, t, k, 0), old = *cell;
        *cell = random_value(block, circuit->tables[t].values, mix(seed, 2));
        int64_t next = *cell == old ? now : conflicts(&e, negations, count);
        /* Each further conflict halves the odds this many times. */
        int inverse_temperature = 1 + (int)(seed / (TRIES_PER_CELL * cells) % TEMPERATURES);
        if (inverse_temperature * (next - now) <= __builtin_ctzll(mix(seed, 3) | UINT64_C(1) << 63))
            now = next;
        else
            *cell = old;
    }
    return !now;
}

int32_t cell_value(Block *block, int32_t table, int32_t entry)
{
    return *cell_of(block, (size_t)table, (size_t)entry, 0);
}

#endif
