/* Shrinking: edit a run, and keep the edit if the run still shows the finding and is not longer.
 *
 * The steps after an edit are replayed loosely: the step with the same label, else one of the same action between the
 * same nodes, else none. So the deletion of a step also deletes the steps that depend on it. When no deletion helps,
 * random edits lead to other runs of the same length, in which more can be deleted.
 *
 * The deletion of blocks follows delta debugging (Zeller and Hildebrandt, 2002), but the blocks overlap.
 */
#ifndef SHRINK_H
#define SHRINK_H

#include "walk.h"

typedef struct {
    Walk walk;
    uint32_t finding;
    uint64_t most_offers;
    Run *run;
    uint64_t *states; /* of the run */

    Label *edited;    /* the steps to try instead of the end of the run; after `follow`, those that were taken */
    uint64_t *passed; /* the states after them */
    uint32_t *permutation;
    uint32_t last_percent; /* percent of the steps for which `follow` ignores the key of the label */
} Shrinking;

#define ANY_PARTY UINT32_MAX /* in an edited label: any step of the action */

/* More effort gives shorter runs, and a later report. */
#define IDLE_FACTOR 1000 /* steps without success, in units of the square of the length: a short run has few edits */
#define TOTAL_FACTOR 4   /* all steps, in units of the limit of the task */

#define CUT_PERCENT 30             /* of the random tries, which cut a block; these save more, but succeed less often */
#define WHOLE_EXCHANGES_PERCENT 50 /* of the cuts, which are from one costly step to another */

static void ignore(Worker *w UNUSED) {}

/* Whether the finding is about the steps from the current state, and is there. */
static bool shows_in_next_steps(Shrinking *s)
{
    Worker *w = &s->walk.worker;
    if (s->finding == DEADLOCK) return is_deadlock(&s->walk);
    if (s->finding == ERROR) expand_all(&s->walk, ignore);
    s->walk.model->check_cut(w);
    return w->hit_count || (s->finding == ERROR && w->has_error);
}

/* Try `count` edited steps after the first `kept` steps of the run. If they show the finding, they replace the rest. */
static bool follow(Shrinking *s, uint32_t kept, uint32_t count)
{
    Walk *walk = &s->walk;
    Worker *w = &walk->worker;
    uint64_t words = walk->words;
    uint32_t taken = 0;
    go_to(walk, s->states + kept * words, 0);
    w->hit_count = 0;
    if (!kept) walk->model->check_start(w);
    bool shown = w->hit_count;
    for (uint32_t i = 0; i < count && !shown; i++) {
        w->like = s->edited[i];
        w->choice = w->like.party == ANY_PARTY ? ANY : chance(walk, s->last_percent) ? LAST : LIKE;
        walk->counts->steps++;
        if (!walk->model->act(w, w->like.action)) continue;
        if (kept + taken == s->run->length) return false;
        walk->model->check(w);
        shown = w->hit_count;
        memcpy(s->passed + taken * words, w->next, 8 * words);
        s->edited[taken++] = w->label;
        advance(walk);
    }
    walk->counts->steps++;
    if (!shown && !shows_in_next_steps(s)) return false;
    memcpy(s->run->labels + kept, s->edited, taken * sizeof(Label));
    memcpy(s->states + (kept + 1) * words, s->passed, 8 * taken * words);
    s->run->length = kept + taken;
    return true;
}

/* Copy the steps from `first` on to `edited`. The result is their number. */
static uint32_t copy_from(Shrinking *s, uint32_t first)
{
    memcpy(s->edited, s->run->labels + first, (s->run->length - first) * sizeof(Label));
    return s->run->length - first;
}

static Label take_out(Shrinking *s, uint32_t *count, uint32_t at)
{
    Label label = s->edited[at];
    memmove(s->edited + at, s->edited + at + 1, (--*count - at) * sizeof(Label));
    return label;
}

static void put_in(Shrinking *s, uint32_t *count, uint32_t at, Label label)
{
    memmove(s->edited + at + 1, s->edited + at, ((*count)++ - at) * sizeof(Label));
    s->edited[at] = label;
}

HOT bool goes_on(const Shrinking *s, uint64_t steps)
{
    return s->run->length && s->walk.counts->steps < steps && s->walk.worker.offers < s->most_offers
           && !*s->walk.task->stop;
}

/* Delete blocks of steps, first long ones, until that changes nothing. */
static void delete_blocks(Shrinking *s)
{
    for (uint32_t before = UINT32_MAX; s->run->length < before;) {
        before = s->run->length;
        for (uint32_t size = (before + 1) / 2; size; size /= 2)
            for (uint32_t end = s->run->length; end >= size && goes_on(s, s->walk.task->steps); end -= (size + 3) / 4)
                if (end <= s->run->length) follow(s, end - size, copy_from(s, end));
    }
}

#define MOST_EDITS 3 /* at once; more reach runs that single edits cannot, but fewer of these show the finding */

/* The odds of the edits: 3 to delete a step, 2 to move it, and 1 each for the others. */
/* the last one inserts */
enum { DELETE_BELOW = 3, MOVE_BELOW = 5, OTHER_CHOICE = 5, OTHER_ACTION = 6, EDIT_KINDS = 8 };

static void edit_randomly(Shrinking *s)
{
    Walk *walk = &s->walk;
    uint32_t kept = below(walk, s->run->length), count = copy_from(s, kept);
    for (uint32_t edits = 1 + below(walk, MOST_EDITS), at = 0; edits-- && count; at = below(walk, count)) {
        uint32_t kind = below(walk, EDIT_KINDS);
        Label any = {.party = ANY_PARTY, .action = s->edited[at].action};
        if (kind < DELETE_BELOW)
            take_out(s, &count, at);
        else if (kind < MOVE_BELOW) {
            Label moved = take_out(s, &count, at);
            put_in(s, &count, below(walk, count + 1), moved);
        } else if (kind == OTHER_CHOICE)
            s->edited[at] = any;
        else {
            if (kind == OTHER_ACTION) take_out(s, &count, at);
            any.action = (uint16_t)below(walk, walk->model->actions);
            put_in(s, &count, at, any);
        }
    }
    follow(s, kept, count);
}

/* The costly step at a place of the run or before it, but not before `first`. */
static uint32_t costly_step(const Shrinking *s, uint32_t first, uint32_t place)
{
    while (place > first && !s->run->labels[place].costly) place--;
    return place;
}

/* Delete a block, such as a whole election, and let other nodes take the steps after it. */
static void cut_and_permute(Shrinking *s)
{
    Walk *walk = &s->walk;
    uint32_t length = s->run->length, kept = below(walk, length), resumed = kept + below(walk, length - kept);
    if (chance(walk, WHOLE_EXCHANGES_PERCENT)) {
        kept = costly_step(s, 0, kept);
        resumed = costly_step(s, kept, resumed);
    }
    uint32_t count = copy_from(s, resumed);
    draw_permutation(walk, s->permutation);
    for (uint32_t i = 0; i < count; i++) s->edited[i].party = permuted_party(walk, s->permutation, s->edited[i].party);
    s->last_percent = below(walk, 3) * 50;
    follow(s, kept, count);
    s->last_percent = 0;
}

/* The limit on steps applies to each attempt to make the run shorter. COMPLETE means that the run does not replay. */
static int shrink_run(Walk *walk)
{
    Shrinking *s = (Shrinking *)walk;
    uint64_t capacity = (uint64_t)s->run->length + MOST_EDITS;
    s->edited = allocate(walk, capacity * sizeof(Label));
    s->passed = allocate(walk, capacity * 8 * walk->words);
    s->permutation = allocate(walk, 4 * walk->task->nodes);
    memset(walk->wanted, 0, walk->model->findings);
    walk->wanted[s->finding] = true;
    if (goal_bit(s->finding)) walk->worker.goals = goal_bit(s->finding) | ~((UINT64_C(1) << GOAL_BITS) - 1);
    if (!follow(s, 0, copy_from(s, 0))) return COMPLETE;
    delete_blocks(s);
    uint64_t idle_steps = IDLE_FACTOR * (uint64_t)s->run->length * s->run->length;
    if (idle_steps > walk->task->steps) idle_steps = walk->task->steps;
    for (uint64_t limit = walk->counts->steps + idle_steps;
         goes_on(s, limit) && goes_on(s, TOTAL_FACTOR * walk->task->steps);) {
        uint32_t before = s->run->length;
        if (chance(walk, CUT_PERCENT))
            cut_and_permute(s);
        else
            edit_randomly(s);
        if (s->run->length < before) limit = walk->counts->steps + idle_steps;
    }
    return STOPPED_FOUND;
}

#endif
