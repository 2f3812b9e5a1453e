/* Values, and the heap that stores each compound value once. So two values of one type are equal if their numbers are.
 *
 * A value is an integer, the position of an element, NONE_VALUE, or the number of a list of values. Records, maps and
 * sequences are lists in the interpreter's order. Sets and bags are sorted by the numbers of their items, and a bag
 * repeats them. A queue is a list of pairs: the number of a kind, and a message.
 */
#ifndef HEAP_H
#define HEAP_H

#include "sizes.h"

#include <stdlib.h>
#include <sys/mman.h>

typedef int32_t Value;

/* The numbers below NONE_VALUE are failures. CUT + b means that the bound b disables the step. */
enum { UNDEFINED = INT32_MIN, CUT, NONE_VALUE = CUT + 64 };

/* Why the evaluator has given up. From then on its results mean nothing, and it reports none. As in library.py. */
typedef enum { NO_TROUBLE, SEARCH_STOPPED, TOO_MUCH_WORK, NO_MEMORY, LARGE_INTEGER, LARGE_VALUE, DEEP_CALLS } Trouble;

#define MOST_ITEMS (1 << 21) /* of all lists that are being built */
#define FIRST_SLOTS 4096

static Trouble trouble;
static uint64_t work; /* operations so far; one takes a few nanoseconds */

static struct {
    Value *words; /* before the items of each list: the last type whose ranges it has passed, and its length */
    uint64_t used, capacity;
    uint64_t *slots; /* open addressing: 0, or the hash of a list and its number */
    uint64_t lists, mask;
    Value *stack, *top; /* the lists that are being built */
} heap;

HOT bool is_failure(Value v) { return v < NONE_VALUE; }
HOT const Value *items_of(Value list) { return heap.words + list; }
HOT int32_t length_of(Value list) { return heap.words[list - 1]; }
HOT Value *checked_type_of(Value list) { return heap.words + list - 2; }

#define FOR_EACH_ITEM(item, list) \
    for (const Value *item = items_of(list), *item##_end = item + item[-1]; item < item##_end; item++)

static __attribute__((noinline, cold)) Value give_up(Trouble why)
{
    if (!trouble) trouble = why;
    return UNDEFINED;
}

/* Reserve addresses, so that lists never move. If the system limits addresses, most stay free for the search. */
static bool open_heap(uint64_t bytes)
{
    if (bytes > UINT64_C(1) << 32) bytes = UINT64_C(1) << 32;
    for (bytes = (bytes >> 20 | 1) << 20; bytes && !heap.words; bytes = bytes >> 21 << 20) {
        char *base = mmap(NULL, 4 * bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
        if (base == MAP_FAILED) continue;
        munmap(base + bytes, 3 * bytes);
        heap.words = (Value *)(void *)base;
        heap.capacity = bytes / sizeof(Value);
    }
    heap.mask = FIRST_SLOTS - 1;
    heap.slots = calloc(FIRST_SLOTS, sizeof *heap.slots);
    heap.top = heap.stack = malloc(MOST_ITEMS * sizeof(Value));
    return heap.words && heap.slots && heap.stack;
}

static void close_heap(void)
{
    if (heap.words) munmap(heap.words, heap.capacity * sizeof(Value));
    free(heap.slots);
    free(heap.stack);
    memset(&heap, 0, sizeof heap);
}

/* The memory in use, with that for the next growth of the table. */
static uint64_t heap_bytes(void) { return heap.used * sizeof(Value) + 3 * heap.mask * sizeof *heap.slots; }

HOT uint32_t hash_of_values(const Value *values, int32_t count)
{
    uint64_t hash = (uint64_t)count;
    for (int32_t i = 0; i < count; i++) hash = (hash + (uint32_t)values[i]) * UINT64_C(0x9e3779b97f4a7c15);
    return (uint32_t)(folded(hash, UINT64_C(0xd1b54a32d192ed03)) >> 16);
}

HOT bool same_values(const Value *a, const Value *b, int32_t count)
{
    for (int32_t i = 0; i < count; i++)
        if (a[i] != b[i]) return false;
    return true;
}

static __attribute__((noinline)) bool grow_heap_table(void)
{
    uint64_t mask = 2 * heap.mask + 1, *slots = calloc(mask + 1, sizeof *slots);
    if (!slots) return false;
    for (uint64_t i = 0; i <= heap.mask; i++) {
        if (!heap.slots[i]) continue;
        uint64_t at = heap.slots[i] >> 32 & mask;
        while (slots[at]) at = (at + 1) & mask;
        slots[at] = heap.slots[i];
    }
    free(heap.slots);
    heap.slots = slots;
    heap.mask = mask;
    return true;
}

/* The list of these items, whose number is positive. It fails only if there is no memory. */
static __attribute__((noinline)) Value list_of(const Value *items, int32_t count)
{
    if (heap.lists > heap.mask / 8 * 5 && !grow_heap_table()) return give_up(NO_MEMORY);
    uint64_t hash = hash_of_values(items, count), at = hash & heap.mask;
    work += 6 + (uint32_t)count / 2;
    for (uint64_t slot; (slot = heap.slots[at]); at = (at + 1) & heap.mask) {
        Value known = (Value)(slot & INT32_MAX);
        if (slot >> 32 == hash && length_of(known) == count && same_values(items_of(known), items, count)) return known;
    }
    uint64_t list = heap.used + 2;
    if (list + (uint64_t)count > heap.capacity) return give_up(NO_MEMORY);
    heap.words[list - 1] = count;
    memcpy(heap.words + list, items, (size_t)count * sizeof *items);
    heap.used = list + (uint64_t)count;
    heap.slots[at] = hash << 32 | list;
    heap.lists++;
    return (Value)list;
}

/* --- building a list: remember `heap.top`, add items, and finish it ----------------------------------------------- */

typedef enum { AS_LIST, AS_BAG, AS_SET } Collecting;

/* The last place of the stack is never part of a list; see `finish`. */
HOT void add(Value item)
{
    if (heap.top < heap.stack + MOST_ITEMS) *heap.top++ = item;
}

static void add_all(Value list)
{
    FOR_EACH_ITEM(item, list) add(*item);
}

HOT Value discard(Value *first, Value result)
{
    heap.top = first;
    return result;
}

/* Shell sort: most lists are short and nearly sorted. */
static void sort_values(Value *values, int32_t count)
{
    for (int32_t gap = count / 16 | 1;; gap = gap / 3 | 1) {
        for (int32_t i = gap, j; i < count; i++) {
            Value moved = values[i];
            for (j = i; j >= gap && values[j - gap] > moved; j -= gap) values[j] = values[j - gap];
            values[j] = moved;
        }
        work += (uint32_t)count;
        if (gap == 1) return;
    }
}

static __attribute__((noinline)) Value finish(Value *first, Collecting how)
{
    if (heap.top == heap.stack + MOST_ITEMS) return discard(first, give_up(LARGE_VALUE));
    int32_t count = (int32_t)(heap.top - first), distinct = 0;
    if (how != AS_LIST) sort_values(first, count);
    for (int32_t i = 0; how == AS_SET && i < count; i++)
        if (!i || first[i] != first[distinct - 1]) first[distinct++] = first[i];
    return discard(first, list_of(first, how == AS_SET ? distinct : count));
}

/* --- searching a list --------------------------------------------------------------------------------------------- */

static bool contains(Value sorted, Value item)
{
    const Value *low = items_of(sorted);
    int32_t count = length_of(sorted);
    for (; count > 1; count -= count / 2) low += low[count / 2] <= item ? count / 2 : 0;
    return count && *low == item;
}

/* The position of an item, from 0, or -1. */
static int32_t position_in(Value list, Value wanted_item)
{
    work += (uint32_t)length_of(list) / 8;
    FOR_EACH_ITEM(item, list)
        if (*item == wanted_item) return (int32_t)(item - items_of(list));
    return -1;
}

#endif
