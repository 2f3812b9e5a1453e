/* Evaluates the goals, such as the violation of an invariant, in a stored state and on the steps from it.
 *
 * A stored state stands for many. A *component* is the variables and the inbox of a node. Its *closure* has the
 * components that the node reaches unseen by others (expansion.h). The *product* of a state has each combination of
 * these, an *element*.
 *
 * A *part* is a clause of a goal, or a whole goal. It reads only some bits of each component, its *view*, and only a
 * few nodes at once. So it is evaluated for each group of that many nodes, with one component for each of their views,
 * while the other nodes stay as they are. Groups whose views have been decided before are skipped. The model always
 * evaluates the whole goal on a reachable state. A part that sees all nodes at once has a summary, by which most
 * elements are skipped (summaries.h).
 *
 * A step property is also evaluated as if no variable changed. As long as it holds then, only steps that change a view
 * can violate it. Otherwise the search starts again with `careful`.
 *
 * The `mask` and `arity` of a part come from parts.py and are trusted: if they are too small, a violation is missed. A
 * finding is only pending until rounds.c has confirmed the classes of equivalent messages that the search has used.
 */
#ifndef GOALS_H
#define GOALS_H

#include "../worker.h"

/* A state with its closures, which are in the worker. */
typedef struct {
    const Stored *state;
    struct Closure *closures[MOST_NODES];
    const Step *step; /* NULL while states are checked */
    Component *after; /* the centre after the step */
    uint64_t moving;  /* the bit of the node of the step */
    const Part *part;
    uint64_t changed; /* a group without one of these nodes is known to be decided; all bits are set if none is */
    uint64_t chosen;  /* see summaries.h */
    Component *element[MOST_NODES + 1];
} Check;

/* Whether the findings so far end the search, if they are confirmed. */
INTERNAL bool has_enough(const Search *search);

/* A step from a component in the closure of a state is undefined. */
INTERNAL void report_undefined(Worker *w, const Stored *state, Component *from);

/* The local states in a closure. */
typedef struct Closure {
    Entry entry;
    const uint32_t *choices; /* for each part, a number for the set of their views */
    /* key */
    uint64_t locals[];
} Closure;

/* Begin the checks of a state whose closures are in the worker, with the goals about states. */
INTERNAL void check_states(Worker *w, Check *check, const Stored *state);

/* Check the step properties on a step from the closures, after `check_states`. */
INTERNAL void check_step(Worker *w, Check *check, const Step *step);

/* Whether the steps of one component can violate a part in one state and not in another, with the same centre after. */
INTERNAL bool is_wide_step(const Task *task, const Part *part);

/* Check the step properties on the moves of a component, after `check_states`. */
INTERNAL void check_moves(Worker *w, Check *check, Component *from);

#endif
