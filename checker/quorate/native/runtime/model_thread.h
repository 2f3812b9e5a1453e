/* Threads that run a model. Generated code has whole states on its stack, and some systems give a thread only 128 KiB. */
#ifndef MODEL_THREAD_H
#define MODEL_THREAD_H

#include <pthread.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#define STACK_BYTES ((size_t)64 << 20) /* as in build.py */
#define OWN 128 /* two cache lines: distance between data that different threads write */

/* Returns whether the thread has started. */
static inline bool start_thread(pthread_t *thread, void *(*function)(void *), void *argument)
{
    pthread_attr_t attributes;
    if (pthread_attr_init(&attributes)) return false;
    bool started = !pthread_attr_setstacksize(&attributes, STACK_BYTES) && !pthread_create(thread, &attributes, function, argument);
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
