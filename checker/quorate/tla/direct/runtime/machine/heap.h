/* The values of TLA+, and the heap that stores each compound value once. So two values are equal if their words are.
 *
 * Model values, the strings of the module's text, Booleans and small numbers are words in this order. Any other value
 * is the place of a header with its form and length, which its items follow. The elements of a set are sorted
 * (order.h). A function has its values in the order of its domain, and then that domain. A function on 1..n is always a
 * sequence.
 *
 * All threads share the heap. A lookup takes no lock, and an insertion locks one of several tables. New values fill
 * the holes that collector.h has left, before the heap grows.
 */
#ifndef TLA_HEAP_H
#define TLA_HEAP_H

#include "model_thread.h"
#include "sizes.h"

#include "types.h"

#include <sched.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#ifdef __AVX2__
#include <immintrin.h>
#endif

#ifndef MAX_UNITS                     /* which tests define */
#define MAX_UNITS (UINT64_C(1) << 31) /* the kernel needs the highest bit of a view */
#endif
#define CHUNK_UNITS 8192 /* that a thread takes at once */
#define MIN_HOLE 16      /* units */
#define MAX_KEPT_UNITS (64 * CHUNK_UNITS)
#define HOLE_CLASSES 32
#define TABLE_BITS 4
#define FIRST_SLOT_BITS 11
#define MAX_GROWTHS 32
#define SIZE_BITS 63 /* the address of a table has the logarithm of its size in these bits */
#define LARGE_PAGE ((size_t)2 << 20)

/* Open addressing. A slot is 0, or has a hash and a value. */
typedef struct {
    uintptr_t slots __attribute__((aligned(128)));
    uint64_t used __attribute__((aligned(128)));
    uintptr_t outgrown[MAX_GROWTHS];
    uint32_t growths;
    bool is_locked;
} Table;

static struct {
    Value *words; /* the first FIRST_STORED units are not mapped */
    uint64_t end, kept_units;
    Value first_string, end_of_strings, texts; /* `texts`: a sequence with the characters of each such string */
    const uint8_t *types;                      /* of each model value, or 0. NULL if none has a type */
    Value empty_set, empty_sequence;
    uint64_t used __attribute__((aligned(128)));
    uint64_t bytes; /* of values, tables and memos */
    /* a list for each logarithm of the length. A hole begins with its length and the next one */
    Value holes[HOLE_CLASSES];
    uint64_t spare_bytes;          /* of holes, outside their whole pages. These are among the `bytes` */
    bool was_full;                 /* a value has found no place */
    bool has_holes, is_locked;     /* the lock is for the holes */
    Table tables[2 << TABLE_BITS]; /* short values have their own, which are small enough for the processor's cache */
} heap;

HOT const Value *header_of(Value v) { return heap.words + (size_t)v * UNIT; }
HOT const Value *items_of(Value v) { return header_of(v) + 1; }
HOT uint32_t length_of(Value v) { return *header_of(v) >> FORM_BITS; }
HOT Form form_of(Value v) { return v < FIRST_STORED ? IMMEDIATE : (Form)(*header_of(v) & ((1 << FORM_BITS) - 1)); }
HOT Value truth(bool b) { return FALSE_VALUE + b; }
HOT bool is_model_value(Value v) { return v < heap.first_string; }
HOT uint8_t type_of(Value v) { return heap.types && is_model_value(v) ? heap.types[v] : 0; }

typedef enum { MODEL_KIND, STRING_KIND, BOOLEAN_KIND, NUMBER_KIND, SET_KIND, FUNCTION_KIND } Kind; /* as in graph.py */

HOT Kind kind_of(Value v)
{
    static const uint8_t kinds[] = {0, SET_KIND, FUNCTION_KIND, FUNCTION_KIND, STRING_KIND, NUMBER_KIND};
    if (v >= FIRST_STORED) return (Kind)kinds[form_of(v)];
    return (Kind)((v >= heap.first_string) + (v >= FALSE_VALUE) + (v >= FIRST_NUMBER));
}

#define FOR_EACH_ITEM(item, list) \
    for (const Value *item = items_of(list), *item##_end = item + length_of(list); item < item##_end; item++)

static void count_bytes(int64_t bytes) { __atomic_add_fetch(&heap.bytes, (uint64_t)bytes, __ATOMIC_RELAXED); }

/* Zeroed addresses that take memory when they are first used, or NULL. */
static void *reserve_addresses(size_t bytes)
{
    char *base = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    return base == MAP_FAILED ? NULL : base;
}

static void use_large_pages(void *base UNUSED, size_t bytes UNUSED)
{
#ifdef MADV_HUGEPAGE
    if (bytes >= LARGE_PAGE) madvise(base, bytes, MADV_HUGEPAGE);
#endif
}

/* --- lists of words ----------------------------------------------------------------------------------------------- */

#ifdef __AVX2__
/* Up to eight words. The others are not read, and are zero. */
HOT __m256i load_words_up_to(const Value *words, uint32_t count)
{
    __m256i lanes = _mm256_cmpgt_epi32(_mm256_set1_epi32((int)count), _mm256_setr_epi32(0, 1, 2, 3, 4, 5, 6, 7));
    return _mm256_maskload_epi32((const int *)words, lanes);
}

HOT uint32_t equal_lanes(__m256i a, __m256i b)
{
    return (uint32_t)_mm256_movemask_ps(_mm256_castsi256_ps(_mm256_cmpeq_epi32(a, b)));
}
#endif

/* The position of a value, or `count` if it is missing. */
HOT uint32_t find_word(const Value *words, uint32_t count, Value v)
{
#ifdef __AVX2__
    for (uint32_t i = 0; i < count; i += 8) {
        uint32_t found = equal_lanes(load_words_up_to(words + i, count - i), _mm256_set1_epi32((int)v));
        if (found) return i + (uint32_t)__builtin_ctz(found);
    }
#else
    for (uint32_t i = 0; i < count; i++)
        if (words[i] == v) return i;
#endif
    return count;
}

/* The first position at which two lists differ, or `count`. */
HOT uint32_t first_difference(const Value *a, const Value *b, uint32_t count)
{
#ifdef __AVX2__
    for (uint32_t i = 0; i < count; i += 8) {
        uint32_t found = equal_lanes(load_words_up_to(a + i, count - i), load_words_up_to(b + i, count - i)) ^ 255;
        if (found) return i + (uint32_t)__builtin_ctz(found);
    }
#else
    for (uint32_t i = 0; i < count; i++)
        if (a[i] != b[i]) return i;
#endif
    return count;
}

HOT bool same_words(const Value *a, const Value *b, uint32_t count) { return first_difference(a, b, count) == count; }

/* --- tables ------------------------------------------------------------------------------------------------------- */

HOT uint64_t *slots_of(uintptr_t table) { return (uint64_t *)(table & ~(uintptr_t)SIZE_BITS); }
HOT uint64_t mask_of(uintptr_t table) { return (UINT64_C(1) << (table & SIZE_BITS)) - 1; }
static size_t bytes_of(uintptr_t table) { return (mask_of(table) + 1) * sizeof(uint64_t); }

static uintptr_t new_slots(uint32_t bits)
{
    void *slots = reserve_addresses(bytes_of(bits));
    if (!slots) return 0;
    use_large_pages(slots, bytes_of(bits));
    count_bytes((int64_t)bytes_of(bits));
    return (uintptr_t)slots | bits;
}

HOT void place_slot(uintptr_t table, uint64_t slot)
{
    uint64_t *slots = slots_of(table), mask = mask_of(table), at = slot >> 32 & mask;
    while (slots[at]) at = (at + 1) & mask;
    slots[at] = slot;
}

/* Moves a table to new slots. Other threads may still read the old ones, so these keep their addresses and only become
 * empty. */
static bool resize_table(Table *table, uint32_t bits)
{
    uintptr_t old = table->slots, resized = new_slots(bits);
    if (!resized) return false;
    for (const uint64_t *slot = slots_of(old), *end = slot + mask_of(old) + 1; slot < end; slot++)
        if (*slot) place_slot(resized, *slot);
    __atomic_store_n(&table->slots, resized, __ATOMIC_RELEASE);
    table->outgrown[table->growths++] = old;
    release_pages(slots_of(old), bytes_of(old));
    count_bytes(-(int64_t)bytes_of(old));
    return true;
}

/* Unmaps the old slots of a table. Call this while no other thread runs. */
static void release_outgrown(Table *table)
{
    for (uint32_t i = 0; i < table->growths; i++) munmap(slots_of(table->outgrown[i]), bytes_of(table->outgrown[i]));
    table->growths = 0;
}

HOT uint64_t hash_of_words(Value header, const Value *words, uint32_t count)
{
    uint64_t hash = header, pair;
    for (; count > 1; count -= 2, words += 2) {
        memcpy(&pair, words, sizeof pair);
        hash = folded(pair ^ hash ^ UINT64_C(0x8bb84b93962eacc9), UINT64_C(0x4b33a62ed433d4a3));
    }
    return folded(hash ^ (count ? *words : 0) ^ UINT64_C(0x4d5a2da51de1aa47), UINT64_C(0x9e3779b97f4a7c15));
}

/* The stored value, or else NO_VALUE and the slot at which it belongs. */
HOT Value look_up(uintptr_t table, uint32_t hash, Value header, const Value *words, uint32_t count, uint64_t **empty)
{
    uint64_t *slots = slots_of(table), mask = mask_of(table);
    for (uint64_t at = hash & mask;; at = (at + 1) & mask) {
        uint64_t slot = __atomic_load_n(&slots[at], __ATOMIC_ACQUIRE);
        *empty = &slots[at];
        if (!slot) return NO_VALUE;
        Value v = (Value)slot;
        if (slot >> 32 == hash && *header_of(v) == header && same_words(items_of(v), words, count)) return v;
    }
}

/* --- space of values ---------------------------------------------------------------------------------------------- */

HOT uint64_t units_for(uint32_t words) { return (words + (uint64_t)UNIT) / UNIT; }
HOT uint64_t length_of_hole(Value hole) { return header_of(hole)[0]; }
HOT Value hole_after(Value hole) { return header_of(hole)[1]; }
HOT uint32_t class_of_hole(uint64_t units) { return 63 - (uint32_t)__builtin_clzll(units); }

/* The bytes of the whole pages of a hole after its first unit, which need no memory. They begin at `*start`. */
static int64_t find_pages_of_hole(uint64_t first, uint64_t units, uintptr_t *start)
{
    uintptr_t page = (uintptr_t)getpagesize(), end = (uintptr_t)(heap.words + (first + units) * UNIT) & -page;
    *start = ((uintptr_t)(heap.words + (first + 1) * UNIT) + page - 1) & -page;
    return *start < end ? (int64_t)(end - *start) : 0;
}

/* Updates the counts of bytes. `change` is 1 for a new hole, and -1 for one that is taken. */
static void count_hole(uint64_t first, uint64_t units, int64_t change)
{
    uintptr_t start;
    int64_t released = find_pages_of_hole(first, units, &start),
            spare = (int64_t)(units * UNIT * sizeof(Value)) - released;
    count_bytes(-change * released);
    __atomic_add_fetch(&heap.spare_bytes, (uint64_t)(change * spare), __ATOMIC_RELAXED);
}

static void add_hole(uint64_t first, uint64_t units)
{
    Value *list = &heap.holes[class_of_hole(units)], *place = heap.words + first * UNIT;
    place[0] = (Value)units;
    place[1] = *list;
    *list = (Value)first;
    count_hole(first, units, 1);
}

/* Takes a short hole that has so many units, or the beginning of a long one. */
static bool take_hole(Chunk *chunk, uint64_t units)
{
    while (__atomic_test_and_set(&heap.is_locked, __ATOMIC_ACQUIRE)) sched_yield();
    Value *list = &heap.holes[class_of_hole(units)], *end = heap.holes + HOLE_CLASSES;
    while (list < end && (!*list || length_of_hole(*list) < units)) list++;
    if (list < end) {
        uint64_t first = *list, length = length_of_hole(*list), taken = units > CHUNK_UNITS ? units : CHUNK_UNITS;
        *list = hole_after(*list);
        count_hole(first, length, -1);
        if (length < taken + MIN_HOLE)
            taken = length;
        else
            add_hole(first + taken, length - taken);
        *chunk = (Chunk){first, first + taken};
    }
    __atomic_clear(&heap.is_locked, __ATOMIC_RELEASE);
    return list < end;
}

static bool has_room(Chunk *chunk, uint64_t units)
{
    if (chunk->next + units <= chunk->end || (heap.has_holes && take_hole(chunk, units))) return true;
    uint64_t taken = units > CHUNK_UNITS ? units : CHUNK_UNITS;
    uint64_t first = __atomic_load_n(&heap.used, __ATOMIC_RELAXED);
    do {
        if (first + taken + heap.kept_units > heap.end) {
            __atomic_store_n(&heap.was_full, true, __ATOMIC_RELAXED);
            return false;
        }
    } while (!__atomic_compare_exchange_n(&heap.used, &first, first + taken, true, __ATOMIC_RELAXED, __ATOMIC_RELAXED));
    count_bytes((int64_t)(taken * UNIT * sizeof(Value)));
    *chunk = (Chunk){first, first + taken};
    return true;
}

static __attribute__((noinline)) Value insert_value(Table *table, Chunk *chunk, uint32_t hash, Value header,
                                                    const Value *words, uint32_t count)
{
    uint64_t units = units_for(count), *empty;
    if (!has_room(chunk, units)) return NO_VALUE;
    Value *place = heap.words + chunk->next * UNIT, v = NO_VALUE;
    place[0] = header;
    memcpy(place + 1, words, count * sizeof *words);
    while (__atomic_test_and_set(&table->is_locked, __ATOMIC_ACQUIRE)) sched_yield();
    if (table->used * 4 < mask_of(table->slots) * 3 || resize_table(table, (uint32_t)(table->slots & SIZE_BITS) + 1)) {
        if (!(v = look_up(table->slots, hash, header, words, count, &empty))) {
            v = (Value)chunk->next;
            chunk->next += units;
            table->used++;
            __atomic_store_n(empty, (uint64_t)hash << 32 | v, __ATOMIC_RELEASE);
        }
    }
    __atomic_clear(&table->is_locked, __ATOMIC_RELEASE);
    return v;
}

/* The value of this form with these words, or NO_VALUE if there is no memory. */
HOT Value intern(Chunk *chunk, Form form, const Value *words, uint32_t count)
{
    Value header = (count - (form == FUNCTION)) << FORM_BITS | form;
    uint64_t hash = hash_of_words(header, words, count), *empty;
    Table *table = &heap.tables[(hash >> (64 - TABLE_BITS)) * 2 + (count > 4)];
    Value v = look_up(__atomic_load_n(&table->slots, __ATOMIC_ACQUIRE), (uint32_t)hash, header, words, count, &empty);
    return v ? v : insert_value(table, chunk, (uint32_t)hash, header, words, count);
}

/* --- the whole heap ----------------------------------------------------------------------------------------------- */

static uint64_t max_heap_size = UINT64_MAX; /* see `module_limit_heap` */

static size_t heap_size(void) { return (heap.end - FIRST_STORED) * UNIT * sizeof(Value); }

/* Reserves the heap and its tables. If the system limits addresses, most of them stay free for the search. */
static bool open_heap(void)
{
    uint64_t bytes = address_limit() / 4 < max_heap_size ? address_limit() / 4 : max_heap_size;
    uint64_t allowed = bytes / (UNIT * sizeof(Value)), most = MAX_UNITS - FIRST_STORED;
    for (uint64_t units = allowed < most ? allowed : most; units >= CHUNK_UNITS && !heap.words; units /= 2) {
        heap.end = FIRST_STORED + (units & ~(uint64_t)(CHUNK_UNITS - 1));
        char *base = reserve_addresses(2 * heap_size());
        if (!base) continue;
        munmap(base + heap_size(), heap_size());
        if (heap_size() > LARGE_PAGE) use_large_pages(base + LARGE_PAGE, heap_size() - LARGE_PAGE);
        heap.words = (Value *)((uintptr_t)base - (uintptr_t)FIRST_STORED * UNIT * sizeof(Value));
    }
    heap.used = FIRST_STORED;
    for (uint32_t i = 0; i < 2 << TABLE_BITS; i++)
        if (!(heap.tables[i].slots = new_slots(FIRST_SLOT_BITS))) return false;
    return heap.words;
}

static void close_heap(void)
{
    if (heap.words) munmap((void *)header_of(FIRST_STORED), heap_size());
    for (Table *table = heap.tables; table < heap.tables + (2 << TABLE_BITS); table++) {
        if (table->slots) table->outgrown[table->growths++] = table->slots;
        release_outgrown(table);
    }
    memset(&heap, 0, sizeof heap);
}

/* --- functions for Python ----------------------------------------------------------------------------------------- */

/* Lets each later heap reserve addresses for at most so many bytes. */
void module_limit_heap(uint64_t bytes) { max_heap_size = bytes; }

uint32_t module_unit(void) { return UNIT; }
uint64_t module_heap_size(void) { return heap_size(); }

/* A search leaves the last units to the values of its runs. */
void module_keep_last_units(bool are_kept)
{
    uint64_t share = (heap.end - FIRST_STORED) / 4;
    heap.kept_units = !are_kept ? 0 : share < MAX_KEPT_UNITS ? share : MAX_KEPT_UNITS;
}

/* Whether a value has found no place, although the heap has all the units that a word can number. */
int module_is_heap_outgrown(void) { return heap.was_full && heap.end == MAX_UNITS; }

#endif
