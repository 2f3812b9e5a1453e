/* The search over nodes and inboxes: its rounds and threads, and the functions of interface.h.
 *
 * A round uses classes of messages that are right for the graphs of the nodes as far as these are known. It pauses each
 * time that it has doubled its work, and before it ends. If it has found new edges, the classes are computed again.
 * Its results count only if the new classes confirm those that it used. Otherwise the next round begins.
 *
 * The *graph* of a node has its local states and the steps between them. A *class* has the messages that act alike in a
 * local state and all later ones (classes.h). A *job* is a function that some threads run; one job ends before the next
 * begins.
 */
#include "containers/memory.h"
#include "containers/queue.h"
#include "containers/table.h"
#include "exploration/alone.h"
#include "exploration/expansion.h"
#include "exploration/goals.h"
#include "interface.h"
#include "model_thread.h"
#include "nodes/classes.h"
#include "nodes/model_calls.h"
#include "nodes/nodes.h"
#include "results/coverage.h"
#include "results/runs.h"
#include "states/components.h"
#include "states/store.h"
#include "states/symmetry.h"
#include "worker.h"

#define FIRST_PAUSE 4 /* expanded states; early classes save work, but are soon out of date */
#define FEW_STATES 64 /* one thread expands these, because more take longer to start */

/* The limits of the guess (alone.h). A complete guess saves rounds, but an incomplete one is wasted work. */
#define GUESS_WORK 512   /* evaluations for each expanded state */
#define EDGE_WORK 128    /* or for each known edge: with large closures, a few states are much work */
#define GUESS_SIZE 32768 /* local states, in addition to twice the known ones */

/* A new round begins if more than one in so many local states has better classes. It has fewer states, but repeats
 * work. */
#define CHANGED_ONE_IN 8

/* --- jobs --------------------------------------------------------------------------------------------------------- */

static void *run_job(void *worker)
{
    Worker *w = worker;
    if (!setjmp(w->exit)) w->search->job(w);
    pthread_mutex_lock(&w->search->queue_lock); /* so that no thread waits for one that has left */
    pthread_cond_broadcast(&w->search->queue_changed);
    pthread_mutex_unlock(&w->search->queue_lock);
    return NULL;
}

/* Run a job on at most this many threads. Returns whether the search goes on. */
static bool run(Search *search, void (*job)(Worker *w), uint64_t threads)
{
    if (GET(search->end) != RUNNING) return false;
    search->job = job;
    search->cursor = 0;
    Worker *w = search->workers;
    while (w < search->workers + threads && start_thread(&w->thread, run_job, w)) w++;
    if (w == search->workers) reduced_stop(search, STOPPED_MEMORY);
    while (w > search->workers) pthread_join((--w)->thread, NULL);
    return GET(search->end) == RUNNING;
}

static void prepare(Worker *w)
{
    Search *search = w->search;
    const Task *task = w->task;
    for (Worker *each = search->workers; each < search->workers + task->threads; each++) {
        uint64_t **states[] = {&each->alone, &each->whole[0], &each->whole[1], &each->renamed};
        for (size_t i = 0; i < 4; i++) *states[i] = allocate(w, PRIVATE, 8 * task->state_words);
        each->marks = allocate(w, PRIVATE, 8 * search->mark_words);
        each->seen = allocate(w, PRIVATE, 8 * search->mark_words + OWN); /* apart from the next thread's */
    }
    search->no_messages = intern(w, BATCHES, NULL, 0);
    for (uint32_t node = 0; node <= w->centre; node++) add_slot(w, node, NULL);
}

static void begin_round(Worker *w)
{
    Search *search = w->search;
    for (Worker *each = search->workers; each < search->workers + w->task->threads; each++) {
        release(each, ROUND);
        each->written[0] = each->written[1] = each->last_centre = NULL;
        each->image_cache = each->hash_cache = NULL;
        memset(each->seen, 0, 8 * search->mark_words);
        SET(each->transitions, 0);
    }
    for (TableName name = COMPONENTS; name < TABLES; name++) clear_table(&search->tables[name]);
    for (uint32_t finding = 0; finding < FIRST_GOAL + w->task->goal_count; finding++)
        SET(search->findings[finding].pending, false);
    search->analysis = NULL;
    search->queue.count = 0; /* clang 14 rejects a chain of assignments to atomic variables */
    search->stored = 0;
    search->expanded = 0;
    search->rounds++;
    prepare_caches(w);
    store_initial_states(w);
    hand_in(w);
}

static void explore(Worker *w)
{
    Stored *taken[MOST_TAKEN];
    prepare_caches(w);
    for (size_t count = 0; (count = exchange(w, taken, count));)
        for (size_t i = 0; i < count; i++) expand(w, taken[i]);
}

static void guess(Worker *w)
{
    uint64_t for_states = GUESS_WORK * w->search->pause_at;
    uint64_t for_edges = EDGE_WORK * (count_of(w->search, EDGES) / w->task->renaming_count);
    continue_guess(w, for_states > for_edges ? for_states : for_edges,
                   GUESS_SIZE + 2 * (uint64_t)w->search->analysis->reached);
}

/* Accept what the round has found so far. */
static void confirm(Worker *w)
{
    Search *search = w->search;
    for (uint32_t number = ERROR; number < FIRST_GOAL + w->task->goal_count; number++) {
        Finding *finding = &search->findings[number];
        if (!GET(finding->pending) || GET(finding->confirmed)) continue;
        if (w->task->findings[number] & WITH_RUN) find_run(w, finding, number == ERROR);
        SET(finding->confirmed, true);
    }
    for (uint32_t mark = 0; mark < MARK_UNDEFINED(w->task); mark++)
        for (const Worker *each = search->workers; each < search->workers + w->task->threads; each++)
            if (has_bit(each->seen, mark)) put_bit(search->known, mark);
}

static void collect_census(Worker *w)
{
    Plain **all = (Plain **)entries_of(w, CENSUS);
    for (uint32_t i = 0; i < count_of(w->search, CENSUS); i++)
        APPEND(w, w->search->census, all[i]->words, w->task->variable_words);
}

static const Jobs jobs = {explore, guess, begin_analysis, find_own_classes, end_analysis};

/* --- rounds ------------------------------------------------------------------------------------------------------- */

static bool analyse(Search *search)
{
    const Jobs *code = GET(search->jobs);
    return run(search, code->begin_analysis, 1) && run(search, code->find_own_classes, search->task->threads)
           && run(search, code->end_analysis, 1);
}

/* A number that grows with everything that the classes depend on. */
static uint64_t knowledge(const Search *search) { return count_of(search, EDGES) + own_knowledge(search); }

/* Explore until the search ends, or until other classes are needed or much better. Returns whether it goes on. */
static bool run_round(Search *search)
{
    const Task *task = search->task;
    uint64_t analysed = knowledge(search), confirmed_edges = count_of(search, EDGES);
    if (!run(search, begin_round, 1)) return false;
    for (;;) {
        SET(search->paused, false);
        if (!run(search, GET(search->jobs)->explore, search->pause_at > FEW_STATES ? task->threads : 1)) return false;
        if (search->expanded >= search->pause_at) search->pause_at *= 2;
        if (search->rounds > 1 && confirmed_edges != count_of(search, EDGES)) {
            analysed = knowledge(search);
            confirmed_edges = count_of(search, EDGES);
            if (!analyse(search)) return false;
            if (!search->analysis->confirms) return true;
        }
        if (!run(search, confirm, 1)) return false;
        if (!search->queue.count && task->census) run(search, collect_census, 1);
        if (!search->queue.count) reduced_stop(search, COMPLETE);
        if (has_enough(search)) reduced_stop(search, STOPPED_FOUND);
        if (search->stored > task->most_states) reduced_stop(search, STOPPED_STATES);
        if (GET(search->end) != RUNNING) return false;
        if (!(task->reductions & DEAD)) continue;
        if (analysed != knowledge(search)) {
            analysed = knowledge(search);
            if (!analyse(search)) return false;
        }
        if (search->analysis && search->analysis->changed > search->analysis->reached / CHANGED_ONE_IN) return true;
    }
}

Ending reduced_run(Search *search)
{
    run(search, prepare, 1);
    while (run_round(search)) {
        uint64_t analysed = knowledge(search);
        if (run(search, GET(search->jobs)->guess, 1) && (analysed == knowledge(search) || analyse(search)))
            adopt_classes(search);
    }
    return GET(search->end);
}

/* --- the other functions of interface.h --------------------------------------------------------------------------- */

static const size_t key_positions[TABLES] = {
    [MESSAGES] = offsetof(Message, kind),
    [BATCHES] = offsetof(Batch, messages),
    [LOCALS] = offsetof(Local, node),
    [RESULTS] = offsetof(Result, eager),
    [EFFECTS] = offsetof(Effect, result),
    [EDGES] = offsetof(Edge, from),
    [CLASSES] = offsetof(Classes, first),
    [VIEWS] = offsetof(Plain, words),
    [COMPONENTS] = offsetof(Component, local),
    [BUCKETS] = offsetof(Bucket, numbers),
    [SHARED_MOVES] = offsetof(SharedMove, step),
    [CLOSURES] = offsetof(Closure, locals),
    [CHOICES] = offsetof(Plain, words),
    [DECIDED] = offsetof(Plain, words),
    [MEETS] = offsetof(Meet, of),
    [CENSUS] = offsetof(Plain, words),
};

Search *reduced_new(const Task *task)
{
    uint32_t mark_words = MARK_NEEDS_CENTRE(task, (uint32_t)task->action_count) / 64 + 1;
    size_t workers = task->threads * sizeof(Worker), findings = (FIRST_GOAL + task->goal_count) * sizeof(Finding);
    Search *search = own_memory(sizeof(Search) + workers + findings + 8 * mark_words);
    if (!search) return NULL;
    search->jobs = &jobs;
    search->task = task;
    search->end = RUNNING;
    search->workers = (Worker *)(search + 1);
    search->findings = (Finding *)(search->workers + task->threads);
    search->known = (uint64_t *)(search->findings + FIRST_GOAL + task->goal_count);
    search->mark_words = mark_words;
    search->pause_at = FIRST_PAUSE;
    for (Worker *w = search->workers; w < search->workers + task->threads; w++) {
        w->search = search;
        w->task = task;
        w->centre = (uint32_t)task->node_count;
    }
    for (uint32_t a = 0; a < task->action_count; a++) search->centre_acts |= task->actions[a].nodes >> task->node_count;
    for (uint32_t k = 0; k < task->kind_count; k++)
        search->has_lifetimes |= task->kinds[k].watchers || task->kinds[k].closes;
    for (const Part *part = task->parts; part < task->parts + task->part_count; part++) {
        search->has_steps |= part->is_step;
        search->has_wide_steps |= is_wide_step(task, part);
    }
    for (TableName name = 0; name < TABLES; name++) {
        search->tables[name].key_at = key_positions[name];
        search->tables[name].lifetime = name < COMPONENTS ? LASTING : ROUND;
        for (int shard = 0; shard < SHARDS; shard++) pthread_mutex_init(&search->tables[name].shards[shard].lock, NULL);
    }
    for (int i = 0; i < BUCKET_LOCKS; i++) pthread_mutex_init(&search->bucket_locks[i], NULL);
    pthread_mutex_init(&search->lock, NULL);
    pthread_mutex_init(&search->queue_lock, NULL);
    pthread_cond_init(&search->queue_changed, NULL);
    return search;
}

void reduced_stop(Search *search, Ending why) { end_search(search, why); }

void reduced_adopt(Search *search) { SET(search->jobs, &jobs); }

void reduced_counts(const Search *search, Counts *out)
{
    *out = (Counts){search->stored, search->expanded, search->waiting, 0, 0};
    for (uint32_t i = 0; i < search->task->threads; i++) out->work += GET(search->workers[i].work);
    for (uint32_t i = 0; i < search->task->threads; i++) out->transitions += GET(search->workers[i].transitions);
}

int reduced_occurs(const Search *search, uint32_t mark) { return has_bit(search->known, mark); }

int64_t reduced_finding(const Search *search, uint32_t number, const uint64_t **states)
{
    const Finding *finding = &search->findings[number];
    *states = finding->run.items;
    return GET(finding->confirmed) ? (int64_t)(finding->run.count / search->task->state_words) : -1;
}

uint64_t reduced_census(const Search *search, const uint64_t **variables)
{
    *variables = search->census.items;
    return search->census.count / search->task->variable_words;
}

Ending reduced_cover(Search *search, const uint64_t *states, const uint8_t *begins, uint64_t count, uint64_t *missed)
{
    Coverage coverage = {.states = states, .begins = begins, .count = count};
    search->coverage = &coverage;
    SET(search->end, RUNNING);
    if (run(search, read_samples, 1)) run(search, cover_samples, search->task->threads);
    reduced_stop(search, COMPLETE);
    search->coverage = NULL;
    for (*missed = 0; *missed < count && !(GET(coverage.open[*missed / 64]) & BIT(*missed % 64));) ++*missed;
    return GET(search->end);
}

void reduced_free(Search *search)
{
    for (Worker *w = search->workers; w < search->workers + search->task->threads; w++)
        for (Lifetime lifetime = 0; lifetime < LIFETIMES; lifetime++) release(w, lifetime);
    free(search);
}
