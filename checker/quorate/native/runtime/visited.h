/* The visited set of a breadth-first search, for the kernels: hashing, lookup and storage of states in batches.
 *
 * search.h describes its layout. Threads, memory allocation and the limits of the search are in runtime.c.
 */
#ifndef VISITED_H
#define VISITED_H

#include "parts.h"
#include "search.h"
#include "symmetry.h"

/* --- entries and links -------------------------------------------------------------------------------------------- */

#ifdef HASH_COMPACT
typedef uint64_t Link;
#define SEGMENTS 0
#define STORED_BYTES 8
#else
typedef uint32_t Link;
#define SEGMENTS (STATE_WORDS > SEGMENT_WORDS ? (STATE_WORDS + SEGMENT_WORDS - 1) / SEGMENT_WORDS : 0)
#define STORED_BYTES (SEGMENTS ? 4 * SEGMENTS : (STATE_BYTES + 3) / 4 * 4)
#endif

#ifdef VIEW_AT
#define FIRST_COMPARED VIEW_AT
#else
#define FIRST_COMPARED 0
#endif

#ifdef TWINS
#define TWINS_OF(holder) ((holder)->twins)
#else
#define TWINS_OF(holder) 0
#endif

#define ENTRY_BYTES (sizeof(Link) + STORED_BYTES)
#define INITIAL ACTIONS /* the action in the link of an initial state */

enum { ACTION_BITS = 32 - __builtin_clz(ACTIONS + 1), PARENT_BITS = 8 * sizeof(Link) - ACTION_BITS };

typedef struct {
    State state;
    uint64_t hash;
    uint64_t at;      /* the slot at which the lookup continues */
    uint64_t touched; /* bits of the properties that the step may have changed */
    Link link;
#ifdef TWINS
    uint64_t twins;
#endif
} Candidate;

HOT uint64_t parent_bits_of(uint64_t hash) { return (hash << 8) >> (64 - PARENT_BITS); }

HOT Link link_of(uint32_t action, uint64_t parent)
{
    return (Link)(action + 1) << PARENT_BITS | (Link)parent_bits_of(parent);
}

HOT uint32_t action_of(Link link) { return (uint32_t)(link >> PARENT_BITS) - 1; }

HOT char *entry_at(const Search *search, uint64_t index) { return search->arena + index * ENTRY_BYTES; }

HOT Link *link_at(const Search *search, uint64_t index) { return (Link *)(void *)entry_at(search, index); }

/* --- hashing ------------------------------------------------------------------------------------------------------ */

/* Multiply and fold, as in Wang Yi's wyhash: one multiplication for two words, and a final one. */
HOT uint64_t hash_of(const State *s)
{
    uint64_t h = UINT64_C(0x2d358dccaa6c78a5);
#ifdef VIEW_AT
    for (int i = VIEW_AT; i < STATE_WORDS; i++) h = mix(h, s->w[i]);
#else
    FOR_EACH_WORD(i, if (i % 2) h = folded(s->w[i - i % 2] ^ UINT64_C(0x8bb84b93962eacc9) ^ h,
                                           s->w[i] ^ UINT64_C(0x4b33a62ed433d4a3) ^ (h << 32 | h >> 32)));
    if (STATE_WORDS % 2) h ^= s->w[STATE_WORDS - 1];
#endif
    return folded(h ^ UINT64_C(0x4d5a2da51de1aa47), UINT64_C(0x9e3779b97f4a7c15));
}

#if SEGMENTS
HOT size_t segment_bytes(unsigned i)
{
    return i + 1 < SEGMENTS ? sizeof(Segment) : sizeof(State) - i * sizeof(Segment);
}

HOT const Segment *segment_at(const Search *search, const char *entry, unsigned i)
{
    uint32_t number;
    memcpy(&number, entry + sizeof(Link) + 4 * i, 4);
    return &search->segments[number];
}

HOT Segment segment_of(const State *s, unsigned i)
{
    Segment segment = {{0}};
    if (i < STATE_WORDS / SEGMENT_WORDS)
        memcpy(&segment, &s->w[i * SEGMENT_WORDS], sizeof segment);
    else
        memcpy(&segment, &s->w[i * SEGMENT_WORDS], sizeof(State) % sizeof segment);
    return segment;
}

/* Store the segments of a state that are new. Returns false if the search must end. */
static inline bool share_segments(Search *search, const State *s, uint32_t *numbers)
{
    for (unsigned i = 0; i < SEGMENTS; i++) {
        Segment segment = segment_of(s, i);
        if (!share_segment(search, &segment, &numbers[i])) return false;
    }
    return true;
}
#endif

/* A word of the state in an entry without compression. Only half of the last word may be stored. */
HOT uint64_t stored_word(const char *entry, int i)
{
    typedef uint64_t __attribute__((aligned(4), may_alias)) Whole;
    typedef uint32_t __attribute__((may_alias)) Half;
    const void *at = entry + sizeof(Link) + 8 * i;
    return 8 * i + 4 < STATE_BYTES ? *(const Whole *)at : *(const Half *)at;
}

HOT void load_state(const Search *search, const char *entry, State *s)
{
#if SEGMENTS
    for (unsigned i = 0; i < SEGMENTS; i++)
        memcpy((char *)s + i * sizeof(Segment), segment_at(search, entry, i), segment_bytes(i));
#else
    (void)search;
    FOR_EACH_WORD(i, s->w[i] = stored_word(entry, i));
#endif
}

static inline uint64_t hash_of_entry(const Search *search, const char *entry)
{
#ifdef HASH_COMPACT
    (void)search;
    uint64_t hash;
    memcpy(&hash, entry + sizeof(Link), 8);
    return hash;
#else
    State s;
    load_state(search, entry, &s);
    return hash_of(&s);
#endif
}

/* --- lookup and storage ------------------------------------------------------------------------------------------- */

HOT bool same_state(const Search *search, const char *entry, const Candidate *c)
{
    (void)search; /* only compressed states need it */
#ifdef HASH_COMPACT
    return memcmp(entry + sizeof(Link), &c->hash, 8) == 0;
#elif defined VIEW_AT
    State stored;
    load_state(search, entry, &stored);
    return compare_words(stored.w + VIEW_AT, c->state.w + VIEW_AT, STATE_WORDS - VIEW_AT) == 0;
#elif SEGMENTS
    for (unsigned i = 0; i < SEGMENTS; i++)
        if (memcmp(segment_at(search, entry, i), (const char *)&c->state + i * sizeof(Segment), segment_bytes(i)) != 0)
            return false;
    return true;
#else
    uint64_t difference = 0;
    FOR_EACH_WORD(i, difference |= stored_word(entry, i) ^ c->state.w[i]);
    return !difference;
#endif
}

HOT bool take_entry(Worker *w, uint64_t *index)
{
    if (w->spare != NO_INDEX) {
        *index = w->spare;
        w->spare = NO_INDEX;
        return true;
    }
    if (w->next == w->end && !take_block(w)) return false;
    *index = w->next++;
    return true;
}

/* Returns false if the search must end. */
HOT bool write_entry(Search *search, uint64_t index, const Candidate *c)
{
    char *entry = entry_at(search, index);
#if SEGMENTS
    uint32_t numbers[SEGMENTS];
    if (!share_segments(search, &c->state, numbers)) return false;
    memcpy(entry + sizeof(Link), numbers, STORED_BYTES);
#endif
    *link_at(search, index) = c->link;
#ifdef HASH_COMPACT
    memcpy(entry + sizeof(Link), &c->hash, 8);
    memcpy(search->filling + (index - search->level_end) * sizeof(State), &c->state, sizeof(State));
#elif !SEGMENTS
    memcpy(entry + sizeof(Link), &c->state, STORED_BYTES);
#endif
    return true;
}

/* A state of the new level was reached again. Keep the least link, so that the order of threads does not matter. */
HOT void lower_link(Worker *w, uint64_t index, const Candidate *c)
{
    Link *at = link_at(w->search, index), link = c->link;
    Link seen = __atomic_load_n(at, __ATOMIC_RELAXED);
    while (link < seen)
        if (EXCHANGE(w->search, at, seen, link, __ATOMIC_RELAXED, __ATOMIC_RELAXED)) {
            w->discovered[action_of(seen)] -= 1 + TWINS_OF(c);
            w->discovered[action_of(link)] += 1 + TWINS_OF(c);
            return;
        }
}

/* A view of the new level was reached again. Tell the model if its state now depends on the order of the search. */
HOT void check_for_rival(const Search *search UNUSED, uint64_t index UNUSED, const Candidate *c UNUSED)
{
#if defined TWINS && defined VIEW_AT
    State stored;
    load_state(search, entry_at(search, index), &stored);
    if (compare_words(stored.w, c->state.w, VIEW_AT) != 0) note_rival_state();
#endif
}

/* Store a state, unless it is stored already. Returns true if it is new. */
HOT bool settle(Worker *w, const Candidate *c)
{
    Search *search = w->search;
    uint64_t *slots = search->slots, mask = search->mask, tag = tag_of(c->hash), mine = NO_INDEX;
    for (uint64_t at = c->at;; at = (at + 1) & mask) {
        uint64_t slot = __atomic_load_n(&slots[at], __ATOMIC_ACQUIRE);
        if (slot == 0) {
            if (mine == NO_INDEX) {
                if (!take_entry(w, &mine)) return false;
                if (!write_entry(search, mine, c)) {
                    w->spare = mine;
                    return false;
                }
            }
            if (EXCHANGE(search, &slots[at], slot, tag | (mine + 1), __ATOMIC_ACQ_REL, __ATOMIC_ACQUIRE)) {
                w->discovered[action_of(c->link)] += 1 + TWINS_OF(c);
                if (TWINS_OF(c)) __atomic_store_n(&w->stored_twins, w->stored_twins + TWINS_OF(c), __ATOMIC_RELAXED);
                return true;
            }
        }
        if (tag_of(slot) == tag && same_state(search, entry_at(search, index_in(slot)), c)) {
            if (mine != NO_INDEX) {
                *link_at(search, mine) = 0;
                w->spare = mine;
            }
            /* With a view, the new link may lead to another state than the stored one. */
            if (!FIRST_COMPARED && index_in(slot) >= search->level_end) lower_link(w, index_in(slot), c);
            if (FIRST_COMPARED && index_in(slot) >= search->level_end) check_for_rival(search, index_in(slot), c);
            return false;
        }
    }
}

/* Find the first slot that is empty or has the right tag, and prefetch its entry. */
HOT void approach(const Search *search, Candidate *c)
{
    const uint64_t *slots = search->slots;
    uint64_t mask = search->mask, at = c->hash & mask, tag = tag_of(c->hash), slot;
    while ((slot = __atomic_load_n(&slots[at], __ATOMIC_RELAXED)) != 0 && tag_of(slot) != tag) at = (at + 1) & mask;
    c->at = at;
    if (slot) {
        const char *entry = entry_at(search, index_in(slot));
        __builtin_prefetch(entry, 1);
        if (ENTRY_BYTES > 16) __builtin_prefetch(entry + ENTRY_BYTES - 1);
    }
}

#if SEGMENTS
/* After `approach`: prefetch the segments that states will be compared with, and their slots if the states are new. */
static inline void approach_segments(const Search *search, const Candidate *batch, uint32_t count)
{
    const State *fresh[BATCH];
    uint64_t stored[BATCH];
    uint32_t fresh_count = 0, stored_count = 0;
    for (const Candidate *c = batch; c < batch + count; c++) { /* without branches, which would be unpredictable */
        uint64_t slot = __atomic_load_n(&search->slots[c->at], __ATOMIC_ACQUIRE);
        fresh[fresh_count] = &c->state;
        stored[stored_count] = slot;
        fresh_count += slot == 0;
        stored_count += slot != 0;
    }
    for (unsigned i = 0; i < SEGMENTS; i++) {
        const uint64_t *slots[BATCH];
        for (uint32_t k = 0; k < fresh_count; k++) {
            Segment segment = segment_of(fresh[k], i);
            slots[k] = &search->segment_slots[hash_of_segment(&segment) & search->segment_mask];
            __builtin_prefetch(slots[k]);
        }
        for (uint32_t k = 0; k < stored_count; k++)
            __builtin_prefetch(segment_at(search, entry_at(search, index_in(stored[k])), i));
        for (uint32_t k = 0; k < fresh_count; k++) {
            uint32_t number = (uint32_t)__atomic_load_n(slots[k], __ATOMIC_RELAXED);
            __builtin_prefetch(&search->segments[number - (number > 0)]);
        }
    }
}
#endif

/* --- batches ------------------------------------------------------------------------------------------------------ */

/* Hash the state of a candidate, and prefetch its slot. */
HOT void locate(const Search *search, Candidate *c)
{
    c->hash = hash_of(&c->state);
    const uint64_t *slot = &search->slots[c->hash & search->mask];
    __builtin_prefetch(slot);
    __builtin_prefetch(slot + 3); /* a lookup often continues in the next cache line */
}

#ifdef VIEW_AT
/* A copy of a state, with its canonical view. */
HOT void with_view(Worker *w, PartMemo *memo UNUSED, const State *s, State *out)
{
    State view = {{0}};
    if (view_of(w, s, &view)) {
#ifdef SORTS
        canonical(memo, &view, out);
#else
        *out = view;
#endif
    } else {
        *out = (State){.w[STATE_WORDS - 1] = UNDEFINED_VIEW};
    }
    FOR_EACH(i, VIEW_AT, out->w[i] = s->w[i]);
}
#endif

/* Add a successor of `w->state`, or an initial state, to the batch. Returns true if the batch is full. */
HOT bool push_with(Worker *w, PartMemo *memo UNUSED, uint64_t touched, const State *next, Link link)
{
    Candidate *c = (Candidate *)w->batch + w->pending;
#ifdef VIEW_AT
    with_view(w, memo, next, &c->state);
#elif defined SORTS
    canonical(memo, next, &c->state);
    if (w->state && compare_states(w->state, &c->state) == 0) return false;
#else
    FOR_EACH_WORD(i, c->state.w[i] = next->w[i]); /* a wider load would wait until the step's writes are complete */
#endif
#ifdef TWINS
    c->twins = w->next_twins;
#endif
    c->link = link;
    c->touched = touched;
    locate(w->search, c);
    return ++w->pending == BATCH;
}

/* The same without a memo. */
HOT bool push(Worker *w, uint64_t touched, const State *next, Link link)
{
    return push_with(w, NULL, touched, next, link);
}

/* Empty the batch, and return the number of its candidates, which are then ready for `settle`. */
HOT uint32_t take_batch(Worker *w)
{
    Search *search = w->search;
    Candidate *batch = w->batch;
    uint32_t count = w->pending;
    w->pending = 0;
    __atomic_store_n(&w->transitions, w->steps, __ATOMIC_RELAXED);
    if ((++w->ticks & 31) == 0) poll_limits(search);
    if (__atomic_load_n(&search->growing, __ATOMIC_ACQUIRE)) meet_to_grow(w);
    for (uint32_t i = 0; i < count; i++) approach(search, &batch[i]);
#if SEGMENTS
    approach_segments(search, batch, count);
#endif
    return count;
}

/* Load a state of a range to expand it, and count it. Returns false after the range, or if the search must end. */
HOT bool next_state(Worker *w, uint64_t index, uint64_t end, State *s)
{
    const Search *search = w->search;
    if (index == end || __atomic_load_n(&search->stopped, __ATOMIC_RELAXED)) return false;
#ifdef HASH_COMPACT
    memcpy(s, search->expanding + (index - search->level_start) * sizeof(State), sizeof(State));
#else
    load_state(search, entry_at(search, index), s);
#endif
#if SEGMENTS
    for (unsigned i = 0; i < SEGMENTS && index + 1 < end; i++)
        __builtin_prefetch(segment_at(search, entry_at(search, index + 1), i));
#endif
    __atomic_store_n(&w->expanded, w->expanded + 1, __ATOMIC_RELAXED);
    return true;
}

/* --- the descriptor ----------------------------------------------------------------------------------------------- */

static uint64_t hash_words(const uint64_t *state)
{
    State s;
    memcpy(&s, state, sizeof(State));
    return hash_of(&s);
}

static void load_words(const Search *search, const char *entry, uint64_t *state)
{
    State s;
    load_state(search, entry, &s);
    memcpy(state, &s, sizeof(State));
}

/* The members of `Kernel` that describe the model and the visited set. */
#define VISITED_MEMBERS \
    .shape = {STATE_BYTES, ACTIONS, FINDINGS, BOUNDS, .hash_compact = sizeof(Link) == 8}, .state_words = STATE_WORDS, \
    .link_bytes = sizeof(Link), .entry_bytes = ENTRY_BYTES, .segments = SEGMENTS, .hash_entry = hash_of_entry, \
    .hash_state = hash_words, .load_entry = load_words, .parent_bits = parent_bits_of, .view_at = FIRST_COMPARED

#endif
