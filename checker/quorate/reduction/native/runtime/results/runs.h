/* Recovers a run of the spec from the reduced states that lead to a finding, such as a violated invariant.
 *
 * A reduced state omits three things: *silent* steps, which no other node can see; *eager* steps, which only send
 * messages; and all but one of a class of equivalent messages, where that one may never have been sent. Stored states
 * are also renamed.
 *
 * First the steps are collected: those between the stored states, and the silent ones before each. Then they are taken
 * with real inboxes, and with all eager steps between them. This finds a message that was really sent for each step.
 *
 * The classes of the last round (rounds.c) must be confirmed, and its states must still be there. The interpreter
 * replays the result.
 */
#ifndef RUNS_H
#define RUNS_H

#include "../worker.h"

/* Set the run of a finding. It has only the eager steps that send a message for a later step or for the centre, unless
 * `is_whole`. If a step cannot be taken, which is an error in the search, the run is empty. */
INTERNAL void find_run(Worker *w, Finding *finding, bool is_whole);

#endif
