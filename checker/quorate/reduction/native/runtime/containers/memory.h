/* Memory that is freed all at once, vectors in it, and the way out of a job that cannot go on.
 *
 * Each thread has an *arena* for each `Lifetime`: ROUND is freed when the next round of the search begins, and the
 * others at its end. A *job* is a function that rounds.c runs in a thread. Each allocation may `leave` it by a long
 * jump, so callers check no results, and must own nothing but arena memory and one lock, taken with `lock`.
 */
#ifndef MEMORY_H
#define MEMORY_H

#include "../worker.h"

/* Set why the search ends, unless it has ended before. */
INTERNAL void end_search(Search *search, Ending why);

/* End the search, and return from the job of this thread. */
INTERNAL _Noreturn void leave(Worker *w, Ending why);

/* Each loop that can take long calls this, so the calls also measure the work. */
HOT void leave_if_ended(Worker *w)
{
    SET(w->work, GET(w->work) + 1);
    if (GET(w->search->end) != RUNNING) leave(w, RUNNING);
}

/* A thread holds at most one lock. */
HOT void lock(Worker *w, pthread_mutex_t *mutex)
{
    pthread_mutex_lock(mutex);
    w->held = mutex;
}

HOT void unlock(Worker *w)
{
    pthread_mutex_unlock(w->held);
    w->held = NULL;
}

/* Memory that is filled with zeros. */
INTERNAL void *allocate(Worker *w, Lifetime lifetime, size_t bytes);

/* New memory of `bytes` that begins with the old bytes. */
INTERNAL void *copied(Worker *w, Lifetime lifetime, const void *old, size_t old_bytes, size_t bytes);

/* Free the arena of this thread for a lifetime. */
INTERNAL void release(Worker *w, Lifetime lifetime);

/* --- vectors ------------------------------------------------------------------------------------------------------ */

/* For vector.h. The old items stay in the arena, so a vector doubles. */
INTERNAL void *enlarged(Worker *w, void *items, size_t *capacity, size_t needed, size_t size);

/* --- stamps ------------------------------------------------------------------------------------------------------- */

HOT void clear_stamps(Stamps *stamps)
{
    if (++stamps->now) return;
    memset(stamps->at, 0, stamps->capacity * sizeof *stamps->at);
    stamps->now = 1;
}

HOT bool is_stamped(const Stamps *stamps, uint32_t number)
{
    return number < stamps->capacity && stamps->at[number] == stamps->now;
}

/* Add a number. Returns whether it is new. */
HOT bool stamp(Worker *w, Stamps *stamps, uint32_t number)
{
    if (number >= stamps->capacity) {
        size_t capacity = 2 * (size_t)number + 64, size = sizeof *stamps->at;
        stamps->at = copied(w, PRIVATE, stamps->at, stamps->capacity * size, capacity * size);
        stamps->capacity = capacity;
    }
    if (stamps->at[number] == stamps->now) return false;
    stamps->at[number] = stamps->now;
    return true;
}

#endif
