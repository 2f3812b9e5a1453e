#include "goals.h"

#include "../containers/memory.h"
#include "../containers/table.h"
#include "../nodes/model_calls.h"
#include "../states/components.h"
#include "summaries.h"

#define ALL_NODES UINT64_MAX

/* --- findings ----------------------------------------------------------------------------------------------------- */

HOT bool is_found(const Search *search, uint64_t finding)
{
    return GET(search->findings[finding].pending) || GET(search->findings[finding].confirmed);
}

HOT bool is_evaluated(const Search *search, uint64_t finding)
{
    return !is_found(search, finding) || (search->task->findings[finding] & PARTIAL && !is_found(search, ERROR));
}

bool has_enough(const Search *search)
{
    bool some = false, all = true;
    for (uint32_t finding = ERROR; finding < FIRST_GOAL + search->task->goal_count; finding++) {
        Stop stop = search->task->stop_on[finding];
        if (stop == STOP_ALONE && is_found(search, finding)) return true;
        if (stop == STOP_TOGETHER) some = true, all &= is_found(search, finding);
    }
    return some && all;
}

static void report(Worker *w, uint64_t number, const Stored *state, Component *const *element, const Step *step)
{
    Finding *finding = &w->search->findings[number];
    lock(w, &w->search->lock);
    if (!is_found(w->search, number)) {
        finding->state = state;
        memcpy(finding->element, element, (w->centre + 1) * sizeof *element);
        finding->step = step ? *step : (Step){0};
        SET(finding->pending, true);
        if (w->task->findings[number] & AT_ONCE || has_enough(w->search)) SET(w->search->paused, true);
    }
    unlock(w);
}

void report_undefined(Worker *w, const Stored *state, Component *from)
{
    if (is_found(w->search, ERROR)) return;
    Component *element[MOST_NODES + 1];
    memcpy(element, state->components, (w->centre + 1) * sizeof *element);
    element[from->local->node] = from;
    report(w, ERROR, state, element, NULL);
}

/* --- views -------------------------------------------------------------------------------------------------------- */

/* For each part, a number for what it sees of a local state and, unless `centre` is NULL, of its messages. */
static const uint32_t *new_views(Worker *w, const Local *local, const Component *centre)
{
    const Task *task = w->task;
    uint32_t *views = allocate(w, centre ? ROUND : LASTING, task->part_count * sizeof *views);
    for (uint32_t p = 0; p < task->part_count; p++) {
        const Part *part = &task->parts[p];
        if (centre ? !part->centre : !(part->nodes & BIT(local->node))) continue;
        uint64_t key[1 + task->variable_words + (centre ? inbox_words(centre) : 0)], size = 1 + task->variable_words;
        memset(key, 0, sizeof key);
        key[0] = local->node;
        for (uint32_t i = 0; i < task->variable_words; i++) key[1 + i] = local->words[i] & part->mask[i];
        if (centre) {
            FOR_EACH_SLOT(slot, centre) {
                const Message *message = message_at(w->search, w->centre, slot);
                if (!part->mask[task->kinds[message->kind].word] || (part->is_step && !message->exact)) continue;
                put_bit(key + 1 + task->variable_words, (unsigned)slot);
                size = 2 + task->variable_words + slot / 64;
            }
        }
        views[p] = ((Entry *)intern(w, VIEWS, key, 8 * size))->number;
    }
    return views;
}

HOT uint32_t view_of_node(Worker *w, Local *local, const Part *part)
{
    if (!GET(local->views)) SET(local->views, new_views(w, local, NULL));
    return GET(local->views)[part - w->task->parts];
}

HOT uint32_t view_of_centre(Worker *w, const Component *centre, const Part *part)
{
    if (!part->centre) return 0;
    if (!GET(centre->centre->views)) SET(centre->centre->views, new_views(w, centre->local, centre));
    return GET(centre->centre->views)[part - w->task->parts];
}

static uint32_t number_of_choices(Worker *w, const Members *members, const Part *part)
{
    w->views.count = 0;
    FOR_EACH_ITEM(member, *members) PUSH(w, w->views, view_of_node(w, member->component->local, part));
    SORT_UNIQUE(w->views, x);
    return ((Entry *)intern(w, CHOICES, w->views.items, 8 * w->views.count))->number;
}

static Closure *closure_of(Worker *w, uint32_t node)
{
    const Task *task = w->task;
    w->numbers.count = 0;
    FOR_EACH_ITEM(member, w->closures[node]) PUSH(w, w->numbers, member->component->local->entry.number);
    SORT_UNIQUE(w->numbers, x);
    Closure *closure = lookup(w, CLOSURES, w->numbers.items, 8 * w->numbers.count);
    if (closure) return closure;
    uint32_t *choices = allocate(w, ROUND, task->part_count * sizeof *choices);
    for (uint32_t p = 0; p < task->part_count; p++)
        if (task->parts[p].nodes & BIT(node)) choices[p] = number_of_choices(w, &w->closures[node], &task->parts[p]);
    return insert(w, CLOSURES, w->numbers.items, 8 * w->numbers.count, &(Closure){.choices = choices}, NULL);
}

/* --- evaluation --------------------------------------------------------------------------------------------------- */

HOT Packed packed_element(Worker *w, const Check *check)
{
    const Task *task = w->task;
    uint64_t *before = with_centre(w, 0, check->element[w->centre]), *after = before;
    for (uint32_t node = 0; node < w->centre; node++) add_local(task, before, check->element[node]->local);
    if (check->step) {
        after = with_centre(w, 1, check->after);
        for (uint32_t node = 0; node < w->centre; node++)
            add_local(task, after, check->moving & BIT(node) ? check->step->to : check->element[node]->local);
    }
    leave_if_ended(w);
    return (Packed){before, after};
}

/* Evaluate the goal on one element of the product. Returns whether it needs no further evaluation. */
static bool check_element(Worker *w, const Check *check)
{
    const Task *task = w->task;
    Packed packed = packed_element(w, check);
    uint32_t events = look(w, check->part->goal, packed.before, packed.after);
    if (!events) return false;
    if (check->part->is_step && !check->step) leave(w, STOPPED_CAREFUL);
    if (events & BIT(EVENT_HIT)) {
        uint64_t finding = FIRST_GOAL + check->part->goal;
        if (!is_found(w->search, finding)) report(w, finding, check->state, check->element, check->step);
        return !is_evaluated(w->search, finding);
    }
    /* An undefined operation for one node hides what the goal says about the others. */
    if (!task->careful && task->stop_on[ERROR] != STOP_ALONE) leave(w, STOPPED_CAREFUL);
    report(w, ERROR, check->state, check->element, check->step);
    return false;
}

static double size_of_product(const Worker *w, uint64_t nodes)
{
    double size = 1;
    FOR_EACH_BIT(node, nodes) size *= (double)w->choices[node].count;
    return size;
}

static bool check_product(Worker *w, Check *check, uint64_t nodes)
{
    if (!nodes) return check_element(w, check);
    if (check->part->summary != NO_SUMMARY && size_of_product(w, nodes) > (double)w->task->small_product
        && !is_worth_completing(w, check->part, nodes, check->chosen, packed_element(w, check)))
        return false;
    int node = __builtin_ctzll(nodes & check->chosen ? nodes & check->chosen : nodes);
    bool found = false;
    for (size_t i = 0; i < w->choices[node].count && !found; i++) {
        check->element[node] = w->choices[node].items[i];
        if (check->chosen & BIT(node)) forget_summaries(w);
        found = check_product(w, check, nodes & ~BIT(node));
    }
    check->element[node] = check->state->components[node];
    return found;
}

/* Check the product of the `open` nodes for each set that consists of `chosen` and `more` of the `others`. */
static bool check_chosen(Worker *w, Check *check, uint64_t open, uint64_t chosen, uint64_t others, uint64_t more)
{
    if (!more) {
        check->chosen = chosen;
        forget_summaries(w);
        return check_product(w, check, open);
    }
    for (; (uint64_t)__builtin_popcountll(others) >= more; others &= others - 1)
        if (check_chosen(w, check, open, chosen | (others & -others), others & (others - 1), more - 1)) return true;
    return false;
}

/* It is always right to choose all nodes at once. That is faster if there are few more elements than choices. */
static bool check_open(Worker *w, Check *check, uint64_t open)
{
    const Part *part = check->part;
    double views = __builtin_popcountll(part->choosable & ~open), work = (double)w->task->small_product;
    FOR_EACH_BIT(node, part->choosable & open) views += (double)w->choices[node].count;
    for (uint32_t i = 1; i <= part->chosen; i++) work *= views / i;
    if (!part->chosen || size_of_product(w, open) <= work) return check_chosen(w, check, open, part->choosable, 0, 0);
    return check_chosen(w, check, open, 0, part->choosable, part->chosen);
}

static bool check_group(Worker *w, Check *check, uint64_t group)
{
    const Part *part = check->part;
    uint32_t key[MOST_NODES + 8], size = 0, p = (uint32_t)(part - w->task->parts);
    key[size++] = 2 * p + (check->step != NULL);
    key[size++] = view_of_centre(w, check->element[w->centre], part);
    if (check->step) {
        key[size++] = view_of_centre(w, check->after, part);
        key[size++] = group & check->moving ? view_of_node(w, check->step->from->local, part) : UINT32_MAX;
        key[size++] = group & check->moving ? view_of_node(w, check->step->to, part) : UINT32_MAX;
    }
    FOR_EACH_BIT(node, group & ~check->moving) key[size++] = check->closures[node]->choices[p];
    if (size % 2) key[size++] = UINT32_MAX;
    if (lookup(w, DECIDED, key, 4 * size)) return false;
    uint64_t open = 0; /* the others have only the view of their stored component */
    FOR_EACH_BIT(node, group & ~check->moving) {
        w->choices[node].count = 0;
        clear_stamps(&w->views_seen);
        FOR_EACH_ITEM(member, w->closures[node])
            if (stamp(w, &w->views_seen, view_of_node(w, member->component->local, part)))
                PUSH(w, w->choices[node], member->component);
        if (w->choices[node].count > 1) open |= BIT(node);
    }
    if (check_open(w, check, open)) return true;
    insert(w, DECIDED, key, 4 * size, NULL, NULL);
    return false;
}

/* Check all groups that consist of `group` and `more` of the `others`. */
static bool check_groups(Worker *w, Check *check, uint64_t group, uint64_t others, uint64_t more)
{
    if (!more) return (check->changed == ALL_NODES || group & check->changed) && check_group(w, check, group);
    for (; (uint64_t)__builtin_popcountll(others) >= more; others &= others - 1)
        if (check_groups(w, check, group | (others & -others), others & (others - 1), more - 1)) return true;
    return false;
}

#define FOR_EACH_OPEN_PART(w, part) \
    for (const Part *part = (w)->task->parts; part < (w)->task->parts + (w)->task->part_count; part++) \
        if (is_evaluated((w)->search, FIRST_GOAL + part->goal))

/* The nodes whose choices differ from those in the last state of this thread, which is often a similar one. */
static uint64_t changed_nodes(Worker *w, const Check *check, const Part *part)
{
    const Component *centre = check->element[w->centre];
    if (!w->last_centre || view_of_centre(w, w->last_centre, part) != view_of_centre(w, centre, part)) return ALL_NODES;
    uint64_t changed = 0, p = (uint64_t)(part - w->task->parts);
    FOR_EACH_BIT(node, part->nodes)
        changed |= (uint64_t)(check->closures[node]->choices[p] != w->last_closures[node]->choices[p]) << node;
    return changed;
}

void check_states(Worker *w, Check *check, const Stored *state)
{
    check->state = state;
    check->step = NULL;
    check->moving = 0;
    memcpy(check->element, state->components, (w->centre + 1) * sizeof *check->element);
    for (uint32_t node = 0; node < w->centre; node++) check->closures[node] = closure_of(w, node);
    FOR_EACH_OPEN_PART(w, part) {
        check->part = part;
        check->changed = part->is_step && w->task->careful ? 0 : changed_nodes(w, check, part);
        if (check->changed) check_groups(w, check, 0, part->nodes, part->arity);
    }
    check->changed = ALL_NODES;
    w->last_centre = check->element[w->centre];
    memcpy(w->last_closures, check->closures, w->centre * sizeof *check->closures);
}

void check_step(Worker *w, Check *check, const Step *step)
{
    uint64_t node = step->to->node;
    Component *centre = check->after = check->state->components[w->centre];
    if (step->sent->exact || (step->centre && step->centre != centre->local))
        check->after = changed_centre(w, centre, step->centre ? step->centre : centre->local, step->sent);
    check->step = step;
    check->moving = BIT(node);
    check->element[node] = step->from;
    FOR_EACH_OPEN_PART(w, part) {
        if (!part->is_step) continue;
        check->part = part;
        if (w->task->careful || view_of_centre(w, centre, part) != view_of_centre(w, check->after, part))
            check_groups(w, check, 0, part->nodes, part->arity);
        else if (part->nodes & BIT(node) && view_of_node(w, step->from->local, part) != view_of_node(w, step->to, part))
            check_groups(w, check, BIT(node), part->nodes & ~BIT(node), part->arity - 1);
    }
    check->element[node] = check->state->components[node];
}

bool is_wide_step(const Task *task, const Part *part)
{
    return part->is_step && (task->careful || part->arity > 1 || (part->arity && part->centre));
}

void check_moves(Worker *w, Check *check, Component *from)
{
    const Moves *moves = moves_of(w, from);
    bool all = w->search->has_wide_steps || !GET(from->checked);
    for (uint32_t i = 0; (all || moves->exact) && i < moves->count; i++) {
        const Move *move = &moves->moves[i];
        if (all || move->sent->exact) check_step(w, check, &(Step){from, move->to->local, NULL, move->sent});
    }
    if (!GET(from->checked)) SET(from->checked, true);
}
