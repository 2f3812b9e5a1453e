#include "alone.h"

#include "../containers/memory.h"
#include "../containers/table.h"
#include "../nodes/model_calls.h"
#include "../nodes/nodes.h"
#include "../states/components.h"

typedef struct {
    Local *local;
    size_t done; /* the messages of its node that it has handled */
} Explored;

typedef struct Alone {
    VECTOR(Explored) locals;
    Messages inboxes[MOST_NODES]; /* each begins with NULL, for the steps without a message */
    VECTOR(Local *) edges;        /* pairs */
    Stamps has_local, has_message, has_edge;
    Local *centre;
    uint64_t work, size; /* evaluations; local states with their images */
    bool is_complete;
} Alone;

static void guess_message(Worker *w, Alone *alone, Message *message)
{
    if (is_stamped(&alone->has_message, message->entry.number)) return;
    for (uint32_t r = 0; r < w->task->renaming_count; r++) {
        Message *image = message_image(w, message, r);
        if (stamp(w, &alone->has_message, image->entry.number))
            FOR_EACH_BIT(node, image->readers & ~BIT(w->centre)) PUSH(w, alone->inboxes[node], image);
    }
}

/* One image of each local state is enough. */
static void guess_local(Worker *w, Alone *alone, Local *local)
{
    if (is_stamped(&alone->has_local, local->entry.number)) return;
    PUSH(w, alone->locals, (Explored){local, 0});
    for (uint32_t r = 0; r < w->task->renaming_count; r++)
        alone->size += stamp(w, &alone->has_local, local_image(w, local, r)->entry.number);
}

static void guess_steps(Worker *w, Alone *alone, Local *from, const Message *message, const Component *centre)
{
    take_all(w, from, message, NULL);
    for (uint32_t a = 0; a < w->task->action_count; a++)
        if (has_bit(w->marks, MARK_NEEDS_CENTRE(w->task, a))) take(w, a, from, message, centre);
    alone->work += 1 + w->steps.count;
    FOR_EACH_ITEM(step, w->steps) {
        FOR_EACH_MESSAGE(m, step->sent) guess_message(w, alone, *m);
        if (step->to == from || !stamp(w, &alone->has_edge, step->to->entry.number)) continue;
        guess_local(w, alone, step->to);
        APPEND(w, alone->edges, ((Local *[]){from, step->to}), 2);
    }
}

/* Add what the rounds have learnt. */
static Alone *begin_guess(Worker *w)
{
    Search *search = w->search;
    Alone *alone = search->alone;
    if (!alone) {
        alone = search->alone = allocate(w, LASTING, sizeof *alone);
        clear_stamps(&alone->has_local);
        clear_stamps(&alone->has_message);
        for (uint32_t node = 0; node < w->centre; node++) PUSH(w, alone->inboxes[node], NULL);
    }
    uint32_t count = count_of(search, LOCALS);
    Local **locals = (Local **)entries_of(w, LOCALS);
    for (uint32_t i = 0; i < count; i++) {
        if (!GET(locals[i]->rank)) continue;
        if (locals[i]->node != w->centre)
            guess_local(w, alone, locals[i]);
        else if (!alone->centre)
            alone->centre = locals[i];
    }
    for (uint32_t node = 0; node < w->centre; node++)
        for (uint32_t slot = 1; slot < GET(search->slots[node].count); slot++)
            guess_message(w, alone, message_at(search, node, slot));
    return alone;
}

void continue_guess(Worker *w, uint64_t most_work, uint64_t most_size)
{
    if (w->search->alone && w->search->alone->is_complete) return;
    Alone *alone = begin_guess(w);
    const Component *centre = component_of(w, begin_draft(w, &w->draft, alone->centre));
    for (uint64_t before = UINT64_MAX; before != alone->work;) {
        before = alone->work;
        for (size_t i = 0; i < alone->locals.count; i++) {
            if (alone->work > most_work || alone->size > most_size) return;
            leave_if_ended(w);
            Local *local = alone->locals.items[i].local;
            const Messages *inbox = &alone->inboxes[local->node];
            clear_stamps(&alone->has_edge);
            while (alone->locals.items[i].done < inbox->count)
                guess_steps(w, alone, local, inbox->items[alone->locals.items[i].done++], centre);
        }
    }
    alone->is_complete = true;
    FOR_EACH_ITEM(explored, alone->locals) reach(w, explored->local, 1);
    for (size_t i = 0; i < alone->edges.count; i += 2) {
        leave_if_ended(w);
        learn_edge(w, alone->edges.items[i], alone->edges.items[i + 1]);
    }
    for (uint32_t node = 0; node < w->centre; node++)
        for (size_t i = 1; i < alone->inboxes[node].count; i++) slot_of(w, alone->inboxes[node].items[i], node);
}
