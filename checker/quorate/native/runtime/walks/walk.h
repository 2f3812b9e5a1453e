/* What all searches share: their input and output, the steps of a walk, and the findings on its way.
 *
 * walks/structures.py has the same structures.
 *
 * A *label* (walker.h) names a step by its action, its nodes (the *party*) and a hash of its choices. A *finding* is a
 * deadlock, an undefined operation or a goal, numbered as in model.h. A search runs in one thread, and owns all its
 * memory.
 */
#ifndef WALK_H
#define WALK_H

#include "ending.h"
#include "hash_table.h"
#include "vector.h"
#include "walker.h"

#include <setjmp.h>
#include <stdlib.h>

/* The steps from one of the start states. */
typedef struct {
    Label *labels;
    uint32_t start, length, found;
} Run;

typedef struct {
    const Walker *model;
    const uint64_t *starts;
    const uint32_t *roles;  /* the number of nodes of each */
    const uint8_t *stop_on; /* for each finding a `Stop` */
    const volatile uint8_t *stop;
    uint64_t seed, steps, bytes; /* `steps` and `bytes` are limits */
    uint32_t start_count, nodes, role_count;
} Task;

/* Other threads read the counts while the search runs. `states` are distinct; a hunt counts only those that it
 * keeps. */
typedef struct {
    uint64_t steps, states, walks, dropped, offers;
    uint64_t *taken, *discovered, *bounds;
    Run *runs; /* for each finding; see `forget` */
    uint32_t depth;
} Counts;

typedef struct Block {
    struct Block *older, *newer;
    uint64_t bytes, unused;
} Block;

/* A step in the tree of all runs to kept states. The first links stand for the start states. */
typedef struct {
    Label label;
    uint32_t before;
} Link;

typedef struct {
    Worker worker; /* first, so that `visit` finds the walk */
    const Task *task;
    const Walker *model;
    Counts *counts;
    uint32_t words;
    uint64_t *state;
    uint8_t *wanted, *everyone;

    /* The run to `state`: up to the link `last_link`, then `recent`. */
    VECTOR(Link) links;
    VECTOR(Label) recent;
    uint32_t last_link;

    Block blocks; /* a ring; `blocks.bytes` is their sum */
    jmp_buf exit;
    Ending end;
} Walk;

/* --- memory and the end of a search ------------------------------------------------------------------------------- */

static _Noreturn void end_search(Walk *walk, Ending end)
{
    walk->end = end;
    longjmp(walk->exit, 1);
}

/* Zeroed memory that lasts until `release` or the end of the search. Ends the search if there is none. */
static void *allocate(Walk *walk, uint64_t bytes)
{
    Block *ring = &walk->blocks,
          *block = ring->bytes + bytes <= walk->task->bytes ? calloc(1, sizeof *block + bytes) : NULL;
    if (!block) end_search(walk, STOPPED_MEMORY);
    *block = (Block){ring->older, ring, bytes, 0};
    ring->older = ring->older->newer = block;
    ring->bytes += bytes;
    return block + 1;
}

static void release(Walk *walk, void *memory)
{
    if (!memory) return;
    Block *block = (Block *)memory - 1;
    block->older->newer = block->newer;
    block->newer->older = block->older;
    walk->blocks.bytes -= block->bytes;
    free(block);
}

/* For vector.h. */
static void *enlarged(Walk *walk, void *items, size_t *capacity, size_t needed, size_t size)
{
    size_t wider = needed + needed / 2 + 16;
    if (wider > UINT32_MAX) end_search(walk, STOPPED_MEMORY);
    void *copy = allocate(walk, wider * size);
    if (items) memcpy(copy, items, *capacity * size);
    release(walk, items);
    *capacity = wider;
    return copy;
}

HOT uint64_t goal_bit(uint32_t finding) /* 0 if the goal has no bit of its own */
{
    return finding >= FIRST_GOAL && finding - FIRST_GOAL < GOAL_BITS - 1 ? UINT64_C(1) << (finding - FIRST_GOAL) : 0;
}

static void prepare(Walk *walk)
{
    const Task *task = walk->task;
    Worker *w = &walk->worker;
    uint32_t findings = walk->model->findings;
    w->state = walk->state = allocate(walk, 8 * walk->words);
    w->next = allocate(walk, 8 * walk->words);
    w->hits = allocate(walk, findings * sizeof *w->hits);
    w->wanted = walk->wanted = allocate(walk, findings);
    w->admitted = walk->everyone = memset(allocate(walk, task->nodes), 1, task->nodes);
    w->random = scrambled(task->seed);
    w->goals = UINT64_MAX;
    for (uint32_t i = 0; i < findings; i++)
        if (!(walk->wanted[i] = task->stop_on[i] != STOP_IGNORED)) w->goals &= ~goal_bit(i);
    for (uint32_t i = 0; i < task->start_count; i++) PUSH(walk, walk->links, (Link){.before = i});
}

/* Run a search on a structure that begins with a zeroed walk. The result is why it ended. */
static __attribute__((noinline)) int perform(Walk *walk, const Task *task, Counts *counts, int (*search)(Walk *))
{
    walk->task = task;
    walk->model = task->model;
    walk->words = task->model->words;
    walk->counts = counts;
    walk->blocks.older = walk->blocks.newer = &walk->blocks;
    if (!setjmp(walk->exit)) {
        prepare(walk);
        walk->end = search(walk);
    }
    counts->dropped = walk->worker.dropped;
    counts->offers = walk->worker.offers;
    while (walk->blocks.older != &walk->blocks) release(walk, walk->blocks.older + 1);
    return walk->end;
}

/* --- chance ------------------------------------------------------------------------------------------------------- */

HOT uint32_t below(Walk *walk, uint64_t count) { return (uint32_t)((draw(&walk->worker) >> 32) * count >> 32); }
HOT bool chance(Walk *walk, uint32_t percent) { return below(walk, 100) < percent; }

HOT uint64_t hash_words(const uint64_t *words, uint32_t count)
{
    uint64_t hash = 0;
    for (uint32_t i = 0; i < count; i++) hash = scrambled(hash + i + scrambled(words[i]));
    return hash;
}

static uint64_t hash_state(const Walk *walk, const uint64_t *state) { return hash_words(state, walk->words); }

/* --- permutations: for each node, the node that plays its part ---------------------------------------------------- */

/* Shuffle the nodes of each role. */
static void draw_permutation(Walk *walk, uint32_t *permutation)
{
    const Task *task = walk->task;
    for (uint32_t role = 0, first = 0; role < task->role_count; first += task->roles[role++])
        for (uint32_t node = first; node < first + task->roles[role]; node++) {
            uint32_t other = first + below(walk, node - first + 1);
            permutation[node] = permutation[other];
            permutation[other] = node;
        }
}

/* The party of a label is a number with a digit for each node in it, see gates.py. */
static uint32_t permuted_party(const Walk *walk, const uint32_t *permutation, uint32_t party)
{
    uint32_t base = walk->task->nodes + 1, other = 0;
    for (uint32_t weight = 1; party; party /= base, weight *= base)
        if (party % base) other += weight * (permutation[party % base - 1] + 1);
    return other;
}

/* --- steps -------------------------------------------------------------------------------------------------------- */

HOT const uint64_t *start_state(const Walk *walk, uint32_t start)
{
    return walk->task->starts + (uint64_t)start * walk->words;
}

/* Continue from a state, to which the link `last_link` leads. */
static void go_to(Walk *walk, const uint64_t *state, uint32_t last_link)
{
    memcpy(walk->state, state, 8 * walk->words);
    walk->last_link = last_link;
    walk->recent.count = 0;
}

/* Go to the state after the step that was taken. */
HOT void advance(Walk *walk)
{
    uint64_t *before = walk->state;
    walk->worker.state = walk->state = walk->worker.next;
    walk->worker.next = before;
}

/* The link for the run to the current state. */
static uint32_t linked(Walk *walk)
{
    for (uint64_t i = 0; i < walk->recent.count; i++) {
        PUSH(walk, walk->links, (Link){walk->recent.items[i], walk->last_link});
        walk->last_link = (uint32_t)walk->links.count - 1;
    }
    walk->recent.count = 0;
    return walk->last_link;
}

HOT void count_step(Walk *walk, uint32_t depth)
{
    walk->counts->steps++;
    walk->counts->taken[walk->worker.label.action]++;
    if (depth > walk->counts->depth) walk->counts->depth = depth;
}

HOT void count_bounds(Walk *walk)
{
    FOR_EACH_BIT(bound, walk->worker.cuts) walk->counts->bounds[bound]++;
}

/* Let the next calls of `act` call `visit` for each step from the current state. */
static void begin_expansion(Walk *walk, void (*visit)(Worker *))
{
    Worker *w = &walk->worker;
    w->choice = EACH;
    w->visit = visit;
    w->admitted = walk->everyone;
    w->alive = w->has_error = false;
    w->cuts = 0;
}

/* Call `visit` for each step from the current state. The result is whether the state is a deadlock. */
static bool expand_all(Walk *walk, void (*visit)(Worker *))
{
    Worker *w = &walk->worker;
    begin_expansion(walk, visit);
    for (uint32_t action = 0; action < walk->model->actions; action++) walk->model->act(w, action);
    return !w->alive && !walk->model->terminal(w);
}

/* Whether the current state is a deadlock. The step that was taken, which may be a fault, remains. */
static bool is_deadlock(Walk *walk)
{
    Worker all = walk->worker;
    all.admitted = walk->everyone;
    return walk->model->is_stuck(&all) && !walk->model->terminal(&walk->worker);
}

/* --- findings ----------------------------------------------------------------------------------------------------- */

/* Record the run to the current state, and `last` if it is not NULL, as the run to a finding. */
static void record(Walk *walk, uint32_t finding, const Label *last)
{
    if (!walk->wanted[finding]) return;
    uint32_t length = (uint32_t)walk->recent.count + (last != NULL), link = walk->last_link;
    for (; link >= walk->task->start_count; link = walk->links.items[link].before) length++;
    Label *labels = calloc(length + 1, sizeof *labels), *at = labels + length;
    if (!labels) end_search(walk, STOPPED_MEMORY);
    walk->counts->runs[finding] = (Run){labels, link, length, true};
    if (last) *--at = *last;
    for (uint64_t i = walk->recent.count; i--;) *--at = walk->recent.items[i];
    for (link = walk->last_link; at > labels; link = walk->links.items[link].before)
        *--at = walk->links.items[link].label;
    walk->wanted[finding] = false;
    walk->worker.goals &= ~goal_bit(finding);
}

static void end_if_enough(Walk *walk)
{
    uint32_t found = 0, missing = 0;
    for (uint32_t i = 0; i < walk->model->findings; i++) {
        if (walk->task->stop_on[i] == STOP_ALONE && !walk->wanted[i]) end_search(walk, STOPPED_FOUND);
        if (walk->task->stop_on[i] == STOP_TOGETHER) *(walk->wanted[i] ? &missing : &found) += 1;
    }
    if (found && !missing) end_search(walk, STOPPED_FOUND);
}

/* Record that the current state is a deadlock, or has an undefined step. */
static void note(Walk *walk, uint32_t finding)
{
    if (!walk->wanted[finding]) return;
    record(walk, finding, NULL);
    end_if_enough(walk);
}

static void note_hits(Walk *walk, const Label *last)
{
    for (uint32_t i = 0; i < walk->worker.hit_count; i++) record(walk, walk->worker.hits[i], last);
    end_if_enough(walk);
}

/* Check the steps from the current state that a constraint cuts. The run to such a finding lacks its last step. */
HOT void inspect_cut_steps(Walk *walk)
{
    if (!walk->worker.cuts) return;
    walk->model->check_cut(&walk->worker);
    if (walk->worker.hit_count) note_hits(walk, NULL);
}

/* Check the step that was taken, before `advance`. */
HOT void inspect_step(Walk *walk)
{
    walk->model->check(&walk->worker);
    if (walk->worker.hit_count) note_hits(walk, &walk->worker.label);
}

/* Check the step that was taken, add it to the run, and go to the state after it. */
HOT void keep_step(Walk *walk)
{
    inspect_step(walk);
    PUSH(walk, walk->recent, walk->worker.label);
    advance(walk);
}

/* Go to a start state, and check it. */
static void begin_at(Walk *walk, uint32_t start)
{
    go_to(walk, start_state(walk, start), start);
    walk->model->check_start(&walk->worker);
    if (walk->worker.hit_count) note_hits(walk, NULL);
}

/* --- hash tables that grow ---------------------------------------------------------------------------------------- */

static void double_table(Walk *walk, HashTable *table)
{
    HashTable old = *table;
    table->size = old.size ? 2 * old.size : 1024;
    table->slots = allocate(walk, table->size * sizeof(Slot));
    for (uint64_t i = 0; i < old.size; i++)
        if (old.slots[i].hash) *probe(table, old.slots[i].hash) = old.slots[i];
    release(walk, old.slots);
}

/* The slot of a hash. In a new one, the value is 0. */
HOT Slot *slot_of(Walk *walk, HashTable *table, uint64_t hash)
{
    if (2 * table->count >= table->size) double_table(walk, table);
    return claim_slot(table, hash);
}

/* Add a hash to a table that is used as a set. The result is whether it is new. */
static bool is_new(Walk *walk, HashTable *table, uint64_t hash)
{
    uint64_t before = table->count;
    slot_of(walk, table, hash);
    return table->count > before;
}

#endif
