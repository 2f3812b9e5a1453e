/* Dead and equivalent messages: partition refinement over the strongly connected components of each node's graph.
 *
 * Two messages are equivalent in a local state if they have the same effect there and in all states that follow it.
 *
 * A *local state* is the variables of one node, and its *graph* has the steps between these that are known so far. A
 * *slot* is the number of a message at a node. An *effect* is all that its handlers do in one local state (nodes.h).
 * Slot 0 stands for no effect, so its class has the *dead* messages.
 *
 * The classes of a state are the meet of its own partition and those of its successors, so they only merge along a run.
 * They are right only for the known edges: rounds.c discards a round unless an analysis `confirms` its classes. No
 * thread may explore during an analysis. In this file, "component" means a strongly connected one.
 */
#ifndef CLASSES_H
#define CLASSES_H

#include "../worker.h"

/* A local state in Tarjan's algorithm. */
typedef struct {
    const Edge *next;    /* the edge to follow */
    uint32_t order, low; /* from 1 */
    /* of its component, once this is complete: its number from 1; for the root, the longest path */
    uint32_t root, depth;
} Visit;

typedef struct Analysis {
    Local **locals;
    Visit *visits;
    uint32_t count;
    uint32_t reached, changed; /* local states in the graphs, and those whose classes differ from the ones in use */
    bool confirms;             /* the classes in use are right for these graphs */
    bool keeps_own;            /* no slot or mark is new since the last analysis */
} Analysis;

/* A job for all threads, after `begin_analysis`. */
INTERNAL void find_own_classes(Worker *w);

typedef struct {
    Entry entry;
    const Classes *meet;
    /* key */
    const Classes *of[2];
} Meet;

/* A number that grows with everything that the classes of one local state alone depend on. */
INTERNAL uint64_t own_knowledge(const Search *search);

/* A job for one thread: list the local states that are known. */
INTERNAL void begin_analysis(Worker *w);

/* Set the `latest` classes and the ranks, and compare the classes with those in use. */
INTERNAL void end_analysis(Worker *w);

/* Use the latest classes from now on. The states of the round are then of no use. */
INTERNAL void adopt_classes(Search *search);

#endif
