/* Walks that try to close a fair loop: a scheduler takes the fair steps in turn, and avoids the goal of a target.
 *
 * A random walk seldom returns to a state if many messages are in transit. A scheduler that is a function of the state
 * and of its last turn does so as soon as the protocol has settled. The walks only add to the subgraph, and decide
 * nothing.
 */
#ifndef SCHEDULE_H
#define SCHEDULE_H

#include "subgraph.h"

#define ONLY_FAIR_PERCENT 40 /* of the walks; the others also repeat some steps that need not be taken */
#define STARVING_PERCENT 30  /* of the walks, which put off some steps as long as possible, so that these can starve */
#define UNFAIR_MOVES 3       /* the most of one action in a state; it can have too many steps to list them all */
#define PATIENCE 30          /* repeated steps that end a walk, unless the first one means that it has closed a loop */
#define STARVED (UINT64_C(1) << 63)

typedef enum { ROUND_ROBIN, LONGEST_WAITING, AT_RANDOM } Policy;

typedef struct {
    Policy policy;
    uint32_t target;
    uint64_t salt, turn; /* `salt` decides the order of the turns, and all else that the walk always does alike */
    bool only_fair, starving;
    HashTable seen; /* the steps of the walk; and for each `id`, when it was last taken */
} Schedule;

HOT uint64_t turn_of(const Schedule *plan, uint64_t id) { return scrambled(plan->salt ^ id) >> 32; }

/* While the assumptions are false, the loop has not begun, and all actions are tried. */
static void add_unfair_moves(Subgraph *s, const Schedule *plan, bool assumed)
{
    Walk *walk = walk_of(s);
    Worker *w = &walk->worker;
    w->choice = ANY;
    for (uint32_t action = 0; action < walk->model->actions; action++) {
        uint64_t id = scrambled(plan->salt + action);
        uint32_t moves = !assumed ? 1 : plan->only_fair || id & 1 ? 0 : 1 + (id >> 1) % UNFAIR_MOVES;
        while (moves--) {
            uint64_t random = draw(w);
            if (assumed && plan->policy != AT_RANDOM) w->random = id + moves;
            if (walk->model->act(w, action)) add_move(s, id + moves, false);
            w->random = random;
        }
    }
}

/* The lowest rank is taken. Its lower half chooses among the steps of one group. */
static uint64_t rank_of(Subgraph *s, Schedule *plan, const Move *move)
{
    uint64_t turn = turn_of(plan, move->id), rank = 0;
    switch (plan->policy) {
    case ROUND_ROBIN: rank = (turn - plan->turn - 1) << 32 | turn_of(plan, move->label.key); break;
    case LONGEST_WAITING:
        rank = (uint64_t)slot_of(walk_of(s), &plan->seen, scrambled(move->id))->value << 48 | turn >> 16 << 32
               | turn_of(plan, move->label.key);
        break;
    case AT_RANDOM: rank = draw(&walk_of(s)->worker); break;
    }
    return rank >> 2 | (plan->starving && turn % 3 == 0 ? STARVED : 0);
}

/* The first move that keeps the target violated, with the vertex `after` it, or NULL. */
static const Move *next_move(Subgraph *s, Schedule *plan, uint32_t *after)
{
    bool assumed = formulas_at(s, s->here, plan->target) & ASSUMED;
    uint8_t avoided = s->hunted->targets[plan->target].again ? 0 : GOAL;
    expand_fair_steps(s);
    add_unfair_moves(s, plan, assumed);
    FOR_EACH_ITEM(move, s->moves) {
        bool excluded = assumed && s->hunted->excluded[kind_of_step(s, move->label.action, state_after(s, move))];
        move->rank = excluded ? UINT64_MAX : rank_of(s, plan, move);
    }
    for (;;) {
        Move *best = NULL;
        FOR_EACH_ITEM(move, s->moves)
            if (move->rank < (best ? best->rank : UINT64_MAX)) best = move;
        if (!best) return NULL;
        *after = vertex_of(s, state_after(s, best));
        uint8_t formulas = formulas_at(s, *after, plan->target);
        if (!(formulas & avoided) && (formulas & ASSUMED || !assumed)) return best;
        best->rank = UINT64_MAX;
    }
}

/* Walk from the current state, in which the goal of a target is pending. `seen` only lends its memory. */
static void close_loop(Subgraph *s, uint32_t target, uint32_t longest, HashTable *seen)
{
    static const Policy policies[] = {ROUND_ROBIN, ROUND_ROBIN, LONGEST_WAITING, AT_RANDOM};
    Walk *walk = walk_of(s);
    Schedule plan = {.target = target, .seen = {seen->slots, 0, seen->size}};
    plan.policy = policies[below(walk, sizeof policies / sizeof *policies)];
    plan.salt = draw(&walk->worker);
    plan.only_fair = chance(walk, ONLY_FAIR_PERCENT);
    plan.starving = chance(walk, STARVING_PERCENT);
    if (seen->slots) memset(seen->slots, 0, seen->size * sizeof(Slot));
    uint32_t patience = plan.policy == ROUND_ROBIN ? 1 : PATIENCE, after;
    for (uint32_t length = 1; length <= longest && patience && !*walk->task->stop; length++) {
        const Move *move = next_move(s, &plan, &after);
        if (!move) break;
        if (!move->fair) link_to(s, after, move->label.action);
        patience -= !is_new(walk, &plan.seen, mix(s->vertices.items[s->here].hash, move->id));
        slot_of(walk, &plan.seen, scrambled(move->id))->value = length;
        plan.turn = turn_of(&plan, move->id);
        walk->worker.label = move->label;
        count_step(walk, 0);
        go_to_vertex(s, after);
    }
    *seen = plan.seen;
}

#endif
