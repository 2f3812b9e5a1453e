/* What the parts of the search work on: the `Search` that all threads share, and a `Worker` for each thread.
 *
 * The other headers get data.h and the shared ones, such as model.h and vector.h, through this one.
 */
#ifndef WORKER_H
#define WORKER_H

#include <pthread.h>
#include <setjmp.h>
#include <stdatomic.h>
#include <stdlib.h>

#include "data.h"
#include "interface.h"
#include "model.h"
#include "model_thread.h"
#include "values.h"
#include "vector.h"

/* Marks a function that one part offers to the others. It is `static` when search.c compiles all parts together. */
#ifndef INTERNAL
#define INTERNAL
#endif

#define APART __attribute__((aligned(OWN)))

/* PRIVATE memory lasts, too. It is for what one thread keeps changing, which must not share cache lines with the
 * rest. */
typedef enum { LASTING, ROUND, PRIVATE, LIFETIMES } Lifetime;

/* With more locks, threads wait less often, but each table is larger. */
#define SHARDS 16
#define BUCKET_LOCKS 64

typedef struct {
    size_t mask;
    Entry *_Atomic at[];
} Slots;

typedef struct {
    Slots *_Atomic slots[SHARDS];
    size_t key_at;
    Lifetime lifetime;
    APART _Atomic uint32_t count;
    struct {
        pthread_mutex_t lock;
        size_t count;
    } shards[SHARDS];
} Table;

typedef enum {
    /* the tables up to this one last for the whole search */
    MESSAGES,
    BATCHES,
    LOCALS,
    RESULTS,
    EFFECTS,
    EDGES,
    CLASSES,
    VIEWS,
    COMPONENTS,
    BUCKETS,
    SHARED_MOVES,
    CLOSURES,
    CHOICES,
    DECIDED,
    MEETS,
    CENSUS,
    TABLES
} TableName;

/* A set of numbers that can be emptied at no cost. */
typedef struct {
    uint32_t *at, now;
    size_t capacity;
} Stamps;

/* A component of a closure, with the step from the member `before` by which it was reached. */
typedef struct {
    Component *component;
    Local *centre; /* as in a Step */
    const Batch *sent;
    size_t before;
    bool is_done; /* its steps with the centre are all silent, and have only known marks */
} Member;

typedef VECTOR(Member) Members;
typedef VECTOR(Message *) Messages;
typedef VECTOR(uint64_t) Words;

/* A step that makes a new state, with the move of its node. */
typedef struct {
    Step step;
    Move move;
} Visible;

typedef VECTOR(Visible) Visibles;

/* An entry of a cache for functions of a component and a renaming. */
typedef struct {
    const Component *of;
    uint32_t renaming;
    union {
        Component *image;
        uint64_t hash;
    };
} Renamed;

#define KNOWN_EDGES (1 << 15) /* few enough for the cache of a processor, unlike the table of all edges */

struct Worker {
    APART Listener listener;
    Search *search;
    const Task *task;
    uint32_t centre; /* its number */
    pthread_t thread;
    jmp_buf exit;
    pthread_mutex_t *held;
    struct {
        struct Block *blocks;
        char *next, *end;
    } arenas[LIFETIMES];
    _Atomic uint64_t transitions, work;
    uint64_t *seen; /* the marks of the real steps of this round */

    /* model_calls.h */
    uint64_t *alone, *whole[2], *renamed, *marks;
    const Component *written[2]; /* the centre whose messages are in `whole` */
    const uint64_t *input;
    uint32_t action, node, events;
    bool with_centre, keeps_states;
    VECTOR(Step) steps;
    Words states;
    Messages gathered;

    /* The other files each have their own vectors, which keep their memory from call to call. */
    VECTOR(Outcome) outcomes;
    Messages eager, pending, news;
    VECTOR(const void *) result_key;
    Words draft, drafts[MOST_NODES + 1];
    Stamps sent, members_seen, covered, views_seen;
    VECTOR(Move) moves;
    VECTOR(Need) needs;
    VECTOR(Step) delayed;
    Members closures[MOST_NODES + 1], sibling_closure;
    Visibles visibles[MOST_NODES + 1];
    VECTOR(Component *) successors, images, choices[MOST_NODES + 1];
    Words order, numbers, views, summary, summaries;
    uint64_t *chains, forgotten; /* see summaries.h */
    VECTOR(uint32_t) first;
    const Component *last_centre;
    const struct Closure *last_closures[MOST_NODES];
    VECTOR(uint16_t) ties;
    Renamed *image_cache, *hash_cache;
    VECTOR(Waiting) fresh;
    bool has_learnt;             /* an edge, in this expansion */
    const Effect *idle[2];       /* without steps: of a message that is not watched, and of one that is */
    uint64_t edges[KNOWN_EDGES]; /* some that are learnt, as the numbers of their ends */
};

/* The jobs that take most of the time. They can come from another library, while the search runs (`reduced_adopt`). */
typedef struct {
    void (*explore)(Worker *w), (*guess)(Worker *w);
    void (*begin_analysis)(Worker *w), (*find_own_classes)(Worker *w), (*end_analysis)(Worker *w);
} Jobs;

struct Search {
    const Jobs *_Atomic jobs;
    const Task *task;
    Worker *workers;
    void (*job)(Worker *w);
    uint32_t mark_words;
    const Batch *no_messages;
    uint64_t *known; /* the marks that are known to occur */
    Finding *findings;
    bool centre_acts, has_steps, has_wide_steps; /* there are actions without a node; step properties; see goals.h */
    bool has_lifetimes;                          /* messages of the centre can die */
    _Atomic Ending end;
    atomic_bool paused;
    struct {
        Message **_Atomic at;
        _Atomic uint32_t count;
        size_t capacity;
    } slots[MOST_NODES + 1];
    Table tables[TABLES];
    APART pthread_mutex_t lock; /* for slots and findings */
    pthread_mutex_t bucket_locks[BUCKET_LOCKS];
    APART pthread_mutex_t queue_lock;
    pthread_cond_t queue_changed;
    VECTOR(Waiting) queue;
    uint32_t busy;
    uint64_t pause_at; /* this number of expanded states */
    _Atomic uint64_t stored, expanded, waiting, rounds, bytes, cursor;
    uint64_t own_knowledge; /* when the `own` classes were computed */
    struct Analysis *analysis;
    struct Alone *alone;
    struct Coverage *coverage;
    Words census;
};

#endif
