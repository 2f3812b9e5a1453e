#include "components.h"

#include "../containers/memory.h"
#include "../containers/table.h"
#include "../nodes/model_calls.h"
#include "../nodes/nodes.h"
#include "counters.h"

/* The data of a new component of the centre. `exact` stays NULL if it is this component itself. */
static Centre *new_centre(Worker *w, const Words *draft)
{
    Centre *centre = allocate(w, ROUND, sizeof *centre);
    uint64_t words[draft->count];
    Words exact = {words, 0, draft->count};
    PUSH(w, exact, (uintptr_t)without_counters(w, (Local *)(uintptr_t)draft->items[0]));
    bool differs = words[0] != draft->items[0];
    FOR_EACH_BIT_IN_ROW(slot, draft->items + 1, 0, 64 * (draft->count - 1)) {
        if (message_at(w->search, w->centre, slot)->exact)
            add_to_draft(w, &exact, (uint32_t)slot);
        else
            differs = true;
    }
    if (differs) centre->exact = component_of(w, &exact);
    return centre;
}

Component *component_of(Worker *w, const Words *draft)
{
    Component *component = lookup(w, COMPONENTS, draft->items, 8 * draft->count);
    if (component) return component;
    Component head = {0};
    if (((const Local *)(uintptr_t)draft->items[0])->node == w->centre) head.centre = new_centre(w, draft);
    return insert(w, COMPONENTS, draft->items, 8 * draft->count, &head, NULL);
}

Component *changed_centre(Worker *w, const Component *centre, const Local *variables, const Batch *sent)
{
    Words *draft = begin_draft(w, &w->draft, variables);
    APPEND(w, *draft, centre->inbox, inbox_words(centre));
    FOR_EACH_MESSAGE(m, sent)
        if ((*m)->readers & BIT(w->centre)) add_to_draft(w, draft, slot_of(w, *m, w->centre));
    return component_of(w, draft);
}

/* --- dead messages of the centre ---------------------------------------------------------------------------------- */

static void drop_dead_messages(Worker *w, Component **state)
{
    const Component *centre = state[w->centre];
    Words *draft = begin_draft(w, &w->draft, centre->local);
    bool differs = false;
    FOR_EACH_SLOT(slot, centre) {
        if (is_dead_in_centre(w, state, message_at(w->search, w->centre, slot)))
            differs = true;
        else
            add_to_draft(w, draft, (uint32_t)slot);
    }
    if (differs) state[w->centre] = component_of(w, draft);
}

/* --- delivery ----------------------------------------------------------------------------------------------------- */

/* Add what a node sends eagerly for a message. */
HOT void add_answers(Worker *w, Local *local, uint64_t slot)
{
    if (slot >= local->quiet) add_pending(w, effect_of(w, local, slot)->result->eager);
}

/* The messages of the eager steps that have no node. */
static const Batch *eager_in_centre(Worker *w, const Component *centre)
{
    const Batch *batch = GET(centre->centre->eager);
    if (batch) return batch;
    take_all(w, centre->local, NULL, centre);
    if (has_bit(w->marks, MARK_FULL(w->task))) leave(w, STOPPED_CAPACITY);
    w->eager.count = 0;
    FOR_EACH_ITEM(step, w->steps)
        if (is_eager(w, centre->local, step)) APPEND(w, w->eager, step->sent->messages, batch_size(step->sent));
    SET(centre->centre->eager, batch = batch_of(w, &w->eager));
    return batch;
}

/* Deliver the pending messages, and those that nodes then send eagerly. Returns the components that have changed. */
static uint64_t deliver_pending(Worker *w, Component **state)
{
    uint64_t changed = 0;
    while (w->pending.count) {
        Message *message = w->pending.items[--w->pending.count];
        FOR_EACH_BIT(node, message->readers) {
            Local *local = state[node]->local;
            uint32_t slot = class_of(local->classes, slot_of(w, message, node));
            if (!slot || has_slot(state[node], slot)) continue;
            if (!(changed & BIT(node))) {
                begin_draft(w, &w->drafts[node], local);
                APPEND(w, w->drafts[node], state[node]->inbox, inbox_words(state[node]));
                changed |= BIT(node);
            }
            if (add_to_draft(w, &w->drafts[node], slot) && node != w->centre) add_answers(w, local, slot);
        }
    }
    FOR_EACH_BIT(node, changed) state[node] = component_of(w, &w->drafts[node]);
    return changed;
}

void send(Worker *w, Component **state, const Batch *batch, bool centre_changed)
{
    add_pending(w, batch);
    centre_changed |= deliver_pending(w, state) >> w->centre;
    while (centre_changed && w->search->centre_acts && w->task->reductions & EAGER) {
        add_pending(w, eager_in_centre(w, state[w->centre]));
        centre_changed = deliver_pending(w, state) >> w->centre;
    }
    if (w->search->has_lifetimes) drop_dead_messages(w, state);
}

/* --- moves -------------------------------------------------------------------------------------------------------- */

/* Set `sent` to the messages that a node has sent eagerly in this component. */
static void stamp_eager(Worker *w, const Component *component)
{
    clear_stamps(&w->sent);
    add_pending(w, effect_of(w, component->local, 0)->result->eager);
    FOR_EACH_SLOT(slot, component) add_answers(w, component->local, slot);
    while (w->pending.count) stamp(w, &w->sent, w->pending.items[--w->pending.count]->entry.number);
}

HOT void receive(Worker *w, Local *local, uint64_t slot)
{
    uint32_t first = class_of(local->classes, slot);
    if (add_to_draft(w, &w->draft, first)) add_answers(w, local, first);
}

Move move_to(Worker *w, const Component *from, Local *to, const Batch *sent)
{
    begin_draft(w, &w->draft, to);
    w->news.count = 0;
    add_pending(w, sent);
    add_pending(w, effect_of(w, to, 0)->result->eager);
    FOR_EACH_SLOT(slot, from) receive(w, to, slot);
    while (w->pending.count) {
        Message *message = w->pending.items[--w->pending.count];
        if (is_stamped(&w->sent, message->entry.number)) continue;
        if (message->readers & ~BIT(to->node)) PUSH(w, w->news, message);
        if (message->readers & BIT(to->node)) receive(w, to, slot_of(w, message, to->node));
    }
    return (Move){component_of(w, &w->draft), batch_of(w, &w->news), sent};
}

/* Add the moves and needs for one slot. Returns whether a step is undefined. */
static bool add_moves(Worker *w, Component *from, uint64_t slot)
{
    Local *local = from->local;
    const Effect *effect = effect_of(w, local, slot);
    for (size_t i = 0; i < outcome_count(effect->result); i++) {
        Outcome outcome = effect->result->outcomes[i];
        Local *to = outcome.to ? outcome.to : local;
        bool is_known = false;
        FOR_EACH_ITEM(move, w->moves) is_known |= move->to->local == to && move->sent == outcome.sent;
        if (is_known) continue;
        learn_edge(w, local, to);
        PUSH(w, w->moves, move_to(w, from, to, outcome.sent));
    }
    for (uint32_t a = 0; effect->needs_centre && a < w->task->action_count; a++)
        if (has_bit(effect->marks, MARK_NEEDS_CENTRE(w->task, a)))
            PUSH(w, w->needs, (Need){a, slot ? message_at(w->search, local->node, slot) : NULL});
    return count_marks(w, effect->marks);
}

const Moves *new_moves(Worker *w, Component *from)
{
    w->moves.count = w->needs.count = 0;
    stamp_eager(w, from);
    bool undefined = add_moves(w, from, 0);
    FOR_EACH_SLOT(slot, from) undefined |= add_moves(w, from, slot);
    Moves *moves = allocate(w, ROUND, sizeof(Moves) + w->moves.count * sizeof(Move));
    *moves = (Moves){.need_count = (uint32_t)w->needs.count, .undefined = undefined};
    size_t need_bytes = w->needs.count * sizeof(Need);
    if (need_bytes) moves->needs = copied(w, ROUND, w->needs.items, need_bytes, need_bytes);
    FOR_EACH_ITEM(move, w->moves) {
        moves->moves[moves->count++] = *move;
        moves->exact |= move->sent->exact;
    }
    SET(from->moves, moves);
    return moves;
}

Move shared_move(Worker *w, const Step *step)
{
    const void *key[] = {step->from, step->to, step->sent};
    const SharedMove *known = lookup(w, SHARED_MOVES, key, sizeof key);
    if (known) return known->move;
    learn_edge(w, step->from->local, step->to);
    stamp_eager(w, step->from);
    SharedMove head = {.move = move_to(w, step->from, step->to, step->sent)};
    insert(w, SHARED_MOVES, key, sizeof key, &head, NULL);
    return head.move;
}
