/* Frees the values that are no longer needed. No value moves, so states and their hashes stay valid.
 *
 * Collections belong to a *period*, such as a search, and run while no evaluation is under way. They keep each value
 * that existed when the period began, since Python may hold its word, and each one within a state of the followed
 * search, a constant or the group. All other words are in the caches of machines, which they empty. A value never
 * changes, so an old one contains no new one.
 */
#ifndef TLA_COLLECTOR_H
#define TLA_COLLECTOR_H

#include "../symmetry/permutations.h"
#include "threads.h"

#if !defined WALKS && !defined FLAT /* these begin again with an empty heap */

#define PATIENCE 7 /* after a collection that has freed little, the heap grows by so many times its size */

/* A bit for each unit of the heap before `end`, which is set if the unit is kept. */
typedef struct {
    uint64_t *bits, end;
} Marks;

static struct {
    Marks permanent, marks;
    Value *pending; /* marked values whose items may not be marked yet */
    size_t count, capacity;
    bool has_failed;     /* there was no memory for `pending` */
    bool has_freed_much; /* the last collection has freed much */
    uint64_t least_bytes;
} collector;

/* --- marks -------------------------------------------------------------------------------------------------------- */

static size_t bytes_of_marks(uint64_t end) { return ((end - FIRST_STORED) / 64 + 1) * sizeof(uint64_t); }
HOT uint64_t *bits_at(Marks marks, uint64_t unit) { return &marks.bits[(unit - FIRST_STORED) / 64]; }
HOT bool is_marked(Marks marks, uint64_t unit) { return *bits_at(marks, unit) >> unit % 64 & 1; }

/* Allocates empty marks for the heap. Their `bits` are NULL if there is no memory. */
static Marks new_marks(void)
{
    uint64_t end = heap.used < heap.end ? heap.used : heap.end;
    return (Marks){calloc(1, bytes_of_marks(end)), end};
}

HOT void flip_marks(Marks marks, uint64_t first, uint64_t units)
{
    for (uint64_t count; units; first += count, units -= count) {
        count = units < 64 - first % 64 ? units : 64 - first % 64;
        *bits_at(marks, first) ^= UINT64_MAX >> (64 - count) << first % 64;
    }
}

/* The first unit from this one on that has such a mark, or else the end. */
static uint64_t find_mark(Marks marks, uint64_t unit, bool is_set)
{
    for (; unit < marks.end; unit += 64 - unit % 64) {
        uint64_t bits = (is_set ? *bits_at(marks, unit) : ~*bits_at(marks, unit)) >> unit % 64;
        if (bits) return unit + (uint64_t)__builtin_ctzll(bits);
    }
    return marks.end;
}

static bool extend_pending(void)
{
    size_t capacity = 2 * collector.capacity + 1024;
    Value *pending = realloc(collector.pending, capacity * sizeof *pending);
    if (pending)
        collector.pending = pending, collector.capacity = capacity;
    else
        collector.has_failed = true;
    return pending;
}

HOT uint32_t words_of(Value v) { return length_of(v) + (form_of(v) == FUNCTION); }

/* Marks a value and queues its items. The word of an undefined view is beyond the heap. */
HOT void mark_word(Value v)
{
    if (v < FIRST_STORED || v >= collector.marks.end || is_marked(collector.marks, v)) return;
    flip_marks(collector.marks, v, units_for(words_of(v)));
    if (form_of(v) > FUNCTION) return;
    if (collector.count < collector.capacity || extend_pending()) collector.pending[collector.count++] = v;
}

static void mark_value(Value root)
{
    for (mark_word(root); collector.count;) {
        Value v = collector.pending[--collector.count];
        for (const Value *item = items_of(v), *end = item + words_of(v); item < end; item++) mark_word(*item);
    }
}

static void mark_state(const uint64_t *state)
{
    Value bundles[sizeof(State) / sizeof(Value)];
    memcpy(bundles, state, sizeof bundles);
    for (size_t i = 0; i < sizeof bundles / sizeof *bundles; i++) mark_value(bundles[i]);
}

/* Marks all values that are still needed. Returns false if there is no memory. */
static bool mark_all(void)
{
    if (!(collector.marks = new_marks()).bits) return false;
    memcpy(collector.marks.bits, collector.permanent.bits, bytes_of_marks(collector.permanent.end));
    collector.has_failed = false;
    mark_value(group.all);
    for (uint32_t i = 0; i < program.node_count; i++) mark_value(program.nodes[i].constant);
    if (limits.search) visit_states(limits.search, mark_state);
    return !collector.has_failed;
}

/* --- sweeping ----------------------------------------------------------------------------------------------------- */

/* Removes the unmarked values. It begins after an empty slot, so that each value moves only towards its first slot. */
static void sweep_table(Table *table)
{
    uint64_t *slots = slots_of(table->slots), mask = mask_of(table->slots), empty = 0;
    while (slots[empty]) empty++;
    for (uint64_t at = (empty + 1) & mask; at != empty; at = (at + 1) & mask) {
        uint64_t slot = slots[at];
        if (!slot) continue;
        slots[at] = 0;
        if (is_marked(collector.marks, (Value)slot))
            place_slot(table->slots, slot);
        else
            table->used--;
    }
    uint32_t bits = FIRST_SLOT_BITS;
    while (mask_of(bits) < 2 * table->used) bits++;
    if (mask_of(bits) < mask) resize_table(table, bits); /* if that fails, it stays as large */
    release_outgrown(table);
}

/* Makes holes of the units without marks, which include the earlier holes. */
static void sweep_units(Marks marks)
{
    for (Value *list = heap.holes; list < heap.holes + HOLE_CLASSES; list++)
        for (; *list; *list = hole_after(*list)) count_hole(*list, length_of_hole(*list), -1);
    for (uint64_t first, end = FIRST_STORED; (first = find_mark(marks, end, false)) < marks.end;) {
        end = find_mark(marks, first, true);
        /* for tests */
        if (!collector.least_bytes) memset(heap.words + first * UNIT, 0, (end - first) * UNIT * sizeof(Value));
        uintptr_t start;
        int64_t released = find_pages_of_hole(first, end - first, &start);
        if (released) release_pages((void *)start, (size_t)released);
        if (end - first >= MIN_HOLE) add_hole(first, end - first);
    }
    heap.has_holes = true;
}

/* --- when to collect ---------------------------------------------------------------------------------------------- */

/* Two thirds of the way to a limit. The least distance keeps a search from collecting again and again as it nears
 * it. */
static uint64_t next_collection_threshold(uint64_t bytes, uint64_t limit)
{
    uint64_t step = limit > bytes ? (limit - bytes) / 3 * 2 : 0;
    return bytes + (step > limit / 8 ? step : limit / 8);
}

/* Sets when the next collection is due. Its work grows with the heap and the states, so the heap must first grow
 * likewise. */
static void plan_collection(uint64_t patience)
{
    uint64_t bytes = bytes_in_use(), of_states = limits.search ? limits.search->bytes : 0;
    uint64_t growth = patience * (bytes + of_states / 2), most = next_collection_threshold(bytes, heap_size());
    uint64_t due = bytes + (growth > collector.least_bytes ? growth : collector.least_bytes);
    limits.due_in_heap = !collector.least_bytes ? 0 : due < most ? due : most;
    limits.due_in_all = next_collection_threshold(heap.bytes + of_states, limits.bytes);
}

static void collect_values(void)
{
    clear_machines();
    uint64_t before = bytes_in_use();
    if (mark_all()) {
        for (Table *table = heap.tables; table < heap.tables + (2 << TABLE_BITS); table++) sweep_table(table);
        sweep_units(collector.marks);
    }
    free(collector.marks.bits);
    collector.has_freed_much = bytes_in_use() <= before / 4 * 3 || !collector.least_bytes;
    plan_collection(collector.has_freed_much ? 1 : PATIENCE);
}

/* --- functions for interface.py, while no machine runs ------------------------------------------------------------ */

/* Collects if that is due, and returns whether it has. */
int module_collect_if_due(void)
{
    bool is_due = collector.permanent.bits && is_collection_due();
    if (is_due) collect_values();
    return is_due;
}

static void collect_at_rest(void) { module_collect_if_due(); }

/* Begins a period, for a search or NULL. If that search is running, it must be the one that the evaluator follows.
 * The heap grows by `least_bytes` between two collections, unless memory is short. With 0, one is always due. */
void module_begin_collecting(Search *search, uint64_t least_bytes)
{
    Marks all = collector.permanent = new_marks();
    if (!all.bits) return;                                     /* nothing is freed */
    for (Machines *each = pool.first; each; each = each->next) /* no new value may lie among the permanent ones */
        each->stepper.chunk = each->checker.chunk = (Chunk){0};
    flip_marks(all, FIRST_STORED, all.end - FIRST_STORED);
    for (const Value *list = heap.holes; list < heap.holes + HOLE_CLASSES; list++)
        for (Value hole = *list; hole; hole = hole_after(hole)) flip_marks(all, hole, length_of_hole(hole));
    collector.least_bytes = least_bytes;
    if (search) search->at_rest = collect_at_rest;
    plan_collection(1);
}

/* Ends a period. It may collect once more, since what is left would be permanent in the next one. */
void module_end_collecting(Search *search)
{
    if (collector.has_freed_much) collect_values();
    if (search) search->at_rest = NULL, search->needs_rest = 0;
    free(collector.permanent.bits);
    free(collector.pending);
    memset(&collector, 0, sizeof collector);
}

#else
int module_collect_if_due(void) { return false; }
void module_begin_collecting(void *search UNUSED, uint64_t least_bytes UNUSED) {}
void module_end_collecting(void *search UNUSED) {}
#endif
#endif
