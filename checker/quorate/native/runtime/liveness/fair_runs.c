/* The kernel that checks only liveness, for a model that defines FAIRNESS. Its search stores all states for their
 * graph. */
#include "stored_graph.h"

/* --- the search --------------------------------------------------------------------------------------------------- */

static __attribute__((noinline)) void flush(Worker *w)
{
    for (const Candidate *c = w->batch, *end = c + take_batch(w); c < end; c++) settle(w, c);
}

static void expand_range(Worker *w, uint64_t first, uint64_t end)
{
    for (State s; next_state(w, first, end, &s); first++) {
        uint64_t hash = hash_of(&s);
        if (hash < __atomic_load_n(&w->search->least_hash, __ATOMIC_RELAXED)) keep_sample(w->search, hash, s.w);
        report_steps(w, &s);
    }
}

const Kernel kernel = {VISITED_MEMBERS, .batch_bytes = BATCH * sizeof(Candidate), .begin = initial_states,
                       .expand_range = expand_range, .flush = flush};

/* --- functions for the model -------------------------------------------------------------------------------------- */

static void emit(Worker *w, uint32_t action, uint64_t touched, const State *next)
{
    w->steps++;
    if (w->part)
        add_step(w, action, next);
    else if (push(w, touched, next, link_of(action, 0)))
        flush(w);
}

static inline void emit_initial(Worker *w, const State *state)
{
    if (push(w, 0, state, link_of(INITIAL, 0))) flush(w);
}

static inline void cut(Worker *w, uint32_t bound UNUSED)
{
    if (w->part) add_cut(w);
}

static inline void found(Worker *w, uint32_t finding, const State *s UNUSED) { add_goal(w, finding); }
HOT void emit_still(Worker *w, uint32_t action UNUSED) { w->steps++; }
static inline void undefined(Worker *w, uint32_t finding UNUSED, uint32_t action UNUSED) { w->failed = true; }
static inline void overflow(Worker *w) { halt(w->search, STOPPED_CAPACITY); }
static inline bool wanted(const Worker *w UNUSED, uint32_t finding UNUSED) { return true; }
static inline void found_step(Worker *w UNUSED, uint32_t finding UNUSED, const State *s UNUSED, uint32_t action UNUSED,
                              const State *next UNUSED)
{
}
