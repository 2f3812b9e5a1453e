/* Merges sorted files, and removes the states of earlier levels (delayed duplicate detection). Part of disk.c.
 *
 * Merged rows are collected in a window. Only the blocks of old files that overlap with its rows are read, and at first
 * only their hashes. A row is removed only if the whole states are equal.
 */
#ifndef MERGE_H
#define MERGE_H

#include "files.h"

#define WINDOW_ROWS 16384
#define WINDOW_BYTES (1 << 20)
#define WINDOW_SLOTS (4 * WINDOW_ROWS)
#define FILTER_BITS (64 * WINDOW_ROWS)

/* --- the union of files ------------------------------------------------------------------------------------------- */

/* A binary heap of the readers that have a row. */
typedef struct {
    Reader **readers;
    size_t count;
    Key key;
} Heap;

static inline void sift_down(Heap *heap, size_t at)
{
    Reader **readers = heap->readers, *moved = readers[at];
    for (size_t child; (child = 2 * at + 1) < heap->count; at = child) {
        if (child + 1 < heap->count) child += compare(readers[child + 1]->row, readers[child]->row, heap->key) < 0;
        if (compare(moved->row, readers[child]->row, heap->key) <= 0) break;
        readers[at] = readers[child];
    }
    readers[at] = moved;
}

/* Add the readers, each at its first state that is not less than `low`. */
static void fill_heap(Heap *heap, Reader *readers, size_t count, const uint64_t *low)
{
    for (Reader *r = readers; r < readers + count; r++) {
        bool any = read_row(r, seek(r, 0, low) * ROWS);
        while (any && compare(r->row, low, heap->key) < 0) any = read_row(r, r->next);
        if (any) heap->readers[heap->count++] = r;
    }
    for (size_t at = heap->count / 2; at-- > 0;) sift_down(heap, at);
}

/* Take the least state with its least link. Returns false if there is none before `high`, which may be NULL. */
static inline bool take_least(Heap *heap, const uint64_t *high, uint64_t *row)
{
    uint32_t words = heap->key.end;
    if (!heap->count || (high && compare(heap->readers[0]->row, high, heap->key) >= 0)) return false;
    memcpy(row, heap->readers[0]->row, 8 * (words + 2));
    for (Reader *r = heap->readers[0];;) {
        if (!read_row(r, r->next)) heap->readers[0] = heap->readers[--heap->count];
        sift_down(heap, 0);
        r = heap->readers[0];
        if (!heap->count || r->row[words + 1] != row[words + 1] || compare(r->row, row, heap->key) != 0) return true;
        /* with a view, a link fits only its own state */
        if (r->row[words] < row[words]) memcpy(row, r->row, 8 * (words + 1));
    }
}

/* --- old states --------------------------------------------------------------------------------------------------- */

/* Sorted rows, with a hash table of their numbers plus one. A removed row has the link 0. */
typedef struct {
    uint32_t count;
    Key key;
    uint16_t slots[WINDOW_SLOTS];
    uint64_t filter[FILTER_BITS / 64]; /* a bit for each hash */
    uint64_t rows[];
} Window;

static inline uint64_t *row_at(Window *window, size_t number) { return window->rows + number * (window->key.end + 2); }

static size_t window_capacity(const Job *job)
{
    size_t fit = WINDOW_BYTES / row_size(job) + 1;
    return fit < WINDOW_ROWS ? fit : WINDOW_ROWS;
}

static bool fill_window(Window *window, size_t capacity, Heap *heap, const uint64_t *high)
{
    memset(window, 0, sizeof *window);
    window->key = heap->key;
    while (window->count < capacity && take_least(heap, high, row_at(window, window->count))) {
        uint64_t hash = row_at(window, window->count)[window->key.end + 1], at = hash % WINDOW_SLOTS;
        while (window->slots[at]) at = (at + 1) % WINDOW_SLOTS;
        window->slots[at] = (uint16_t)++window->count;
        window->filter[hash % FILTER_BITS / 64] |= UINT64_C(1) << hash % 64;
    }
    return window->count > 0;
}

/* The number of the first row from `low` on that is greater than a state. */
static size_t first_after(Window *window, size_t low, const uint64_t *state)
{
    for (size_t high = window->count; low < high;) {
        size_t middle = (low + high) / 2;
        if (compare(row_at(window, middle), state, window->key) <= 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/* Remove the states of the block whose head was read last. */
static void remove_block(Window *window, Reader *old)
{
    const uint32_t *hashes = old->head->hashes, words = window->key.end;
    for (uint64_t i = 0, count = rows_in(old->file, old->block); i < count; i++) {
        uint32_t hash = hashes[i];
        if (__builtin_expect(!(window->filter[hash % FILTER_BITS / 64] >> hash % 64 & 1), 1)) continue;
        for (uint32_t at = hash % WINDOW_SLOTS; window->slots[at]; at = (at + 1) % WINDOW_SLOTS) {
            uint64_t *row = row_at(window, window->slots[at] - 1u);
            if (row[words + 1] == hash && read_row(old, old->block * ROWS + i)
                && compare(row, old->row, window->key) == 0)
                row[words] = 0;
        }
    }
}

/* Remove the states of a file, from `block` on. Returns the block at which the next window must start. */
static uint64_t remove_file(Window *window, Reader *old, uint64_t block)
{
    for (size_t at = 0;; block++) {
        block = seek(old, block, row_at(window, at));
        if (block >= blocks_of(old->file) || !read_head(old, block)) return block;
        at = first_after(window, at + 1, old->head->ends + window->key.end);
        if (compare(row_at(window, at - 1), old->head->ends, window->key) >= 0) remove_block(window, old);
        if (at == window->count) return block;
    }
}

/* --- both --------------------------------------------------------------------------------------------------------- */

static int parent_width(const Job *job) { return __builtin_popcountll(job->kernel->parent_bits(UINT64_MAX)); }

static void write_window(Window *window, Writer *writer, uint64_t *discovered)
{
    const Kernel *code = writer->job->kernel;
    int width = parent_width(writer->job);
    for (size_t i = 0; i < window->count; i++) {
        uint32_t link = (uint32_t)row_at(window, i)[window->key.end], action = (link >> width) - 1;
        if (!link) continue;
        write_row(writer, row_at(window, i));
        uint64_t twins = code->count_twins ? code->count_twins(row_at(window, i)) : 0;
        if (action < code->shape.actions) discovered[action] += 1 + twins;
        discovered[code->shape.actions] += twins;
    }
}

static void merge(Heap *heap, const uint64_t *high, const File *old, size_t old_count, Writer *writer,
                  uint64_t *discovered)
{
    Job *job = writer->job;
    Window *window = allocate(job, sizeof *window + window_capacity(job) * row_size(job), 1);
    uint64_t *blocks = allocate(job, old_count, sizeof *blocks);
    while (!job->failure && fill_window(window, window_capacity(job), heap, high)) {
        for (size_t i = 0; i < old_count; i++) {
            Reader reader = new_reader(job, old[i]);
            blocks[i] = remove_file(window, &reader, blocks[i]);
            close_reader(&reader);
        }
        write_window(window, writer, discovered);
        if (__atomic_load_n(&job->control->stop, __ATOMIC_RELAXED)) fail(job, CANCELLED, 0);
    }
    free(blocks);
    free(window);
}

#endif
