#include "classes.h"

#include "../containers/memory.h"
#include "../containers/table.h"
#include "model_calls.h"
#include "nodes.h"

HOT uint32_t slot_count(const Worker *w, const Local *local) { return GET(w->search->slots[local->node].count); }

/* The partition in which slots with the same key are in one class. The keys are in `numbers`. */
static const Classes *classes_by_keys(Worker *w)
{
    size_t count = w->numbers.count, capacity = 4;
    while (capacity < 2 * count) capacity *= 2;
    w->first.count = 0;
    RESERVE(w, w->first, count + 1 + capacity);
    uint32_t *first = w->first.items, *table = memset(first + count + 1, 0, capacity * sizeof *table);
    const uint64_t *keys = w->numbers.items;
    for (uint32_t slot = 0; slot < count; slot++) {
        size_t at = mix(1, keys[slot]) & (capacity - 1);
        while (table[at] && keys[table[at] - 1] != keys[slot]) at = (at + 1) & (capacity - 1);
        if (!table[at]) table[at] = slot + 1;
        first[slot] = table[at] - 1;
    }
    first[count] = (uint32_t)count; /* a key consists of whole words */
    return intern(w, CLASSES, first, 8 * ((count + 1) / 2));
}

/* What distinguishes effects. Marks do until they are known to occur, so that no action or bound is overlooked. */
static uint64_t key_of_effect(const Worker *w, const Effect *effect, uint32_t slot)
{
    if (effect->needs_centre || has_bit(effect->marks, MARK_WATCHED(w->task))) return (uint64_t)slot << 2 | 1;
    for (uint32_t i = 0; i < w->search->mark_words; i++)
        if (effect->marks[i] & ~w->search->known[i]) return (uint64_t)effect->entry.number << 2 | 2;
    const Result *result = effect->result;
    return outcome_count(result) || batch_size(result->eager) ? (uint64_t)result->entry.number << 2 | 3 : 0;
}

void find_own_classes(Worker *w)
{
    Analysis *analysis = w->search->analysis;
    for (uint64_t i; (i = w->search->cursor++) < analysis->count;) {
        Local *local = analysis->locals[i];
        if (!GET(local->rank) || local->node == w->centre) continue;
        leave_if_ended(w);
        if (local->own && analysis->keeps_own) continue;
        w->numbers.count = 0;
        PUSH(w, w->numbers, 0);
        local->quiet = 1;
        for (uint32_t slot = 1; slot < slot_count(w, local); slot++) {
            const Effect *effect = effect_of(w, local, slot);
            PUSH(w, w->numbers, key_of_effect(w, effect, slot));
            local->quiet += local->quiet == slot && !batch_size(effect->result->eager);
        }
        local->own = classes_by_keys(w);
    }
}

/* The coarsest partition that refines both. The first may be NULL. */
static const Classes *meet(Worker *w, const Classes *a, const Classes *b)
{
    if (!a || a == b) return b;
    const Classes *key[] = {a, b};
    const Meet *known = lookup(w, MEETS, key, sizeof key);
    if (known) return known->meet;
    w->numbers.count = 0;
    for (uint32_t slot = 0; slot < a->entry.size / 4; slot++)
        PUSH(w, w->numbers, (uint64_t)class_of(a, slot) << 32 | class_of(b, slot));
    Meet head = {.meet = classes_by_keys(w)};
    insert(w, MEETS, key, sizeof key, &head, NULL);
    return head.meet;
}

#define FOR_EACH_EDGE(edge, local) for (const Edge *edge = GET((local)->edges); edge; edge = edge->next)

/* Find the classes of a strongly connected component. Those of all later components are known. */
static void complete_component(Worker *w, Analysis *analysis, const uint32_t *members, size_t count)
{
    const Classes *classes = NULL;
    for (size_t i = 0; i < count; i++) {
        classes = meet(w, classes, analysis->locals[members[i]]->own);
        FOR_EACH_EDGE(edge, analysis->locals[members[i]])
            if (analysis->visits[edge->to->entry.number].root) classes = meet(w, classes, edge->to->latest);
    }
    for (size_t i = 0; i < count; i++) {
        analysis->locals[members[i]]->latest = classes;
        analysis->visits[members[i]].root = members[0] + 1;
    }
}

/* Tarjan's algorithm. Writes the local states to `finished`, each after all of other components that it leads to. */
static void complete_components(Worker *w, Analysis *analysis, uint32_t *finished)
{
    uint32_t *path = allocate(w, ROUND, analysis->count * sizeof *path), length = 0, time = 0;
    uint32_t *open = allocate(w, ROUND, analysis->count * sizeof *open), open_count = 0;
    for (uint32_t start = 0; start < analysis->count; start++) {
        if (analysis->locals[start]->own && !analysis->visits[start].order) path[length++] = start;
        while (length) {
            uint32_t here = path[length - 1];
            Visit *visit = &analysis->visits[here];
            if (!visit->order) {
                visit->order = visit->low = ++time;
                visit->next = GET(analysis->locals[here]->edges);
                open[open_count++] = here;
            }
            if (visit->next) {
                uint32_t there = visit->next->to->entry.number;
                const Visit *later = &analysis->visits[there];
                if (!later->order) {
                    path[length++] = there;
                    continue;
                }
                if (!later->root && later->low < visit->low) visit->low = later->low;
                visit->next = visit->next->next;
                continue;
            }
            length--;
            if (visit->low != visit->order) continue;
            leave_if_ended(w);
            uint32_t end = open_count;
            while (open[--open_count] != here) continue;
            complete_component(w, analysis, open + open_count, end - open_count);
            for (uint32_t i = open_count; i < end; i++) finished[analysis->reached++] = open[i];
        }
    }
}

static bool refines(const Classes *fine, const Classes *coarse)
{
    for (uint32_t slot = 0; fine && fine != coarse && slot < fine->entry.size / 4; slot++)
        if (class_of(coarse, slot) != class_of(coarse, fine->first[slot])) return false;
    return true;
}

uint64_t own_knowledge(const Search *search)
{
    uint64_t sum = count_bits(search->known, 0, 64 * search->mark_words);
    for (uint32_t node = 0; node < search->task->node_count; node++) sum += GET(search->slots[node].count);
    return sum;
}

void begin_analysis(Worker *w)
{
    Analysis *analysis = w->search->analysis = allocate(w, ROUND, sizeof *analysis);
    analysis->count = count_of(w->search, LOCALS);
    analysis->locals = (Local **)entries_of(w, LOCALS);
    analysis->visits = allocate(w, ROUND, analysis->count * sizeof(Visit));
    analysis->keeps_own = w->search->own_knowledge == own_knowledge(w->search);
    w->search->own_knowledge = own_knowledge(w->search);
}

void end_analysis(Worker *w)
{
    Analysis *analysis = w->search->analysis;
    uint32_t *finished = allocate(w, ROUND, analysis->count * sizeof *finished);
    complete_components(w, analysis, finished);
    analysis->confirms = true;
    for (uint32_t i = analysis->reached; i--;) {
        Local *local = analysis->locals[finished[i]];
        uint32_t root = analysis->visits[finished[i]].root, rank = analysis->visits[root - 1].depth + 1;
        SET(local->rank, rank);
        FOR_EACH_EDGE(edge, local) {
            uint32_t later = analysis->visits[edge->to->entry.number].root;
            if (later != root && analysis->visits[later - 1].depth < rank) analysis->visits[later - 1].depth = rank;
        }
        analysis->confirms &= refines(local->classes, local->latest);
        analysis->changed += local->classes != local->latest;
    }
}

void adopt_classes(Search *search)
{
    for (uint32_t i = 0; i < search->analysis->count; i++)
        search->analysis->locals[i]->classes = search->analysis->locals[i]->latest;
}
