/* Sorts the entries of a search in place, and writes them as rows. Part of disk.c.
 *
 * The numbers of segments (search.h) have a meaning only in one search, so files contain whole states. For sorting,
 * each number is replaced by the rank of its segment. The search cannot continue afterwards.
 */
#ifndef SORT_H
#define SORT_H

#include "files.h"

#include <sys/mman.h>

#define FEW 24 /* entries that are sorted by insertion */

/* An entry has `size` words of 32 bits: the link, and then the key. */
static inline void swap_entries(uint32_t *a, uint32_t *b, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        uint32_t word = a[i];
        a[i] = b[i];
        b[i] = word;
    }
}

static inline bool precedes(const uint32_t *a, const uint32_t *b, size_t size, size_t byte)
{
    for (size_t i = byte / 4; i < size; i++)
        if (a[i] != b[i]) return __builtin_bswap32(a[i]) < __builtin_bswap32(b[i]);
    return false;
}

static void insertion_sort(uint32_t *entries, size_t count, size_t size, size_t byte)
{
    for (size_t i = 1; i < count; i++)
        for (uint32_t *at = entries + i * size; at > entries && precedes(at, at - size, size, byte); at -= size)
            swap_entries(at, at - size, size);
}

/* Group entries by one of their bytes. Returns the number of groups, and writes their sizes in ascending order of the
 * byte. Each swap moves an entry to its group, and does not have to wait for the swap before it. */
static unsigned distribute(uint32_t *entries, size_t count, size_t size, size_t byte, size_t *sizes)
{
    const uint8_t *keys = (const uint8_t *)entries + byte;
    size_t next[256], end[256] = {0}, total = 0;
    unsigned groups = 0, open[256];
    for (size_t i = 0; i < count; i++) end[keys[4 * size * i]]++;
    for (unsigned key = 0; total < count; key++) {
        open[groups] = key;
        sizes[groups] = end[key];
        groups += end[key] != 0;
        next[key] = total;
        end[key] = total += end[key];
    }
    for (unsigned left = groups, kept; left > 1; left = kept) {
        kept = 0;
        for (unsigned g = 0; g < left; g++) {
            unsigned key = open[g];
            for (size_t i = next[key]; i < end[key]; i++)
                swap_entries(entries + i * size, entries + next[keys[4 * size * i]]++ * size, size);
            if (next[key] < end[key]) open[kept++] = key;
        }
    }
    return groups;
}

/* Radix sort of entries whose keys are equal before `byte`. Each recursive call has at most half of the entries. */
static void sort_entries(uint32_t *entries, size_t count, size_t size, size_t byte)
{
    for (; count > FEW && byte < 4 * size; byte++) {
        size_t sizes[256], half = count / 2;
        unsigned groups = distribute(entries, count, size, byte, sizes);
        uint32_t *group = entries;
        count = 0;
        for (unsigned g = 0; g < groups; group += sizes[g++] * size) {
            if (sizes[g] > half)
                entries = group, count = sizes[g];
            else if (sizes[g] > 1)
                sort_entries(group, sizes[g], size, byte + 1);
        }
    }
    insertion_sort(entries, count, size, byte);
}

static int compare_segments(const void *a, const void *b)
{
    return compare((*(const Segment *const *)a)->w, (*(const Segment *const *)b)->w, (Key){0, SEGMENT_WORDS});
}

/* The segments by rank, in place of their table. */
static const Segment **ranked(const Search *search) { return (const Segment **)(void *)search->segment_slots; }

/* Prepare the first entries of a search for `write_entries`. */
static void rank_segments(Job *job, Search *search, uint64_t entries)
{
    munmap(search->table_range.base, search->table_range.bytes); /* the memory is needed below */
    search->table_range.base = NULL;
    if (!job->kernel->segments) return;
    size_t count = search->segments_used < search->segment_capacity ? search->segments_used : search->segment_capacity;
    const Segment **order = ranked(search);
    for (size_t i = 0; i < count; i++) order[i] = &search->segments[i];
    qsort(order, count, sizeof *order, compare_segments);
    uint32_t *ranks = allocate(job, count, sizeof *ranks), *entry = (uint32_t *)(void *)search->arena;
    if (!ranks) return;
    for (size_t i = 0, rank = 0; i < count; i++) {
        if (compare_segments(&order[rank], &order[i])) rank = i; /* several threads can store the same segment */
        ranks[order[i] - search->segments] = __builtin_bswap32((uint32_t)rank);
    }
    for (uint64_t i = 0; i < entries; i++, entry += 1 + job->kernel->segments)
        for (uint32_t s = 1; s <= job->kernel->segments; s++) entry[s] = ranks[entry[s]];
    free(ranks);
}

/* Write the entries [first, end), each to the file of the part that its hash belongs to. */
static void write_entries(Job *job, Search *search, uint64_t first, uint64_t end, uint64_t depth, File *files,
                          uint64_t parts)
{
    const Kernel *code = job->kernel;
    size_t size = code->entry_bytes / 4, words = code->state_words;
    uint32_t *entry = (uint32_t *)(void *)search->arena + first * size;
    uint64_t row[words + SEGMENT_WORDS];
    Writer *writers = allocate(job, parts, sizeof *writers);
    if (!writers) return;
    for (uint64_t p = 0; p < parts; p++) writers[p] = new_writer(job, &files[p]);
    /* a view begins a segment */
    sort_entries(entry, end - first, size, sizeof *entry * (1 + code->view_at / SEGMENT_WORDS));
    for (; first < end && !job->failure; first++, entry += size) {
        if (!code->segments) code->load_entry(search, (const char *)entry, row);
        for (uint32_t s = 0; s < code->segments; s++)
            memcpy(row + s * SEGMENT_WORDS, ranked(search)[__builtin_bswap32(entry[1 + s])], sizeof(Segment));
        row[words] = depth << 32 | entry[0];
        row[words + 1] = short_hash(job, row);
        write_row(&writers[row[words + 1] * parts >> 32], row);
    }
    for (uint64_t p = 0; p < parts; p++) close_writer(&writers[p]);
    free(writers);
}

#endif
