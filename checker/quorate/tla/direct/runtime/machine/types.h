/* The types that the evaluator shares with generated code. They are the same for all kernels. */
#ifndef TLA_TYPES_H
#define TLA_TYPES_H

#include "model.h"

#include <setjmp.h>

/* --- values; see heap.h ------------------------------------------------------------------------------------------- */

typedef uint32_t Value;

enum { /* as in image.py */
       NO_VALUE,
       FIRST_ATOM,
       FALSE_VALUE = (1 << 22) - 2,
       TRUE_VALUE,
       FIRST_NUMBER,
       ZERO = 1 << 23,
       FIRST_STORED = 1 << 24,
};

typedef enum { IMMEDIATE, SET, SEQUENCE, FUNCTION, TEXT, LARGE_NUMBER } Form;

#define FORM_BITS 3
#ifndef UNIT
#define UNIT 2 /* words of the heap for each number of a value; see widening.py */
#endif

HOT bool is_small_number(Value v) { return v - FIRST_NUMBER < FIRST_STORED - FIRST_NUMBER; }

/* The units that a thread has taken, and not used yet. */
typedef struct {
    uint64_t next, end;
} Chunk;

/* --- nodes and machines; see machine.h ---------------------------------------------------------------------------- */

#define INTERVALS 64
#define MAX_CHOICES 4
#define ORDERED_SETS 61
#define MOVED_VALUES 509

/* As in interface.py. */
typedef enum { NO_FAILURE, UNDEFINED, TOO_LARGE, TOO_DEEP, NO_MEMORY, STOPPED, NO_ROOM } Failure;

/* The flags of a node: a tie, a comparison of different kinds on which TLC may stop, a fold over values other than
 * numbers, a step through a branch, a tie that TLC may decide in another way, or an `EXCEPT` whose key is outside of
 * the domain. A tie is WATCHED if the search has compared the images of its state. Checkpoints store these bits. */
enum { TIE = 1, CLASH = 2, ORDER = 4, TAKEN = 8, AMBIGUOUS = 16, MISSED_KEY = 32, WATCHED = 64 };

typedef struct Node Node;
typedef struct Machine Machine;
typedef struct Rest Rest;
typedef Value Operation(Machine *m, const Node *n);
typedef void Statement(Machine *m, const Node *n, const Rest *rest);

struct Node {
    uint32_t reg; /* 0, which is always empty, if it has none */
    uint32_t count;
    Operation *evaluate; /* `compute`, a function that remembers its results, or generated code */
    const Node *a, *b;   /* the first parts */
    const Node *const *parts;
    Statement *execute;   /* `interpret`, or generated code */
    Statement *interpret; /* NULL for an expression */
    Operation *compute;
    int32_t detail;
    uint32_t memo, key_count, cost; /* `cost`: its work outside of loops */
    const uint32_t *keys;           /* the registers that it reads, if it has a memo */
    Value constant;                 /* once a machine has computed it */
    uint32_t number;
    uint32_t calls, misses; /* see profile.h */
    uint8_t remarks;
};

typedef struct {
    Value *table;
    uint32_t mask, calls, misses, filled, pause, patience;
    uint64_t work; /* of the misses */
} Results;

struct Machine {
    Value *registers, *top, *stack;
    uint64_t stack_words, counted_words; /* that the stack has addresses for, and that count as memory */
    Results *memos;
    const Value *words; /* of the heap. Generated code has no variables of its own, so it finds all in the machine */
    const Node *nodes;
    const bool *is_reordering;
    const struct Services *services;
    uint64_t work, next_review; /* a unit of work takes a few nanoseconds */
    uint64_t work_before_job;
    Chunk chunk;
    jmp_buf *catcher;
    uintptr_t deepest; /* address on the thread's stack */
    Failure failure;
    bool met_incomparable;                /* `compare` has met different kinds */
    bool met_inexact;                     /* `compare` has met an inexact number */
    bool has_compared_moved;              /* `compare` has met sets or functions whose items a permutation reorders */
    bool has_found_step;                  /* one way through an action is enough, and it is found */
    Value ordered_sets[ORDERED_SETS];     /* some sets whose order is known to be TLC's */
    Value moved_values[MOVED_VALUES];     /* some results of `has_moved_atom` */
    uint64_t unmixed_pairs[MOVED_VALUES]; /* some for which `check_mixed_kinds` has found one kind at each place */
    Value unmixed_values[MOVED_VALUES];   /* some in which `has_mixed_set` has found none */
    uint32_t unassigned;
    uint32_t steps;    /* so far, within the constraints */
    const Node *label; /* of the step that is being taken */
    bool is_describing;
    Value arguments;            /* of that step, if the machine `is_describing` */
    Value choices[MAX_CHOICES]; /* in a walk, those of its first arguments that are bound names */
    struct Outcome *outcomes;
    struct Images *images;
    struct EncodingCache *spellings;
    int64_t bytes; /* of its memos, outcomes and images */
    Value intervals[2][INTERVALS];
    bool has_tie; /* see `take_tie` */
    uint32_t tied_row_count;
    struct TiedRow *tied_rows;
};

/* The first member of each kind of rest. */
struct Rest {
    void (*resume)(Machine *m, const Rest *rest);
};

/* The hash of the key of a memo is a sum of products with these factors, which do not wait for each other. */
#define LISTED_FACTORS 24
static const uint64_t key_factors[LISTED_FACTORS] = {
    0x91b7584a2265b1f5, 0xcd613e30d8f16adf, 0x1027c4d1c386bbc5, 0x1e2feb89414c343d, 0xc2ce6f447ed4d57b,
    0x78e510617311d8a3, 0x612e7696a6cecc1b, 0x35bf992dc9e9c617, 0x7ce42c8218072e8d, 0xe4b06ce60741c7a9,
    0x63ca828dd5f4b3b3, 0x9b810e766ec9d287, 0xc4647159c324c985, 0xb2221a58008a05a7, 0x442e3d437204e52d,
    0xcd447e35b8b6d8ff, 0x9755d4c13a902931, 0x1a2b8f1ff1fd42a3, 0x51431193e6c3f339, 0x05b6e6e307d4bedd,
    0xa648a7dd06839eb9, 0x025b413f8a9a021f, 0xe1988ad9f06c144b, 0xafbd67f9619699cf,
};

HOT uint64_t key_factor(uint32_t i) { return i < LISTED_FACTORS ? key_factors[i] : mix(mix(i, 0), 1) | 1; }

HOT Value *row_with_hash(const Results *results, uint64_t hash, uint32_t keys)
{
    return results->table + (hash >> 40 & results->mask) * (keys + 1);
}

HOT void count_hit(Results *results) { results->calls += results->calls < UINT32_MAX / 2; }

/* --- between the evaluator and generated code --------------------------------------------------------------------- */

/* Generated code for a node: one of the two functions. */
typedef struct {
    uint32_t node;
    Operation *evaluate;
    Statement *execute;
} Entry;

/* The functions of services.h. A `node` is given by its number. */
struct Services {
    void (*fail)(Machine *m);
    void (*review_limits)(Machine *m);
    Value (*interpret)(Machine *m, uint32_t node);
    Value (*interpret_with)(Machine *m, const uint32_t *plan, Value *values);
    void (*execute)(Machine *m, const uint32_t *plan, Value *values, const Rest *rest);
    Value (*operate)(Machine *m, uint32_t node, Value a, Value b, Value c);
    Value (*are_equal)(Machine *m, uint32_t node, Value a, Value b);
    Value (*are_same)(Machine *m, uint32_t node, Value a, Value b);
    bool (*needs_all_items)(Machine *m, Value list);
    Value (*as_sequence)(Machine *m, Value v);
    uint32_t (*position_to_replace)(Machine *m, uint32_t node, Value f, Value key);
    Value (*replace_item)(Machine *m, Value f, uint32_t position, Value v);
    Value (*store)(Machine *m, Form form, const Value *words, uint32_t count);
    Value *(*reserve_words)(Machine *m, uint64_t count);
    Value (*pop_value)(Machine *m, Form form, Value *first);
    Value (*pop_set)(Machine *m, const Node *n, Value *first);
    Value (*pop_related_set)(Machine *m, Value other, Value *first);
    Value (*pop_function)(Machine *m, Value domain, Value *first);
    Value (*remember)(Machine *m, uint32_t node, const Value *key, Value result, uint64_t work);
};

#endif
