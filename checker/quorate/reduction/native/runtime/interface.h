/* The search over nodes and inboxes, as its caller (library.py) and a model (adaptor.c) see it.
 *
 * The search is compiled once for all models. It knows a packed state as words: first the variables, then the set of
 * sent messages of each kind, then two inputs of a step: the node that acts, and the message that it handles.
 * For a summary (summaries.h), these two have a bit for each open node and for each chosen node.
 * Nodes are numbered from 0 over all roles, and the centre has the number after them.
 *
 * The *centre* has the variables that belong to no single node. A *finding* is an undefined operation or a goal,
 * numbered as in model.h. A *renaming* is a permutation of the symmetric sorts. The search trusts the task: that an
 * action uses the variables of nodes only at its own node, that more messages which are not *exact* never disable or
 * change a step or hide a finding, and that each renaming maps steps to steps and keeps the goals.
 */
#ifndef INTERFACE_H
#define INTERFACE_H

#include <stdint.h>

#include "ending.h"

/* --- the model ---------------------------------------------------------------------------------------------------- */

typedef enum {
    EVENT_STATE,     /* an initial state, or the state after a step */
    EVENT_CUT,       /* a bound disables a step */
    EVENT_UNDEFINED, /* a step or a goal has an undefined operation */
    EVENT_HIT,       /* the state or the step shows the goal */
    EVENT_FULL,      /* a list is too short */
    EVENT_NOTE,      /* the next word of a summary, in place of a state */
} Event;

typedef struct Listener {
    void (*hear)(struct Listener *listener, Event event, uint32_t bound, const uint64_t *state);
} Listener;

/* After its goals, a model has these tests of the handled message, for each kind. The last two say whether `sent` may
 * read it: with these variables of the acting node, and with these messages of the centre or more. Its summaries
 * follow. */
enum { IS_ADDRESSED, IS_OBSERVED, IS_EXACT, IS_WATCHED, IS_OPEN, TESTS };

typedef struct {
    void (*initial)(Listener *listener);
    /* Actions are numbered twice. With its first number, an action stops with a cut where it would use the centre. */
    void (*take)(Listener *listener, uint32_t action, const uint64_t *state);
    void (*look)(Listener *listener, uint32_t goal, const uint64_t *before, const uint64_t *after);
    void (*rename)(const uint64_t *state, const void *renaming, uint64_t *out);
} Model;

/* --- the task ----------------------------------------------------------------------------------------------------- */

#define MOST_NODES 63    /* with the centre, they are the bits of one word */
#define MOST_SAMPLES 512 /* for `reduced_cover`; more test more, but each costs a bit in many local states */
#define NO_KIND UINT32_MAX
#define NO_SUMMARY UINT32_MAX

enum { EAGER = 1, DEAD = 2, SUBSUMPTION = 4, LAZY = 8 };
/* Whether a finding needs a run, and whether the search pauses to confirm it, so that a limit cannot lose it.
 * A PARTIAL goal may be undefined, so it is evaluated also after it is found. */
enum { WITH_RUN = 1, AT_ONCE = 2, PARTIAL = 4 };

/* A kind of messages. Its set is a list (values.h) or, if `head` is 0, a row of `capacity` bits. */
typedef struct {
    uint64_t word, words; /* of the set in a state */
    uint64_t width, head, capacity;
    uint64_t watchers, closes; /* the nodes for IS_WATCHED, or 0 if it is always true; whether IS_OPEN can be false */
} Kind;

typedef struct {
    uint64_t nodes;     /* a bit for each node that has the action, or the bit of the centre */
    uint64_t kind;      /* that it handles, or NO_KIND */
    uint64_t shared;    /* whether it may use the centre */
    uint64_t delayable; /* it only reads messages there, and more of any kind never disable or change a step */
} Action;

/* A reason for a goal to be hit or undefined. It depends only on the bits in `mask`, and there only on the centre (if
 * `centre` is set) and on `arity` of the `nodes`. */
typedef struct {
    uint64_t goal, is_step, nodes, arity, centre;
    uint64_t summary; /* NO_SUMMARY, or a goal that is hit if the part is settled; the next one notes the summary */
    uint64_t choosable, chosen; /* the nodes that the summary can choose, and how many at once */
    const uint64_t *mask;
} Part;

typedef struct {
    const Model *model;
    uint64_t state_words, variable_words, acting_word, handled_word;
    uint64_t node_count, kind_count, action_count, goal_count, part_count, renaming_count, renaming_bytes;
    const uint64_t *masks;    /* for each node and the centre, `variable_words` words with its bits */
    const uint64_t *elements; /* for each node, its number in its role */
    const uint64_t *counters; /* for each counter of a limit, `variable_words` words with its bits */
    uint64_t counter_count;
    const Kind *kinds;
    const Action *actions;
    const Part *parts;
    const uint8_t *renamings; /* a group; the first one changes nothing */
    const uint8_t *sources;   /* for each renaming and each node, the node that gets its name */
    const uint8_t *stop_on;   /* for each finding, as numbered in model.h, a `Stop` */
    const uint8_t *findings;  /* for each finding, WITH_RUN, AT_ONCE and PARTIAL */
    uint64_t reductions;
    uint64_t careful;       /* keep idle steps, and evaluate step properties on every step */
    uint64_t small_product; /* so many elements are enumerated without summaries */
    uint64_t census;        /* collect the values of the variables in all reachable states */
    uint64_t threads, most_bytes, most_states;
} Task;

/* --- the search --------------------------------------------------------------------------------------------------- */

typedef struct {
    uint64_t stored, expanded, waiting, transitions; /* in the current round */
    uint64_t work;
} Counts;

typedef struct Search Search;

Search *reduced_new(const Task *task); /* NULL: out of memory; the task must outlive the search */
Ending reduced_run(Search *search);
void reduced_stop(Search *search, Ending why);          /* from any thread */
void reduced_counts(const Search *search, Counts *out); /* from any thread */
/* From any thread: continue with the code of this library, which must stay loaded. Another one has made the search. */
void reduced_adopt(Search *search);
/* Whether an action has a step. The bounds follow the actions: whether the bound disables a step. */
int reduced_occurs(const Search *search, uint32_t mark);
/* The number of states in the run to a finding, or -1 if it was not found. Each has the messages that its step
 * sends. */
int64_t reduced_finding(const Search *search, uint32_t finding, const uint64_t **states);
uint64_t reduced_census(const Search *search, const uint64_t **variables);
/* After a complete search: set `missed` to the first of these packed states that it does not cover, or to `count`. Each
 * has the messages that are new in its run, which `begins` with some of them. Returns COMPLETE, unless it is
 * stopped. */
Ending reduced_cover(Search *search, const uint64_t *states, const uint8_t *begins, uint64_t count, uint64_t *missed);
void reduced_free(Search *search);

#endif
