#include "counters.h"

#include "../nodes/model_calls.h"

Local *without_counters(Worker *w, Local *centre)
{
    uint64_t count = w->task->variable_words, words[count];
    if (!ordered_counters(w->task)) return centre;
    memcpy(words, centre->words, sizeof words);
    for (uint64_t i = 0; i < w->task->counter_count * count; i++) words[i % count] &= ~w->task->counters[i];
    return local_in(w, w->centre, words);
}
