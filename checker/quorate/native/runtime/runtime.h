/* The functions of the breadth-first search for its caller (library.py).
 *
 * A library consists of a model with a kernel (model.h), and of runtime.c, which is compiled once for all of them:
 *
 *     cc -O2 -fPIC -c runtime.c
 *     cc -O3 -march=native -fPIC -shared -include generated.h breadth_first.c runtime.o -pthread -o model.so
 *
 * Each kernel exports its descriptor with the name `kernel`, which begins with a `Shape`. With -DHASH_COMPACT, it
 * stores 64-bit hashes of states instead of states.
 */
#ifndef RUNTIME_H
#define RUNTIME_H

#include <stdbool.h>
#include <stdint.h>

#include "ending.h"

typedef struct Search Search;
typedef struct Kernel Kernel;

#define MOST_WITNESSES 64 /* of STOP_TARGET */
#define SAMPLES 128       /* rows of `search_samples` */

typedef struct {
    uint32_t threads;       /* at least 1 */
    uint32_t max_depth;     /* maximum number of levels to expand; UINT32_MAX: no limit */
    uint64_t max_bytes;     /* of memory that grows with the number of states */
    double max_seconds;     /* wall time; 0: no limit */
    uint32_t initial_slots; /* of the visited set, rounded up to a power of two; 0: chosen by the runtime */
    const uint8_t *stop_on; /* for each finding a `Stop`: whether it ends the search after its level */
    uint64_t max_states;    /* approximate; 0: no limit */
    const uint8_t *starts;  /* packed states that replace the initial states; they must outlive the search */
    uint32_t start_count;   /* 0: the search begins in the initial states */
} Options;

/* May be read at any time while a search runs. */
typedef struct {
    uint64_t states;      /* distinct states stored, and their twins (search.h) */
    uint64_t transitions; /* steps taken */
    uint64_t expanded;    /* states whose steps were taken */
    uint64_t bytes;       /* memory in use that grows with the number of states */
    uint32_t depth;       /* of the deepest state stored */
    double seconds;       /* wall time since `search_new` */
} Progress;

typedef struct {
    uint32_t found;   /* 0: not found, and the other fields have no meaning */
    uint32_t depth;   /* of the state in which it was found: steps from an initial state */
    uint32_t action;  /* of the step, for step properties and undefined operations; else UINT32_MAX */
    uint32_t is_step; /* 1: it was found in the step from the state to another one */
} Finding;

typedef struct {
    uint32_t state_bytes, actions, findings, bounds, hash_compact;
} Shape;

/* All functions are exported. Other threads can call `search_stop`, `search_progress` and `search_levels`. */
Search *search_new(const Kernel *kernel, const Options *options); /* NULL: out of memory */
Ending search_run(Search *search);                                /* blocks until its end or its break */
void search_stop(Search *search);                                 /* from any thread or signal handler */
void search_pause(Search *search, bool paused);                   /* from any thread; it cannot end in a pause */
void search_progress(const Search *search, Progress *progress);
/* Write the sizes of the last complete levels, at most `capacity`, in order. Returns their number. */
uint32_t search_levels(Search *search, uint64_t *sizes, uint32_t capacity);
/* `discovered[a]` counts the states that action a discovered. If several actions lead to a state from the level before,
 * the one with the lowest number counts, so the result does not depend on threads. Initial states are not counted.
 * `taken[a]` counts steps. `bounds[b]` counts states in which bound b disabled a step. With symmetry, all counts are
 * about canonical states. */
void search_counts(const Search *search, uint64_t *taken, uint64_t *discovered, uint64_t *bounds);
void search_finding(const Search *search, uint32_t finding, Finding *out);
/* Write the run to a finding into `states`: `depth + 1` packed states (one more for a step) of `state_bytes` bytes
 * each. Returns their number, 0 if there is no run or it has more than `capacity` states, and -1 if there is no memory.
 * With symmetry, all states are canonical, except for the state after the step of a finding. The result does not depend
 * on the number of threads. */
int64_t search_trace(Search *search, uint32_t finding, uint8_t *states, uint32_t capacity);
/* Let `search_trace` lead to another witness of the finding with STOP_TARGET: the least MOST_WITNESSES states that show
 * it are numbered from 0. Returns false if there is no witness with this number. */
bool search_choose_witness(Search *search, uint32_t finding, uint32_t number);
/* For each level that was expanded, the state with the least hash. Levels that are SAMPLES apart share a row. A row has
 * the depth plus one, or 0 if it is empty, then the hash, then the words of the state. */
const uint64_t *search_samples(const Search *search);
bool search_has(const Search *search, const uint64_t *state); /* after the search: whether it has stored the state */
/* After the search: write the stored state with a number. Returns false if there is none, or only its hash is
 * stored. */
bool search_state(const Search *search, uint64_t number, uint64_t *state);
/* Write the stored states from `first` to before `end`. They must be in complete levels, and not only hashes. */
void search_states(const Search *search, uint64_t first, uint64_t end, uint64_t *states);
/* Write the state that shows a finding, and the one after its step. Its level must be complete. */
void search_witness(const Search *search, uint32_t finding, uint64_t *states);
/* Let `search_run` return STOPPED_STEPS before a level that is deeper, or that follows more stored states. It can then
 * be called again. */
void search_set_break(Search *search, uint64_t states, uint32_t depth);
/* Call a function before each level is expanded, in the thread of `search_run`. No worker runs meanwhile. */
void search_observe(Search *search, void (*before_level)(void));
/* After a search: set each bit of `used` that a state before its last level has. `state` is room for one state. */
void search_used_bits(const Search *search, uint64_t *used, uint64_t *state);

/* Write the canonical states after the steps from any state into `out`, at most `capacity`. Returns the number of all.
 * Steps to the same state may be missing. The search must be one that never runs. */
uint64_t search_successors(Search *search, const uint64_t *state, uint64_t *out, uint64_t capacity);
/* Continue with other code for the same model, also while the search runs. So a search can start with code that was
 * compiled quickly. `other` belongs to a library that was compiled from the same text and macros with more
 * optimisation. This library must stay loaded until the search is freed. Returns false, and does nothing, if it is
 * evidently another model. */
bool search_adopt(Search *search, const Kernel *other);
void search_free(Search *search);

#endif
