/* Memory that is freed all at once, vectors in it, and the way out of a job that cannot go on.
 *
 * Each thread has an *arena* for each `Lifetime`: ROUND is freed when the next round of the search begins, and the
 * others at its end. A *job* is a function that search.c runs in a thread. Each allocation may `leave` it by a long
 * jump, so callers check no results, and must own nothing but arena memory and one lock, taken with `lock`.
 */
#ifndef MEMORY_H
#define MEMORY_H

#include <sys/mman.h>

#include "../search.h"

/* Small blocks keep a small search small. Large ones need fewer system calls, and can have huge pages. */
#define SMALL_BLOCK ((size_t)1 << 18)
#define LARGE_BLOCK ((size_t)1 << 23)

typedef struct Block {
    struct Block *next;
    size_t bytes;
} Block;

void reduced_stop(Search *search, Ending why)
{
    Ending running = RUNNING;
    atomic_compare_exchange_strong(&search->end, &running, why);
}

/* End the search, and return from the job of this thread. */
static _Noreturn void leave(Worker *w, Ending why)
{
    reduced_stop(w->search, why);
    if (w->held) pthread_mutex_unlock(w->held);
    w->held = NULL;
    longjmp(w->exit, 1);
}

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

static void *new_block(Worker *w, Lifetime lifetime, size_t bytes)
{
    bytes += sizeof(Block);
    if (GET(w->search->bytes) + bytes > w->task->most_bytes) leave(w, STOPPED_MEMORY);
    Block *block = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (block == MAP_FAILED) leave(w, STOPPED_MEMORY);
#ifdef MADV_HUGEPAGE /* most reads go to random places */
    madvise(block, bytes, MADV_HUGEPAGE);
#endif
    w->search->bytes += bytes;
    *block = (Block){w->arenas[lifetime].blocks, bytes};
    w->arenas[lifetime].blocks = block;
    return block + 1;
}

/* Memory that is filled with zeros. */
static void *allocate(Worker *w, Lifetime lifetime, size_t bytes)
{
    bytes = bytes ? (bytes + 7) & ~(size_t)7 : 8;
    if ((size_t)(w->arenas[lifetime].end - w->arenas[lifetime].next) < bytes) {
        bool is_large = lifetime != PRIVATE && GET(w->search->bytes) > LARGE_BLOCK * w->task->threads;
        size_t capacity = (is_large ? LARGE_BLOCK : SMALL_BLOCK) - sizeof(Block);
        if (bytes > capacity / 8) return new_block(w, lifetime, bytes);
        w->arenas[lifetime].next = new_block(w, lifetime, capacity);
        w->arenas[lifetime].end = w->arenas[lifetime].next + capacity;
    }
    w->arenas[lifetime].next += bytes;
    return w->arenas[lifetime].next - bytes;
}

static void *copied(Worker *w, Lifetime lifetime, const void *old, size_t old_bytes, size_t bytes)
{
    void *copy = allocate(w, lifetime, bytes);
    return old_bytes ? memcpy(copy, old, old_bytes) : copy;
}

static void release(Worker *w, Lifetime lifetime)
{
    for (Block *block = w->arenas[lifetime].blocks, *next; block; block = next) {
        next = block->next;
        w->search->bytes -= block->bytes;
        munmap(block, block->bytes);
    }
    memset(&w->arenas[lifetime], 0, sizeof w->arenas[lifetime]);
}

/* --- vectors ------------------------------------------------------------------------------------------------------- */

/* For vector.h. The old items stay in the arena, so a vector doubles. */
static void *enlarged(Worker *w, void *items, size_t *capacity, size_t needed, size_t size)
{
    void *copy = copied(w, PRIVATE, items, *capacity * size, (2 * needed + 6) * size);
    *capacity = 2 * needed + 6;
    return copy;
}

/* --- stamps -------------------------------------------------------------------------------------------------------- */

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
