/* The data of a search. reduction/__init__.py explains the method.
 *
 * Nearly all values are interned (table.h), so equal values have equal addresses. The fields after the comment `key`
 * identify a value. Its atomic fields are caches: if two threads fill one at once, both write equal values.
 *
 * - A *local state* is the variables of one node. The *centre* has all other variables, and counts as one more node.
 * - A *slot* is the number of a message at a node that reads it. An *inbox* is a set of slots.
 * - A *component* is a local state with an inbox. A reduced state has one for each node and for the centre.
 * - A message is *exact* if sending it may disable or change a step, or hide a finding. Others only enable more.
 * - A step is *eager* if it changes no variable and sends no exact message. It is always taken at once.
 * - A step is *silent* if no other component can see or disable it, and otherwise *visible*.
 * - The *closure* of a component has all that silent steps lead to. A stored state stands for the product of these.
 * - An *image* is the result of a renaming of the symmetric sorts.
 * - A *round* is one search with fixed *classes* of equivalent messages (classes.h, search.c).
 *
 * The other headers get the shared ones, such as model.h and vector.h, through this one. None of them needs search.c.
 */
#ifndef SEARCH_H
#define SEARCH_H

#include <pthread.h>
#include <setjmp.h>
#include <stdatomic.h>
#include <stdlib.h>

#include "interface.h"
#include "model.h"
#include "model_thread.h"
#include "values.h"
#include "vector.h"

#define GET(place) atomic_load_explicit(&(place), memory_order_acquire)
#define SET(place, value) atomic_store_explicit(&(place), value, memory_order_release)
#define BIT(i) (UINT64_C(1) << (i))
#define APART __attribute__((aligned(OWN)))

/* The beginning of each interned value. Values of one table are numbered from 0. */
typedef struct {
    uint32_t hash, number, size; /* of the key, in bytes */
} Entry;

/* --- what is known about single nodes; it lasts for the whole search ------------------------------------------------ */

typedef struct Message {
    Entry entry;
    bool exact;
    uint64_t readers;                   /* a bit for each node that handles it, and for the centre if it is observed */
    uint64_t watchers;                  /* if not 0, the centre keeps it only while one of these nodes can read it there */
    const uint32_t *_Atomic slots;      /* for each reader its bit in an inbox, then see `watched_slot`; NULL until announced */
    struct Message **_Atomic images;    /* for each renaming */
    /* key */
    uint64_t kind, code[];
} Message;

/* A set of messages, in the order of their numbers. */
typedef struct {
    Entry entry;
    bool exact; /* one of them is */
    /* key */
    Message *messages[];
} Batch;

typedef struct Local Local;

typedef struct {
    Local *to; /* NULL: the same */
    const Batch *sent;
} Outcome;

/* What steps do. Of eager steps, only the messages are kept. */
typedef struct {
    Entry entry;
    /* key */
    const Batch *eager;
    Outcome outcomes[];
} Result;

/* The steps of a node for one message, or without any. */
typedef struct {
    Entry entry;
    bool needs_centre;
    /* key */
    const Result *result;
    uint64_t marks[]; /* see `mark_of_bound` */
} Effect;

typedef struct {
    size_t capacity;
    const Effect *_Atomic of[]; /* by slot; slot 0 is for the steps without a message */
} Effects;

/* A partition of the slots of a node. Each slot has the first one of its class, which is 0 for dead messages. */
typedef struct {
    Entry entry;
    /* key */
    uint32_t first[];
} Classes;

typedef struct Edge {
    Entry entry;
    struct Edge *next; /* from the same state */
    /* key */
    Local *from, *to;
} Edge;

/* The least image of a local state, and the renamings that lead to it. */
typedef struct {
    const Local *least;
    uint32_t count;
    uint16_t renamings[];
} Orbit;

/* The variables of one node, or of the centre. All other bits of `words` are zero. */
struct Local {
    Entry entry;
    _Atomic uint32_t rank;          /* its depth in the graph of the node, from 1; 0 if it is not in this graph */
    uint32_t quiet;                 /* no message in a slot below this one has an eager step */
    const Classes *classes;         /* that this round uses; NULL: each message is a class */
    Effects *_Atomic effects;
    Local *_Atomic *_Atomic images; /* for each renaming */
    const Orbit *_Atomic orbit;
    const uint32_t *_Atomic views;  /* for each part */
    Edge *_Atomic edges;
    const Classes *own;             /* by the effects in this state alone, as of the last analysis */
    const Classes *latest;          /* of the last analysis */
    uint64_t *samples;              /* see coverage.h */
    /* key */
    uint64_t node, words[];
};

/* --- what one round finds ------------------------------------------------------------------------------------------- */

typedef struct Component Component;

/* A step of a node without the centre, followed by the node's own eager steps. */
typedef struct {
    Component *to;
    const Batch *news; /* for the others */
    const Batch *sent; /* by the step itself */
} Move;

/* An action that has to be evaluated with the centre. */
typedef struct {
    uint32_t action;
    Message *message;
} Need;

typedef struct {
    uint32_t count, need_count;
    bool undefined, exact; /* a step is undefined; a move sends an exact message */
    const Need *needs;
    Move moves[];
} Moves;

/* What a component of the centre has instead of moves. */
typedef struct {
    Component *exact; /* the same with only the exact messages, and without the counters */
    const Batch *_Atomic eager;
    const uint32_t *_Atomic views; /* for each part */
} Centre;

/* A local state with an inbox, which has a bit for each slot. Its last word is not zero. */
struct Component {
    Entry entry;
    atomic_bool checked; /* against the step properties that depend on nothing else */
    union {
        const Moves *_Atomic moves;
        Centre *centre;
    };
    /* key */
    Local *local;
    uint64_t inbox[];
};

/* A step from a component, which is that of the centre if the action has no node. */
typedef struct {
    Component *from;
    Local *to, *centre; /* `centre` is NULL if the step does not use it */
    const Batch *sent;
} Step;

/* A reduced state. It is the result of `step` in the closure of `parent`, after a renaming. An initial state has
 * no parent, and its step has only the messages of `initially`. */
typedef struct Stored {
    const struct Stored *parent;
    Step step;
    uint16_t renaming;
    atomic_bool subsumed;
    Component *components[];
} Stored;

typedef struct {
    uint64_t priority;
    Stored *state;
} Waiting;

/* A finding is `pending` until the classes of its round are known to be right. */
typedef struct {
    atomic_bool pending, confirmed;
    const Stored *state;
    Component *element[MOST_NODES + 1]; /* of the product of its closures */
    Step step;                          /* from this element, if `from` is not NULL */
    VECTOR(uint64_t) run;
} Finding;

/* --- the search and its threads ------------------------------------------------------------------------------------- */

/* PRIVATE memory lasts, too. It is for what one thread keeps changing, which must not share cache lines with the rest. */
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
    MESSAGES, BATCHES, LOCALS, RESULTS, EFFECTS, EDGES, CLASSES, VIEWS, /* these last */
    COMPONENTS, BUCKETS, SHARED_MOVES, CLOSURES, CHOICES, DECIDED, MEETS, CENSUS, TABLES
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
    bool has_learnt; /* an edge, in this expansion */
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
