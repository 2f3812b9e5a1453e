/* Counts the distinct values of parts of the stored states, in constant memory. Part of runtime.c; see spread.py.
 *
 * This is adaptive sampling: a sketch keeps the hashes whose lowest `level` bits are zero, and raises the level when it
 * is full. So there are about `count << level` values, and exactly that many at level 0.
 */
#ifndef SPREAD_H
#define SPREAD_H

#include "search.h"

#define SKETCH_BITS 16
#define SKETCH_SLOTS (1 << SKETCH_BITS)

typedef struct {
    uint64_t count, level, slots[SKETCH_SLOTS];
} Sketch;

static void sketch_insert(Sketch *sketch, uint64_t hash)
{
    if (!hash || hash & ((UINT64_C(1) << sketch->level) - 1)) return;
    uint64_t at = hash >> (64 - SKETCH_BITS);
    while (sketch->slots[at] && sketch->slots[at] != hash) at = (at + 1) % SKETCH_SLOTS;
    sketch->count += !sketch->slots[at];
    sketch->slots[at] = hash;
}

static void sketch_add(Sketch *sketch, Sketch *spare, uint64_t hash)
{
    sketch_insert(sketch, hash);
    if (sketch->count < SKETCH_SLOTS / 4 * 3) return;
    memcpy(spare, sketch, sizeof *spare);
    memset(sketch, 0, sizeof *sketch);
    sketch->level = spare->level + 1;
    for (uint32_t i = 0; i < SKETCH_SLOTS; i++) sketch_insert(sketch, spare->slots[i]);
}

/* The hash of several words is the sum of these, so that one word can be exchanged. */
static uint64_t word_hash(uint64_t word, uint64_t place) { return mix(mix(word, 0), place); }

/* Add the states from `first` to `end`. `masks` has the bits of all variables, and then those of each part. After a
 * spare sketch, each part has one for its values and one for the rest of the state. `state` is room for one state. */
void search_spread(const Search *search, uint64_t first, uint64_t end, const uint64_t *masks, uint32_t parts,
                   Sketch *sketches, uint64_t *state)
{
    size_t words = search->kernel.state_words;
    for (; first < end && search_state(search, first, state); first++) {
        uint64_t whole = 0;
        for (size_t i = 0; i < words; i++) whole += word_hash(state[i] &= masks[i], i);
        for (uint32_t part = 1; part <= parts; part++) {
            const uint64_t *mask = masks + part * words;
            uint64_t own = 1, rest = whole;
            for (size_t i = 0; i < words; i++) {
                if (!mask[i]) continue;
                own += word_hash(state[i] & mask[i], i);
                rest += word_hash(state[i] & ~mask[i], i) - word_hash(state[i], i);
            }
            sketch_add(sketches + 2 * part - 1, sketches, own);
            sketch_add(sketches + 2 * part, sketches, rest);
        }
    }
}

#endif
