/* The kernel that checks safety: it counts states and steps, and keeps the least state that shows each finding.
 *
 * If the model defines FAIRNESS, the same states can then be checked for liveness.
 */
#include "footprints.h"
#include "visited.h"

/* While the graph of fair runs is built, a report of the model only has this effect on it. */
#ifdef FAIRNESS
#include "liveness/stored_graph.h"
#include "liveness/unfolding.h"
#define IN_GRAPH(w, effect) \
    if ((w)->part) { \
        effect; \
        return; \
    }
#else
#define IN_GRAPH(w, effect)
#endif

/* The data of a worker at `w->batch`. */
typedef struct {
    Candidate batch[BATCH];
    Memo memo;
    PartMemo parts;
} Local;

/* --- findings ----------------------------------------------------------------------------------------------------- */

static inline bool wanted(const Worker *w, uint32_t finding)
{
#ifdef FAIRNESS
    if (w->part) return true;
#endif
    return !record_at(w->search->records, finding, STATE_WORDS)->found;
}

HOT uint64_t sought(const Worker *w) { return w->search->sought | PARTIAL_GOALS; }

static __attribute__((noinline, cold)) void keep_finding(Worker *w, uint32_t finding, uint32_t where, const State *s,
                                                         uint32_t action, const State *next)
{
    union {
        Record record;
        char bytes[sizeof(Record) + 2 * sizeof(State)];
    } other = {.bytes = {0}};
    other.record = (Record){.found = 1, .action = action, .where = where, .is_step = next != NULL};
    memcpy(other.bytes + sizeof(Record), s, sizeof *s);
    if (next) memcpy(other.bytes + sizeof(Record) + sizeof *s, next, sizeof *s);
    keep_least(record_at(w->records, finding, STATE_WORDS), &other.record, STATE_WORDS);
    if (w->search->stop_on[finding] == STOP_TARGET) keep_witness(w->search, s->w);
}

static inline void found(Worker *w, uint32_t finding, const State *s)
{
    IN_GRAPH(w, add_goal(w, finding));
    if (!wanted(w, finding)) return;
    ((Local *)w->batch)->memo.finding = true;
    keep_finding(w, finding, IN_STORED, s, UINT32_MAX, NULL);
}

static inline void found_step(Worker *w, uint32_t finding, const State *s, uint32_t action, const State *next)
{
    if (wanted(w, finding)) keep_finding(w, finding, IN_EXPANDED, s, action, next);
}

static inline void undefined(Worker *w, uint32_t finding, uint32_t action)
{
    w->failed = true;
    IN_GRAPH(w, );
    if (wanted(w, finding)) keep_finding(w, finding, IN_EXPANDED, (const State *)w->state, action, NULL);
}

static inline void cut(Worker *w, uint32_t bound)
{
    IN_GRAPH(w, add_cut(w));
    w->cuts |= UINT64_C(1) << bound;
}

static inline void overflow(Worker *w) { halt(w->search, STOPPED_CAPACITY); }

/* --- steps -------------------------------------------------------------------------------------------------------- */

static inline void pursue(Pursuit *pursuit, const Candidate *c)
{
    if (pursuit->all && pursuit->count++ < pursuit->capacity)
        memcpy(pursuit->all + (pursuit->count - 1) * STATE_WORDS, &c->state, sizeof(State));
    if (pursuit->all || c->hash != pursuit->hash) return;
    if (pursuit->target && memcmp(pursuit->target, &c->state, sizeof(State)) != 0) return;
    if (pursuit->hit && compare_states(&c->state, (const State *)(const void *)pursuit->best) >= 0) return;
    pursuit->hit = true;
    memcpy(pursuit->best, &c->state, sizeof(State));
}

static __attribute__((noinline)) void flush(Worker *w)
{
    Local *local = w->batch;
    if (w->pursuit) {
        while (w->pending) pursue(w->pursuit, &local->batch[--w->pending]);
        return;
    }
    for (const Candidate *c = local->batch, *end = c + take_batch(w); c < end; c++) {
        if (!settle(w, c)) continue;
        check_new_state(w, &local->memo, c->touched & sought(w), &c->state);
#ifdef VIEW_AT
        if (c->state.w[STATE_WORDS - 1] & UNDEFINED_VIEW) found(w, ERROR, &c->state);
#endif
    }
}

HOT void count_step(Worker *w, uint32_t action)
{
    w->taken[action] += 1 + TWINS_OF(w);
    w->steps += 1 + TWINS_OF(w);
}

HOT void emit_still(Worker *w, uint32_t action)
{
    IN_GRAPH(w, );
    count_step(w, action);
    if (STILL) check_step(w, STILL & sought(w), (const State *)w->state, action, (const State *)w->state);
}

static void emit(Worker *w, uint32_t action, uint64_t touched, const State *next)
{
    IN_GRAPH(w, add_step(w, action, next));
    count_step(w, action);
    check_step(w, touched & sought(w), (const State *)w->state, action, next);
    if (push_with(w, &((Local *)w->batch)->parts, touched, next, link_of(action, w->parent))) flush(w);
}

static inline void emit_initial(Worker *w, const State *state)
{
    if (push(w, ALL_TOUCHED, state, link_of(INITIAL, 0))) flush(w);
}

static void begin(Worker *w)
{
    const Options *options = &w->search->options;
    w->state = NULL;
    w->cuts = 0;
    if (!options->start_count) initial_states(w);
    FOR_EACH_BIT(bound, w->cuts) w->bounds[bound]++;
    for (uint32_t i = 0; i < options->start_count; i++) {
        State s = {{0}};
        memcpy(&s, options->starts + (size_t)i * STATE_BYTES, STATE_BYTES);
        emit_initial(w, &s);
    }
}

static inline void expand_state(Worker *w, const State *s)
{
    uint64_t steps = w->steps;
    w->state = s;
    w->parent = hash_of(s);
    if (w->parent < __atomic_load_n(&w->search->least_hash, __ATOMIC_RELAXED)) keep_sample(w->search, w->parent, s->w);
    w->cuts = 0;
    w->failed = false;
    expand_protocol(w, s);
    if (w->steps == steps && !(w->cuts & ~(uint64_t)LAST_NODES) && !w->failed && !terminal(w, s) && wanted(w, DEADLOCK))
        keep_finding(w, DEADLOCK, IN_EXPANDED, s, UINT32_MAX, NULL);
    expand_faults(w, s);
    if (w->cuts) check_beyond(w, s);
    FOR_EACH_BIT(bound, w->cuts) w->bounds[bound] += 1 + TWINS_OF(w);
    if (TWINS_OF(w)) __atomic_store_n(&w->expanded, w->expanded + TWINS_OF(w), __ATOMIC_RELAXED);
}

static void expand_range(Worker *w, uint64_t first, uint64_t end)
{
    for (State s; next_state(w, first, end, &s); first++) expand_state(w, &s);
}

static void expand_one(Worker *w, const uint64_t *state)
{
    State s;
    memcpy(&s, state, sizeof(State));
    expand_state(w, &s);
}

const Kernel kernel = {VISITED_MEMBERS, .batch_bytes = sizeof(Local), .begin = begin, .expand_range = expand_range,
                       .flush = flush,  .expand_one = expand_one};
