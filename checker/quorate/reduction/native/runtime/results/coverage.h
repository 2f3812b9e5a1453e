/* Tests that a complete search has missed none of the *samples*, which are states that the interpreter has reached.
 *
 * The *product* of a stored state has each combination of the variables and inboxes that its nodes reach by steps that
 * no other node sees (their *closures*, exploration/expansion.h). An *image* is the result of a renaming of symmetric
 * sorts. A state is *at most* another if both have the same variables and exact messages (data.h), and each of its
 * messages is dead in the other or has an equivalent there (nodes/classes.h).
 *
 * A sample is covered if one of its images is at most an element of the product of a stored state. The test follows
 * this definition, and tries all stored states. Each local state knows the samples that have it in an image, so for
 * nearly all of them the closure of one node is enough to go on. The test assumes that the tables of the last round are
 * still there, and at most MOST_SAMPLES samples.
 */
#ifndef COVERAGE_H
#define COVERAGE_H

#include "../states/store.h"
#include "../worker.h"

#define SAMPLE_WORDS (MOST_SAMPLES / 64)

typedef struct {
    Local **locals;    /* of each node and the centre */
    size_t first, end; /* its sent messages, among those of the coverage */
} Sample;

typedef struct Coverage {
    const uint64_t *states;
    const uint8_t *begins;
    uint64_t count;
    Sample *samples;
    Messages sent;
    Bucket **buckets;
    _Atomic uint64_t open[SAMPLE_WORDS]; /* the samples that are not known to be covered */
} Coverage;

/* A job for one thread: take the samples apart, and mark their local states. */
INTERNAL void read_samples(Worker *w);

/* A job for all threads, after `read_samples`. */
INTERNAL void cover_samples(Worker *w);

#endif
