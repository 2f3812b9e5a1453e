/* The kernel for walks: takes the steps of one action at a time, and keeps no states.
 *
 * Each step gets a random rank before its state is computed, and is skipped if an earlier one had a lower rank. So of n
 * steps, about log n are computed.
 *
 * If a list is full while a state is computed, that step is dropped. If it is full in a guard, the remaining steps of
 * the action are dropped too, because they may share the value.
 */
#include "model.h"
#include "walker.h"

#define NO_RANK UINT64_MAX
#define LATE (UINT64_C(1) << 62) /* added to a rank, so that the step is taken only if there is no other */

HOT bool admits(const Worker *w, uint64_t node) { return w->admitted[node]; }
HOT bool accepts(const Worker *w) { return w->choice == EACH || w->rank < w->least; }
HOT void begin_step(Worker *w) { w->building = true; }
static inline bool wanted(const Worker *w, uint32_t finding) { return w->wanted[finding] || w->wanted[ERROR]; }

static inline void offer(Worker *w, uint64_t key, uint64_t party, bool costly)
{
    w->offers++;
    w->offered.key = key;
    w->offered.party = (uint32_t)party;
    w->offered.costly = costly;
    if (w->choice == ANY) {
        uint64_t random = draw(w);
        w->rank = (random >> 2) + (costly && (random & 3) ? LATE : 0);
    } else if (w->choice == LIKE)
        w->rank = w->offered.party != w->like.party ? NO_RANK : key == w->like.key ? 0 : LATE + (draw(w) >> 2);
    else if (w->choice == LAST)
        w->rank = w->offered.party != w->like.party ? NO_RANK : w->least - 1;
}

static inline void overflow(Worker *w)
{
    w->dropped += !w->full && !w->spoiled;
    w->alive = true;
    *(w->building ? &w->full : &w->spoiled) = true;
}

/* End the work on a step. The result is whether it can be trusted. */
static bool finish(Worker *w)
{
    bool sound = !w->full && !w->spoiled;
    w->building = w->full = false;
    w->alive = true;
    return sound;
}

static void take(Worker *w, uint64_t touched, const State *next)
{
    w->least = w->rank;
    w->label = w->offered;
    w->touched = touched;
    memcpy(w->next, next, sizeof *next);
    if (w->choice == EACH) w->visit(w);
}

static void emit(Worker *w, uint32_t action UNUSED, uint64_t touched, const State *next)
{
    if (finish(w)) take(w, touched, next);
}

static inline void undefined(Worker *w, uint32_t finding UNUSED, uint32_t action UNUSED)
{
    if (finish(w)) w->has_error = true;
}

static inline void cut(Worker *w, uint32_t bound)
{
    bool alive = w->alive;
    if (!finish(w)) return;
    w->cuts |= UINT64_C(1) << bound;
    if ((uint64_t)LAST_NODES >> bound & 1) w->alive = alive;
#ifdef FAIRNESS
    else if (w->choice == EACH && w->group && w->visit_cut)
        w->visit_cut(w);
#endif
}

#ifdef FAIRNESS
static inline void fair(Worker *w, uint32_t action, uint64_t group)
{
    w->leader = action;
    w->group = group;
}
#endif

static inline void found(Worker *w, uint32_t finding, const State *s UNUSED)
{
    if (w->spoiled || !w->wanted[finding]) return;
    for (uint32_t i = 0; i < w->hit_count; i++)
        if (w->hits[i] == finding) return;
    w->hits[w->hit_count++] = finding;
}

static inline void found_step(Worker *w, uint32_t finding, const State *s, uint32_t action UNUSED,
                              const State *next UNUSED)
{
    found(w, finding, s);
}

/* The properties of a step and of the state after it. Without `before`, there is no step. */
static void check_properties(Worker *w, uint64_t touched, const uint64_t *before, const uint64_t *after)
{
    w->hit_count = 0;
    touched &= w->goals | (w->wanted[ERROR] ? PARTIAL_GOALS : 0);
    if (!(touched & ALL_TOUCHED)) return;
    bool spoiled = w->spoiled;
    w->spoiled = false;
    if (before) check_step(w, touched, (const State *)before, w->offered.action, (const State *)after);
    check_state(w, touched, (const State *)after);
    w->spoiled = spoiled;
}

/* A step that changes nothing is taken only if it violates a step property. */
static void stay(Worker *w)
{
    if (!finish(w) || !STILL) return;
    check_properties(w, STILL, w->state, w->state);
    if (w->hit_count) take(w, STILL, (const State *)w->state);
}

HOT void emit_still(Worker *w, uint32_t action UNUSED) { stay(w); }
static inline void emit_initial(Worker *w UNUSED, const State *s UNUSED) {}

static bool act(Worker *w, uint32_t action)
{
    w->offered.action = (uint16_t)action;
    w->rank = 0;
    w->least = NO_RANK;
    w->spoiled = false;
    bool alive = w->alive;
    expand_action(w, action, (const State *)w->state);
    if (is_fault(action)) w->alive = alive;
    return w->least != NO_RANK;
}

static void check_start(Worker *w) { check_properties(w, ALL_TOUCHED, NULL, w->state); }
static void check(Worker *w) { check_properties(w, w->touched, w->state, w->next); }

static void check_cut(Worker *w)
{
    bool alive = w->alive;
    w->hit_count = 0;
    w->spoiled = false;
    check_beyond(w, (const State *)w->state);
    w->alive = alive;
}

/* Uses a copy of the worker, whose first step is enough. */
static bool is_stuck(Worker *w)
{
    static const uint8_t nothing[FINDINGS];
    State next;
    Worker trial = {.state = w->state, .next = next.w, .choice = ANY, .admitted = w->admitted, .wanted = nothing};
    for (uint32_t action = 0; action < ACTIONS && !trial.alive; action++)
        if (!is_fault(action)) act(&trial, action);
    return !trial.alive;
}

static bool may_stop(Worker *w)
{
    w->spoiled = false;
    return terminal(w, (const State *)w->state) || w->spoiled;
}

const Walker walker = {STATE_WORDS, ACTIONS, FINDINGS, BOUNDS, act, check_start, check, check_cut, is_stuck, may_stop};
