#include "queue.h"

#include "memory.h"

#define WAITING_PER_TAKEN 64 /* for each thread, the waiting states for which it takes one more */

static void push_waiting(Worker *w, Waiting waiting)
{
    Search *search = w->search;
    waiting.priority |= (uint32_t)search->stored++; /* first come, first served */
    PUSH(w, search->queue, waiting);
    Waiting *heap = search->queue.items;
    size_t at = search->queue.count - 1;
    for (; at && heap[(at - 1) / 2].priority > waiting.priority; at = (at - 1) / 2) heap[at] = heap[(at - 1) / 2];
    heap[at] = waiting;
}

static Stored *pop_waiting(Search *search)
{
    Waiting *heap = search->queue.items, last = heap[--search->queue.count];
    Stored *first = heap[0].state;
    size_t at = 0;
    for (size_t child; (child = 2 * at + 1) < search->queue.count; at = child) {
        child += child + 1 < search->queue.count && heap[child + 1].priority < heap[child].priority;
        if (heap[child].priority >= last.priority) break;
        heap[at] = heap[child];
    }
    heap[at] = last;
    return first;
}

void hand_in(Worker *w)
{
    FOR_EACH_ITEM(waiting, w->fresh) push_waiting(w, *waiting);
    w->fresh.count = 0;
}

static bool must_pause(const Search *search)
{
    return GET(search->paused) || GET(search->end) != RUNNING || search->expanded >= search->pause_at
           || search->stored > search->task->most_states;
}

size_t exchange(Worker *w, Stored *taken[MOST_TAKEN], bool was_busy)
{
    Search *search = w->search;
    size_t count = 0;
    lock(w, &search->queue_lock);
    hand_in(w);
    search->busy -= was_busy;
    while (!count && !must_pause(search) && (search->queue.count || search->busy)) {
        if (!search->queue.count) pthread_cond_wait(&search->queue_changed, &search->queue_lock);
        size_t share = 1 + search->queue.count / (WAITING_PER_TAKEN * w->task->threads);
        while (search->queue.count && count < share && count < MOST_TAKEN) {
            taken[count] = pop_waiting(search);
            count += !GET(taken[count]->subsumed);
        }
    }
    search->busy += count > 0;
    search->expanded += count;
    SET(search->waiting, search->queue.count);
    pthread_cond_broadcast(&search->queue_changed);
    unlock(w);
    return count;
}
