#include "runs.h"

#include "../containers/memory.h"
#include "../exploration/expansion.h"
#include "../nodes/model_calls.h"
#include "../nodes/nodes.h"
#include "../states/components.h"

typedef struct {
    size_t cause; /* the step that first sent the message that this one handles; 0 if there is none */
    bool is_needed;
} Taken;

typedef struct {
    VECTOR(Step) steps; /* without `from` */
    Local *locals[MOST_NODES + 1];
    const Batch *initial; /* the messages of `initially` */
    Component *centre;
    Messages sent;
    VECTOR(size_t) senders; /* for each of them, the step that first sent it */
    VECTOR(Taken) taken;    /* step 0 stands for the initial state */
    Words states;           /* after each of them */
} Run;

/* --- the steps ---------------------------------------------------------------------------------------------------- */

static void add_silent_steps(Worker *w, Run *run, const Stored *state, const Component *to)
{
    Members *members = &w->closures[to->local->node];
    find_closure(w, state->components, (uint32_t)to->local->node, members, NULL);
    size_t at = 0, count = 0;
    while (members->items[at].component != to) at++;
    for (size_t i = at; i; i = members->items[i].before) count++;
    RESERVE(w, run->steps, count);
    Step *step = run->steps.items + (run->steps.count += count);
    for (size_t i = at; i; i = members->items[i].before)
        *--step = (Step){NULL, members->items[i].component->local, members->items[i].centre, members->items[i].sent};
}

static const Batch *batch_image(Worker *w, const Batch *batch, uint32_t renaming)
{
    w->news.count = 0;
    FOR_EACH_MESSAGE(m, batch) PUSH(w, w->news, message_image(w, *m, renaming));
    return batch_of(w, &w->news);
}

static void rename_run(Worker *w, Run *run, uint32_t renaming)
{
    Local *before[MOST_NODES + 1];
    memcpy(before, run->locals, sizeof before);
    for (uint32_t node = 0; node <= w->centre; node++)
        run->locals[node] = local_image(w, before[sources_of(w, renaming)[node]], renaming);
    run->initial = batch_image(w, run->initial, renaming);
    FOR_EACH_ITEM(step, run->steps) {
        step->sent = batch_image(w, step->sent, renaming);
        step->to = local_image(w, step->to, renaming);
        if (step->centre) step->centre = local_image(w, step->centre, renaming);
    }
}

/* Set the initial `locals` and messages, and the `steps`, with the names that the nodes have in the state of the
 * finding. */
static void collect_steps(Worker *w, Run *run, const Finding *finding)
{
    VECTOR(const Stored *) path = {0};
    for (const Stored *state = finding->state; state; state = state->parent) PUSH(w, path, state);
    const Stored *first = path.items[--path.count];
    for (uint32_t node = 0; node <= w->centre; node++) run->locals[node] = first->components[node]->local;
    run->initial = batch_image(w, first->step.sent, first->renaming);
    while (path.count) {
        const Stored *state = path.items[--path.count];
        add_silent_steps(w, run, state->parent, state->step.from);
        PUSH(w, run->steps, state->step);
        if (state->renaming) rename_run(w, run, state->renaming);
    }
    for (uint32_t node = 0; node < w->centre; node++) add_silent_steps(w, run, finding->state, finding->element[node]);
    if (finding->step.from) PUSH(w, run->steps, finding->step);
}

/* --- real inboxes ------------------------------------------------------------------------------------------------- */

/* Add a state with the current variables, and the messages of `packed`. */
static void add_state(Worker *w, Run *run, const uint64_t *packed, Taken taken)
{
    PUSH(w, run->taken, taken);
    APPEND(w, run->states, packed, w->task->state_words);
    uint64_t *state =
        memset(run->states.items + run->states.count - w->task->state_words, 0, 8 * w->task->variable_words);
    for (uint32_t node = 0; node <= w->centre; node++) add_local(w->task, state, run->locals[node]);
}

/* Send messages, and add the state after this. `packed` also has those that nothing reads. */
static void add_sending(Worker *w, Run *run, const Batch *sent, const uint64_t *packed, Taken taken)
{
    run->centre = changed_centre(w, run->centre, run->locals[w->centre], sent);
    FOR_EACH_MESSAGE(m, sent) {
        if (!stamp(w, &w->sent, (*m)->entry.number)) continue;
        PUSH(w, run->sent, *m);
        PUSH(w, run->senders, run->taken.count);
        taken.is_needed |= (*m)->readers >> w->centre;
    }
    add_state(w, run, packed, taken);
}

typedef struct {
    Listener listener;
    Worker *worker;
    Run *run;
} Opener;

/* Begin the run with this initial state, if it has the right variables and messages. */
static void hear_first(Listener *listener, Event event, UNUSED uint32_t bound, const uint64_t *packed)
{
    Worker *w = ((Opener *)listener)->worker;
    Run *run = ((Opener *)listener)->run;
    if (event != EVENT_STATE || run->taken.count) return;
    for (uint32_t node = 0; node <= w->centre; node++)
        if (local_in(w, node, packed) != run->locals[node]) return;
    if (initial_messages(w, packed) == run->initial) add_sending(w, run, run->initial, packed, (Taken){0, true});
}

/* Take one of the `steps` of the worker. */
static void apply(Worker *w, Run *run, const Step *step, Taken taken)
{
    run->locals[step->to->node] = step->to;
    if (step->centre) run->locals[w->centre] = step->centre;
    add_sending(w, run, step->sent, w->states.items + (step - w->steps.items) * w->task->state_words, taken);
}

static bool sends_news(const Worker *w, const Step *step)
{
    FOR_EACH_MESSAGE(m, step->sent)
        if (!is_stamped(&w->sent, (*m)->entry.number)) return true;
    return false;
}

/* Whether a step sends the same new messages as one of the search, whose centre may lack some old ones that are
 * dead. */
static bool sends_the_same(const Worker *w, const Step *step, const Step *wanted)
{
    Message *const *own = step->sent->messages, *const *end = own + batch_size(step->sent);
    FOR_EACH_MESSAGE(m, wanted->sent) {
        if (own < end && *own == *m)
            own++;
        else if (!wanted->centre || !is_stamped(&w->sent, (*m)->entry.number))
            return false;
    }
    return own == end;
}

/* Take a step of a node that is like `wanted` or, if this is NULL, its eager steps. Returns whether there was one. */
static bool take_real(Worker *w, Run *run, uint64_t node, const Step *wanted)
{
    const Local *local = run->locals[node];
    bool shared = wanted ? wanted->centre != NULL : node == w->centre, was_taken = false;
    for (size_t i = 0; i <= (node == w->centre ? 0 : run->sent.count); i++) {
        const Message *message = i ? run->sent.items[i - 1] : NULL;
        if (message && !(message->readers & BIT(node))) continue;
        take_all(w, local, message, shared ? run->centre : NULL);
        FOR_EACH_ITEM(step, w->steps) {
            if (wanted ? step->to != wanted->to || step->centre != wanted->centre || !sends_the_same(w, step, wanted)
                       : !is_eager(w, local, step) || !sends_news(w, step))
                continue;
            apply(w, run, step, (Taken){i ? run->senders.items[i - 1] : 0, wanted != NULL});
            if (wanted) return true;
            was_taken = true;
        }
    }
    return was_taken;
}

static void take_eager_steps(Worker *w, Run *run)
{
    for (bool more = w->task->reductions & EAGER; more;) {
        more = false;
        leave_if_ended(w);
        for (uint32_t node = 0; node <= w->centre; node++) more |= take_real(w, run, node, NULL);
    }
}

void find_run(Worker *w, Finding *finding, bool is_whole)
{
    Run run = {0};
    bool is_real = true;
    collect_steps(w, &run, finding);
    run.centre = component_of(w, begin_draft(w, &w->draft, run.locals[w->centre]));
    clear_stamps(&w->sent);
    w->task->model->initial(&(Opener){{hear_first}, w, &run}.listener);
    if (!run.taken.count) return;
    w->keeps_states = true;
    FOR_EACH_ITEM(step, run.steps) {
        take_eager_steps(w, &run);
        is_real = is_real && take_real(w, &run, step->to->node, step);
    }
    if (!finding->step.from) take_eager_steps(w, &run);
    w->keeps_states = false;
    for (size_t i = run.taken.count; i--;)
        if (run.taken.items[i].is_needed) run.taken.items[run.taken.items[i].cause].is_needed = true;
    for (size_t i = 0; i < run.taken.count && is_real; i++)
        if (is_whole || run.taken.items[i].is_needed)
            APPEND(w, finding->run, run.states.items + i * w->task->state_words, w->task->state_words);
}
