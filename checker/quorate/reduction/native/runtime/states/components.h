/* Delivers messages to the inboxes of a reduced state, and computes the steps of a single node.
 *
 * A *component* is the variables of a node with its inbox, which has one *slot* (number of a message) for each class of
 * equivalent messages, and none for dead ones. The *centre* is the component of all other variables; its inbox has the
 * messages that `sent` can match. A step is *eager* if it changes no variable and sends only messages that can disable
 * nothing. A *move* is another step of a node without the centre, with the node's own eager steps after it. Its *news*
 * are the messages for other components. A *need* is an action that must be evaluated with the centre.
 *
 * The functions assume that all eager steps of the given state have been taken, and `send` restores this. Components
 * depend on the classes of messages (nodes/classes.h), so they last until rounds.c replaces these.
 */
#ifndef COMPONENTS_H
#define COMPONENTS_H

#include "../containers/memory.h"
#include "../nodes/model_calls.h"
#include "../nodes/nodes.h"
#include "../worker.h"

/* A draft is the key of a component that is being built: the address of its local state, then its inbox. */
HOT Words *begin_draft(Worker *w, Words *draft, const Local *local)
{
    draft->count = 0;
    PUSH(w, *draft, (uintptr_t)local);
    return draft;
}

/* Returns whether the slot is new. Slot 0, which stands for dead messages, is never added. */
HOT bool add_to_draft(Worker *w, Words *draft, uint32_t slot)
{
    if (!slot) return false;
    while (draft->count <= 1 + slot / 64) PUSH(w, *draft, 0);
    if (has_bit(draft->items + 1, slot)) return false;
    put_bit(draft->items + 1, slot);
    return true;
}

/* The component with the key in a draft. */
INTERNAL Component *component_of(Worker *w, const Words *draft);

/* A centre with only its exact messages, and without its counters. */
HOT Component *exact_part(Component *centre) { return centre->centre->exact ? centre->centre->exact : centre; }

HOT bool has_slot(const Component *component, uint32_t slot)
{
    return slot / 64 < inbox_words(component) && has_bit(component->inbox, slot);
}

/* The centre with other variables and more messages. */
INTERNAL Component *changed_centre(Worker *w, const Component *centre, const Local *variables, const Batch *sent);

/* --- dead messages of the centre ---------------------------------------------------------------------------------- */

/* Whether a guard that stays false protects each `sent` that can match the message. */
HOT bool is_shut_out(Worker *w, const Component *centre, const Message *message)
{
    if (!w->task->kinds[message->kind].closes || !(w->task->reductions & DEAD)) return false;
    return !may_pass(w, IS_OPEN, with_centre(w, 1, centre), message);
}

/* Whether no `sent` can read an observed message, in a state or after it. */
HOT bool is_dead_in_centre(Worker *w, Component *const *state, Message *message)
{
    bool is_live = !message->watchers;
    FOR_EACH_BIT(node, message->watchers)
        is_live = is_live || class_of(state[node]->local->classes, watched_slot(w, message, node));
    return !is_live || is_shut_out(w, state[w->centre], message);
}

/* --- delivery ----------------------------------------------------------------------------------------------------- */

HOT void add_pending(Worker *w, const Batch *batch) { APPEND(w, w->pending, batch->messages, batch_size(batch)); }

/* Send messages, and take eager steps until nothing is new. `centre_changed`: by the step that sends the messages. */
INTERNAL void send(Worker *w, Component **state, const Batch *batch, bool centre_changed);

/* Whether the messages would change no component, apart from that of the sender. */
HOT bool is_old_news(Worker *w, Component *const *state, uint64_t sender, const Batch *batch)
{
    FOR_EACH_MESSAGE(m, batch) {
        FOR_EACH_BIT(node, (*m)->readers & ~BIT(sender)) {
            uint32_t slot = class_of(state[node]->local->classes, slot_of(w, *m, node));
            if (node == w->centre && !has_slot(state[node], slot) && is_dead_in_centre(w, state, *m)) continue;
            if (slot && !has_slot(state[node], slot)) return false;
        }
    }
    return true;
}

/* --- moves -------------------------------------------------------------------------------------------------------- */

/* The move to a local state. Its news are without the messages in `sent`. */
INTERNAL Move move_to(Worker *w, const Component *from, Local *to, const Batch *sent);

/* For `moves_of`: compute the moves, and remember them. */
INTERNAL const Moves *new_moves(Worker *w, Component *from);

/* The moves of a component that is part of a reachable state. */
HOT const Moves *moves_of(Worker *w, Component *from)
{
    const Moves *moves = GET(from->moves);
    return moves ? moves : new_moves(w, from);
}

typedef struct {
    Entry entry;
    Move move;
    /* key */
    const void *step[3];
} SharedMove;

/* The move of the node in a step that uses the centre. */
INTERNAL Move shared_move(Worker *w, const Step *step);

#endif
