/* The values of a search, from messages to stored states. reduction/__init__.py explains the method.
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
 * - A *round* is one search with fixed *classes* of equivalent messages (classes.h, rounds.c).
 */
#ifndef DATA_H
#define DATA_H

#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

#include "interface.h"
#include "vector.h"

#define GET(place) atomic_load_explicit(&(place), memory_order_acquire)
#define SET(place, value) atomic_store_explicit(&(place), value, memory_order_release)
#define BIT(i) (UINT64_C(1) << (i))

/* The beginning of each interned value. Values of one table are numbered from 0. */
typedef struct {
    uint32_t hash, number, size; /* of the key, in bytes */
} Entry;

/* --- what is known about single nodes; it lasts for the whole search ---------------------------------------------- */

typedef struct Message {
    Entry entry;
    bool exact;
    uint64_t readers;  /* a bit for each node that handles it, and for the centre if it is observed */
    uint64_t watchers; /* if not 0, the centre keeps it only while one of these nodes can read it there */
    /* for each reader its bit in an inbox, then see `watched_slot`; NULL until announced */
    const uint32_t *_Atomic slots;
    struct Message **_Atomic images; /* for each renaming */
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
    _Atomic uint32_t rank;  /* its depth in the graph of the node, from 1; 0 if it is not in this graph */
    uint32_t quiet;         /* no message in a slot below this one has an eager step */
    const Classes *classes; /* that this round uses; NULL: each message is a class */
    Effects *_Atomic effects;
    Local *_Atomic *_Atomic images; /* for each renaming */
    const Orbit *_Atomic orbit;
    const uint32_t *_Atomic views; /* for each part */
    Edge *_Atomic edges;
    const Classes *own;    /* by the effects in this state alone, as of the last analysis */
    const Classes *latest; /* of the last analysis */
    uint64_t *samples;     /* see coverage.h */
    /* key */
    uint64_t node, words[];
};

/* --- what one round finds ----------------------------------------------------------------------------------------- */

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

#endif
