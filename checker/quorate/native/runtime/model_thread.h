/* Threads that run a model. Generated code has whole states on its stack, and some systems give a thread only 128 KiB.
 */
#ifndef MODEL_THREAD_H
#define MODEL_THREAD_H

#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>

#define STACK_BYTES ((size_t)64 << 20) /* as in build.py */
#define THREADS_SHARE 16 /* of limited addresses, a search leaves one in so many for the data of a model's threads */
#define OWN 128          /* two cache lines: distance between data that different threads write */

/* The most bytes of addresses that the process may have, as with `ulimit -v` or `-d`. */
static inline uint64_t address_limit(void)
{
    struct rlimit all, data;
    if (getrlimit(RLIMIT_AS, &all) || getrlimit(RLIMIT_DATA, &data)) return UINT64_MAX;
    rlim_t least = all.rlim_cur < data.rlim_cur ? all.rlim_cur : data.rlim_cur;
    return least == RLIM_INFINITY ? UINT64_MAX : (uint64_t)least;
}

/* Gives pages back to the system. They keep their addresses, and read as zeros. Outside of Linux, MADV_DONTNEED keeps
 * the memory. */
static inline void release_pages(void *start, size_t bytes)
{
#if defined(__linux__) && !defined(REMAPS_PAGES) /* which tests define */
    madvise(start, bytes, MADV_DONTNEED);
#else
    /* After a failure, the addresses may be gone. */
    if (mmap(start, bytes, PROT_READ | PROT_WRITE, MAP_FIXED | MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0)
        == MAP_FAILED)
        abort();
#endif
}

/* Returns whether the thread has started. */
static inline bool start_thread(pthread_t *thread, void *(*function)(void *), void *argument)
{
    pthread_attr_t attributes;
    if (pthread_attr_init(&attributes)) return false;
    bool started = !pthread_attr_setstacksize(&attributes, STACK_BYTES)
                   && !pthread_create(thread, &attributes, function, argument);
    pthread_attr_destroy(&attributes);
    return started;
}

/* Allocate zeroed memory. Nothing else uses its cache lines or, because of prefetching, adjacent ones. */
static inline void *own_memory(size_t bytes)
{
    void *memory;
    bytes = (bytes / OWN + 1) * OWN;
    return posix_memalign(&memory, OWN, bytes) ? NULL : memset(memory, 0, bytes);
}

#endif
