/* Memory that is freed all at once, vectors in it, and the way out of a job that cannot go on. */
#ifndef MEMORY_H
#define MEMORY_H

#include <sys/mman.h>

#include "../search.h"

#define SMALL_BLOCK ((size_t)1 << 18)
#define LARGE_BLOCK ((size_t)1 << 23)

typedef struct Block {
    struct Block *next;
    size_t bytes;
} Block;

void reduced_stop(Search *search, End why)
{
    End running = RUNNING;
    atomic_compare_exchange_strong(&search->end, &running, why);
}

/* End the search, and return from the job of this thread. */
static _Noreturn void leave(Worker *w, End why)
{
    reduced_stop(w->search, why);
    if (w->held) pthread_mutex_unlock(w->held);
    w->held = NULL;
    longjmp(w->exit, 1);
}

/* For loops that can take long. */
HOT void leave_if_ended(Worker *w)
{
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
    if (GET(w->search->bytes) + bytes > w->task->most_bytes) leave(w, END_MEMORY);
    Block *block = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (block == MAP_FAILED) leave(w, END_MEMORY);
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
        size_t room = (is_large ? LARGE_BLOCK : SMALL_BLOCK) - sizeof(Block);
        if (bytes > room / 8) return new_block(w, lifetime, bytes);
        w->arenas[lifetime].next = new_block(w, lifetime, room);
        w->arenas[lifetime].end = w->arenas[lifetime].next + room;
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

#define RESERVE(w, vector, more) \
    do { \
        size_t needed_ = (vector).count + (more), each_ = sizeof *(vector).items; \
        if (needed_ <= (vector).room) break; \
        (vector).items = copied(w, PRIVATE, (vector).items, (vector).count * each_, (2 * needed_ + 6) * each_); \
        (vector).room = 2 * needed_ + 6; \
    } while (0)

#define PUSH(w, vector, ...) \
    do { \
        __typeof__(*(vector).items) item_ = __VA_ARGS__; \
        RESERVE(w, vector, 1); \
        (vector).items[(vector).count++] = item_; \
    } while (0)

#define APPEND(w, vector, from, how_many) \
    do { \
        size_t count_ = (how_many); \
        RESERVE(w, vector, count_); \
        for (size_t i_ = 0; i_ < count_; i_++) (vector).items[(vector).count++] = (from)[i_]; \
    } while (0)

/* The vector must not grow in the loop. */
#define FOR_EACH_ITEM(item, vector) \
    for (__typeof__(*(vector).items) *item = (vector).items; item && item < (vector).items + (vector).count; item++)

/* Shell's sort. `key` is an expression in the item `x`. */
#define SORT(vector, key) \
    for (size_t gap_ = (vector).count; gap_ > 1;) { \
        gap_ = gap_ < 12 ? 1 : gap_ * 3 / 8 | 1; \
        for (size_t i_ = gap_, j_; i_ < (vector).count; i_++) { \
            __typeof__(*(vector).items) x = (vector).items[i_], moved_ = x; \
            uint64_t key_ = (key); \
            for (j_ = i_; j_ >= gap_ && (x = (vector).items[j_ - gap_], (uint64_t)(key) > key_); j_ -= gap_) \
                (vector).items[j_] = x; \
            (vector).items[j_] = moved_; \
        } \
    }

/* Sort by a key, and keep one item for each value of the key. */
#define SORT_UNIQUE(vector, key) \
    do { \
        SORT(vector, key) \
        size_t kept_ = 0; \
        for (uint64_t at_ = 0, last_ = 0; at_ < (vector).count; at_++) { \
            __typeof__(*(vector).items) x = (vector).items[at_]; \
            if (!at_ || (uint64_t)(key) != last_) (vector).items[kept_++] = x; \
            last_ = (key); \
        } \
        (vector).count = kept_; \
    } while (0)

/* --- stamps -------------------------------------------------------------------------------------------------------- */

HOT void clear_stamps(Stamps *stamps)
{
    if (++stamps->now) return;
    memset(stamps->at, 0, stamps->room * sizeof *stamps->at);
    stamps->now = 1;
}

HOT bool is_stamped(const Stamps *stamps, uint32_t number)
{
    return number < stamps->room && stamps->at[number] == stamps->now;
}

/* Add a number. Returns whether it is new. */
HOT bool stamp(Worker *w, Stamps *stamps, uint32_t number)
{
    if (number >= stamps->room) {
        size_t room = 2 * (size_t)number + 64;
        stamps->at = copied(w, PRIVATE, stamps->at, stamps->room * sizeof *stamps->at, room * sizeof *stamps->at);
        stamps->room = room;
    }
    if (stamps->at[number] == stamps->now) return false;
    stamps->at[number] = stamps->now;
    return true;
}

#endif
