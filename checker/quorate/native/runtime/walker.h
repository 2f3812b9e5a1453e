/* The interface of the kernel for walks. It does not depend on a model, so its users are compiled once. */
#ifndef WALKER_H
#define WALKER_H

#include "model.h"

/* The name of a step; see `offer` in model.h. It keeps its meaning in other states. */
typedef struct {
    uint64_t key;
    uint32_t party;
    uint16_t action, costly;
} Label;

/* Which steps of an action `act` takes. */
typedef enum {
    ANY,  /* a random one that changes the state */
    LIKE, /* the one with the label `like`, or else a random one between the same nodes */
    LAST, /* the last one between the nodes of `like` */
    EACH, /* all of them, with a call of `visit` after each */
} Choice;

struct Worker {
    /* Set by the caller. */
    const uint64_t *state;
    Choice choice;
    bool picks_one; /* with EACH, a model may keep to one random choice of the action's arguments */
    Label like;
    void (*visit)(Worker *);
    uint64_t random;         /* the state of the generator */
    const uint8_t *admitted; /* for each node, whether it takes part */
    const uint8_t *wanted;   /* for each finding, whether to look for it */
    uint64_t goals;          /* the bits of `touched` to keep */

    /* The step that was taken. */
    uint64_t *next, touched;
    Label label;

    /* Only ever set or increased by the kernel. */
    bool alive;       /* a step other than a fault was computed, so the state is not a deadlock */
    bool has_error;   /* a step from the state, or `terminal`, is undefined */
    uint64_t cuts;    /* the bounds that disabled a step */
    uint64_t dropped; /* steps that were left out because a list was full */
    uint64_t offers;  /* steps that were offered: a measure of the work */

    /* What `check` found: at most one entry for each finding. */
    uint32_t *hits, hit_count;

    /* Private. Of all steps that are offered, that with the least rank is taken. */
    Label offered;
    uint64_t rank, least;
    bool building, full, spoiled;

    /* Only for a model with fairness: the last call of `fair`, and what `EACH` calls if a bound disables a fair
     * step. */
    uint64_t group;
    uint32_t leader;
    void (*visit_cut)(Worker *);
};

typedef struct {
    uint32_t words, actions, findings, bounds;
    bool (*act)(Worker *, uint32_t action); /* whether it took a step */
    void (*check_start)(Worker *);          /* the properties of `state` */
    void (*check)(Worker *);                /* those of the step that was taken, and of `next` */
    void (*check_cut)(Worker *);            /* those of the steps from `state` that a constraint cuts */
    bool (*is_stuck)(Worker *);             /* whether only faults are possible in `state`; takes no step */
    bool (*terminal)(Worker *);
} Walker;

HOT uint64_t scrambled(uint64_t x)
{
    return folded(x ^ x >> 31 ^ UINT64_C(0x2d358dccaa6c78a5), UINT64_C(0x8bb84b93962eacc9) ^ x);
}

HOT uint64_t draw(Worker *w) { return scrambled(w->random += UINT64_C(0x9e3779b97f4a7c15)); }

#endif
