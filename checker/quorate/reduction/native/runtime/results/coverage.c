#include "coverage.h"

#include "../containers/memory.h"
#include "../containers/table.h"
#include "../exploration/expansion.h"
#include "../nodes/model_calls.h"
#include "../nodes/nodes.h"
#include "../states/components.h"
#include "../states/counters.h"
#include "../states/store.h"

/* for one thread; more need the shared cursor less often, but divide the work less evenly */
#define BUCKETS_AT_ONCE 256

static void mark_images(Worker *w, Local *local, uint64_t sample)
{
    if (local->samples && has_bit(local->samples, (unsigned)sample)) return;
    for (uint32_t r = 0; r < w->task->renaming_count; r++) {
        Local *image = local_image(w, local, r);
        if (!image->samples) image->samples = allocate(w, LASTING, 8 * SAMPLE_WORDS);
        put_bit(image->samples, (unsigned)sample);
    }
}

void read_samples(Worker *w)
{
    Coverage *coverage = w->search->coverage;
    coverage->samples = allocate(w, ROUND, coverage->count * sizeof(Sample));
    for (uint64_t i = 0, first = 0; i < coverage->count; i++) {
        const uint64_t *packed = coverage->states + i * w->task->state_words;
        Local **locals = allocate(w, ROUND, (w->centre + 1) * sizeof *locals);
        leave_if_ended(w);
        if (coverage->begins[i]) first = coverage->sent.count;
        gather_new(w, w->alone, packed);
        APPEND(w, coverage->sent, w->gathered.items, w->gathered.count);
        for (uint32_t node = 0; node <= w->centre; node++) mark_images(w, locals[node] = local_in(w, node, packed), i);
        mark_images(w, without_counters(w, locals[w->centre]), i);
        coverage->samples[i] = (Sample){locals, first, coverage->sent.count};
        coverage->open[i / 64] |= BIT(i % 64);
    }
    coverage->buckets = (Bucket **)entries_of(w, BUCKETS);
}

/* The variables of the centre in `closures`, if they differ from these only by lower counters. Otherwise these. */
static Local *with_stored_counters(Worker *w, Local *centre)
{
    Component *stored = w->closures[w->centre].items[0].component;
    bool is_like = exact_part(stored)->local == without_counters(w, centre);
    return is_like && has_counted_no_more(w->task, stored->local, centre) ? stored->local : centre;
}

/* Whether a message is dead in a component, or an equivalent one is in its inbox. */
static bool has_equivalent(Worker *w, const Component *component, Message *message)
{
    const Classes *classes = component->local->latest;
    uint32_t slot = slot_of(w, message, component->local->node), wanted = class_of(classes, slot);
    if (!wanted || has_slot(component, slot)) return true;
    FOR_EACH_SLOT(other, component)
        if (class_of(classes, other) == wanted) return true;
    return false;
}

/* Whether `sent` can still read an observed message, with this centre and these local states. */
static bool is_live(Worker *w, const Component *centre, Local *const *locals, Message *message)
{
    bool has_watcher = !message->watchers;
    FOR_EACH_BIT(node, message->watchers)
        has_watcher |= class_of(locals[node]->latest, watched_slot(w, message, node)) != 0;
    return has_watcher && !is_shut_out(w, centre, message);
}

/* Whether a component has all messages of the image of a sample for its node and, in the centre, no other exact ones.
 * Dead messages do not count. `locals` are those of the image. */
static bool has_messages(Worker *w, const Sample *sample, uint32_t renaming, Local *const *locals, Component *component)
{
    uint64_t node = component->local->node, exact = 0;
    for (size_t i = sample->first; i < sample->end; i++) {
        Message *message = message_image(w, w->search->coverage->sent.items[i], renaming);
        if (!(message->readers & BIT(node)) || (node == w->centre && !is_live(w, component, locals, message))) continue;
        if (!has_equivalent(w, component, message)) return false;
        exact += message->exact;
    }
    if (node != w->centre) return true;
    FOR_EACH_SLOT(slot, exact_part(component))
        exact -= is_live(w, component, locals, message_at(w->search, node, slot));
    return !exact;
}

/* Whether the product of the `closures` covers an image of a sample. Their local states are in `covered`. */
static bool covers(Worker *w, const Sample *sample, uint32_t renaming)
{
    Local *images[MOST_NODES + 1];
    for (uint32_t node = 0; node <= w->centre; node++) {
        images[node] = local_image(w, sample->locals[sources_of(w, renaming)[node]], renaming);
        if (node == w->centre) images[node] = with_stored_counters(w, images[node]);
        if (!is_stamped(&w->covered, images[node]->entry.number)) return false;
    }
    for (uint32_t node = w->centre + 1; node--;) {
        bool is_covered = false;
        FOR_EACH_ITEM(member, w->closures[node])
            if (!is_covered && member->component->local == images[node])
                is_covered = has_messages(w, sample, renaming, images, member->component);
        if (!is_covered) return false;
    }
    return true;
}

/* Keep the `candidates` that have a local state of the closure of a node. Returns whether there are any. */
static bool narrow(Worker *w, const Stored *state, uint32_t node, uint64_t *candidates)
{
    uint64_t some[SAMPLE_WORDS] = {0}, any = 0;
    find_closure(w, state->components, node, &w->closures[node], NULL);
    FOR_EACH_ITEM(member, w->closures[node]) {
        const Component *marked = node == w->centre ? exact_part(member->component) : member->component;
        const uint64_t *samples = marked->local->samples;
        for (int i = 0; samples && i < SAMPLE_WORDS; i++) some[i] |= samples[i];
    }
    for (int i = 0; i < SAMPLE_WORDS; i++) any |= candidates[i] &= some[i];
    return any;
}

static void cover_with(Worker *w, const Stored *state)
{
    Coverage *coverage = w->search->coverage;
    uint64_t candidates[SAMPLE_WORDS];
    for (int i = 0; i < SAMPLE_WORDS; i++) candidates[i] = GET(coverage->open[i]);
    for (uint32_t node = w->centre + 1; node--;)
        if (!narrow(w, state, node, candidates)) return;
    clear_stamps(&w->covered);
    for (uint32_t node = 0; node <= w->centre; node++)
        FOR_EACH_ITEM(member, w->closures[node]) stamp(w, &w->covered, member->component->local->entry.number);
    FOR_EACH_BIT_IN_ROW(i, candidates, 0, MOST_SAMPLES) {
        uint32_t r = 0;
        while (r < w->task->renaming_count && !covers(w, &coverage->samples[i], r)) r++;
        if (r < w->task->renaming_count) coverage->open[i / 64] &= ~BIT(i % 64);
    }
}

void cover_samples(Worker *w)
{
    Search *search = w->search;
    for (uint64_t first, count = count_of(search, BUCKETS); (first = BUCKETS_AT_ONCE * search->cursor++) < count;) {
        leave_if_ended(w);
        for (uint64_t i = first; i < count && i < first + BUCKETS_AT_ONCE; i++) {
            const Antichain *states = GET(search->coverage->buckets[i]->states);
            for (uint32_t k = states ? GET(states->count) : 0; k--;) cover_with(w, GET(states->items[k].state));
        }
    }
}
