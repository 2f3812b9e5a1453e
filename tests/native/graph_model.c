/* A model whose states and steps are data: the graphs of test_fair_runs.py. Compiled once, it serves all of them. */
#define STATE_BYTES 1
#define ACTIONS 3
#define FINDINGS 5 /* a deadlock, an undefined operation, and three goals */
#define BOUNDS 1
#define STILL 0
#define FAIRNESS 1
#define GROUP_BITS 8 /* small tables, because each graph has its own */
#include "model.h"

typedef struct {
    uint8_t source, target; /* equal if a bound disables the step */
    uint8_t action, group;  /* group 0: not fair */
} GraphStep;

static const uint8_t *initial, *goals; /* for each state, whether it is initial, and its true goals as bits */
static const GraphStep *steps;
static uint32_t state_count, step_count;

/* Use another graph. The arrays must remain until the last search in it has ended. */
void set_graph(uint32_t states, const uint8_t *is_initial, const uint8_t *true_goals, uint32_t count,
               const GraphStep *all)
{
    state_count = states, initial = is_initial, goals = true_goals, step_count = count, steps = all;
}

static void initial_states(Worker *w)
{
    for (uint32_t i = 0; i < state_count; i++)
        if (initial[i]) emit_initial(w, &(State){{i}});
}

static void expand(Worker *w, const State *s)
{
    for (const GraphStep *step = steps; step < steps + step_count; step++) {
        if (step->source != s->w[0]) continue;
        fair(w, step->action, step->group);
        if (step->target == step->source)
            cut(w, 0);
        else
            emit(w, step->action, ALL_TOUCHED, &(State){{step->target}});
    }
}

static void check_state(Worker *w, uint64_t touched, const State *s)
{
    (void)touched;
    for (uint32_t goal = FIRST_GOAL; goal < FINDINGS; goal++)
        if (goals[s->w[0]] >> goal & 1) found(w, goal, s);
}

static void check_step(Worker *w, uint64_t touched, const State *s, uint32_t action, const State *next)
{
    (void)w, (void)touched, (void)s, (void)action, (void)next;
}

static bool terminal(Worker *w, const State *s)
{
    (void)w, (void)s;
    return true;
}

#ifdef SORTS
static const uint8_t sort_sizes[SORTS] = {3};
static const Group sort_groups[SORTS] = {{NULL, 0}};
static const uint8_t *state_images, *group_images; /* of each number, under the permutations in lexicographic order */

void set_images(const uint8_t *states, const uint8_t *groups) { state_images = states, group_images = groups; }

static uint64_t image(const uint8_t *images, uint64_t number, const Renaming *to)
{
    return images[6 * number + 2 * to->of[0][0] + (to->of[0][1] > to->of[0][2])];
}

static void permute(const State *s, const Renaming *to, State *out) { out->w[0] = image(state_images, s->w[0], to); }

static uint64_t permute_group(uint32_t action, uint64_t group, const Renaming *to)
{
    (void)action;
    return image(group_images, group - 1, to) + 1;
}

static uint64_t element_key(const State *s, const Colours *colours, uint32_t sort, uint32_t e)
{
    (void)s, (void)colours, (void)sort, (void)e;
    return 0;
}
#endif
