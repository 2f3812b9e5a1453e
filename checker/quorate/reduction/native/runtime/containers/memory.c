#include "memory.h"

#include <sys/mman.h>

/* Small blocks keep a small search small. Large ones need fewer system calls, and can have huge pages. */
#define SMALL_BLOCK ((size_t)1 << 18)
#define LARGE_BLOCK ((size_t)1 << 23)

typedef struct Block {
    struct Block *next;
    size_t bytes;
} Block;

void end_search(Search *search, Ending why)
{
    Ending running = RUNNING;
    atomic_compare_exchange_strong(&search->end, &running, why);
}

_Noreturn void leave(Worker *w, Ending why)
{
    end_search(w->search, why);
    if (w->held) pthread_mutex_unlock(w->held);
    w->held = NULL;
    longjmp(w->exit, 1);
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

void *allocate(Worker *w, Lifetime lifetime, size_t bytes)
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

void *copied(Worker *w, Lifetime lifetime, const void *old, size_t old_bytes, size_t bytes)
{
    void *copy = allocate(w, lifetime, bytes);
    return old_bytes ? memcpy(copy, old, old_bytes) : copy;
}

void release(Worker *w, Lifetime lifetime)
{
    for (Block *block = w->arenas[lifetime].blocks, *next; block; block = next) {
        next = block->next;
        w->search->bytes -= block->bytes;
        munmap(block, block->bytes);
    }
    memset(&w->arenas[lifetime], 0, sizeof w->arenas[lifetime]);
}

/* --- vectors ------------------------------------------------------------------------------------------------------ */

void *enlarged(Worker *w, void *items, size_t *capacity, size_t needed, size_t size)
{
    void *copy = copied(w, PRIVATE, items, *capacity * size, (2 * needed + 6) * size);
    *capacity = 2 * needed + 6;
    return copy;
}
