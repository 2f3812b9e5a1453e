/* Storage of states: memory ranges, the arena of entries, and the table of the visited set, which can grow.
 *
 * Part of runtime.c. Lookup and insertion during the search are in visited.h. The table changes its size only while all
 * workers wait. Then they insert the entries again together.
 */
#ifndef STORE_H
#define STORE_H

#include "search.h"

#include <sys/mman.h>

#define HUGE_PAGE (UINT64_C(1) << 21)
#define QUICK_SLOTS (UINT64_C(1) << 21) /* a smaller table grows by a factor of 4 */
#define SPARE_ADDRESSES (UINT64_C(1) << 29)
#define FIRST_SEGMENT_SLOTS (UINT64_C(1) << 12)

/* --- memory ------------------------------------------------------------------------------------------------------- */

static uint64_t round_up(uint64_t n, uint64_t unit) { return (n + unit - 1) / unit * unit; }

/* Reserve address space, which is initially zero. Use large pages if the system has them, but not at the beginning:
 * clearing one large page takes longer than many small searches. */
static bool reserve(Range *range, uint64_t bytes)
{
    bytes = round_up(bytes, bytes >= HUGE_PAGE ? HUGE_PAGE : 4096);
    void *base = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    if (base == MAP_FAILED) return false;
#ifdef MADV_HUGEPAGE
    if (bytes > HUGE_PAGE) madvise((char *)base + HUGE_PAGE, bytes - HUGE_PAGE, MADV_HUGEPAGE);
#endif
    range->base = base;
    range->bytes = bytes;
    return true;
}

static void release(Range *range)
{
    if (range->base) munmap(range->base, range->bytes);
    range->base = NULL;
}

static void release_all(Search *search)
{
    release(&search->arena_range);
    release(&search->table_range);
    release(&search->segment_range);
    release(&search->segment_table_range);
    release(&search->frontier_ranges[0]);
    release(&search->frontier_ranges[1]);
}

static bool reserve_arena(Search *search)
{
    if (!reserve(&search->arena_range, search->options.max_bytes)) return false;
    search->arena = search->arena_range.base;
    search->capacity = search->arena_range.bytes / search->kernel.entry_bytes;
    if (search->capacity > INDEX_MASK - 1) search->capacity = INDEX_MASK - 1;
    return true;
}

/* Reserve addresses for segments and their table. States of a small search have few segments. */
static bool reserve_segments(Search *search)
{
    uint64_t bytes = search->options.max_bytes, slots = FIRST_SEGMENT_SLOTS;
    if (!search->kernel.segments) return true;
    while (slots / 4 < (uint64_t)search->options.threads * BATCH * search->kernel.segments) slots *= 2;
    if (bytes < slots * 8) bytes = slots * 8;
    if (!reserve(&search->segment_range, bytes) || !reserve(&search->segment_table_range, bytes)) return false;
    search->segments = (Segment *)(void *)search->segment_range.base;
    search->segment_slots = (uint64_t *)(void *)search->segment_table_range.base;
    search->segment_mask = slots - 1;
    search->segment_capacity = search->segment_range.bytes / sizeof(Segment);
    if (search->segment_capacity > UINT32_MAX) search->segment_capacity = UINT32_MAX;
    return true;
}

/* The states of a frontier count for the memory limit (`bytes_for`), so they never need more than this. */
static bool reserve_frontiers(Search *search)
{
    uint64_t bytes = search->options.max_bytes;
    if (!search->kernel.shape.hash_compact) return true;
    if (!reserve(&search->frontier_ranges[0], bytes) || !reserve(&search->frontier_ranges[1], bytes)) return false;
    search->expanding = search->frontier_ranges[0].base;
    search->filling = search->frontier_ranges[1].base;
    return true;
}

static char *entry_at(const Search *search, uint64_t index)
{
    return search->arena + index * search->kernel.entry_bytes;
}

static bool is_hole(const Search *search, uint64_t index)
{
    static const char zeros[sizeof(uint64_t)];
    return memcmp(entry_at(search, index), zeros, search->kernel.link_bytes) == 0;
}

static uint64_t bytes_for(const Search *search, uint64_t slots, uint64_t entries)
{
    uint64_t bytes = slots * 8 + entries * search->kernel.entry_bytes;
    if (search->kernel.shape.hash_compact) bytes += (entries - search->level_start) * search->kernel.state_words * 8;
    if (search->kernel.segments) bytes += search->segments_used * sizeof(Segment) + (search->segment_mask + 1) * 8;
    return bytes;
}

/* --- the visited set ---------------------------------------------------------------------------------------------- */

/* How many entries workers can still allocate after the request to meet, before all of them wait. */
static uint64_t slack(const Search *search) { return (uint64_t)search->options.threads * 2 * (BLOCK + BATCH); }

/* The maximum number of entries with a table of this size. */
static uint64_t room_with(const Search *search, uint64_t slots)
{
    uint64_t most = slots - slots / 16 - slack(search), bytes = search->options.max_bytes;
    if (slots * 8 > search->table_range.bytes) return 0;
    uint64_t fit = slots * 8 < bytes ? (bytes - slots * 8) / search->kernel.entry_bytes : 0;
    return fit < most ? fit : most;
}

static void set_table(Search *search, uint64_t slots)
{
    search->slots = (uint64_t *)(void *)search->table_range.base;
    search->mask = slots - 1;
    search->limit = slots / 4 * 3 - slack(search);
}

/* Reserve addresses for the largest table that the memory limit allows, so that the table can grow in place. */
static bool reserve_table(Search *search, uint64_t slots)
{
    uint64_t most = slots;
    while (most * 2 * 8 <= search->options.max_bytes) most *= 2;
    if (!reserve(&search->table_range, most * 8)) return false;
    set_table(search, slots);
    return true;
}

/* Reserve all ranges. If the system limits addresses, lower the memory limit until they fit, and leave as many as the
 * arena has, up to SPARE_ADDRESSES and the share of the model, for threads, traces and the caller. */
static bool reserve_all(Search *search, uint64_t slots)
{
    uint64_t limit = address_limit(), for_model = limit == UINT64_MAX ? 0 : limit / THREADS_SHARE;
    for (uint64_t *bytes = &search->options.max_bytes;; *bytes -= *bytes / 4) {
        Range spare = {0};
        bool fits = reserve(&spare, *bytes < SPARE_ADDRESSES + for_model ? *bytes : SPARE_ADDRESSES + for_model)
                    && reserve_arena(search) && reserve_segments(search) && reserve_frontiers(search)
                    && reserve_table(search, slots);
        release(&spare);
        if (fits) return true;
        release_all(search);
        if (*bytes < HUGE_PAGE) return false;
    }
}

/* Enlarge and clear the table. Returns false if a larger table would not allow more entries. */
static bool enlarge_table(Search *search)
{
    uint64_t slots = search->mask + 1, larger = slots * (slots < QUICK_SLOTS ? 4 : 2);
    while (larger > slots && room_with(search, larger) <= room_with(search, larger / 2)) larger /= 2;
    if (larger == slots) return false;
    memset(search->slots, 0, slots * 8); /* cheaper than new pages */
    set_table(search, larger);
    return true;
}

/* --- segments ----------------------------------------------------------------------------------------------------- */

/* The number of a segment. It is stored if it is new. If several threads store it at once, one copy remains unused. */
bool share_segment(Search *search, const Segment *segment, uint32_t *number)
{
    uint64_t hash = hash_of_segment(segment), tag = hash & ~(uint64_t)UINT32_MAX, mine = 0;
    for (uint64_t at = hash & search->segment_mask;; at = (at + 1) & search->segment_mask) {
        uint64_t slot = __atomic_load_n(&search->segment_slots[at], __ATOMIC_ACQUIRE);
        if (slot == 0) {
            if (!mine) {
                mine = __atomic_add_fetch(&search->segments_used, 1, __ATOMIC_RELAXED);
                if (mine > search->segment_capacity) {
                    halt(search, STOPPED_MEMORY);
                    return false;
                }
                search->segments[mine - 1] = *segment;
                if (mine > search->segment_mask / 2) __atomic_store_n(&search->growing, 1, __ATOMIC_RELEASE);
            }
            if (__atomic_compare_exchange_n(&search->segment_slots[at], &slot, tag | mine, false, __ATOMIC_ACQ_REL,
                                            __ATOMIC_ACQUIRE))
                slot = tag | mine;
        }
        *number = (uint32_t)slot - 1;
        if ((slot & ~(uint64_t)UINT32_MAX) == tag && memcmp(&search->segments[*number], segment, sizeof *segment) == 0)
            return true;
    }
}

/* Enlarge the table of segments if it is half full. Called while all workers wait. */
static bool enlarge_segments(Search *search)
{
    uint64_t slots = search->segment_mask + 1;
    if (!search->kernel.segments || search->segments_used <= slots / 2) return true;
    if (slots * 4 * 8 > search->segment_table_range.bytes) return false;
    memset(search->segment_slots, 0, slots * 8);
    search->segment_mask = slots * 4 - 1;
    for (uint64_t i = 0; i < search->segments_used; i++) {
        uint64_t hash = hash_of_segment(&search->segments[i]), at = hash & search->segment_mask;
        while (search->segment_slots[at]) at = (at + 1) & search->segment_mask;
        search->segment_slots[at] = (hash & ~(uint64_t)UINT32_MAX) | (i + 1);
    }
    return true;
}

/* --- growth ------------------------------------------------------------------------------------------------------- */

/* Called while all workers wait. */
static void open_growth(Search *search)
{
    __atomic_store_n(&search->growing, 0, __ATOMIC_RELEASE);
    search->rehashed = 0;
    if (!enlarge_segments(search)) halt(search, STOPPED_MEMORY);
    if (search->full || search->used <= search->limit) {
        search->rehashed = search->used; /* only the table of segments had to grow */
    } else if (!enlarge_table(search)) {
        search->full = true;
        search->limit = room_with(search, search->mask + 1);
        search->rehashed = search->used;
    }
    search->arrived = 0;
    search->rehashing = search->active;
    search->growths++;
    pthread_cond_broadcast(&search->changed);
}

static void insert_entry(Search *search, uint64_t index, uint64_t hash)
{
    for (uint64_t at = hash & search->mask;; at = (at + 1) & search->mask) {
        uint64_t empty = 0;
        if (__atomic_load_n(&search->slots[at], __ATOMIC_RELAXED)) continue;
        if (EXCHANGE(search, &search->slots[at], empty, tag_of(hash) | (index + 1), __ATOMIC_RELAXED, __ATOMIC_RELAXED))
            return;
    }
}

static void rehash_range(Search *search, uint64_t first, uint64_t end)
{
    uint64_t hashes[64], indices[64];
    while (first < end) {
        int count = 0;
        for (; first < end && count < 64; first++) {
            if (is_hole(search, first)) continue;
            hashes[count] = search->kernel.hash_entry(search, entry_at(search, first));
            indices[count] = first;
            __builtin_prefetch(&search->slots[hashes[count++] & search->mask], 1);
        }
        for (int i = 0; i < count; i++) insert_entry(search, indices[i], hashes[i]);
    }
}

/* Insert entries into the enlarged table, together with the other workers. Returns when all entries are inserted. */
static void rehash(Search *search)
{
    const uint64_t part = 16384;
    uint64_t first, end = search->used;
    while ((first = __atomic_fetch_add(&search->rehashed, part, __ATOMIC_RELAXED)) < end)
        rehash_range(search, first, first + part < end ? first + part : end);
    pthread_mutex_lock(&search->mutex);
    uint64_t rehashes = search->rehashes;
    if (--search->rehashing == 0) {
        search->rehashes++;
        pthread_cond_broadcast(&search->changed);
    } else
        while (search->rehashes == rehashes) pthread_cond_wait(&search->changed, &search->mutex);
    pthread_mutex_unlock(&search->mutex);
}

void meet_to_grow(Worker *w)
{
    Search *search = w->search;
    pthread_mutex_lock(&search->mutex);
    uint64_t growths = search->growths;
    if (++search->arrived + search->finished == search->active) open_growth(search);
    while (search->growths == growths) pthread_cond_wait(&search->changed, &search->mutex);
    pthread_mutex_unlock(&search->mutex);
    rehash(search);
}

void halt(Search *search, Ending outcome)
{
    uint32_t none = COMPLETE;
    if (outcome == STOPPED_MEMORY) __atomic_store_n(&search->has_lacked_memory, true, __ATOMIC_RELAXED);
    __atomic_compare_exchange_n(&search->outcome, &none, outcome, false, __ATOMIC_RELAXED, __ATOMIC_RELAXED);
    __atomic_store_n(&search->stopped, 1, __ATOMIC_RELEASE);
}

bool take_block(Worker *w)
{
    Search *search = w->search;
    pthread_mutex_lock(&search->mutex);
    uint64_t first = search->used, bytes = bytes_for(search, search->mask + 1, first + BLOCK);
    bool fits = first + BLOCK <= search->capacity && bytes <= search->options.max_bytes
                && !(search->full && first + BLOCK > search->limit);
    if (!fits) halt(search, STOPPED_MEMORY);
    if (fits) {
        w->next = first;
        w->end = first + BLOCK;
        __atomic_store_n(&search->used, w->end, __ATOMIC_RELAXED);
        __atomic_store_n(&search->bytes, bytes, __ATOMIC_RELAXED);
        if (!search->full && w->end > search->limit) __atomic_store_n(&search->growing, 1, __ATOMIC_RELEASE);
    }
    pthread_mutex_unlock(&search->mutex);
    return fits;
}

void poll_limits(Search *search)
{
    double most = search->options.max_seconds;
    if (most > 0 && now() - search->start > most) halt(search, STOPPED_TIME);
    /* at most */
    uint64_t states = search->options.max_states, unused = (uint64_t)search->options.threads * (BLOCK + 1);
    if (states && count_states(search) > states + unused) halt(search, STOPPED_STATES);
}

/* The slot of an entry that is in the table. */
static uint64_t *slot_of(const Search *search, uint64_t index, uint64_t hash)
{
    uint64_t at = hash & search->mask;
    while (index_in(search->slots[at]) != index) at = (at + 1) & search->mask;
    return &search->slots[at];
}

static void move_entry(Search *search, uint64_t from, uint64_t to)
{
    uint64_t bytes = search->kernel.state_words * UINT64_C(8), base = search->level_end;
    uint64_t hash = search->kernel.hash_entry(search, entry_at(search, from));
    *slot_of(search, from, hash) = tag_of(hash) | (to + 1);
    memcpy(entry_at(search, to), entry_at(search, from), search->kernel.entry_bytes);
    memset(entry_at(search, from), 0, search->kernel.link_bytes);
    if (search->kernel.shape.hash_compact)
        memcpy(search->filling + (to - base) * bytes, search->filling + (from - base) * bytes, bytes);
}

static void fill_hole(Search *search, uint64_t hole, uint64_t live, uint64_t *last)
{
    if (hole >= live) return;
    do --*last;
    while (is_hole(search, *last));
    move_entry(search, *last, hole);
}

/* Close the gaps after a level: the last entries move to the places that workers did not use. */
static void close_gaps(Search *search)
{
    uint64_t live = search->used, last = search->used;
    for (uint32_t i = 0; i < search->options.threads; i++) {
        Worker *w = &search->workers[i];
        live -= w->end - w->next + (w->spare != NO_INDEX);
    }
    for (uint32_t i = 0; i < search->options.threads; i++) {
        Worker *w = &search->workers[i];
        for (; w->next < w->end; w->next++) fill_hole(search, w->next, live, &last);
        if (w->spare != NO_INDEX) fill_hole(search, w->spare, live, &last);
        w->next = w->end = 0;
        w->spare = NO_INDEX;
    }
    __atomic_store_n(&search->used, live, __ATOMIC_RELAXED);
}

#endif
