#include "store.h"

#include "../containers/memory.h"
#include "../containers/table.h"
#include "../nodes/model_calls.h"
#include "components.h"
#include "counters.h"
#include "symmetry.h"

static Bucket *bucket_of(Worker *w, Component *const *state)
{
    bool subsumption = w->task->reductions & SUBSUMPTION;
    uint32_t key[MOST_NODES + 2], centre = w->centre;
    for (uint32_t node = 0; node < centre; node++)
        key[node] = subsumption ? state[node]->local->entry.number : state[node]->entry.number;
    key[centre] = (subsumption ? exact_part(state[centre]) : state[centre])->entry.number;
    key[centre + 1] = 0;
    return intern(w, BUCKETS, key, 8 * (centre / 2 + 1));
}

static uint64_t signature_of(const Worker *w, Component *const *state)
{
    uint64_t signature = 0;
    for (uint32_t node = 0; node <= w->centre; node++) {
        for (uint32_t i = 0; i < inbox_words(state[node]); i++) signature |= state[node]->inbox[i];
        signature = signature << 23 | signature >> 41; /* a rotation, so that nodes use different bits */
    }
    return signature;
}

/* Whether the state `large` subsumes `small`, or is equal to it. Their nodes have the same local states. */
static bool subsumes(const Worker *w, Component *const *large, Component *const *small)
{
    for (uint32_t node = 0; node <= w->centre; node++) {
        const Component *many = large[node], *few = small[node];
        if (many == few) continue;
        if (inbox_words(few) > inbox_words(many)) return false;
        for (uint32_t i = 0; i < inbox_words(few); i++)
            if (few->inbox[i] & ~many->inbox[i]) return false;
    }
    return exact_part(large[w->centre]) == exact_part(small[w->centre])
           && has_counted_no_more(w->task, large[w->centre]->local, small[w->centre]->local);
}

static bool is_subsumed(const Worker *w, const Bucket *bucket, Component *const *state)
{
    const Antichain *states = GET(bucket->states);
    uint64_t signature = signature_of(w, state);
    for (uint32_t i = states ? GET(states->count) : 0; i--;) {
        const Maximal *other = &states->items[i];
        if (!(signature & ~GET(other->signature)) && subsumes(w, GET(other->state)->components, state)) return true;
    }
    return false;
}

HOT void set_maximal(Maximal *place, uint64_t signature, Stored *state)
{
    SET(place->signature, signature);
    SET(place->state, state);
}

static void remove_subsumed(const Worker *w, Bucket *bucket, Component *const *state)
{
    Antichain *states = GET(bucket->states);
    uint64_t signature = signature_of(w, state);
    for (uint32_t i = states ? GET(states->count) : 0; i--;) {
        Maximal *other = &states->items[i], *last = &states->items[GET(states->count) - 1];
        if (GET(other->signature) & ~signature || !subsumes(w, state, GET(other->state)->components)) continue;
        SET(GET(other->state)->subsumed, true);
        set_maximal(other, GET(last->signature), GET(last->state));
        SET(states->count, GET(states->count) - 1);
    }
}

static void add_maximal(Worker *w, Bucket *bucket, Stored *state)
{
    Antichain *states = GET(bucket->states);
    uint32_t count = states ? GET(states->count) : 0;
    if (!states || count == states->capacity) {
        uint32_t capacity = count ? 2 * count : 1;
        size_t bytes = sizeof(Antichain) + count * sizeof(Maximal);
        states = copied(w, ROUND, states, count ? bytes : 0, sizeof(Antichain) + capacity * sizeof(Maximal));
        states->capacity = capacity;
    }
    set_maximal(&states->items[count], signature_of(w, state->components), state);
    SET(states->count, count + 1);
    SET(bucket->states, states);
}

/* From its high bits to its low ones, a priority has the rank, the messages, and 32 bits for the order of arrival. */
#define RANK_SHIFT 44
#define MOST_COUNTED 4095 /* messages, which fit into the 12 bits between the others */

/* States that are early in the graphs of the nodes come first, and of these the ones with many messages. So a state is
 * seldom expanded before one that subsumes it. But new edges often lead to more, and these are best learnt early. */
static uint64_t priority_of(const Worker *w, Component *const *state)
{
    uint64_t rank = 0, messages = 0;
    for (uint32_t node = 0; node <= w->centre; node++) {
        rank += GET(state[node]->local->rank);
        messages += count_bits(state[node]->inbox, 0, 64 * inbox_words(state[node]));
    }
    return (w->has_learnt ? 0 : rank << RANK_SHIFT) | (messages < MOST_COUNTED ? MOST_COUNTED - messages : 0) << 32;
}

void store_state(Worker *w, Component *const *state, const Stored *parent, Step step)
{
    size_t width = w->centre + 1;
    Bucket *bucket = NULL;
    find_ties(w, state);
    w->images.count = 0;
    RESERVE(w, w->images, w->ties.count * width);
    FOR_EACH_ITEM(tie, w->ties) {
        Component **image = w->images.items + w->images.count;
        state_image(w, state, *tie, image);
        if (!bucket)
            bucket = bucket_of(w, image);
        else if (!memcmp(image, w->images.items, width * sizeof *image))
            continue;
        if (is_subsumed(w, bucket, image)) return;
        w->images.count += width;
    }
    Stored *stored = allocate(w, ROUND, sizeof(Stored) + width * sizeof *state);
    *stored = (Stored){parent, step, w->ties.items[0], false};
    memcpy(stored->components, w->images.items, width * sizeof *state);
    lock(w, &w->search->bucket_locks[bucket->entry.number % BUCKET_LOCKS]);
    bool is_new = true;
    for (size_t at = 0; at < w->images.count && is_new; at += width)
        is_new = !is_subsumed(w, bucket, w->images.items + at);
    for (size_t at = 0; at < w->images.count && is_new; at += width) remove_subsumed(w, bucket, w->images.items + at);
    if (is_new) add_maximal(w, bucket, stored);
    unlock(w);
    if (is_new) PUSH(w, w->fresh, (Waiting){priority_of(w, stored->components), stored});
}
