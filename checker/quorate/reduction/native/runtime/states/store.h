/* The set of visited states. It keeps only those that no other state subsumes, so it is an antichain.
 *
 * A state *subsumes* another if both have the same variables and exact messages, and each of its inboxes contains that
 * of the other. A message is *exact* if it may disable or change a step, or hide a finding. The others are assumed to
 * only enable more, so the larger state has all steps and findings of the smaller one, which is dropped. Counters are
 * not among these variables: they only must not be higher in the larger state (counters.h).
 *
 * A *bucket* has the states with the same variables and exact messages, in their least form (symmetry.h). A *signature*
 * folds all inboxes into one word, to reject most pairs quickly. The test for subsumption is repeated under the lock of
 * the bucket before a state is added.
 */
#ifndef REDUCED_STORE_H
#define REDUCED_STORE_H

#include "../worker.h"

typedef struct {
    _Atomic uint64_t signature; /* has all bits of the signatures of the states that this one subsumes */
    Stored *_Atomic state;
} Maximal;

/* It is changed under a lock. A thread that reads it without the lock may overlook a state. */
typedef struct {
    _Atomic uint32_t count;
    uint32_t capacity;
    Maximal items[];
} Antichain;

typedef struct {
    Entry entry;
    Antichain *_Atomic states;
    /* key */
    uint32_t numbers[];
} Bucket;

/* Store a state and add it to `fresh`, unless a stored state subsumes one of its images. */
INTERNAL void store_state(Worker *w, Component *const *state, const Stored *parent, Step step);

#endif
