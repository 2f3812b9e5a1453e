/* The kernel (model.h) that passes the events of a model on to a search that was compiled without it.
 *
 * The model has `take` and `look`, which run one action and one goal, and `permute`.
 *
 * This file is appended to the generated model, which defines `State`. It keeps no state, so any number of threads can
 * call it. An event is valid only during the call of the listener.
 */
#include "interface.h"

struct Worker {
    Listener *listener;
    const State *state;
};

HOT void tell(Worker *w, Event event, uint32_t bound, const State *state)
{
    w->listener->hear(w->listener, event, bound, (const uint64_t *)state);
}

static void emit(Worker *w, UNUSED uint32_t action, UNUSED uint64_t touched, const State *next)
{
    tell(w, EVENT_STATE, 0, next);
}

HOT void emit_still(Worker *w, UNUSED uint32_t action) { tell(w, EVENT_STATE, 0, w->state); }

static inline void emit_initial(Worker *w, const State *state) { tell(w, EVENT_STATE, 0, state); }

static inline void undefined(Worker *w, UNUSED uint32_t finding, UNUSED uint32_t action)
{
    tell(w, EVENT_UNDEFINED, 0, NULL);
}

static inline void cut(Worker *w, uint32_t bound) { tell(w, EVENT_CUT, bound, NULL); }

static inline void found(Worker *w, uint32_t finding, UNUSED const State *s)
{
    tell(w, finding == ERROR ? EVENT_UNDEFINED : EVENT_HIT, 0, NULL);
}

static inline void found_step(Worker *w, uint32_t finding, const State *s, UNUSED uint32_t action,
                              UNUSED const State *next)
{
    found(w, finding, s);
}

static inline void overflow(Worker *w) { tell(w, EVENT_FULL, 0, NULL); }

static inline void note(Worker *w, uint64_t word) { w->listener->hear(w->listener, EVENT_NOTE, 0, &word); }

static void model_initial(Listener *listener) { initial_states(&(Worker){listener, NULL}); }

static void model_take(Listener *listener, uint32_t action, const uint64_t *state)
{
    take(&(Worker){listener, (const State *)state}, action, (const State *)state);
}

static void model_look(Listener *listener, uint32_t goal, const uint64_t *before, const uint64_t *after)
{
    look(&(Worker){listener, NULL}, goal, (const State *)before, (const State *)after);
}

static void model_rename(const uint64_t *state, const void *renaming, uint64_t *out)
{
    permute((const State *)state, renaming, (State *)out);
}

const Model model = {model_initial, model_take, model_look, model_rename};
