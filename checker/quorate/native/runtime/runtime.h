/* The interface between a generated model and the hand-written search: types, and the functions of both sides.
 *
 * A generated file is one translation unit of this form:
 *
 *     #define STATE_BYTES 18            // bytes of a packed state, at least 1
 *     #define ACTIONS 4                 // number of actions, from 1 to MAX_ACTIONS
 *     #define FINDINGS 5                // number of things that the search can find; finding 0 is the deadlock
 *     #define BOUNDS 2                  // number of bounds of the instance that can disable a step, at most 64
 *     #define MARKS 3                   // number of conditions to observe (left sides of implications)
 *     #define STILL 0                   // bits of the step properties that a step without any change can violate
 *     #define SORTS 2                   // only with symmetry: number of permuted sorts, at most MAX_SORTS
 *     #define HASH_COMPACT 1            // only to store 64-bit hashes of states instead of states
 *     #define FAIRNESS 1                // only to look for fair runs after the search (fairness.h)
 *     #include "runtime.h"
 *     static void initial_states(Worker *w) { ... emit_initial(w, &state); ... }
 *     static void expand(Worker *w, const State *s) { ... emit(w, action, touched, &next); ... }
 *     static void check_state(Worker *w, uint64_t touched, const State *s) { ... found(w, finding, s); ... }
 *     static void check_step(Worker *w, uint64_t touched, const State *s, uint32_t action, const State *next) {
 *         ... found_step(w, finding, s, action, next); ... }
 *     static bool terminal(Worker *w, const State *s) { ... }
 *     ... with symmetry also the functions described under "Symmetry" ...
 *     #include "kernel.h"               // at the end: the hot path, and the exported descriptor `model`
 *
 * The file is linked with runtime.c, which does not depend on the model:
 *
 *     cc -O1 -fPIC -c runtime.c                                   (once; needs no macros)
 *     cc -O3 -march=native -fPIC -shared model.c runtime.o -pthread -o model.so
 *
 * Rules for generated code. The functions above have no side effects, except through calls of functions in this header:
 * no static variables (several threads run them), no allocation, no input or output. They have no undefined behaviour
 * for any packed state that the model itself can produce. If an operation of the spec is undefined, they report it with
 * `undefined` and do not execute it.
 *
 * States are packed into STATE_WORDS 64-bit words. Bit 0 is the lowest bit of w[0]. All unused bits are zero, including
 * those from 8 * STATE_BYTES on, so equal states have equal words. All states of one model have the same size. A set
 * over a large domain is a sorted list of codes, with a capacity that the generator chose. If a list is full, generated
 * code calls `overflow(w)`. This ends the search with STOPPED_CAPACITY, and the caller generates the model again with
 * longer lists. So no state is ever dropped or truncated.
 */
#ifndef RUNTIME_H
#define RUNTIME_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#define CONTRACT 2 /* version of this interface: increase it with every incompatible change */
#define MAX_ACTIONS 4095
#define MAX_SORTS 8
#define MAX_ELEMENTS 16 /* of one permuted sort */
#define BATCH 64        /* states that a worker collects before it looks them up */
#define FIRST_GOAL 2    /* the first finding that is a property; the search for fair runs reads only these */
#define GOAL_BITS 56    /* in `touched`, see `emit` */

/* For functions that run for each step. Quick compilation does not inline functions by itself. */
#define HOT static inline __attribute__((always_inline, unused))

typedef struct Search Search;
typedef struct Worker Worker;
typedef struct Model Model;

/* --- functions for the caller (Python, with ctypes) ------------------------------------------------------- */

typedef enum {
    COMPLETE,            /* every reachable state was expanded */
    STOPPED_FOUND,       /* a finding of `Options.stop_on` was made; its level was completed */
    STOPPED_DEPTH,       /* `max_depth` levels were expanded, and there are more */
    STOPPED_STATES,      /* `max_states` were stored */
    STOPPED_TIME,        /* `max_seconds` have passed */
    STOPPED_MEMORY,      /* `max_bytes` are not enough, or the system has no more memory */
    STOPPED_INTERRUPTED, /* `search_stop` was called */
    STOPPED_CAPACITY,    /* a list of a state was full: generate the model with longer lists */
} Outcome;

typedef struct {
    uint32_t threads;       /* at least 1 */
    uint32_t max_depth;     /* maximum number of levels to expand; UINT32_MAX: no limit */
    uint64_t max_states;    /* 0: no limit */
    uint64_t max_bytes;     /* of memory that grows with the number of states; 0: 80 % of the memory of the system */
    double max_seconds;     /* wall time; 0: no limit */
    uint32_t initial_slots; /* of the visited set, rounded up to a power of two; 0: chosen by the runtime */
    uint32_t reserved;
    const uint8_t *stop_on; /* for each finding a `Stop`: whether it ends the search after its level */
} Options;

typedef enum {
    STOP_NEVER,
    STOP_ALONE,    /* as soon as it is found */
    STOP_TOGETHER, /* when all findings of this kind are found */
} Stop;

/* May be read at any time while a search runs. */
typedef struct {
    uint64_t states;      /* distinct states stored */
    uint64_t transitions; /* steps taken */
    uint64_t expanded;    /* states whose steps were taken */
    uint64_t bytes;       /* memory in use that grows with the number of states */
    uint32_t depth;       /* of the deepest state stored */
    uint32_t running;     /* 0 once the search has ended */
    double seconds;       /* wall time since the start */
} Progress;

typedef struct {
    uint32_t found;   /* 0: not found, and the other fields have no meaning */
    uint32_t depth;   /* of the state in which it was found: steps from an initial state */
    uint32_t action;  /* of the step, for step properties and undefined operations; else UINT32_MAX */
    uint32_t is_step; /* 1: it was found in the step from the state to another one */
} Finding;

typedef struct {
    uint32_t contract, state_bytes, actions, findings, bounds, marks, sorts, hash_compact;
} Shape;

/* All functions are exported. Only `search_stop` and `search_progress` can be called from other threads. */
Shape model_shape(void);
Search *search_new(const Options *options);          /* NULL: out of memory */
Outcome search_run(Search *search);                  /* once; blocks until the search ends */
void search_stop(Search *search);                    /* from any thread or signal handler */
void search_progress(const Search *search, Progress *progress);
void search_counts(const Search *search, uint64_t *taken, uint64_t *discovered, uint64_t *bounds, uint8_t *marks);
uint32_t search_levels(const Search *search, uint64_t *sizes, uint32_t room); /* returns how many levels there are */
void search_finding(const Search *search, uint32_t finding, Finding *out);
/* Write the run to a finding into `states`: `depth + 1` packed states (one more for a step) of `state_bytes` bytes
 * each. Returns their number, or 0 if there is no run or it has more than `room` states. With symmetry, all states are
 * canonical, except for the state after the step of a finding. The result does not depend on the number of threads. */
uint32_t search_trace(Search *search, uint32_t finding, uint8_t *states, uint32_t room);
double search_expected_loss(const Search *search); /* with HASH_COMPACT: expected number of missed states; else 0 */
/* Continue with other code for the same model, also while the search runs. So a search can start with code that was
 * compiled quickly. `model` belongs to a library that was compiled from the same text and macros with more
 * optimisation. This library must stay loaded until the search is freed. Returns false, and does nothing, if it is
 * evidently another model. */
bool search_adopt(Search *search, const Model *model);
const Model *model_code(void); /* the argument for `search_adopt` */
void search_free(Search *search);

/* `discovered[a]` counts the states that action a discovered. If several actions lead to a state from the level before,
 * the one with the lowest number counts, so the result does not depend on threads. Initial states are not counted.
 * `taken[a]` counts steps. `bounds[b]` counts states in which bound b disabled a step. With symmetry, all counts are
 * about canonical states. */

#ifdef STATE_BYTES /* --- functions for generated code ----------------------------------------------------- */

#define STATE_WORDS ((STATE_BYTES + 7) / 8)
#define ALL_TOUCHED ((UINT64_C(1) << GOAL_BITS) - 1)

typedef struct {
    uint64_t w[STATE_WORDS];
} State;

/* Properties that read only some bits of a state. If generated code defines FOOTPRINTS, and an array `footprints` of
 * this length, `check_state` does not receive their bits again for a state with the same values (footprints.h). */
typedef struct {
    uint64_t goals;     /* as in `touched` */
    uint64_t nodes;     /* 0, unless the bits of `touched` above GOAL_BITS select a node to check: 1 to `nodes` */
    const State *masks; /* the bits that the goals read: for all nodes, then for each node */
} Footprint;

/* Report a step. It is counted even if the state is not new. If an action has several choices, each is a step.
 * `touched` has the bits of all properties that the step may have changed: bit i for finding FIRST_GOAL + i, and the last
 * of the GOAL_BITS bits for all others. The model can use the higher bits. ALL_TOUCHED is always correct. `check_state`
 * and `check_step` receive the word without the bits of properties that were found at an earlier level, and need not
 * evaluate any others. Many steps change nothing, for example if a message is sent again. `emit_still` is faster for
 * these. */
static void emit(Worker *w, uint32_t action, uint64_t touched, const State *next);
HOT void emit_still(Worker *w, uint32_t action); /* a step to the same state */
static inline void emit_initial(Worker *w, const State *state);

/* In `expand`: a step of `action` from the current state has an undefined operation or a value out of range. The step
 * is disabled, and generated code continues with the next choice. Also in `terminal`, with UINT32_MAX as the action. A
 * state with an undefined step is not a deadlock. */
static inline void undefined(Worker *w, uint32_t finding, uint32_t action);

#ifdef FAIRNESS
/* In `expand`, before the steps of an action for one choice of its parameters, and before any `cut`: the number of this
 * choice, from 1, or 0 if the action is not fair. UNDEFINED_GROUP is set if it is undefined whether it is fair. */
#define UNDEFINED_GROUP (UINT64_C(1) << 63)
static inline void fair(Worker *w, uint32_t action, uint64_t group);
#endif

/* In `expand`: a bound of the instance disabled a step. Each bound is counted once for each state. A state in which a
 * bound disabled a step is not a deadlock. */
static inline void cut(Worker *w, uint32_t bound);

/* `found` is called in `check_state`, which runs once for each stored state: the state violates an invariant, satisfies
 * a `reachable` property, or makes a property undefined. `found_step` is called in `check_step`, which runs for each
 * step before symmetry reduction: the step violates a step property, or makes one undefined. If a step changes nothing,
 * `check_step` receives STILL. */
static inline void found(Worker *w, uint32_t finding, const State *s);
static inline void found_step(Worker *w, uint32_t finding, const State *s, uint32_t action, const State *next);

/* Whether the search still looks for a finding. If an earlier level had it, the check can be skipped. */
static inline bool wanted(const Worker *w, uint32_t finding);

static inline void mark(Worker *w, uint32_t mark); /* a condition was true at least once */
static inline void overflow(Worker *w);            /* a list is full: ends the search */

/* Bits [at, at + width) of a state, width at most 64. They can cross a word boundary. */
static inline uint64_t get_bits(const State *s, unsigned at, unsigned width)
{
    unsigned word = at / 64, shift = at % 64;
    uint64_t value = s->w[word] >> shift;
    if (shift + width > 64) value |= s->w[word + 1] << (64 - shift);
    return width == 64 ? value : value & ((UINT64_C(1) << width) - 1);
}

static inline void set_bits(State *s, unsigned at, unsigned width, uint64_t value)
{
    unsigned word = at / 64, shift = at % 64;
    uint64_t mask = width == 64 ? ~UINT64_C(0) : (UINT64_C(1) << width) - 1;
    s->w[word] = (s->w[word] & ~(mask << shift)) | value << shift;
    if (shift + width > 64) s->w[word + 1] = (s->w[word + 1] & ~(mask >> (64 - shift))) | value >> (64 - shift);
}

/* for (each bit i set in a 64-bit mask) */
#define FOR_EACH_BIT(i, mask) \
    for (uint64_t i##_rest = (mask), i; i##_rest && (i = (uint64_t)__builtin_ctzll(i##_rest), 1); i##_rest &= i##_rest - 1)

/* A statement for each i below a constant. Quick compilation does not unroll loops, so the first four need none. */
#define AT(i, n, count, ...) if (n < count) { enum { i = n % count }; __VA_ARGS__; }
#define FOR_EACH(i, count, ...) \
    do { \
        AT(i, 0, count, __VA_ARGS__) AT(i, 1, count, __VA_ARGS__) \
        AT(i, 2, count, __VA_ARGS__) AT(i, 3, count, __VA_ARGS__) \
        if (count > 4) for (int i = 4; i < count; i++) { __VA_ARGS__; } \
    } while (0)
#define FOR_EACH_WORD(i, ...) FOR_EACH(i, STATE_WORDS, __VA_ARGS__)

/* The order of states: by words from w[0] on, as unsigned integers. It makes the results of the search
 * deterministic. */
static inline int compare_states(const State *a, const State *b)
{
    for (int i = 0; i < STATE_WORDS; i++)
        if (a->w[i] != b->w[i]) return a->w[i] < b->w[i] ? -1 : 1;
    return 0;
}

/* --- Symmetry --------------------------------------------------------------------------------------------------
 *
 * If SORTS is defined, the elements of sorts 0..SORTS-1 are interchangeable, and each state is stored as its least
 * image under a group of permutations. Generated code defines:
 *
 *     static const uint8_t sort_sizes[SORTS] = {4, 2};
 *     // The allowed permutations of each sort: NULL for all, or else `count` rows of `size` bytes.
 *     static const Group sort_groups[SORTS] = {{NULL, 0}, {NULL, 0}};
 *     // A key of element e in a state. It is the same after any renaming of the state and the element. So it can
 *     // depend on other elements only by their colour (colours->of[sort][element]), and not on their order. The
 *     // search is faster if more elements have different keys.
 *     static uint64_t element_key(const State *s, const Colours *colours, uint32_t sort, uint32_t e);
 *     // The state in which element e of each sort is renamed to to->of[sort][e]; unused bits stay zero.
 *     static void permute(const State *s, const Renaming *to, State *out);
 *     // Only with FAIRNESS: the fairness group of an action after the same renaming of its parameters.
 *     static uint64_t permute_group(uint32_t action, uint64_t group, const Renaming *to);
 *
 * The runtime partitions the elements of each sort into cells with equal keys. It splits cells further as long as the
 * new colours lead to different keys. Then it takes the least image over the renamings that order the cells by key and
 * permute elements only inside of a cell. Elements that can be swapped without changing the state count as equal. A
 * wrong key makes the reduction weaker, but never unsound, because the stored state is always an image of the state.
 */
typedef struct {
    uint8_t of[MAX_SORTS][MAX_ELEMENTS];
} Renaming;

typedef Renaming Colours;

/* The new name of an element. */
static inline uint64_t renamed(const Renaming *to, uint32_t sort, uint64_t element)
{
    return to->of[sort][element];
}

typedef struct {
    const uint8_t *rows;
    uint32_t count;
} Group;

/* A hash of two words, for keys of elements. */
static inline uint64_t mix(uint64_t a, uint64_t b)
{
    __uint128_t product = (__uint128_t)(a ^ UINT64_C(0x9e3779b97f4a7c15)) * (b ^ UINT64_C(0xd1b54a32d192ed03));
    return (uint64_t)product ^ (uint64_t)(product >> 64);
}

#endif /* STATE_BYTES */
#endif /* RUNTIME_H */
