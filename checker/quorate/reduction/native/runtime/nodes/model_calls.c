#include "model_calls.h"

#include "../containers/memory.h"
#include "../containers/table.h"

/* --- from components to packed states ----------------------------------------------------------------------------- */

HOT void put_handled(const Task *task, uint64_t *state, const Message *message)
{
    for (uint32_t i = 0; i < message->entry.size / 8 - 1; i++) state[task->handled_word + i] = message->code[i];
}

static void put_sent(Worker *w, uint64_t *state, const Message *message)
{
    const Kind *kind = &w->task->kinds[message->kind];
    if (!kind->head)
        put_bit(state + kind->word, (unsigned)message->code[0]);
    else if (!set_put(state + kind->word, 0, kind->head, kind->width, kind->capacity, message->code, 0))
        leave(w, STOPPED_CAPACITY);
}

uint64_t *with_centre(Worker *w, int which, const Component *centre)
{
    const Task *task = w->task;
    uint64_t *state = w->whole[which];
    memcpy(state, centre->local->words, 8 * task->variable_words);
    if (w->written[which] == centre) return state;
    memset(state + task->variable_words, 0, 8 * (task->acting_word - task->variable_words));
    FOR_EACH_SLOT(slot, centre) put_sent(w, state, message_at(w->search, w->centre, slot));
    w->written[which] = centre;
    return state;
}

/* --- goals -------------------------------------------------------------------------------------------------------- */

static void hear_goal(Listener *listener, Event event, UNUSED uint32_t bound, UNUSED const uint64_t *state)
{
    ((Worker *)listener)->events |= 1u << event;
}

uint32_t look(Worker *w, uint64_t goal, const uint64_t *before, const uint64_t *after)
{
    Listener outer = w->listener;
    w->listener.hear = hear_goal;
    w->events = 0;
    w->task->model->look(&w->listener, (uint32_t)goal, before, after);
    w->listener = outer;
    if (w->events & BIT(EVENT_FULL)) leave(w, STOPPED_CAPACITY);
    return w->events;
}

bool may_pass(Worker *w, uint32_t test, uint64_t *state, const Message *message)
{
    put_handled(w->task, state, message);
    return look(w, w->task->goal_count + TESTS * message->kind + test, state, state);
}

bool is_watched(Worker *w, const Local *local, const Message *message)
{
    memcpy(w->alone, local->words, 8 * w->task->variable_words);
    w->alone[w->task->acting_word] = w->task->elements[local->node];
    return may_pass(w, IS_WATCHED, w->alone, message);
}

/* --- from packed states to components ----------------------------------------------------------------------------- */

Local *local_in(Worker *w, uint64_t node, const uint64_t *state)
{
    uint64_t words = w->task->variable_words, key[1 + words];
    key[0] = node;
    for (uint32_t i = 0; i < words; i++) key[1 + i] = state[i] & w->task->masks[node * words + i];
    return intern(w, LOCALS, key, sizeof key);
}

static Message *new_message(Worker *w, const uint64_t *key, size_t size)
{
    const Task *task = w->task;
    uint64_t *state = w->whole[1], tests = task->goal_count + TESTS * key[0], handlers = 0;
    Message head = {0};
    memcpy(state + task->handled_word, key + 1, size - 8);
    for (uint32_t a = 0; a < task->action_count; a++)
        if (task->actions[a].kind == key[0]) handlers |= task->actions[a].nodes;
    FOR_EACH_BIT(node, handlers) {
        state[task->acting_word] = task->elements[node];
        if (look(w, tests + IS_ADDRESSED, state, state)) head.readers |= BIT(node);
    }
    if (look(w, tests + IS_OBSERVED, state, state)) head.readers |= BIT(w->centre);
    if (head.readers & BIT(w->centre) && task->reductions & DEAD) head.watchers = task->kinds[key[0]].watchers;
    head.exact = look(w, tests + IS_EXACT, state, state);
    return insert(w, MESSAGES, key, size, &head, NULL);
}

/* Add the message with the code at this place to `gathered`, unless nothing can read it. */
static void gather(Worker *w, uint64_t kind, const uint64_t *code, unsigned at)
{
    uint64_t width = w->task->kinds[kind].width, key[1 + (width + 63) / 64 + !width];
    memset(key, 0, sizeof key);
    key[0] = kind;
    copy_row(key + 1, 0, code, at, (unsigned)width);
    Message *message = lookup(w, MESSAGES, key, sizeof key);
    if (!message) message = new_message(w, key, sizeof key);
    if (message->readers) PUSH(w, w->gathered, message);
}

void gather_new(Worker *w, const uint64_t *before, const uint64_t *after)
{
    w->gathered.count = 0;
    for (uint64_t k = 0; k < w->task->kind_count; k++) {
        const Kind *kind = &w->task->kinds[k];
        const uint64_t *old = before + kind->word, *set = after + kind->word;
        if (!kind->head) {
            for (uint64_t i = 0; i < kind->words; i++)
                FOR_EACH_BIT(bit, set[i] & ~old[i]) gather(w, k, &(uint64_t){64 * i + bit}, 0);
            continue;
        }
        for (uint64_t i = 0, missing = load(set, 0, kind->head) - load(old, 0, kind->head); missing; i++) {
            unsigned at = (unsigned)(kind->head + i * kind->width);
            if (list_has(old, 0, kind->head, kind->width, set, at)) continue;
            gather(w, k, set, at);
            missing--;
        }
    }
}

const Batch *batch_of(Worker *w, Messages *messages)
{
    if (!messages->count) return w->search->no_messages;
    SORT_UNIQUE(*messages, x->entry.number);
    size_t size = messages->count * sizeof(Message *);
    const Batch *batch = lookup(w, BATCHES, messages->items, size);
    if (batch) return batch;
    Batch head = {0};
    FOR_EACH_ITEM(m, *messages) head.exact |= (*m)->exact;
    return insert(w, BATCHES, messages->items, size, &head, NULL);
}

/* --- actions ------------------------------------------------------------------------------------------------------ */

static void hear_step(Listener *listener, Event event, uint32_t bound, const uint64_t *state)
{
    Worker *w = (Worker *)listener;
    const Task *task = w->task;
    if (event == EVENT_FULL) {
        put_bit(w->marks, MARK_FULL(task));
    } else if (event == EVENT_STATE) {
        put_bit(w->marks, w->action);
        gather_new(w, w->input, state);
        Step step = {NULL, local_in(w, w->node, state), NULL, batch_of(w, &w->gathered)};
        if (w->with_centre) step.centre = w->node == w->centre ? step.to : local_in(w, w->centre, state);
        PUSH(w, w->steps, step);
        if (w->keeps_states) APPEND(w, w->states, state, task->state_words);
    } else if (task->actions[w->action].shared && !w->with_centre) {
        put_bit(w->marks, MARK_NEEDS_CENTRE(task, w->action));
    } else {
        put_bit(w->marks, event == EVENT_CUT ? mark_of_bound(task, bound) : MARK_UNDEFINED(task));
    }
}

void take(Worker *w, uint32_t action, const Local *local, const Message *message, const Component *centre)
{
    const Task *task = w->task;
    uint64_t *state = centre ? with_centre(w, 0, centre) : memset(w->alone, 0, 8 * task->variable_words);
    add_local(task, state, local);
    state[task->acting_word] = task->elements[local->node];
    if (message) put_handled(task, state, message);
    w->listener.hear = hear_step;
    w->input = state;
    w->action = action;
    w->node = (uint32_t)local->node;
    w->with_centre = centre;
    task->model->take(&w->listener, centre ? (uint32_t)task->action_count + action : action, state);
}

HOT bool is_action_for(const Action *action, const Local *local, const Message *message)
{
    return action->nodes & BIT(local->node) && action->kind == (message ? message->kind : NO_KIND);
}

void take_all(Worker *w, const Local *local, const Message *message, const Component *centre)
{
    forget_steps(w);
    for (uint32_t a = 0; a < w->task->action_count; a++) {
        const Action *action = &w->task->actions[a];
        if (is_action_for(action, local, message) && (!centre || action->shared)) take(w, a, local, message, centre);
    }
}

bool count_marks(Worker *w, const uint64_t *marks)
{
    if (has_bit(marks, MARK_FULL(w->task))) leave(w, STOPPED_CAPACITY);
    for (uint32_t i = 0; i < w->search->mark_words; i++) w->seen[i] |= marks[i];
    return has_bit(marks, MARK_UNDEFINED(w->task));
}

/* --- renamings ---------------------------------------------------------------------------------------------------- */

const uint64_t *renamed_state(Worker *w, uint32_t renaming)
{
    w->task->model->rename(w->alone, w->task->renamings + renaming * w->task->renaming_bytes, w->renamed);
    return w->renamed;
}

const uint64_t *renamed_variables(Worker *w, const Local *local, uint32_t renaming)
{
    memcpy(w->alone, local->words, 8 * w->task->variable_words);
    return renamed_state(w, renaming);
}

Message *renamed_message(Worker *w, const Message *message, uint32_t renaming)
{
    const Kind *kind = &w->task->kinds[message->kind];
    put_sent(w, w->alone, message);
    const uint64_t *state = renamed_state(w, renaming);
    memset(w->alone + kind->word, 0, 8 * kind->words);
    gather_new(w, w->alone, state);
    return w->gathered.items[0];
}
