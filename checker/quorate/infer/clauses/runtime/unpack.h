/* From packed states (native/compiler/state_packing.py) to the tables of a block. */
#ifndef UNPACK_H
#define UNPACK_H

#include "circuit.h"
#include "values.h"

#define MOST_SLOTS 127
#define FIRST_LARGE 112
#define SLOTS (-1)    /* in place of the size of a domain */
#define CELLS_OF (-2) /* the same for the cells of table 0; each later table has the next lower number */

/* See `Form` in blocks.py. */
enum { IGNORED, SCALAR, OPTION, RECORD, MAP, SEQUENCE, BIT_SET, SLOTS_OF_BITS, SLOTS_OF_LIST, COPIES };

/* A shape. Its parts are `parts[child]` and those after it. `codes` is 0 if it is wide. `count` is the number of its
 * fields, keys or possible items, and `head` the width of the length of a list.
 * COPIES are in `count` lists of `bits` each. An `entry` has a message of `payload` bits, then the tag `low` of its
 * kind. */
typedef struct {
    uint64_t codes;
    int32_t form, table, domain, child, count, bits, head, low, entry, payload;
} Part;

/* A variable or constant: its part, and its first bit in a state, or in the constants of the state's world. */
typedef struct {
    int32_t part, at, of_world;
} Root;

typedef struct {
    const Part *parts;
    const Root *roots;
    const uint64_t *worlds;
    const int32_t *low, *size; /* of each domain; the size depends on the block if it is SLOTS or below */
    const int64_t *landmarks;  /* see large_numbers.py */
    int32_t root_count, state_words, world_words, world_at, world_bits, least_slots, landmark_count;
} Packing;

typedef struct {
    const Packing *packing;
    Block *block;
    int32_t lane;
} Unpacker;

/* The cell for a number. That of a large one says which landmark it is, or between which two it lies. */
static int64_t number_cell(const Packing *packing, int64_t number)
{
    int64_t size = number < 0 ? -number : number, cell = FIRST_LARGE;
    if (!packing->landmark_count || size < FIRST_LARGE) return number;
    for (int32_t i = 0; i < packing->landmark_count; i++)
        cell += (packing->landmarks[i] <= size) + (packing->landmarks[i] < size);
    return number < 0 ? -cell : cell;
}

/* A block without cells is only measured. */
static void put_cell(Unpacker *u, const Part *part, size_t cell, int64_t value)
{
    Block *b = u->block;
    if (b->cells) b->cells[(b->first[part->table] + cell) * (size_t)b->stride + (size_t)u->lane] = (Cell)value;
}

static void unpack(Unpacker *u, const Part *part, const uint64_t *row, size_t at, size_t cell);

static void fill_slot(Unpacker *u, const Part *set, int32_t slot, const uint64_t *row, size_t at, size_t cell)
{
    int32_t *size = &u->block->size[set->domain];
    if (slot >= MOST_SLOTS) return;
    if (slot >= *size) *size = slot + 1;
    cell = cell * (size_t)*size + (size_t)slot;
    put_cell(u, set, cell, 1);
    unpack(u, &u->packing->parts[set->child], row, at, cell);
}

static void unpack_copies(Unpacker *u, const Part *bag, const uint64_t *row, size_t at)
{
    for (int32_t list = 0, slot = 0; list < bag->count; list++, at += (size_t)bag->bits)
        for (size_t k = 0, length = load(row, at, bag->head); k < length && slot < MOST_SLOTS; k++) {
            size_t start = at + (size_t)bag->head + k * (size_t)bag->entry;
            if (load(row, start + (size_t)bag->payload, bag->entry - bag->payload) != (uint64_t)bag->low) continue;
            put_cell(u, &u->packing->parts[bag->child + 1], (size_t)slot, (int64_t)k);
            fill_slot(u, bag, slot++, row, start, 0);
        }
}

static void unpack(Unpacker *u, const Part *part, const uint64_t *row, size_t at, size_t cell)
{
    const Part *item = &u->packing->parts[part->child];
    uint64_t code = part->codes ? load(row, at, part->bits) : 0;
    size_t width = (size_t)item->bits, count = (size_t)part->count, size = (size_t)u->block->size[part->domain];
    switch (part->form) {
    case SCALAR: put_cell(u, part, cell, number_cell(u->packing, (int64_t)code + part->low)); break;
    case COPIES: unpack_copies(u, part, row, at); break;
    case OPTION:
        if (!(part->codes ? code : load(row, at, 1))) break;
        put_cell(u, part, cell, 1);
        code--;
        unpack(u, item, part->codes ? &code : row, part->codes ? 0 : at + 1, cell);
        break;
    case RECORD:
        for (size_t i = 0; i < count && !part->codes; at += (size_t)item[i++].bits) unpack(u, item + i, row, at, cell);
        for (size_t i = count; i-- && part->codes; code /= item[i].codes) {
            uint64_t digit = code % item[i].codes;
            unpack(u, item + i, &digit, 0, cell);
        }
        break;
    case MAP:
        for (size_t k = 0; k < count && k < size; k++) unpack(u, item, row, at + k * width, cell * size + k);
        break;
    case SEQUENCE: {
        uint64_t length = load(row, at + count * width, part->head);
        put_cell(u, part, cell, (int64_t)length);
        for (size_t k = 1; k <= length && k < size; k++)
            unpack(u, item, row, at + (count - k) * width, cell * size + k);
        break;
    }
    case BIT_SET:
        for (size_t k = 0; k < count && k < size; k++) put_cell(u, part, cell * size + k, has_bit(row, at + k));
        break;
    case SLOTS_OF_BITS:
        for (int32_t first = 0, slot = 0; first < part->count; first += 32)
            FOR_EACH_BIT(k, load(row, at + (size_t)first, part->count - first < 32 ? part->count - first : 32)) {
                code = (uint64_t)first + k;
                fill_slot(u, part, slot++, &code, 0, cell);
            }
        break;
    case SLOTS_OF_LIST:
        for (size_t k = 0, length = load(row, at, part->head); k < length; k++)
            fill_slot(u, part, (int32_t)k, row, at + (size_t)part->head + k * width, cell);
    }
}

static void unpack_states(const Packing *packing, const uint64_t *states, Block *block)
{
    for (Unpacker u = {packing, block, 0}; u.lane < block->count; u.lane++, states += packing->state_words) {
        uint64_t number = load(states, (size_t)packing->world_at, packing->world_bits);
        const uint64_t *world = packing->worlds + number * (uint64_t)packing->world_words;
        for (const Root *root = packing->roots; root < packing->roots + packing->root_count; root++)
            unpack(&u, &packing->parts[root->part], root->of_world ? world : states, (size_t)root->at, 0);
    }
}

static size_t entries_of(const Circuit *circuit, const Block *block, size_t table)
{
    size_t entries = 1;
    for (int32_t k = 0; k < circuit->tables[table].keys; k++)
        entries *= (size_t)block->size[circuit->tables[table].domain[k]];
    return entries;
}

/* The number of choices of the keys of a table, if the domains have these sizes. It fits into a cell. */
static int32_t count_cells(const Table *table, const int32_t *size)
{
    int32_t count = 1;
    for (int32_t k = 0; k < table->keys; k++) {
        count *= size[table->domain[k]] > 0 ? size[table->domain[k]] : 0;
        if (count > MOST_SLOTS) count = MOST_SLOTS;
    }
    return count;
}

void free_block(Block *block)
{
    if (block) free(block->cells), free(block->loops);
    free(block);
}

/* The block of 1 to LANES packed states, or NULL if there is no memory. */
Block *new_block(const Circuit *circuit, const Packing *packing, const uint64_t *states, int32_t count)
{
    size_t domains = (size_t)circuit->domain_count, tables = (size_t)circuit->table_count, cells = 0;
    Block *block = calloc(1, sizeof *block + tables * sizeof(size_t) + 3 * domains * sizeof(int32_t));
    if (!block) return NULL;
    *block = (Block){.count = count, .stride = count == 1 ? 1 : LANES, .first = (size_t *)(block + 1)};
    block->low = memcpy(block->first + tables, packing->low, domains * sizeof(int32_t));
    block->size = memcpy(block->low + domains, packing->size, domains * sizeof(int32_t));
    unpack_states(packing, states, block);
    block->filled = memcpy(block->size + domains, block->size, domains * sizeof(int32_t));
    for (size_t d = 0; d < domains; d++)
        if (packing->size[d] == SLOTS && block->size[d] < packing->least_slots) block->size[d] = packing->least_slots;
    for (size_t d = 0; d < domains; d++) {
        if (packing->size[d] > CELLS_OF) continue;
        const Table *table = &circuit->tables[CELLS_OF - packing->size[d]];
        block->size[d] = count_cells(table, block->size);
        block->filled[d] = count_cells(table, block->filled);
    }
    for (size_t t = 0; t < tables; t++) {
        block->first[t] = cells;
        cells += entries_of(circuit, block, t);
    }
    if (!(block->cells = calloc(cells + 1, (size_t)block->stride))) return free_block(block), NULL;
    block->loops = count > 1 ? calloc(LOOP_SLOTS, sizeof *block->loops) : NULL;
    unpack_states(packing, states, block);
    return block;
}

#endif
