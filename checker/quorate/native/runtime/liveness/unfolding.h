/* The graph of all states, from that of a search with TWINS, which has one state of each orbit. No step is evaluated.
 *
 * If a stored state r has a step to h^-1(t), where t is stored, then each image g(r) has one to (g h^-1)(t). Its goals,
 * the bits of its action and its fairness group are the images of those in r. unfolding.py has the argument.
 */
#ifndef UNFOLDING_H
#define UNFOLDING_H

#include "stored_graph.h"

#ifdef TWINS

#define ACTION_BITS (32 - GROUP_BITS)

/* A group of permutations, by their numbers. 0 is the identity. */
typedef struct {
    const uint16_t *quotients; /* the number of g h^-1 is at `g * count + h` */
    const uint32_t *images;    /* a row for each: the images of 64 findings, of the bits of an action, and of groups */
    uint32_t count, width;     /* of the rows */
} Permutations;

HOT uint64_t permute_bits(uint64_t bits, const uint32_t *images)
{
    uint64_t permuted = 0;
    FOR_EACH_BIT(bit, bits) permuted |= UINT64_C(1) << images[bit];
    return permuted;
}

/* Numbers the different images of each canonical state. That of g(r) is at `r * count + g`, plus one. Returns the
 * number of their steps. */
static uint64_t number_images(FairGraph *g, const FairGraph *orbits, const Permutations *group, uint32_t *numbers)
{
    uint64_t steps = 0;
    for (uint32_t r = 0; r < orbits->states && (r % 1024 || going(g)); r++) {
        State s;
        uint32_t count, before = g->states, *row = numbers + (size_t)r * group->count;
        load_state(g->search, entry_at(g->search, r), &s);
        const uint32_t *least = canonical_renamings(g->search->workers, &s, &count);
        if (!least || g->states >= OUTSIDE - group->count) {
            if (going(g)) fail(g, FAIR_UNSUPPORTED);
            break;
        }
        if (least[0]) continue; /* it is from the first levels, which also have the canonical state */
        for (uint32_t p = 0; p < group->count; p++) {
            if (row[p]) continue;
            g->states++;
            for (uint32_t i = 0; i < count; i++) row[group->quotients[p * group->count + least[i]]] = g->states;
        }
        if (r < orbits->initial) g->initial = g->states;
        steps += (g->states - before) * (orbits->first[r + 1] - orbits->first[r]);
    }
    return steps;
}

/* Writes the goals and the steps of the state s, which is the image of r under p. */
static void add_image(FairGraph *g, const FairGraph *orbits, const Permutations *group, const uint32_t *numbers,
                      uint32_t s, Image image)
{
    const uint32_t r = image.stored, *findings = group->images + (size_t)image.permutation * group->width,
                   *action_bits = findings + 64, *groups = action_bits + ACTION_BITS;
    const uint16_t *quotients = group->quotients + image.permutation * group->count;
    Edge *out = g->edges + g->first[s];
    for (const Edge *edge = orbits->edges + orbits->first[r]; edge < orbits->edges + orbits->first[r + 1]; edge++) {
        uint64_t key = orbits->groups[group_of(*edge)], served = (uint32_t)(key >> 12);
        uint32_t label = (uint32_t)permute_bits(action_of_edge(*edge), action_bits) << GROUP_BITS, target = NONE;
        if (served) label |= group_number(g, (uint64_t)groups[served - 1] << 12 | (key & 4095));
        if (edge->target != NONE) {
            target = numbers[(size_t)edge->target * group->count + quotients[key >> 12 >> RENAMING_SHIFT]] - 1;
            if (target == NONE) fail(g, FAIR_UNSUPPORTED);
        }
        *out++ = (Edge){target, label};
    }
    g->first[s + 1] = (uint64_t)(out - g->edges);
    g->goals[s] = permute_bits(orbits->goals[r], findings);
    g->bounded[s] = orbits->bounded[r];
    g->images[s] = image;
}

static void unfold(FairGraph *g, const FairGraph *orbits, const Permutations *group, uint32_t *numbers)
{
    uint64_t steps = number_images(g, orbits, group, numbers);
    uint64_t bytes = (steps + orbits->first[orbits->states]) * sizeof(Edge) + g->states * sizeof(Image);
    if (g->search->bytes + bytes > g->search->options.max_bytes) fail(g, FAIR_MEMORY);
    g->groups = new_array(g, GROUPS, sizeof *g->groups);
    g->edges = new_array(g, steps, sizeof *g->edges);
    g->images = new_array(g, g->states, sizeof *g->images);
    new_arrays(g);
    for (uint32_t r = 0, s = 0; r < orbits->states && (r % 1024 || going(g)); r++)
        for (uint32_t p = 0; p < group->count; p++)
            if (numbers[(size_t)r * group->count + p] == s + 1)
                add_image(g, orbits, group, numbers, s++, (Image){r, p});
}

/* Frees the graph of orbits, and returns that of all states. NULL: out of memory. */
FairGraph *fair_unfold(FairGraph *orbits, const uint16_t *quotients, const uint32_t *images, uint32_t count,
                       uint32_t width)
{
    uint32_t *numbers = calloc((size_t)orbits->states * count + 1, sizeof *numbers);
    FairGraph *g = numbers ? calloc(1, sizeof *g) : NULL;
    if (g) {
        *g = (FairGraph){.search = orbits->search, .strong = orbits->strong};
        unfold(g, orbits, &(Permutations){quotients, images, count, width}, numbers);
    }
    free(numbers);
    fair_free(orbits);
    return g;
}

/* The permutation that turns the result of `fair_state` into the state of the run. */
uint32_t fair_permutation(const FairGraph *g, uint32_t place) { return image_at(g, g->path[place]).permutation; }

#endif
#endif
