/* Memoisation of properties by their footprints: the bits of a state that they read.
 *
 * For each footprint, each worker has a small table of recent values of these bits. An entry contains
 * the values themselves, so a collision of hashes only replaces it. States with a finding leave no entries, because the
 * search must see all of them to report the least one.
 */
#ifndef FOOTPRINTS_H
#define FOOTPRINTS_H

#include "model.h"

#define RECENT_BITS 11
#define RECENT_FACTOR UINT64_C(0x9e3779b97f4a7c15)

typedef struct {
    State values;
    uint64_t checked; /* as `touched`: the goals without a finding for these values, and the node */
} Recent;

/* The tables of one worker, initially zero. The kernel must set `finding` in `found`, if it is `wanted`. */
typedef struct {
#ifdef FOOTPRINTS
    Recent tables[FOOTPRINTS][1 << RECENT_BITS];
#endif
    bool finding;
} Memo;

/* The entry for the values of a footprint in a state. If they are new, it has no goals. */
HOT Recent *recall(Recent *table, const Footprint *f, uint64_t node, const State *s)
{
    const uint64_t *any = f->masks[0].w, *mask = f->masks[node].w; /* the compiler drops words that no node reads */
    uint64_t hash = node, difference = 0;
    FOR_EACH_WORD(i, if (any[i]) hash = ((hash >> 32 | hash << 32) ^ (s->w[i] & mask[i])) * RECENT_FACTOR);
    Recent *recent = &table[hash >> (64 - RECENT_BITS)];
    FOR_EACH_WORD(i, if (any[i]) difference |= recent->values.w[i] ^ (s->w[i] & mask[i]));
    if (difference | (recent->checked >> GOAL_BITS ^ node)) {
        FOR_EACH_WORD(i, if (any[i]) recent->values.w[i] = s->w[i] & mask[i]);
        recent->checked = node << GOAL_BITS;
    }
    return recent;
}

/* Like `check_state`, without the goals that are known not to be found for the same values. */
static inline void check_new_state(Worker *w, Memo *memo, uint64_t touched, const State *s)
{
#ifdef FOOTPRINTS
    Recent *used[FOOTPRINTS];
    uint32_t count = 0;
    FOR_EACH(k, FOOTPRINTS, {
        uint64_t goals = touched & footprints[k].goals;
        if (goals) {
            uint64_t node = footprints[k].nodes ? touched >> GOAL_BITS : 0;
            Recent *recent = used[count++] = recall(memo->tables[k], &footprints[k], node, s);
            touched &= ~(recent->checked & goals);
            recent->checked |= goals;
        }
    });
    if (!(touched & ALL_TOUCHED)) return;
#endif
    memo->finding = false;
    check_state(w, touched, s);
#ifdef FOOTPRINTS
    while (memo->finding && count) used[--count]->checked = 0;
#endif
}

#endif
