/* Turns the states of a search in memory into those that a kernel with FLAT has, for its checkpoints. */
#ifndef TLA_FLAT_STATES_H
#define TLA_FLAT_STATES_H

#include "states.h"

typedef struct {
    const State *states;
    uint8_t *flat;
    uint32_t count, room;
    const State *leader;
} Flattening;

/* Writes the state in the registers, with the names that a `leader` has when it is stored. */
static void write_beside(Machine *m, const State *leader, uint8_t *flat, uint32_t room)
{
    if (program.merges_orbits) {
        unpack(m, leader, primed_registers(m));
        Value permutation = find_canonical(m, primed_registers(m), program.variables).permutation;
        permute_values(m, state_registers(m), program.variables, permutation);
    }
    write_flat(m, state_registers(m), program.variables, flat, room - 1);
}

static void flatten_states(Machine *m, void *task)
{
    Flattening *f = task;
    m->next_review = UINT64_MAX; /* it repeats work of the search, and is most needed once a limit is reached */
    for (const State *s = f->states; s < f->states + f->count; s++, m->top = m->stack) {
        load_state_registers(m, s, NULL);
        if (f->leader)
            write_beside(m, f->leader, f->flat, f->room);
        else
            write_stored_state(m, state_registers(m), f->flat, f->room);
        f->flat += f->room;
#ifdef VIEW_AT
        if (!f->leader) write_flat(m, push_view(m), roots.view->count, f->flat, f->room - 1);
        f->flat += f->room;
#endif
    }
}

/* Writes into bytes that are zero: `room` for each state, and as many for its view. Several threads can call it.
 * With a `leader`, the states are those of a finding in this state. They need not be stored, and get no view. */
Failure module_flatten_states(const State *states, uint32_t count, uint8_t *flat, uint32_t room, const State *leader)
{
    Failure failure = run_job(true, flatten_states, &(Flattening){states, flat, count, room, leader});
    Machine *m = own_machine(true);
    if (m) m->next_review = 0;
    return failure;
}

#endif
