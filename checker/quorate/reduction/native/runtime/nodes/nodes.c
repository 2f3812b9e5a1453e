#include "nodes.h"

#include "../containers/memory.h"
#include "../containers/table.h"
#include "model_calls.h"

/* --- images ------------------------------------------------------------------------------------------------------- */

Message *message_image(Worker *w, Message *message, uint32_t renaming)
{
    if (!renaming) return message;
    Message **images = GET(message->images);
    if (!images) {
        images = allocate(w, LASTING, w->task->renaming_count * sizeof *images);
        for (uint32_t r = 1; r < w->task->renaming_count; r++) images[r] = renamed_message(w, message, r);
        SET(message->images, images);
    }
    return images[renaming];
}

Local *new_image(Worker *w, const Local *local, uint32_t renaming)
{
    uint32_t node = 0;
    while (sources_of(w, renaming)[node] != local->node) node++;
    return local_in(w, node, renamed_variables(w, local, renaming));
}

/* --- slots -------------------------------------------------------------------------------------------------------- */

uint32_t add_slot(Worker *w, uint64_t node, Message *message)
{
    __typeof__(w->search->slots[0]) *slots = &w->search->slots[node];
    uint32_t slot = GET(slots->count);
    if (slot == slots->capacity) {
        size_t bytes = slot * sizeof message;
        SET(slots->at, copied(w, LASTING, GET(slots->at), bytes, 2 * bytes + 64 * sizeof message));
        slots->capacity = 2 * slot + 64;
    }
    GET(slots->at)[slot] = message;
    SET(slots->count, slot + 1);
    return slot;
}

void announce(Worker *w, Message *message)
{
    for (uint32_t r = 0; r < w->task->renaming_count; r++) {
        Message *image = message_image(w, message, r);
        lock(w, &w->search->lock);
        if (!GET(image->slots)) {
            uint32_t *slots = allocate(w, LASTING, (w->centre + 1) * (image->watchers ? 2 : 1) * sizeof *slots);
            FOR_EACH_BIT(node, image->readers) slots[node] = add_slot(w, node, image);
            FOR_EACH_BIT(node, image->watchers) slots[w->centre + 1 + node] = add_slot(w, node, image);
            SET(image->slots, slots);
        }
        unlock(w);
    }
}

/* --- effects ------------------------------------------------------------------------------------------------------ */

/* The result of `steps`. */
static const Result *result_of(Worker *w, const Local *from)
{
    w->eager.count = w->outcomes.count = 0;
    FOR_EACH_ITEM(step, w->steps) {
        bool eager = is_eager(w, from, step), idle = step->to == from && !batch_size(step->sent);
        if (eager) APPEND(w, w->eager, step->sent->messages, batch_size(step->sent));
        if (w->task->careful || !(eager || idle))
            PUSH(w, w->outcomes, (Outcome){step->to == from ? NULL : step->to, step->sent});
    }
    SORT_UNIQUE(w->outcomes, (x.to ? x.to->entry.number + UINT64_C(1) : 0) << 32 | x.sent->entry.number);
    w->result_key.count = 0;
    PUSH(w, w->result_key, batch_of(w, &w->eager));
    FOR_EACH_ITEM(outcome, w->outcomes) {
        PUSH(w, w->result_key, outcome->to);
        PUSH(w, w->result_key, outcome->sent);
    }
    return intern(w, RESULTS, w->result_key.items, w->result_key.count * sizeof(void *));
}

/* The effect of `steps` and `marks`. */
static const Effect *effect_of_steps(Worker *w, const Local *local)
{
    Search *search = w->search;
    uint64_t key[1 + search->mark_words];
    key[0] = (uintptr_t)result_of(w, local);
    memcpy(key + 1, w->marks, 8 * search->mark_words);
    const Effect *effect = lookup(w, EFFECTS, key, sizeof key);
    if (!effect) {
        Effect head = {.needs_centre = any_bit(w->marks, MARK_NEEDS_CENTRE(w->task, 0), w->task->action_count)};
        effect = insert(w, EFFECTS, key, sizeof key, &head, NULL);
    }
    return effect;
}

/* Most effects are one of these two. */
HOT const Effect *idle_effect(Worker *w, const Local *local, bool watched)
{
    if (w->idle[watched]) return w->idle[watched];
    forget_steps(w);
    if (watched) put_bit(w->marks, MARK_WATCHED(w->task));
    return w->idle[watched] = effect_of_steps(w, local);
}

const Effect *new_effect(Worker *w, Local *local, uint64_t slot)
{
    Search *search = w->search;
    Message *message = slot ? message_at(search, local->node, slot) : NULL;
    const Effect *effect;
    if (message && slot != slot_of(w, message, local->node)) {
        effect = idle_effect(w, local, is_watched(w, local, message));
    } else {
        take_all(w, local, message, NULL);
        effect =
            any_bit(w->marks, 0, 64 * search->mark_words) ? effect_of_steps(w, local) : idle_effect(w, local, false);
    }
    Effects *effects = GET(local->effects);
    if (!effects || slot >= effects->capacity) {
        size_t known = effects ? effects->capacity : 0, capacity = GET(search->slots[local->node].count) + known / 2;
        Effects *more = allocate(w, LASTING, sizeof(Effects) + capacity * sizeof effect);
        more->capacity = capacity;
        for (size_t i = 0; i < known; i++) SET(more->of[i], GET(effects->of[i]));
        SET(local->effects, effects = more);
    }
    SET(effects->of[slot], effect);
    return effect;
}

/* --- graphs ------------------------------------------------------------------------------------------------------- */

void reach(Worker *w, Local *local, uint32_t rank)
{
    if (GET(local->rank)) return;
    for (uint32_t r = 1; r < w->task->renaming_count && local->node != w->centre; r++)
        SET(local_image(w, local, r)->rank, rank);
    SET(local->rank, rank);
}

void learn_edge(Worker *w, Local *from, Local *to)
{
    reach(w, to, GET(from->rank) + 1);
    if (from == to || from->node == w->centre || !(w->task->reductions & DEAD)) return;
    uint64_t ends = (uint64_t)from->entry.number << 32 | to->entry.number,
             *known = &w->edges[mix(1, ends) % KNOWN_EDGES];
    if (*known == ends) return;
    *known = ends;
    if (lookup(w, EDGES, (Local *[]){from, to}, 2 * sizeof from)) return;
    for (uint32_t r = 0; r < w->task->renaming_count; r++) {
        Local *key[] = {local_image(w, from, r), local_image(w, to, r)};
        if (lookup(w, EDGES, key, sizeof key)) continue;
        bool is_new;
        Edge *edge = insert(w, EDGES, key, sizeof key, NULL, &is_new);
        if (is_new) edge->next = atomic_exchange(&edge->from->edges, edge);
        w->has_learnt = true;
    }
}
