/* Keys of elements and images of states, with a memo for each part of a state.
 *
 * A key is a sum over the variables, and a renaming changes each variable by itself. So if a model groups its variables
 * into PARTS, both can be put together from the results for the parts. These have far fewer values than whole states.
 * An entry contains the bits of the part, so a collision of hashes only replaces it. Such a model defines:
 *
 *     // The bits of part k are in the pieces from part_starts[k] to before part_starts[k + 1]: a word and a mask.
 *     static const uint64_t part_pieces[PIECES][2];
 *     static const uint32_t part_starts[PARTS + 1];
 *     // `element_key` is `whole_key` of the sum of `part_key` over all parts.
 *     static uint64_t part_key(const State *s, const Colours *colours, uint32_t sort, uint32_t e, uint32_t part);
 *     static uint64_t whole_key(uint32_t sort, uint32_t e, uint64_t sum);
 *     // Like `permute`, but it writes only the bits of the part. Bits outside of all parts are never renamed.
 *     static void permute_part(const State *s, const Renaming *to, State *out, uint32_t part);
 *
 * Its sorts have at most 15 elements in all.
 */
#ifndef PARTS_H
#define PARTS_H

#include "model.h"

#define MEMO_WORDS (1 << 17)

/* The memory of one worker, initially zero. Each array has a table for each part. An entry is a tag for the colours or
 * the renaming, the pieces of the part, and then the keys or the renamed pieces. */
typedef struct {
#ifdef PARTS
    uint64_t keys[MEMO_WORDS], images[MEMO_WORDS];
#else
    char nothing;
#endif
} PartMemo;

#ifdef PARTS
#define UNROLLED _Pragma("GCC unroll 16")

HOT uint64_t piece_of(const State *s, uint32_t piece) { return s->w[part_pieces[piece][0]] & part_pieces[piece][1]; }

/* Four bits for the name or colour of each element, after a `kind` that is not 0. */
HOT uint64_t tag_of_names(const Renaming *names, uint64_t kind)
{
    UNROLLED for (uint32_t sort = 0; sort < SORTS; sort++) UNROLLED
        for (uint32_t e = 0; e < sort_sizes[sort]; e++) kind = kind << 4 | names->of[sort][e];
    return kind;
}

HOT uint32_t largest_sort(void)
{
    uint32_t most = 0;
    UNROLLED for (uint32_t sort = 0; sort < SORTS; sort++)
        most = sort_sizes[sort] > most ? sort_sizes[sort] : most;
    return most;
}

/* The entry for a part of a state. It has `copies` words for each piece, and `more` others. */
HOT uint64_t *entry_of_part(uint64_t *tables, uint32_t copies, uint32_t more, uint32_t part, uint64_t tag,
                            const State *s)
{
    uint32_t first = part_starts[part], end = part_starts[part + 1];
    uint64_t slots = MEMO_WORDS / (copies * PIECES + more * PARTS), hash = tag * UINT64_C(0xd1b54a32d192ed03);
    UNROLLED for (uint32_t i = first; i < end; i++)
        hash = folded(hash ^ piece_of(s, i), UINT64_C(0x9e3779b97f4a7c15));
    return tables + slots * (copies * first + more * part)
           + ((hash >> 32) * slots >> 32) * (copies * (end - first) + more);
}

/* Make an entry that of a part. The result is whether it was another one, so that its results must be computed. */
HOT bool claim_entry(uint64_t *entry, uint32_t part, uint64_t tag, const State *s)
{
    uint32_t first = part_starts[part], end = part_starts[part + 1];
    uint64_t difference = entry[0] ^ tag;
    UNROLLED for (uint32_t i = first; i < end; i++)
        difference |= entry[1 + i - first] ^ piece_of(s, i);
    if (__builtin_expect(!difference, 1)) return false;
    entry[0] = tag;
    for (uint32_t i = first; i < end; i++) entry[1 + i - first] = piece_of(s, i);
    return true;
}

static __attribute__((noinline)) void compute_keys(const State *s, const Colours *colours, uint32_t sort, uint32_t part,
                                                   uint64_t *keys)
{
    for (uint32_t e = 0; e < sort_sizes[sort]; e++) keys[e] = part_key(s, colours, sort, e, part);
}

static __attribute__((noinline)) void compute_image(const State *s, const Renaming *to, uint32_t part, uint64_t *pieces)
{
    State image = *s;
    permute_part(s, to, &image, part);
    for (uint32_t i = part_starts[part]; i < part_starts[part + 1]; i++) *pieces++ = piece_of(&image, i);
}
#endif

#ifdef SORTS
/* The keys of all elements of a sort. The memo can be NULL. */
HOT void keys_of(PartMemo *memo UNUSED, const State *s, const Colours *colours, uint32_t sort, uint64_t *keys)
{
    uint32_t size = sort_sizes[sort];
#ifdef PARTS
    if (memo) {
        uint64_t tag = tag_of_names(colours, sort + 1), *entries[PARTS];
        UNROLLED for (uint32_t part = 0; part < PARTS; part++)
            __builtin_prefetch(entries[part] = entry_of_part(memo->keys, 1, 1 + largest_sort(), part, tag, s));
        for (uint32_t e = 0; e < size; e++) keys[e] = 0;
        UNROLLED for (uint32_t part = 0; part < PARTS; part++) {
            uint64_t *entry = entries[part], *known = entry + 1 + part_starts[part + 1] - part_starts[part];
            if (claim_entry(entry, part, tag, s)) compute_keys(s, colours, sort, part, known);
            for (uint32_t e = 0; e < size; e++) keys[e] += known[e];
        }
        for (uint32_t e = 0; e < size; e++) keys[e] = whole_key(sort, e, keys[e]);
        return;
    }
#endif
    for (uint32_t e = 0; e < size; e++) keys[e] = element_key(s, colours, sort, e);
}

/* Like `permute`. The memo can be NULL. */
static __attribute__((noinline)) void image_of(PartMemo *memo UNUSED, const State *s, const Renaming *to, State *image)
{
#ifdef PARTS
    if (memo) {
        uint64_t tag = tag_of_names(to, 1), *entries[PARTS];
        UNROLLED for (uint32_t part = 0; part < PARTS; part++)
            __builtin_prefetch(entries[part] = entry_of_part(memo->images, 2, 1, part, tag, s));
        FOR_EACH_WORD(i, image->w[i] = s->w[i]);
        UNROLLED for (uint32_t part = 0; part < PARTS; part++) {
            uint32_t first = part_starts[part], end = part_starts[part + 1];
            uint64_t *entry = entries[part], *known = entry + 1 + end - first;
            if (claim_entry(entry, part, tag, s)) compute_image(s, to, part, known);
            UNROLLED for (uint32_t i = first; i < end; i++)
                image->w[part_pieces[i][0]] ^= piece_of(s, i) ^ known[i - first];
        }
        return;
    }
#endif
    permute(s, to, image);
}
#endif

#endif
