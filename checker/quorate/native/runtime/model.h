/* The interface between a model and a search kernel. A model is generated, or is the one in evaluator/.
 *
 * The model has the layout of states, the steps and the properties, and knows nothing about a search. A kernel calls
 * the model, and the model reports back through functions that the kernel defines. Both are compiled as one translation
 * unit, so that all these calls can be inlined:
 *
 *     cc -include generated.h breadth_first.c ...
 *
 * A kernel defines `struct Worker` as it needs it. It can use symmetry.h and footprints.h, which depend only on this
 * file. A model begins with these macros:
 *
 *     #define STATE_BYTES 18   // bytes of a packed state, at least 1
 *     #define ACTIONS 4        // number of actions, from 1 to MAX_ACTIONS
 *     #define FINDINGS 5       // number of things to find: a deadlock, an undefined operation, and the goals
 *     #define BOUNDS 2         // number of bounds of the instance that can disable a step, at most 64
 *     #define LAST_NODES 2     // only if some are ends of orders of nodes: their bits. These do not prevent a deadlock
 *     #define STILL 0          // bits of the step properties that a step without any change can violate
 *     #define PARTIAL_GOALS 4  // only if some goals may be undefined: their bits. They stay checked once found
 *     #define SORTS 2          // only with symmetry: number of permuted sorts, at most MAX_SORTS
 *     #define VIEW_AT 3        // only with a view: its first word in a state
 *     #define TWINS 1          // only if it sets `twins` and `next_twins` of a worker (search.h)
 *     #define FAIRNESS 1       // only if it calls `fair`
 *     #define WALKS 1          // only if it has `expand_action`, and calls `admits`, `offer`, `accepts`, `begin_step`
 *
 * Rules for generated code. Its functions have no side effects, except through calls of functions in this header:
 * no static variables (several threads run them), no allocation, no input or output. They have no undefined behaviour
 * for any packed state that the model itself can produce. If an operation of the spec is undefined, they report it with
 * `undefined` and do not execute it.
 *
 * States are packed into STATE_WORDS 64-bit words. Bit 0 is the lowest bit of w[0]. All unused bits are zero, including
 * those from 8 * STATE_BYTES on, so equal states have equal words. All states of one model have the same size. A set
 * over a large domain is a sorted list of codes, with a capacity that the generator chose. If a list is full, generated
 * code calls `overflow(w)`. An exhaustive kernel must then end the search, and the caller generates the model again
 * with longer lists. So no state is ever dropped or truncated.
 */
#ifndef MODEL_H
#define MODEL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#if __BYTE_ORDER__ != __ORDER_LITTLE_ENDIAN__
#error "packed states require a little-endian machine"
#endif

#define MAX_ACTIONS 4095
#define MAX_SORTS 8
#define MAX_ELEMENTS 16 /* of one permuted sort */
#define GOAL_BITS 56    /* in `touched`, see `emit` */

#define UNDEFINED_GROUP (UINT64_C(1) << 63) /* see `fair` */

enum { DEADLOCK, ERROR, FIRST_GOAL }; /* numbers of findings */

/* For functions that run for each step. Quick compilation does not inline functions by itself. */
#define HOT static inline __attribute__((always_inline, unused))
#define UNUSED __attribute__((unused))

typedef struct Worker Worker;

/* The order of states: by words from the first on, as unsigned integers. It makes results deterministic. */
HOT int compare_words(const uint64_t *a, const uint64_t *b, uint32_t words)
{
    for (uint32_t i = 0; i < words; i++)
        if (a[i] != b[i]) return a[i] < b[i] ? -1 : 1;
    return 0;
}

/* The two halves of a product, for hashes. */
HOT uint64_t folded(uint64_t a, uint64_t b) { return a * b ^ (uint64_t)((__uint128_t)a * b >> 64); }

/* A hash of two words. */
static inline uint64_t mix(uint64_t a, uint64_t b)
{
    return folded(a ^ UINT64_C(0x9e3779b97f4a7c15), b ^ UINT64_C(0xd1b54a32d192ed03));
}

/* for (each bit i set in a 64-bit mask) */
#define FOR_EACH_BIT(i, mask) \
    for (uint64_t i##_rest = (mask), i; i##_rest && (i = (uint64_t)__builtin_ctzll(i##_rest), 1); \
         i##_rest &= i##_rest - 1)

#ifdef STATE_BYTES /* the parts of a search that are compiled once for all models cannot use the rest */

_Static_assert(STATE_BYTES >= 1 && ACTIONS >= 1 && ACTIONS <= MAX_ACTIONS && BOUNDS <= 64, "limits of a model");

#ifndef PARTIAL_GOALS
#define PARTIAL_GOALS UINT64_C(0)
#endif

#ifndef LAST_NODES
#define LAST_NODES UINT64_C(0)
#endif

#ifndef USED_SORTS /* the evaluator knows their number only at run time */
#define USED_SORTS SORTS
#endif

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

/* --- functions of the model --------------------------------------------------------------------------------------- */

static inline void initial_states(Worker *w);         /* calls `emit_initial` */
static inline void expand(Worker *w, const State *s); /* calls `emit`, `emit_still`, `undefined` and `cut` */
/* The two parts of `expand`. A state is a deadlock if the first one reports nothing, and the state is not
 * `terminal`. */
static inline void expand_protocol(Worker *w, const State *s);
static inline void expand_faults(Worker *w, const State *s);
static inline bool terminal(Worker *w, const State *s);
static inline void check_state(Worker *w, uint64_t touched, const State *s); /* calls `found` */
static inline void check_step(Worker *w, uint64_t touched, const State *s, uint32_t action, const State *next);
/* Check the steps that a constraint cuts, and their new states. Calls `found_step`, also for invariants, and
 * `undefined`. A model without WALKS can do this in `expand` instead. */
static inline void check_beyond(Worker *w, const State *s);

/* --- functions of the kernel -------------------------------------------------------------------------------------- */

/* Report a step. If an action has several choices, each is a step.
 * `touched` has the bits of all properties that the step may have changed: bit i for finding FIRST_GOAL + i, and the
 * last of the GOAL_BITS bits for all others. The model can use the higher bits. ALL_TOUCHED is always correct.
 * `check_state` and `check_step` evaluate only the properties whose bits they receive. Many steps change nothing, for
 * example if a message is sent again. `emit_still` is faster for these. */
static void emit(Worker *w, uint32_t action, uint64_t touched, const State *next);
HOT void emit_still(Worker *w, uint32_t action); /* a step to the same state */
static inline void emit_initial(Worker *w, const State *state);

/* In `expand`: a step of `action` from the current state has an undefined operation or a value out of range. The step
 * is disabled, and generated code continues with the next choice. Also in `terminal`, with UINT32_MAX as the action. */
static inline void undefined(Worker *w, uint32_t finding, uint32_t action);

#ifdef FAIRNESS
/* In `expand`, before the steps of an action for one choice of its parameters, and before any `cut`: the number of this
 * choice, from 1, or 0 if the action is not fair. UNDEFINED_GROUP is set if it is undefined whether it is fair. */
static inline void fair(Worker *w, uint32_t action, uint64_t group);
#ifndef WALKS
static inline bool wants_fairness(const Worker *w); /* false while the kernel ignores `fair` */
#endif
#ifdef TWINS
/* The higher bits of a group, also of 0, have the number of the permutation that has made the next state canonical. */
#define RENAMING_SHIFT 32
/* Of the model: the sorted numbers of all permutations that make a state canonical, or NULL if that has failed. */
static const uint32_t *canonical_renamings(Worker *w, const State *s, uint32_t *count);
#endif
#endif

#ifdef WALKS
/* of the model: `expand` for one action */
static inline void expand_action(Worker *w, uint32_t action, const State *s);
static inline bool is_fault(uint32_t action); /* of the model: whether the action belongs to `expand_faults` */

/* After each choice of a node or a message: whether this node, or the sender or receiver, takes part in steps. The
 * nodes of all roles are numbered in one sequence. */
HOT bool admits(const Worker *w, uint64_t node);

/* After the guards of a step. `key` is a hash of all its choices, and `party` stands for the nodes in them. `costly`:
 * the step is a fault, or uses up an element of an order. The model goes on only if the kernel then `accepts`, so a
 * guard that is seldom false can wait until then. The work on the next state starts with `begin_step`, and ends with
 * one call of `emit`, `emit_still`, `undefined` or `cut`. */
static inline void offer(Worker *w, uint64_t key, uint64_t party, bool costly);
HOT bool accepts(const Worker *w);
HOT void begin_step(Worker *w);
#endif

/* In `expand`: a bound of the instance disabled a step. In `initial_states`: it left out a state. */
static inline void cut(Worker *w, uint32_t bound);

/* In `check_state`: the state violates an invariant, satisfies a `reachable` property, or makes a property undefined.
 * In `check_step`: the step violates a step property, or makes one undefined. A kernel checks each step before symmetry
 * reduction, and a step that changes nothing with the bits STILL. */
static inline void found(Worker *w, uint32_t finding, const State *s);
static inline void found_step(Worker *w, uint32_t finding, const State *s, uint32_t action, const State *next);

static inline bool wanted(const Worker *w, uint32_t finding); /* false if the check for a finding can be skipped */
static inline void overflow(Worker *w);                       /* a list is full */

/* --- helpers for both --------------------------------------------------------------------------------------------- */

/* A statement for each i below a constant. Quick compilation does not unroll loops, so the first four need none. */
#define AT(i, n, count, ...) \
    if (n < count) { \
        enum { i = n % count }; \
        __VA_ARGS__; \
    }
#define FOR_EACH(i, count, ...) \
    do { \
        AT(i, 0, count, __VA_ARGS__) \
        AT(i, 1, count, __VA_ARGS__) \
        AT(i, 2, count, __VA_ARGS__) \
        AT(i, 3, count, __VA_ARGS__) \
        if (count > 4) \
            for (int i = 4; i < count; i++) { \
                __VA_ARGS__; \
            } \
    } while (0)
#define FOR_EACH_WORD(i, ...) FOR_EACH(i, STATE_WORDS, __VA_ARGS__)

static inline int compare_states(const State *a, const State *b) { return compare_words(a->w, b->w, STATE_WORDS); }

/* --- Views -----------------------------------------------------------------------------------------------------
 *
 * If VIEW_AT is defined, the words of a state from this one on have room for its view, which steps and properties do
 * not read. The visited set compares only these words, and keeps the first state with each view. The functions for
 * symmetry then work on the view, so a stored state is never renamed.
 */
#ifdef VIEW_AT
#define UNDEFINED_VIEW (UINT64_C(1) << 63) /* in the last word; no view uses this bit */

/* Write the view into a state that is zero. Returns false if it is undefined. */
static inline bool view_of(Worker *w, const State *s, State *out);
#ifdef TWINS
/* Of the model: the first level with some view has different states with it. */
static inline void note_rival_state(void);
#endif
#endif

/* --- Symmetry --------------------------------------------------------------------------------------------------
 *
 * If SORTS is defined, the elements of sorts 0..SORTS-1 are interchangeable, and a kernel can store each state as its
 * least image under a group of permutations. Generated code defines:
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
 *     // Optional: PARTS, with which keys and images are remembered; see parts.h.
 *
 * symmetry.h partitions the elements of each sort into cells with equal keys. It splits cells further as long as the
 * new colours lead to different keys. Then it takes the least image over the renamings that order the cells by key and
 * permute elements only inside of a cell. Elements that can be swapped without changing the state count as equal. A
 * wrong key makes the reduction weaker, but never unsound, because the stored state is always an image of the state.
 */
typedef struct {
    uint8_t of[MAX_SORTS][MAX_ELEMENTS];
} Renaming;

typedef Renaming Colours;

/* The new name of an element. */
static inline uint64_t renamed(const Renaming *to, uint32_t sort, uint64_t element) { return to->of[sort][element]; }

typedef struct {
    const uint8_t *rows;
    uint32_t count;
} Group;

#endif /* STATE_BYTES */
#endif /* MODEL_H */
