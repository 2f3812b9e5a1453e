#include "expansion.h"

#include "../containers/memory.h"
#include "../containers/table.h"
#include "../nodes/model_calls.h"
#include "../nodes/nodes.h"
#include "../states/components.h"
#include "../states/store.h"
#include "goals.h"

/* Add the members that silent steps with the centre lead to, from the one at this position. */
static void add_delayed(Worker *w, Component *const *state, Members *members, size_t at)
{
    Component *from = members->items[at].component;
    const Moves *moves = moves_of(w, from);
    bool is_done = true;
    forget_steps(w);
    for (const Need *need = moves->needs; need < moves->needs + moves->need_count; need++) {
        if (w->task->actions[need->action].delayable)
            take(w, need->action, from->local, need->message, state[w->centre]);
        else
            is_done = false;
    }
    for (uint32_t i = 0; i < w->search->mark_words; i++) is_done &= !(w->marks[i] & ~w->search->known[i]);
    w->delayed.count = 0;
    APPEND(w, w->delayed, w->steps.items, w->steps.count);
    FOR_EACH_ITEM(step, w->delayed) {
        step->from = from;
        Move move = shared_move(w, step);
        if (!is_old_news(w, state, from->local->node, move.news))
            is_done = false;
        else if (stamp(w, &w->members_seen, move.to->entry.number))
            PUSH(w, *members, (Member){move.to, step->centre, step->sent, at, false});
    }
    members->items[at].is_done = is_done;
}

void find_closure(Worker *w, Component *const *state, uint32_t node, Members *members, Visibles *visibles)
{
    bool lazy = w->task->reductions & LAZY;
    uint64_t transitions = 0;
    members->count = 0;
    clear_stamps(&w->members_seen);
    stamp(w, &w->members_seen, state[node]->entry.number);
    PUSH(w, *members, (Member){.component = state[node]});
    for (size_t i = 0; i < members->count && node != w->centre; i++) {
        Component *from = members->items[i].component;
        const Moves *moves = moves_of(w, from);
        leave_if_ended(w);
        transitions += moves->count;
        for (const Move *move = moves->moves; move < moves->moves + moves->count; move++) {
            if (lazy && is_old_news(w, state, node, move->news)) {
                if (stamp(w, &w->members_seen, move->to->entry.number))
                    PUSH(w, *members, (Member){move->to, NULL, move->sent, i, false});
            } else if (visibles) {
                PUSH(w, *visibles, (Visible){{from, move->to->local, NULL, move->sent}, *move});
            }
        }
        if (lazy && moves->need_count) add_delayed(w, state, members, i);
    }
    SET(w->transitions, GET(w->transitions) + transitions);
}

/* Check the `steps` from a component, which use the centre, and add them to the visible ones. */
static void add_shared_steps(Worker *w, Check *check, Component *from)
{
    uint64_t node = from->local->node;
    Visibles *visibles = &w->visibles[node];
    size_t first = visibles->count;
    if (count_marks(w, w->marks)) report_undefined(w, check->state, from);
    SET(w->transitions, GET(w->transitions) + w->steps.count);
    FOR_EACH_ITEM(step, w->steps) PUSH(w, *visibles, (Visible){{from, step->to, step->centre, step->sent}, {0}});
    for (Visible *visible = visibles->items + first; visible < visibles->items + visibles->count; visible++) {
        reach(w, visible->step.centre, GET(check->state->components[w->centre]->local->rank) + 1);
        visible->move =
            node == w->centre ? (Move){from, visible->step.sent, visible->step.sent} : shared_move(w, &visible->step);
        if (w->search->has_steps) check_step(w, check, &visible->step);
    }
}

static void visit_member(Worker *w, Check *check, Component *member, bool is_done)
{
    const Component *centre = check->state->components[w->centre];
    if (member == centre) {
        take_all(w, centre->local, NULL, centre);
        add_shared_steps(w, check, member);
        return;
    }
    const Moves *moves = moves_of(w, member);
    if (moves->undefined) report_undefined(w, check->state, member);
    if (w->search->has_steps) check_moves(w, check, member);
    if (!moves->need_count || (is_done && !w->search->has_steps)) return;
    forget_steps(w);
    for (const Need *need = moves->needs; need < moves->needs + moves->need_count; need++)
        take(w, need->action, member->local, need->message, centre);
    add_shared_steps(w, check, member);
}

/* --- successors --------------------------------------------------------------------------------------------------- */

static void take_visible(Worker *w, Component *const *state, const Visible *visible, Component **next)
{
    const Step *step = &visible->step;
    bool changes_centre = step->centre && step->centre != state[w->centre]->local;
    memcpy(next, state, (w->centre + 1) * sizeof *next);
    next[step->to->node] = visible->move.to;
    if (changes_centre) next[w->centre] = changed_centre(w, state[w->centre], step->centre, w->search->no_messages);
    send(w, next, visible->move.news, changes_centre);
}

HOT bool same_others(const Worker *w, Component *const *a, Component *const *b, uint32_t node)
{
    for (uint32_t other = 0; other <= w->centre; other++)
        if (other != node && a[other] != b[other]) return false;
    return true;
}

#define RECENT_STEPS 64

/* Whether one of the `recent` steps has the same successor, as many from one closure do. Otherwise it is added. */
HOT bool is_repeated(const Visible **recent, const Visible *visible)
{
    const Move *move = &visible->move;
    const Visible **place = &recent[mix(move->to->entry.number, move->news->entry.number) % RECENT_STEPS],
                  *other = *place;
    *place = visible;
    return other && other->move.to == move->to && other->move.news == move->news
           && other->step.centre == visible->step.centre;
}

/* Set `successors` to the states after the visible steps of a node. `order` gets their positions in its low half,
 * sorted by a hash of the other components in its high half. */
static void find_successors(Worker *w, const Stored *state, uint32_t node)
{
    size_t width = w->centre + 1;
    const Visible *recent[RECENT_STEPS] = {0};
    w->successors.count = w->order.count = 0;
    RESERVE(w, w->successors, w->visibles[node].count * width);
    for (size_t i = 0; i < w->visibles[node].count; i++) {
        Component **next = w->successors.items + i * width;
        uint64_t hash = 0;
        if (is_repeated(recent, &w->visibles[node].items[i])) continue;
        take_visible(w, state->components, &w->visibles[node].items[i], next);
        for (uint32_t other = 0; other < width; other++)
            if (other != node) hash = mix(hash, next[other]->entry.number);
        PUSH(w, w->order, hash << 32 | i);
    }
    SORT(w->order, x)
}

/* Store the successors by one node, except for those in the closure of the state itself or of another successor. */
static void store_successors(Worker *w, const Stored *state, uint32_t node)
{
    size_t width = w->centre + 1;
    Component *const *covering = NULL; /* the last stored successor */
    bool is_closed = false;            /* `covered` has its closure */
    find_successors(w, state, node);
    FOR_EACH_ITEM(position, w->order) {
        Component *const *next = w->successors.items + (uint32_t)*position * width;
        if (node == w->centre) leave_if_ended(w); /* the work for a node is counted in its closure */
        if (same_others(w, next, state->components, node)) {
            bool is_member = false;
            FOR_EACH_ITEM(member, w->closures[node]) is_member |= member->component == next[node];
            if (is_member) continue;
        }
        if (covering && node != w->centre && same_others(w, next, covering, node)) {
            if (next[node] == covering[node] || (is_closed && is_stamped(&w->covered, next[node]->entry.number)))
                continue;
            if (w->task->reductions & LAZY && !(is_closed && is_stamped(&w->covered, covering[node]->entry.number))) {
                find_closure(w, covering, node, &w->sibling_closure, NULL);
                if (!is_closed) clear_stamps(&w->covered);
                FOR_EACH_ITEM(member, w->sibling_closure) stamp(w, &w->covered, member->component->entry.number);
                is_closed = true;
                if (is_stamped(&w->covered, next[node]->entry.number)) continue;
            }
        } else {
            is_closed = false;
        }
        covering = next;
        store_state(w, next, state, w->visibles[node].items[(uint32_t)*position].step);
    }
}

/* --- the census --------------------------------------------------------------------------------------------------- */

/* Add the variables of all elements of the product, in which the nodes before `node` have `words`, and their images. */
static void count_product(Worker *w, uint32_t node, const uint64_t *words)
{
    const Task *task = w->task;
    uint64_t more[task->variable_words];
    leave_if_ended(w);
    if (node <= w->centre) {
        FOR_EACH_ITEM(member, w->closures[node]) {
            memcpy(more, words, sizeof more);
            add_local(task, more, member->component->local);
            count_product(w, node + 1, more);
        }
    } else if (!lookup(w, CENSUS, words, sizeof more)) {
        memcpy(w->alone, words, sizeof more);
        for (uint32_t r = 0; r < task->renaming_count; r++) intern(w, CENSUS, renamed_state(w, r), sizeof more);
    }
}

void expand(Worker *w, const Stored *state)
{
    Check check;
    w->has_learnt = false;
    for (uint32_t node = 0; node <= w->centre; node++) {
        w->visibles[node].count = 0;
        find_closure(w, state->components, node, &w->closures[node], &w->visibles[node]);
    }
    check_states(w, &check, state);
    for (uint32_t node = 0; node < w->centre + w->search->centre_acts; node++) {
        FOR_EACH_ITEM(member, w->closures[node]) visit_member(w, &check, member->component, member->is_done);
        store_successors(w, state, node);
    }
    if (w->task->census) count_product(w, 0, state->components[w->centre]->local->words);
}

/* --- initial states ----------------------------------------------------------------------------------------------- */

typedef struct {
    Listener listener;
    Worker *worker;
} Starter;

const Batch *initial_messages(Worker *w, const uint64_t *packed)
{
    gather_new(w, w->alone, packed);
    return batch_of(w, &w->gathered);
}

static void hear_initial(Listener *listener, Event event, UNUSED uint32_t bound, const uint64_t *packed)
{
    Worker *w = ((Starter *)listener)->worker;
    if (event != EVENT_STATE) leave(w, STOPPED_CAPACITY);
    Component *state[MOST_NODES + 1];
    const Batch *news[MOST_NODES], *sent = initial_messages(w, packed);
    leave_if_ended(w);
    clear_stamps(&w->sent);
    for (uint32_t node = 0; node <= w->centre; node++) {
        Local *local = local_in(w, node, packed);
        reach(w, local, 1);
        state[node] = component_of(w, begin_draft(w, &w->draft, local));
        if (node == w->centre) break;
        Move first = move_to(w, state[node], local, w->search->no_messages);
        state[node] = first.to;
        news[node] = first.news;
    }
    for (uint32_t node = 0; node < w->centre; node++) add_pending(w, news[node]);
    send(w, state, sent, true);
    store_state(w, state, NULL, (Step){.sent = sent});
}

void store_initial_states(Worker *w) { w->task->model->initial(&(Starter){{hear_initial}, w}.listener); }
