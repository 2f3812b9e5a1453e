/* A second kernel, which uses only the interface of model.h: a program that searches depth first, and prints the
 * numbers of states and steps and the findings. It keeps a few states in a list, and needs no part of runtime.c. */
#include "footprints.h"
#include "model.h"
#include "symmetry.h"

#include <stdio.h>
#include <stdlib.h>

#define MOST 4096

struct Worker {
    const State *state;
    State seen[MOST];
    uint32_t states, steps;
    bool stuck, findings[FINDINGS];
    Memo memo;
};

static void visit(Worker *w, uint64_t touched, State s)
{
#ifdef SORTS
    State named = s;
    canonical_by(&named, &s, NULL);
#endif
    for (uint32_t i = 0; i < w->states; i++)
        if (compare_states(&w->seen[i], &s) == 0) return;
    if (w->states == MOST) overflow(w);
    const State *before = w->state;
    w->seen[w->states++] = s;
    check_new_state(w, &w->memo, touched, &s);
    w->state = &s;
    w->stuck = true;
    expand_protocol(w, &s);
    if (w->stuck && !terminal(w, &s)) w->findings[DEADLOCK] = true;
    expand_faults(w, &s);
    w->state = before;
}

static void emit(Worker *w, uint32_t action, uint64_t touched, const State *next)
{
    w->steps++;
    check_step(w, touched, w->state, action, next);
    visit(w, touched, *next);
    w->stuck = false;
}

static inline void found(Worker *w, uint32_t finding, const State *s UNUSED)
{
    w->findings[finding] = w->memo.finding = true;
}

static inline void found_step(Worker *w, uint32_t finding, const State *s, uint32_t action UNUSED,
                              const State *next UNUSED)
{
    found(w, finding, s);
}

static inline void undefined(Worker *w, uint32_t finding, uint32_t action UNUSED)
{
    w->findings[finding] = true;
    w->stuck = false;
}

HOT void emit_still(Worker *w, uint32_t action) { emit(w, action, STILL, w->state); }
static inline void emit_initial(Worker *w, const State *state) { visit(w, ALL_TOUCHED, *state); }
static inline void cut(Worker *w, uint32_t bound) { w->stuck = w->stuck && ((uint64_t)LAST_NODES >> bound & 1); }
static inline bool wanted(const Worker *w, uint32_t finding) { return !w->findings[finding]; }
static inline void overflow(Worker *w UNUSED) { exit(1); }

int main(void)
{
    static Worker w;
    initial_states(&w);
    printf("%u %u", w.states, w.steps);
    for (uint32_t finding = 0; finding < FINDINGS; finding++)
        if (w.findings[finding]) printf(" %u", finding);
    return 0;
}
