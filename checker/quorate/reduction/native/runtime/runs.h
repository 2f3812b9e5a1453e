/* The run to a finding.
 *
 * First the steps are collected: those between the stored states, and the silent ones before each. Then they are taken
 * with real inboxes, and with all eager steps between them. This finds a message that was really sent for each step.
 *
 * This is needed because a reduced state omits three things: *silent* steps, which no other node can see; *eager*
 * steps, which only send messages; and all messages of a class but one, which may never have been sent. Stored states
 * are also renamed. The classes of the round must be confirmed, and its states must still be there. The interpreter
 * replays the result.
 */
#ifndef RUNS_H
#define RUNS_H

#include "worker.h"

/* Set the run of a finding. It has only the eager steps that send a message for a later step or for the centre, unless
 * `is_whole`. If a step cannot be taken, which is an error in the search, the run is empty. */
INTERNAL void find_run(Worker *w, Finding *finding, bool is_whole);

#endif
