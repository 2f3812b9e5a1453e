/* The data of a breadth-first search, which runtime.c, the kernels and disk/ share.
 *
 * The visited set is a hash table with open addressing. Each slot has 64 bits: 0, or a 24-bit tag from the hash and the
 * index of an entry plus one. The entries are in an arena, in order of levels. An entry consists of a link, which
 * describes the step that first reached the state, and the packed state (or, with HASH_COMPACT, its 64-bit hash). A
 * link contains the number of the action plus one, and leading bits of the hash of the state before. If several steps
 * from the level before reach a state, the least link is kept. 0 marks a hole: an entry that was allocated and is not
 * used.
 *
 * Large states are compressed: they consist of segments of 32 bytes, and an entry contains only their numbers. Equal
 * segments of different states are stored once. They have a table of their own, in which each slot has a 32-bit tag and
 * the number of a segment plus one.
 */
#ifndef SEARCH_H
#define SEARCH_H

#include "model.h"
#include "model_thread.h"
#include "runtime.h"

#include <pthread.h>
#include <time.h>

#define INDEX_BITS 40
#define INDEX_MASK ((UINT64_C(1) << INDEX_BITS) - 1)
#define NO_INDEX UINT64_MAX
#define BATCH 64  /* states that a worker collects before it looks them up */
#define BLOCK 256 /* entries that a worker takes from the arena at once */
#define CACHE_LINE 64

#define SEGMENT_WORDS 4 /* states of more words are compressed */

typedef struct {
    uint64_t w[SEGMENT_WORDS];
} Segment;

/* A finding: where it was found, and the least state (and step) that shows it at the lowest depth. */
typedef struct {
    uint32_t found, depth, action;
    uint32_t where;   /* IN_EXPANDED or IN_STORED: in the level that is expanded, or in the next one */
    uint32_t is_step; /* 1: `words` contains the states before and after the step, else only the state */
    uint32_t reserved;
    uint64_t words[]; /* two states */
} Record;

enum { IN_EXPANDED = 0, IN_STORED = 1 };

/* The state to look for when a trace is built. New states are then not stored. Instead, the least one with this hash is
 * kept in `best`. If `target` is set, the state must also be equal to it. If `all` is set, every state is counted
 * instead, and kept there, up to `capacity`. */
typedef struct {
    uint64_t hash;
    const uint64_t *target;
    uint64_t *best;
    bool hit;
    uint64_t *all, count, capacity;
} Pursuit;

/* Keep a state in a table of samples (`search_samples`), if its hash is less than that of the one in its place. */
static inline void offer_sample(uint64_t *samples, uint32_t words, uint64_t depth, uint64_t hash, const uint64_t *state)
{
    uint64_t *row = samples + depth % SAMPLES * (2 + (size_t)words);
    if (row[0] && row[1] <= hash) return;
    row[0] = depth + 1;
    row[1] = hash;
    memcpy(row + 2, state, words * sizeof *state);
}

/* The descriptor of a kernel, which is compiled with a model and so knows the size of a state. */
struct Kernel {
    Shape shape;
    uint32_t state_words, link_bytes, entry_bytes, batch_bytes;
    uint32_t segments;        /* of each state, or 0 if states are not compressed */
    void (*begin)(Worker *w); /* puts the initial states into the batch */
    void (*expand_range)(Worker *w, uint64_t first, uint64_t end);
    void (*flush)(Worker *w);                             /* looks up and stores the states in the batch */
    void (*expand_one)(Worker *w, const uint64_t *state); /* leaves successors in the batch; for traces */
    uint32_t view_at; /* only the words of a state from this one on are hashed and compared */
    uint64_t (*hash_entry)(const Search *search, const char *entry);
    uint64_t (*hash_state)(const uint64_t *state);
    void (*load_entry)(const Search *search, const char *entry, uint64_t *state); /* not with HASH_COMPACT */
    uint64_t (*parent_bits)(uint64_t hash);         /* the bits of a hash that links contain */
    uint64_t (*count_twins)(const uint64_t *state); /* NULL, unless the words of a state have that number */
};

struct Worker {
    Search *search;
    const void *state; /* the state that is expanded */
    uint64_t parent;   /* its hash */
    uint64_t cuts;     /* bounds that disabled one of its steps */
    bool failed;       /* one of its steps was undefined */
    uint64_t steps;    /* taken so far; if `expand` does not change it, the state has no steps */
    uint64_t *taken;   /* for each action */
    void *batch;       /* BATCH candidates (visited.h), then other data of the kernel */
    uint32_t pending;
    uint32_t ticks;      /* batches done, to check the time regularly */
    uint64_t from, to;   /* states of the level that it has taken, and not expanded yet */
    uint64_t next, end;  /* entries of this worker's block that are not used yet */
    uint64_t spare;      /* an unused entry, because another thread stored its state first, or NO_INDEX */
    int64_t *discovered; /* for each action, and for initial states */
    uint64_t *bounds;
    char *records;          /* a Record for each finding of the current level */
    Pursuit *pursuit;       /* NULL, except while a trace is built */
    struct GraphPart *part; /* NULL, except while the graph of fair runs is built */
    /* With TWINS, a model may store one state in place of several. The others are its twins, and all counts include
     * them. */
    uint64_t twins, next_twins;                   /* of the state that is expanded, and of the one that is emitted */
    uint64_t transitions, expanded, stored_twins; /* published for `search_progress` */
    pthread_t thread;
} __attribute__((aligned(OWN)));

/* A range of addresses. The system allocates memory for a page when it is first used. */
typedef struct {
    char *base;
    uint64_t bytes;
} Range;

struct Search {
    /* read by all workers, written only while all of them wait */
    uint64_t *slots;
    uint64_t mask; /* number of slots minus one; the number is a power of two */
    char *arena;
    uint64_t level_start; /* first entry of the level that is expanded */
    uint64_t level_end;   /* one past its last entry, and the first entry of the next level */
    char *expanding;      /* with HASH_COMPACT: the states of the level that is expanded, */
    char *filling;        /* and of the next level */
    char *records;        /* a Record for each finding of all earlier levels */
    uint64_t sought;      /* the bits of `touched`, without those of goals that earlier levels have found */
    uint64_t capacity;    /* maximum number of entries */
    uint64_t limit;       /* number of entries at which the table grows or, if it is `full`, the search ends */
    uint32_t active;      /* workers of this level */
    bool full;            /* the table cannot grow any more */
    Segment *segments;
    uint64_t *segment_slots;
    uint64_t segment_mask, segment_capacity;

    /* written while workers run */
    uint64_t least_hash; /* of the states of this level that were expanded; 0 outside of a level */
    const Kernel *code;  /* the code that workers run: `kernel`, or the same with more optimisation */
    uint64_t cursor __attribute__((aligned(CACHE_LINE))); /* next state to expand */
    uint64_t used __attribute__((aligned(CACHE_LINE)));   /* entries that workers have allocated */
    uint32_t stopped;                                     /* 1: workers must end the search */
    uint32_t paused;                                      /* 1: workers must wait before they take more states */
    uint32_t growing;                                     /* 1: workers must meet to grow the table */
    uint32_t needs_rest;                                  /* 1: the model asks for a call of `at_rest` */
    uint32_t outcome;
    bool has_lacked_memory; /* perhaps after it had another outcome */
    uint64_t rehashed;      /* next entry to insert into the enlarged table */
    uint64_t segments_used __attribute__((aligned(CACHE_LINE)));

    /* synchronisation of workers */
    pthread_mutex_t mutex __attribute__((aligned(CACHE_LINE)));
    pthread_cond_t changed;
    uint32_t finished;          /* workers without work left in this level */
    uint32_t arrived;           /* workers that wait for the table to grow, with work left */
    uint32_t rehashing;         /* workers that are still inserting entries into the enlarged table */
    uint64_t opened, closed;    /* number of levels that were started with several workers, and that ended */
    uint64_t growths, rehashes; /* how often the table started to grow, and was complete again */
    bool ended;                 /* no more levels */
    uint32_t helpers;           /* threads that were started; worker 0 runs in the caller's thread */
    double pace;                /* seconds of work for each state in the last level */

    Kernel kernel;
    Options options;
    Worker *workers;
    uint32_t depth;   /* of the level that is expanded */
    uint64_t *levels; /* first entry of each level, and of the one after the last */
    uint32_t level_count;
    uint8_t *stop_on;
    uint64_t *witnesses; /* the least states that show the finding with STOP_TARGET, in order; needs `mutex` */
    uint32_t witness_count;
    uint64_t *samples;          /* needs `mutex` */
    void (*before_level)(void); /* NULL, or called before each level is expanded, while no worker runs */
    /* NULL, or called while all workers are between states and have empty batches: on request,
     * and after each step of a trace */
    void (*at_rest)(void);
    uint64_t break_states; /* see `search_set_break` */
    uint32_t break_depth;
    Range arena_range, table_range, frontier_ranges[2], segment_range, segment_table_range;
    double start;
    uint64_t bytes;
};

/* Take the steps from a state, or begin if it is NULL. The new states go to the pursuit, and are not stored. */
static inline void run_pursuit(const Kernel *code, Worker *w, const uint64_t *state, Pursuit *pursuit)
{
    w->pursuit = pursuit;
    if (state)
        code->expand_one(w, state);
    else
        code->begin(w);
    code->flush(w);
    w->pursuit = NULL;
}

HOT bool needs_rest(const Search *search) { return __atomic_load_n(&search->needs_rest, __ATOMIC_RELAXED); }

/* Call this when all workers have returned. Returns true if they did so for a rest, and must go on. */
static inline bool take_rest(Search *search)
{
    if (!needs_rest(search) || __atomic_load_n(&search->stopped, __ATOMIC_RELAXED)) return false;
    __atomic_store_n(&search->needs_rest, 0, __ATOMIC_RELAXED);
    search->at_rest();
    return true;
}

static inline double now(void)
{
    struct timespec t;
    clock_gettime(CLOCK_MONOTONIC, &t);
    return (double)t.tv_sec + 1e-9 * (double)t.tv_nsec;
}

/* The number of states so far, with the twins of the stored ones. */
static inline uint64_t count_states(const Search *search)
{
    uint64_t states = __atomic_load_n(&search->used, __ATOMIC_RELAXED);
    for (uint32_t i = 0; i < search->options.threads; i++)
        states += __atomic_load_n(&search->workers[i].stored_twins, __ATOMIC_RELAXED);
    return states;
}

HOT size_t record_bytes(uint32_t words) { return sizeof(Record) + 2 * 8 * (size_t)words; }

HOT Record *record_at(char *records, uint32_t finding, uint32_t words)
{
    return (Record *)(void *)(records + finding * record_bytes(words));
}

/* Keep the lesser of two records, in this order: level, length of the run, state, action, next state. */
static inline void keep_least(Record *kept, const Record *other, uint32_t words)
{
    int order =
        kept->where != other->where ? (int)kept->where - (int)other->where : (int)kept->is_step - (int)other->is_step;
    if (order == 0) order = compare_words(kept->words, other->words, words);
    if (order == 0) order = (kept->action > other->action) - (kept->action < other->action);
    if (order == 0) order = compare_words(kept->words + words, other->words + words, words);
    if (!kept->found || order > 0) memcpy(kept, other, record_bytes(words));
}

static inline void stop_seeking(Search *search, uint32_t finding)
{
    uint32_t bit = finding - FIRST_GOAL;
    if (finding >= FIRST_GOAL && bit < GOAL_BITS - 1) search->sought &= ~(UINT64_C(1) << bit);
}

/* Compare and swap. A worker that is alone only stores: the atomic instruction would wait for all earlier stores. */
#define EXCHANGE(search, at, seen, value, success, failure) \
    ((search)->active == 1 ? (*(at) = (value), true) \
                           : __atomic_compare_exchange_n(at, &(seen), value, false, success, failure))

HOT uint64_t tag_of(uint64_t hash) { return hash & ~INDEX_MASK; }

HOT uint64_t index_in(uint64_t slot) { return (slot & INDEX_MASK) - 1; }

static inline uint64_t hash_of_segment(const Segment *s)
{
    uint64_t first = folded(s->w[0] ^ UINT64_C(0x8bb84b93962eacc9), s->w[1] ^ UINT64_C(0x4b33a62ed433d4a3));
    uint64_t second = folded(s->w[2] ^ UINT64_C(0x4d5a2da51de1aa47), s->w[3] ^ UINT64_C(0x2d358dccaa6c78a5));
    return folded(first ^ second * 3, UINT64_C(0x9e3779b97f4a7c15));
}

/* Functions of runtime.c for kernels. */
bool take_block(Worker *w); /* allocates a block of entries; false: the search must end */
bool share_segment(Search *search, const Segment *segment, uint32_t *number); /* false: the search must end */
void halt(Search *search, Ending outcome);
void keep_witness(Search *search, const uint64_t *state);
void keep_sample(Search *search, uint64_t hash, const uint64_t *state);
void meet_to_grow(Worker *w);     /* waits for all workers, and grows the table with them */
void poll_limits(Search *search); /* ends the search at its limit on time or states */
void visit_states(const Search *search, void (*visit)(const uint64_t *state)); /* all that a search at rest holds */

#endif
