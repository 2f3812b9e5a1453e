/* Turns the states of a search in memory into those that a kernel with FLAT has, for its checkpoints. */
#ifndef TLA_FLAT_STATES_H
#define TLA_FLAT_STATES_H

#include "states.h"

typedef struct {
    const State *states;
    uint8_t *flat;
    uint32_t count, room;
    bool with_views;
} Flattening;

static void flatten_states(Machine *m, void *task)
{
    Flattening *f = task;
    m->next_review = UINT64_MAX; /* it repeats work of the search, and is most needed once a limit is reached */
    for (const State *s = f->states; s < f->states + f->count; s++, m->top = m->stack) {
        load_state_registers(m, s, NULL);
        write_flat(m, state_registers(m), program.variables, f->flat, f->room - 1);
        f->flat += f->room;
#ifdef VIEW_AT
        if (f->with_views) write_flat(m, push_view(m), roots.view->count, f->flat, f->room - 1);
        f->flat += f->room;
#endif
    }
}

/* Writes into bytes that are zero: `room` for each state, and as many for its view. Several threads can call it. */
Failure module_flatten_states(const State *states, uint32_t count, uint8_t *flat, uint32_t room, bool with_views)
{
    Failure failure = run_job(true, flatten_states, &(Flattening){states, flat, count, room, with_views});
    Machine *m = own_machine(true);
    if (m) m->next_review = 0;
    return failure;
}

#endif
