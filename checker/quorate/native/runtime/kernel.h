/* The hot path of the search, compiled together with a model: hashing, lookup and storage of states, and steps.
 *
 * A generated file includes it at the end (see runtime.h). It exports the descriptor `model`. Threads, memory
 * allocation and the limits of the search are in runtime.c.
 */
#ifndef KERNEL_H
#define KERNEL_H

#include "search.h"

#if __BYTE_ORDER__ != __ORDER_LITTLE_ENDIAN__
#error "packed states require a little-endian machine"
#endif

/* --- entries and links ---------------------------------------------------------------------------------------- */

#ifdef HASH_COMPACT
typedef uint64_t Link;
#define STORED_BYTES 8
#else
typedef uint32_t Link;
#if STATE_WORDS > SEGMENT_WORDS
#define SEGMENTS ((STATE_WORDS + SEGMENT_WORDS - 1) / SEGMENT_WORDS)
#define STORED_BYTES (4 * SEGMENTS)
#else
#define STORED_BYTES ((STATE_BYTES + 3) / 4 * 4)
#endif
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
#ifdef FAIRNESS
    uint64_t group;
    uint32_t source, action;
    bool disabled;
#endif
} Candidate;

#ifdef FAIRNESS
static void add_step(Worker *w, uint32_t action, const State *next);
static void add_edges(Worker *w, uint32_t count);
#endif

HOT Link parent_bits_of(uint64_t hash)
{
    return (Link)((hash << 8) >> (64 - PARENT_BITS));
}

HOT Link link_of(uint32_t action, uint64_t parent)
{
    return (Link)(action + 1) << PARENT_BITS | parent_bits_of(parent);
}

HOT uint32_t action_of(Link link)
{
    return (uint32_t)(link >> PARENT_BITS) - 1;
}

HOT char *entry_at(const Search *search, uint64_t index)
{
    return search->arena + index * ENTRY_BYTES;
}

HOT Link *link_at(const Search *search, uint64_t index)
{
    return (Link *)(void *)entry_at(search, index);
}

/* --- hashing --------------------------------------------------------------------------------------------------- */

HOT uint64_t folded(uint64_t a, uint64_t b)
{
    return a * b ^ (uint64_t)((__uint128_t)a * b >> 64);
}

/* Multiply and fold, as in Wang Yi's wyhash: one multiplication for two words, and a final one. */
HOT uint64_t hash_of(const State *s)
{
    uint64_t h = UINT64_C(0x2d358dccaa6c78a5);
    FOR_EACH_WORD(i, if (i % 2) h = folded(s->w[i - i % 2] ^ UINT64_C(0x8bb84b93962eacc9) ^ h,
                                           s->w[i] ^ UINT64_C(0x4b33a62ed433d4a3) ^ (h << 32 | h >> 32)));
    if (STATE_WORDS % 2) h ^= s->w[STATE_WORDS - 1];
    return folded(h ^ UINT64_C(0x4d5a2da51de1aa47), UINT64_C(0x9e3779b97f4a7c15));
}

#ifdef SEGMENTS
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
#ifdef SEGMENTS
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

/* --- findings ---------------------------------------------------------------------------------------------------- */

static inline Record *record_at(char *records, uint32_t finding)
{
    return (Record *)(void *)(records + finding * (sizeof(Record) + 2 * sizeof(State)));
}

static inline bool wanted(const Worker *w, uint32_t finding)
{
#ifdef FAIRNESS
    if ((finding >= FIRST_GOAL) != (w->fair != NULL)) return false;
    if (w->fair) return true;
#endif
    return !record_at(w->search->records, finding)->found;
}

/* Keep the least of all candidates, in this order: level, length of the run, state, action, next state. */
static __attribute__((noinline, cold)) void
keep_finding(Worker *w, uint32_t finding, uint32_t where, const State *s, uint32_t action, const State *next)
{
    Record *record = record_at(w->records, finding);
    State *before = (State *)(void *)record->words, *after = before + 1;
    if (record->found) {
        int order = record->where != where ? (record->where < where ? -1 : 1) : (int)record->is_step - (next != NULL);
        if (order == 0) order = compare_states(before, s);
        if (order == 0) order = record->action != action ? (record->action < action ? -1 : 1) : 0;
        if (order == 0) order = next ? compare_states(after, next) : 0;
        if (order <= 0) return;
    }
    record->found = 1;
    record->where = where;
    record->action = action;
    record->is_step = next != NULL;
    *before = *s;
    if (next) *after = *next;
}

static inline void found(Worker *w, uint32_t finding, const State *s)
{
#ifdef FAIRNESS
    w->met |= UINT64_C(1) << finding;
    if (w->fair) return;
#endif
    w->finding = true;
    if (wanted(w, finding)) keep_finding(w, finding, IN_STORED, s, UINT32_MAX, NULL);
}

static inline void found_step(Worker *w, uint32_t finding, const State *s, uint32_t action, const State *next)
{
    if (wanted(w, finding)) keep_finding(w, finding, IN_EXPANDED, s, action, next);
}

static inline void undefined(Worker *w, uint32_t finding, uint32_t action)
{
    w->failed = true;
    if (wanted(w, finding)) keep_finding(w, finding, IN_EXPANDED, (const State *)w->state, action, NULL);
}

static inline void cut(Worker *w, uint32_t bound)
{
    w->cuts |= UINT64_C(1) << bound;
#ifdef FAIRNESS
    if (w->fair && w->group) add_step(w, w->action, NULL);
#endif
}

#ifdef FAIRNESS
static inline void fair(Worker *w, uint32_t action, uint64_t group)
{
    w->action = action;
    w->group = group;
}
#endif

static inline void mark(Worker *w, uint32_t mark)
{
    w->marks[mark] = 1;
}

static inline void overflow(Worker *w)
{
    halt(w->search, STOPPED_CAPACITY);
}

#include "footprints.h"

/* --- the visited set ----------------------------------------------------------------------------------------------- */

HOT bool same_state(const Search *search, const char *entry, const Candidate *c)
{
    (void)search; /* only compressed states need it */
#ifdef HASH_COMPACT
    return memcmp(entry + sizeof(Link), &c->hash, 8) == 0;
#elif defined SEGMENTS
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
#ifdef SEGMENTS
    uint32_t numbers[SEGMENTS];
    if (!share_segments(search, &c->state, numbers)) return false;
    memcpy(entry + sizeof(Link), numbers, STORED_BYTES);
#endif
    *link_at(search, index) = c->link;
#ifdef HASH_COMPACT
    memcpy(entry + sizeof(Link), &c->hash, 8);
    memcpy(search->filling + (index - search->level_end) * sizeof(State), &c->state, sizeof(State));
#elif !defined SEGMENTS
    memcpy(entry + sizeof(Link), &c->state, STORED_BYTES);
#endif
    return true;
}

/* A state of the new level was reached again. Keep the least link, so that the order of threads does not matter. */
HOT void lower_link(Worker *w, uint64_t index, Link link)
{
    Link *at = link_at(w->search, index);
    Link seen = __atomic_load_n(at, __ATOMIC_RELAXED);
    while (link < seen)
        if (EXCHANGE(w->search, at, seen, link, __ATOMIC_RELAXED, __ATOMIC_RELAXED)) {
            w->discovered[action_of(seen)]--;
            w->discovered[action_of(link)]++;
            return;
        }
}

/* Store a state, unless it is stored already. */
HOT void settle(Worker *w, const Candidate *c)
{
    Search *search = w->search;
    uint64_t *slots = search->slots, mask = search->mask, tag = tag_of(c->hash), mine = NO_INDEX;
    for (uint64_t at = c->at;; at = (at + 1) & mask) {
        uint64_t slot = __atomic_load_n(&slots[at], __ATOMIC_ACQUIRE);
        if (slot == 0) {
            if (mine == NO_INDEX) {
                if (!take_entry(w, &mine)) return;
                if (!write_entry(search, mine, c)) {
                    w->spare = mine;
                    return;
                }
            }
            if (EXCHANGE(search, &slots[at], slot, tag | (mine + 1), __ATOMIC_ACQ_REL, __ATOMIC_ACQUIRE)) {
                w->discovered[action_of(c->link)]++;
                check_new_state(w, c->touched & search->sought, &c->state);
                return;
            }
        }
        if (tag_of(slot) == tag && same_state(search, entry_at(search, index_in(slot)), c)) {
            if (mine != NO_INDEX) {
                *link_at(search, mine) = 0;
                w->spare = mine;
            }
            if (index_in(slot) >= search->level_end) lower_link(w, index_in(slot), c->link);
            return;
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

#ifdef SEGMENTS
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

static inline void pursue(Pursuit *pursuit, const Candidate *c)
{
    if (c->hash != pursuit->hash) return;
    if (pursuit->target && memcmp(pursuit->target, &c->state, sizeof(State)) != 0) return;
    if (pursuit->hit && compare_states(&c->state, (const State *)(const void *)pursuit->best) >= 0) return;
    pursuit->hit = true;
    memcpy(pursuit->best, &c->state, sizeof(State));
}

static __attribute__((noinline)) void flush(Worker *w)
{
    Search *search = w->search;
    Candidate *batch = w->batch;
    uint32_t count = w->pending;
    w->pending = 0;
#ifdef FAIRNESS
    if (w->fair) {
        add_edges(w, count);
        return;
    }
#endif
    if (w->pursuit) {
        for (uint32_t i = 0; i < count; i++) pursue(w->pursuit, &batch[i]);
        return;
    }
    if (__atomic_load_n(&search->growing, __ATOMIC_ACQUIRE)) meet_to_grow(w);
    for (uint32_t i = 0; i < count; i++) approach(search, &batch[i]);
#ifdef SEGMENTS
    approach_segments(search, batch, count);
#endif
    for (uint32_t i = 0; i < count; i++) settle(w, &batch[i]);
    __atomic_store_n(&w->transitions, w->steps, __ATOMIC_RELAXED);
    if ((++w->ticks & 31) == 0) look_at_clock(w);
}

/* --- taking steps ---------------------------------------------------------------------------------------------------- */

#ifdef SORTS
#include "symmetry.h"
#endif

static inline bool in_hand(const Worker *w, const State *s)
{
    return w->state && compare_states(w->state, s) == 0;
}

HOT void push(Worker *w, uint64_t touched, const State *next, Link link)
{
    Candidate *c = (Candidate *)w->batch + w->pending;
#ifdef SORTS
    canonical(next, &c->state);
    if (in_hand(w, &c->state)) return;
#else
    FOR_EACH_WORD(i, c->state.w[i] = next->w[i]); /* a wider load would wait until the step's writes are complete */
#endif
    c->link = link;
    c->touched = touched;
    c->hash = hash_of(&c->state);
    const uint64_t *slot = &w->search->slots[c->hash & w->search->mask];
    __builtin_prefetch(slot);
    __builtin_prefetch(slot + 3); /* a lookup often continues in the next cache line */
    if (++w->pending == BATCH) flush(w);
}

HOT void emit_still(Worker *w, uint32_t action)
{
    w->taken[action]++;
    w->steps++;
    if (STILL) check_step(w, STILL & w->search->sought, (const State *)w->state, action, (const State *)w->state);
}

static void emit(Worker *w, uint32_t action, uint64_t touched, const State *next)
{
    w->taken[action]++;
    w->steps++;
#ifdef FAIRNESS
    if (w->fair) {
        add_step(w, action, next);
        return;
    }
#endif
    check_step(w, touched & w->search->sought, (const State *)w->state, action, next);
    push(w, touched, next, link_of(action, w->parent));
}

static inline void emit_initial(Worker *w, const State *state)
{
    push(w, ALL_TOUCHED, state, (Link)(INITIAL + 1) << PARENT_BITS);
}

static void begin(Worker *w)
{
    w->state = NULL;
    initial_states(w);
}

static inline void expand_state(Worker *w, const State *s)
{
    uint64_t steps = w->steps;
    w->state = s;
    w->parent = hash_of(s);
    w->cuts = 0;
    w->failed = false;
    expand(w, s);
    if (w->steps == steps && w->cuts == 0 && !w->failed && wanted(w, 0) && !terminal(w, s))
        keep_finding(w, 0, IN_EXPANDED, s, UINT32_MAX, NULL);
    for (uint64_t rest = w->cuts; rest; rest &= rest - 1) w->bounds[__builtin_ctzll(rest)]++;
}

static void expand_range(Worker *w, uint64_t first, uint64_t end)
{
    const Search *search = w->search;
    for (uint64_t index = first; index < end; index++) {
        State s;
        if (__atomic_load_n(&search->stopped, __ATOMIC_RELAXED)) return;
#ifdef HASH_COMPACT
        memcpy(&s, search->expanding + (index - search->level_start) * sizeof(State), sizeof(State));
#else
        load_state(search, entry_at(search, index), &s);
#endif
#ifdef SEGMENTS
        for (unsigned i = 0; i < SEGMENTS && index + 1 < end; i++)
            __builtin_prefetch(segment_at(search, entry_at(search, index + 1), i));
#endif
        expand_state(w, &s);
        __atomic_store_n(&w->expanded, w->expanded + 1, __ATOMIC_RELAXED);
    }
}

static void expand_one(Worker *w, const uint64_t *state)
{
    State s;
    memcpy(&s, state, sizeof(State));
    expand_state(w, &s);
}

/* --- the descriptor ---------------------------------------------------------------------------------------------------- */

static uint64_t hash_words(const uint64_t *state)
{
    State s;
    memcpy(&s, state, sizeof(State));
    return hash_of(&s);
}

static uint64_t hash_stored(const Search *search, const char *entry)
{
    return hash_of_entry(search, entry);
}

static bool holds(const Search *search, const char *entry, const uint64_t *state)
{
    Candidate c;
    memcpy(&c.state, state, sizeof(State));
    c.hash = hash_of(&c.state);
    return same_state(search, entry, &c);
}

#ifndef HASH_COMPACT
static void load_words(const Search *search, const char *entry, uint64_t *state)
{
    State s;
    load_state(search, entry, &s);
    memcpy(state, &s, sizeof(State));
}
#endif

static uint64_t stored_parent(const char *entry)
{
    Link link;
    memcpy(&link, entry, sizeof link);
    return link & (((Link)1 << PARENT_BITS) - 1);
}

static uint64_t parent_bits(uint64_t hash)
{
    return parent_bits_of(hash);
}

_Static_assert(STATE_BYTES >= 1 && ACTIONS >= 1 && ACTIONS <= MAX_ACTIONS && FINDINGS >= 1, "limits of runtime.h");
_Static_assert(BOUNDS <= 64, "bounds are bits of a word");

const Model model = {
#ifdef SORTS
    .shape.sorts = SORTS,
#endif
#ifdef HASH_COMPACT
    .shape.hash_compact = 1,
    .load_entry = NULL,
#else
    .load_entry = load_words,
#endif
    .shape.contract = CONTRACT,
    .shape.state_bytes = STATE_BYTES,
    .shape.actions = ACTIONS,
    .shape.findings = FINDINGS,
    .shape.bounds = BOUNDS,
    .shape.marks = MARKS,
    .state_words = STATE_WORDS,
    .link_bytes = sizeof(Link),
#ifdef SEGMENTS
    .segments = SEGMENTS,
#endif
    .entry_bytes = ENTRY_BYTES,
    .batch_bytes = BATCH * sizeof(Candidate) + FOOTPRINT_BYTES,
    .begin = begin,
    .expand_range = expand_range,
    .flush = flush,
    .expand_one = expand_one,
    .hash_entry = hash_stored,
    .hash_state = hash_words,
    .link_parent = stored_parent,
    .parent_bits = parent_bits,
    .holds = holds,
};

#ifdef FAIRNESS
#include "fairness.h"
#endif

#ifdef SORTS
/* The canonical form of a packed state, for the caller. */
void model_canonical(const uint64_t *state, uint64_t *least)
{
    canonical((const State *)state, (State *)least);
}
#endif

#endif
