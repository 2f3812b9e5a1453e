/* The search: findings, threads and levels, and the exported functions.
 *
 * It uses a kernel only through its descriptor (search.h), so it is compiled once. The kernel has the code that runs
 * for each state, store.h the storage of states, and trace.h the reconstruction of runs.
 */
#define _GNU_SOURCE
#include "search.h"

#include "spread.h"
#include "store.h"
#include "trace.h"

#include <stdlib.h>

#define WORTH_WAKING 2e-4 /* levels with more seconds of work than this use several threads */
#define PAUSE_NANOSECONDS 2000000
#define DEFAULT_SLOTS (UINT64_C(1) << 16)
#define BEFORE_INITIAL UINT32_MAX /* the depth before the initial states are stored, which have depth 0 */

/* --- findings ----------------------------------------------------------------------------------------------------- */

/* Collect the findings of all workers in this level. Returns true if they end the search. */
static bool merge_findings(Search *search)
{
    bool stop = false, together = false, missing = false;
    for (uint32_t f = 0; f < search->kernel.shape.findings; f++) {
        Record *best = record_at(search->records, f, search->kernel.state_words);
        bool before = best->found;
        for (uint32_t i = 0; i < search->options.threads; i++) {
            Record *record = record_at(search->workers[i].records, f, search->kernel.state_words);
            if (record->found && !before) keep_least(best, record, search->kernel.state_words);
            record->found = 0;
        }
        if (search->stop_on[f] == STOP_TOGETHER) *(best->found ? &together : &missing) = true;
        if (before || !best->found) continue;
        stop_seeking(search, f);
        best->depth = best->where == IN_EXPANDED ? search->depth : search->depth + 1;
        stop |= search->stop_on[f] == STOP_ALONE || search->stop_on[f] == STOP_TARGET;
    }
    return stop || (together && !missing);
}

void keep_witness(Search *search, const uint64_t *state)
{
    uint32_t words = search->kernel.state_words;
    size_t bytes = words * sizeof *state;
    pthread_mutex_lock(&search->mutex);
    uint64_t *at = search->witnesses + (size_t)search->witness_count * words; /* there is room for one more */
    for (; at > search->witnesses && compare_words(state, at - words, words) < 0; at -= words)
        memcpy(at, at - words, bytes);
    memcpy(at, state, bytes);
    search->witness_count += search->witness_count < MOST_WITNESSES;
    pthread_mutex_unlock(&search->mutex);
}

void keep_sample(Search *search, uint64_t hash, const uint64_t *state)
{
    pthread_mutex_lock(&search->mutex);
    offer_sample(search->samples, search->kernel.state_words, search->depth, hash, state);
    if (hash < search->least_hash) __atomic_store_n(&search->least_hash, hash, __ATOMIC_RELAXED);
    pthread_mutex_unlock(&search->mutex);
}

/* --- levels and threads ------------------------------------------------------------------------------------------- */

/* Wait until no worker has work left, and help to grow the table in the meantime. */
static void finish(Worker *w)
{
    Search *search = w->search;
    pthread_mutex_lock(&search->mutex);
    uint64_t closed = search->closed, growths = search->growths;
    search->finished++;
    while (search->closed == closed) {
        if (search->finished == search->active) {
            search->closed++;
            pthread_cond_broadcast(&search->changed);
            break;
        }
        if (search->arrived && search->arrived + search->finished == search->active) open_growth(search);
        if (search->growths != growths) {
            growths = search->growths;
            pthread_mutex_unlock(&search->mutex);
            rehash(search);
            pthread_mutex_lock(&search->mutex);
        } else
            pthread_cond_wait(&search->changed, &search->mutex);
    }
    pthread_mutex_unlock(&search->mutex);
}

/* Give a worker more states of the level. Returns false if there are none. */
static bool take_states(Worker *w)
{
    Search *search = w->search;
    uint64_t size = search->level_end - search->level_start, chunk = size / (16 * search->active) + 1;
    if (chunk > 512) chunk = 512;
    w->from = __atomic_fetch_add(&search->cursor, chunk, __ATOMIC_RELAXED);
    w->to = w->from + chunk < search->level_end ? w->from + chunk : search->level_end;
    return w->from < w->to;
}

/* Expand states until the level or the search ends, or the model needs a rest. */
static void work(Worker *w)
{
    Search *search = w->search;
    while (!__atomic_load_n(&search->stopped, __ATOMIC_RELAXED) && !needs_rest(search)
           && (w->from < w->to || take_states(w))) {
        uint64_t first = w->from;
        w->from = search->at_rest ? first + 1 : w->to;
        __atomic_load_n(&search->code, __ATOMIC_ACQUIRE)->expand_range(w, first, w->from);
        if (w->from < w->to) continue;
        while (__atomic_load_n(&search->paused, __ATOMIC_RELAXED))
            nanosleep(&(struct timespec){0, PAUSE_NANOSECONDS}, NULL);
        poll_limits(search);
    }
    __atomic_load_n(&search->code, __ATOMIC_ACQUIRE)->flush(w);
    finish(w);
}

static void *help(void *argument)
{
    Worker *w = argument;
    Search *search = w->search;
    for (uint64_t done = 0;;) {
        pthread_mutex_lock(&search->mutex);
        while (search->opened == done && !search->ended) pthread_cond_wait(&search->changed, &search->mutex);
        bool ended = search->opened == done;
        pthread_mutex_unlock(&search->mutex);
        if (ended) return NULL;
        done++;
        work(w);
    }
}

static void start_helpers(Search *search)
{
    while (search->helpers + 1 < search->options.threads) {
        Worker *w = &search->workers[search->helpers + 1];
        if (!start_thread(&w->thread, help, w)) return;
        search->helpers++;
    }
}

static void stop_helpers(Search *search)
{
    pthread_mutex_lock(&search->mutex);
    search->ended = true;
    pthread_cond_broadcast(&search->changed);
    pthread_mutex_unlock(&search->mutex);
    for (uint32_t i = 1; i <= search->helpers; i++) pthread_join(search->workers[i].thread, NULL);
    search->helpers = search->opened = 0;
    search->ended = false;
}

static void expand_level(Search *search)
{
    double size = (double)(search->level_end - search->level_start), start = now();
    bool parallel = search->options.threads > 1 && size * search->pace > WORTH_WAKING;
    if (parallel && !search->helpers) start_helpers(search);
    search->cursor = search->level_start;
    search->least_hash = UINT64_MAX;
    do {
        pthread_mutex_lock(&search->mutex);
        search->active = parallel ? search->helpers + 1 : 1;
        search->finished = 0;
        if (parallel) {
            search->opened++;
            pthread_cond_broadcast(&search->changed);
        }
        pthread_mutex_unlock(&search->mutex);
        work(&search->workers[0]);
    } while (take_rest(search));
    search->least_hash = 0;
    search->pace = (now() - start) * search->active / size;
}

static bool note_level(Search *search)
{
    pthread_mutex_lock(&search->mutex); /* for `search_levels` */
    uint64_t *levels = realloc(search->levels, (search->level_count + 2) * sizeof *levels);
    if (levels) {
        search->levels = levels;
        levels[search->level_count++] = search->level_end;
        levels[search->level_count] = search->used;
    }
    pthread_mutex_unlock(&search->mutex);
    return levels != NULL;
}

/* Make the new states the level to expand. */
static void advance(Search *search)
{
    bool stop = merge_findings(search);
    close_gaps(search);
    if (search->used > search->level_end) {
        if (!note_level(search)) halt(search, STOPPED_MEMORY); /* traces need only the levels before this one */
        __atomic_store_n(&search->depth, search->depth + 1, __ATOMIC_RELAXED);
        if (stop) halt(search, STOPPED_FOUND);
        if (search->depth == search->options.max_depth) halt(search, STOPPED_DEPTH);
    }
    search->level_start = search->level_end;
    search->level_end = search->used;
    if (search->kernel.shape.hash_compact) {
        Range *drained = &search->frontier_ranges[search->expanding == search->frontier_ranges[1].base];
        char *expanding = search->filling;
        release_pages(drained->base, drained->bytes);
        search->filling = search->expanding;
        search->expanding = expanding;
    }
}

static bool may_go_on(const Search *search)
{
    return search->level_end > search->level_start && !__atomic_load_n(&search->stopped, __ATOMIC_ACQUIRE);
}

Ending search_run(Search *search)
{
    if (search->depth == BEFORE_INITIAL) {
        search->active = 1;
        search->kernel.begin(&search->workers[0]);
        search->kernel.flush(&search->workers[0]);
        advance(search);
    }
    while (may_go_on(search) && search->used <= search->break_states && search->depth <= search->break_depth) {
        if (search->before_level) search->before_level();
        expand_level(search);
        advance(search);
    }
    stop_helpers(search);
    return may_go_on(search) ? STOPPED_STEPS : __atomic_load_n(&search->outcome, __ATOMIC_RELAXED);
}

void search_set_break(Search *search, uint64_t states, uint32_t depth)
{
    search->break_states = states;
    search->break_depth = depth;
}

static void visit_records(const Search *search, char *records, void (*visit)(const uint64_t *state))
{
    for (uint32_t f = 0, words = search->kernel.state_words; f < search->kernel.shape.findings; f++) {
        const Record *record = record_at(records, f, words);
        if (record->found) visit(record->words);
        if (record->found && record->is_step) visit(record->words + words);
    }
}

/* Samples are stored states. A finding can have states that a bound has cut. Not with HASH_COMPACT. */
void visit_states(const Search *search, void (*visit)(const uint64_t *state))
{
    uint64_t state[search->kernel.state_words];
    for (uint64_t index = 0; index < search->used; index++) {
        if (is_hole(search, index)) continue;
        search->kernel.load_entry(search, entry_at(search, index), state);
        visit(state);
    }
    visit_records(search, search->records, visit);
    for (uint32_t i = 0; i < search->options.threads; i++) visit_records(search, search->workers[i].records, visit);
    for (size_t i = 0; i < search->witness_count; i++) visit(search->witnesses + i * search->kernel.state_words);
}

/* --- allocation --------------------------------------------------------------------------------------------------- */

static bool new_worker(Worker *w, Search *search)
{
    const Shape *shape = &search->kernel.shape;
    w->search = search;
    w->spare = NO_INDEX;
    w->batch = own_memory(search->kernel.batch_bytes);
    w->taken = own_memory(shape->actions * sizeof *w->taken);
    w->discovered = own_memory((shape->actions + 1) * sizeof *w->discovered);
    w->bounds = own_memory(shape->bounds * sizeof *w->bounds);
    w->records = own_memory(shape->findings * record_bytes(search->kernel.state_words));
    return w->batch && w->taken && w->discovered && w->bounds && w->records;
}

static void free_worker(Worker *w)
{
    free(w->batch);
    free(w->taken);
    free(w->discovered);
    free(w->bounds);
    free(w->records);
}

static uint64_t first_slots(const Options *options)
{
    uint64_t wanted = options->initial_slots ? options->initial_slots : DEFAULT_SLOTS;
    uint64_t least = (uint64_t)options->threads * 16 * (BLOCK + BATCH), slots = 1024;
    while (slots < wanted || slots < least) slots *= 2;
    return slots;
}

static bool new_search(Search *search, const Kernel *kernel, const Options *options)
{
    search->kernel = *kernel;
    search->options = *options;
    if (!search->options.threads) search->options.threads = 1;
    search->code = kernel;
    search->start = now();
    search->depth = BEFORE_INITIAL;
    search->sought = UINT64_MAX;
    search_set_break(search, UINT64_MAX, UINT32_MAX);
    search->workers = own_memory(search->options.threads * sizeof *search->workers);
    search->levels = calloc(2, sizeof *search->levels);
    search->stop_on = calloc(kernel->shape.findings, 1);
    search->records = calloc(kernel->shape.findings, record_bytes(kernel->state_words));
    search->witnesses = calloc(MOST_WITNESSES + 1, kernel->state_words * sizeof *search->witnesses);
    search->samples = calloc(SAMPLES, (2 + kernel->state_words) * sizeof *search->samples);
    if (!search->workers || !search->levels || !search->stop_on || !search->records || !search->witnesses
        || !search->samples)
        return false;
    if (options->stop_on) memcpy(search->stop_on, options->stop_on, kernel->shape.findings);
    for (uint32_t f = 0; f < kernel->shape.findings; f++) {
        if (search->stop_on[f] != STOP_IGNORED) continue;
        record_at(search->records, f, kernel->state_words)->found = 1;
        stop_seeking(search, f);
    }
    for (uint32_t i = 0; i < search->options.threads; i++)
        if (!new_worker(&search->workers[i], search)) return false;
    return reserve_all(search, first_slots(&search->options));
}

Search *search_new(const Kernel *kernel, const Options *options)
{
    Search *search = own_memory(sizeof(Search));
    if (!search) return NULL;
    pthread_mutex_init(&search->mutex, NULL);
    pthread_cond_init(&search->changed, NULL);
    if (new_search(search, kernel, options)) return search;
    search_free(search);
    return NULL;
}

void search_free(Search *search)
{
    release_all(search);
    for (uint32_t i = 0; search->workers && i < search->options.threads; i++) free_worker(&search->workers[i]);
    free(search->workers);
    free(search->levels);
    free(search->stop_on);
    free(search->records);
    free(search->witnesses);
    free(search->samples);
    pthread_cond_destroy(&search->changed);
    pthread_mutex_destroy(&search->mutex);
    free(search);
}

/* --- results ------------------------------------------------------------------------------------------------------ */

bool search_adopt(Search *search, const Kernel *other)
{
    if (memcmp(&other->shape, &search->kernel.shape, sizeof search->kernel.shape) != 0) return false;
    __atomic_store_n(&search->code, other, __ATOMIC_RELEASE);
    return true;
}

void search_stop(Search *search) { halt(search, STOPPED_INTERRUPTED); }

void search_pause(Search *search, bool paused) { __atomic_store_n(&search->paused, paused, __ATOMIC_RELAXED); }

void search_progress(const Search *search, Progress *progress)
{
    uint64_t transitions = 0, expanded = 0;
    for (uint32_t i = 0; i < search->options.threads; i++) {
        transitions += __atomic_load_n(&search->workers[i].transitions, __ATOMIC_RELAXED);
        expanded += __atomic_load_n(&search->workers[i].expanded, __ATOMIC_RELAXED);
    }
    progress->states = count_states(search);
    progress->transitions = transitions;
    progress->expanded = expanded;
    progress->bytes = __atomic_load_n(&search->bytes, __ATOMIC_RELAXED);
    uint32_t depth = __atomic_load_n(&search->depth, __ATOMIC_RELAXED);
    progress->depth = depth == BEFORE_INITIAL ? 0 : depth;
    progress->seconds = now() - search->start;
}

uint32_t search_levels(Search *search, uint64_t *sizes, uint32_t capacity)
{
    pthread_mutex_lock(&search->mutex);
    uint32_t complete = search->level_count; /* a search that was stopped has a part of its last level */
    if (complete && __atomic_load_n(&search->stopped, __ATOMIC_RELAXED)) complete--;
    uint32_t count = complete < capacity ? complete : capacity;
    const uint64_t *first = search->levels + complete - count;
    for (uint32_t i = 0; i < count; i++) sizes[i] = first[i + 1] - first[i];
    pthread_mutex_unlock(&search->mutex);
    return count;
}

void search_counts(const Search *search, uint64_t *taken, uint64_t *discovered, uint64_t *bounds)
{
    const Shape *shape = &search->kernel.shape;
    memset(taken, 0, shape->actions * sizeof *taken);
    memset(discovered, 0, shape->actions * sizeof *discovered);
    memset(bounds, 0, shape->bounds * sizeof *bounds);
    for (uint32_t i = 0; i < search->options.threads; i++) {
        const Worker *w = &search->workers[i];
        for (uint32_t a = 0; a < shape->actions; a++) taken[a] += w->taken[a];
        for (uint32_t a = 0; a < shape->actions; a++) discovered[a] += (uint64_t)w->discovered[a];
        for (uint32_t b = 0; b < shape->bounds; b++) bounds[b] += w->bounds[b];
    }
}

void search_finding(const Search *search, uint32_t finding, Finding *out)
{
    const Record *record = record_at(search->records, finding, search->kernel.state_words);
    *out = (Finding){record->found, record->depth, record->action, record->is_step};
}

const uint64_t *search_samples(const Search *search) { return search->samples; }

bool search_has(const Search *search, const uint64_t *state)
{
    bool by_hash = search->kernel.shape.hash_compact || search->kernel.view_at;
    return find_entry(search, search->kernel.hash_state(state), by_hash ? NULL : state) != NO_INDEX;
}

bool search_state(const Search *search, uint64_t number, uint64_t *state)
{
    if (search->kernel.shape.hash_compact || number >= search->used) return false;
    search->kernel.load_entry(search, entry_at(search, number), state);
    return true;
}

void search_states(const Search *search, uint64_t first, uint64_t end, uint64_t *states)
{
    for (; first < end; first++, states += search->kernel.state_words)
        search->kernel.load_entry(search, entry_at(search, first), states);
}

void search_witness(const Search *search, uint32_t finding, uint64_t *states)
{
    uint32_t words = search->kernel.state_words;
    memcpy(states, record_at(search->records, finding, words)->words, 2 * words * sizeof *states);
}

void search_observe(Search *search, void (*before_level)(void)) { search->before_level = before_level; }

void search_used_bits(const Search *search, uint64_t *used, uint64_t *state)
{
    for (uint64_t number = 0; number < search->level_start && search_state(search, number, state); number++)
        for (size_t i = 0; i < search->kernel.state_words; i++) used[i] |= state[i];
}

uint64_t search_successors(Search *search, const uint64_t *state, uint64_t *out, uint64_t capacity)
{
    Pursuit pursuit = {.all = out, .capacity = capacity};
    run_pursuit(&search->kernel, search->workers, state, &pursuit);
    return pursuit.count;
}

bool search_choose_witness(Search *search, uint32_t finding, uint32_t number)
{
    size_t words = search->kernel.state_words;
    if (number >= search->witness_count) return false;
    memcpy(record_at(search->records, finding, words)->words, search->witnesses + number * words,
           words * sizeof(uint64_t));
    return true;
}

int64_t search_trace(Search *search, uint32_t finding, uint8_t *states, uint32_t capacity)
{
    const Record *record = record_at(search->records, finding, search->kernel.state_words);
    uint32_t words = search->kernel.state_words, length = record->depth + 1 + record->is_step;
    size_t bytes = search->kernel.shape.state_bytes;
    if (!record->found || length > capacity) return 0;
    uint64_t *path = calloc((size_t)length * (words + 1), sizeof *path); /* the states, then a hash for each */
    Worker scratch = {0};
    bool allocated = new_worker(&scratch, search) && path, whole = allocated;
    search->has_lacked_memory = false;
    if (whole) {
        memcpy(path + (size_t)record->depth * words, record->words, (length - record->depth) * words * sizeof *path);
        whole = search->kernel.shape.hash_compact
                    ? walk_hashes(search, &scratch, record->depth, path, path + (size_t)length * words)
                    : walk_back(search, &scratch, record->depth, path);
    }
    for (uint32_t i = 0; whole && i < length; i++) memcpy(states + i * bytes, path + (size_t)i * words, bytes);
    free_worker(&scratch);
    free(path);
    return whole ? (int64_t)length : !allocated || search->has_lacked_memory ? -1 : 0;
}
