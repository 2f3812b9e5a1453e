/* Random changes to the states of a block. Constants keep their values. */
#ifndef CHANGES_H
#define CHANGES_H

#include "unpack.h"

static Cell *cell_of(Block *block, size_t table, size_t entry, int32_t lane)
{
    return &block->cells[(block->first[table] + entry) * (size_t)block->stride + (size_t)lane];
}

static Cell random_value(const Block *block, int32_t domain, uint64_t random)
{
    return (Cell)(block->low[domain] + (int32_t)(random % (uint64_t)block->size[domain]));
}

/* Give a cell a random value, or clear a table: once in some states, and often in others. */
void damage(const Circuit *circuit, Block *block, uint64_t seed)
{
    for (int32_t lane = 0; lane < block->count && circuit->table_count; lane++)
        for (int32_t changes = 1 << lane % 6, tries = 64 * changes; changes && tries; tries--) {
            size_t t = mix(seed++, 0) % (size_t)circuit->table_count, entries = entries_of(circuit, block, t);
            int32_t domain = circuit->tables[t].values;
            if (domain < 0 || !entries || !block->size[domain]) continue;
            if (mix(seed, 1) % 8) *cell_of(block, t, mix(seed, 2) % entries, lane) = random_value(block, domain, mix(seed, 3));
            else for (size_t k = 0; k < entries; k++) *cell_of(block, t, k, lane) = random_value(block, domain, 0);
            changes--;
        }
}

/* Formulas that must stay true. `reads[t * count + i]` says whether formula i reads table t. */
typedef struct {
    const int32_t *gates;
    const uint8_t *reads;
    int32_t count;
} Conditions;

/* Make a state a variant of the one before it: try to give each cell another value, in random order, as far as the
 * conditions and `work` allow. The value is the least one with the odds `tidy` to 4, and otherwise a random one. */
void vary(const Circuit *circuit, Block *block, int32_t lane, const Conditions *conditions, uint64_t seed, uint64_t tidy, uint64_t work)
{
    Evaluation e = {.circuit = circuit, .block = block, .lane = lane};
    size_t tables = (size_t)circuit->table_count;
    for (size_t t = 0; t < tables; t++)
        for (size_t k = 0; k < entries_of(circuit, block, t); k++) *cell_of(block, t, k, lane) = *cell_of(block, t, k, lane - 1);
    int32_t failed = 0; /* the condition that failed last is likely to fail again */
    for (size_t i = 0, first = mix(seed, 0); i < tables; i++) {
        size_t t = (first % tables + i * 7919) % tables, entries = entries_of(circuit, block, t);
        int32_t domain = circuit->tables[t].values;
        for (size_t k = 0; k < entries && domain >= 0 && block->size[domain] && e.work < work; k++) {
            Cell *cell = cell_of(block, t, (first % entries + k) % entries, lane), old = *cell;
            seed++;
            *cell = random_value(block, domain, mix(seed, 1) % 4 < tidy ? 0 : mix(seed, 2));
            for (int32_t c = 0; c < conditions->count && *cell != old; c++) {
                int32_t next = (failed + c) % conditions->count;
                if (conditions->reads[t * (size_t)conditions->count + (size_t)next] && !value_in_lane(&e, conditions->gates[next]))
                    *cell = old, failed = next;
            }
        }
    }
}

#endif
