#include "summaries.h"

#include "../containers/memory.h"
#include "../containers/table.h"

#define SUMMARY_CHAINS ((size_t)1 << 16)
#define MOST_SUMMARY_WORDS ((size_t)1 << 22)

/* The words of a summary in the table. The first is the position of the next one in its chain. */
enum { SUMMARY_NEXT, SUMMARY_SIZE, SUMMARY_KEY };

void forget_summaries(Worker *w)
{
    /* Positions count all words so far, from 1. So the chains need not be emptied. */
    w->forgotten += w->summaries.count;
    w->summaries.count = 0;
}

/* Add the words of `summary` to the table. Returns whether they are new. */
static bool remember_summary(Worker *w)
{
    size_t size = w->summary.count;
    if (!w->chains) w->chains = allocate(w, PRIVATE, SUMMARY_CHAINS * sizeof *w->chains);
    uint64_t *chain = &w->chains[hash_of(w->summary.items, 8 * size) % SUMMARY_CHAINS];
    for (uint64_t at = *chain; at > w->forgotten;) {
        const uint64_t *known = w->summaries.items + (at - w->forgotten - 1);
        if (known[SUMMARY_SIZE] == size && !memcmp(known + SUMMARY_KEY, w->summary.items, 8 * size)) return false;
        at = known[SUMMARY_NEXT];
    }
    if (w->summaries.count > MOST_SUMMARY_WORDS) forget_summaries(w);
    uint64_t head[SUMMARY_KEY] = {[SUMMARY_NEXT] = *chain, [SUMMARY_SIZE] = size};
    *chain = w->forgotten + w->summaries.count + 1;
    APPEND(w, w->summaries, head, SUMMARY_KEY);
    APPEND(w, w->summaries, w->summary.items, size);
    return true;
}

static void hear_summary(Listener *listener, Event event, UNUSED uint32_t bound, const uint64_t *word)
{
    Worker *w = (Worker *)listener;
    w->events |= 1u << event;
    if (event == EVENT_NOTE) PUSH(w, w->summary, *word);
}

bool is_worth_completing(Worker *w, const Part *part, uint64_t open, uint64_t chosen, Packed packed)
{
    const Task *task = w->task;
    uint64_t *before = packed.before, *after = packed.after;
    before[task->acting_word] = after[task->acting_word] = open;
    before[task->handled_word] = after[task->handled_word] = chosen;
    w->listener.hear = hear_summary;
    w->events = 0;
    task->model->look(&w->listener, (uint32_t)part->summary, before, after);
    if (w->events == BIT(EVENT_HIT)) return false;
    if (open & chosen) return true;
    w->summary.count = 0;
    PUSH(w, w->summary, open);
    task->model->look(&w->listener, (uint32_t)part->summary + 1, before, after);
    return w->events & BIT(EVENT_FULL) || remember_summary(w);
}
