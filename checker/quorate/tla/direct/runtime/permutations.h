/* Symmetry reduction: the least image of a list of values under a group of permutations of model values.
 *
 * Each value keeps only the permutations that give it its least image, for the values after it. Any fixed order of the
 * images will do, so their words are compared. Each machine remembers recent images.
 */
#ifndef TLA_PERMUTATIONS_H
#define TLA_PERMUTATIONS_H

#include "order.h"

#define IMAGE_BITS 17
#define LEAST_BITS 16

static struct {
    const Value *rows; /* for each permutation, the image of each model value. The first one is the identity */
    Value all, identity; /* lists of numbers of permutations */
} group;

struct Images {
    struct {
        Value of, permutation, image;
    } images[1 << IMAGE_BITS];
    struct {
        Value of, among, least, tied;
    } least[1 << LEAST_BITS];
};

static Value stored_image(Machine *m, Value v, uint32_t permutation);

HOT Value image_of(Machine *m, Value v, uint32_t permutation)
{
    if (is_model_value(v)) return group.rows[(size_t)permutation * heap.first_string + v];
    return v < FIRST_STORED || !permutation ? v : stored_image(m, v, permutation);
}

static Value new_image(Machine *m, Value v, uint32_t permutation)
{
    Value *first = reserve_words(m, length_of(v) + 1);
    if (kind_of(v) < SET_KIND) return v;
    check_depth(m);
    FOR_EACH_ITEM(item, v) push_word(m, NO_VALUE);
    if (form_of(v) == FUNCTION) {
        Value domain = domain_of(m, v), to = image_of(m, domain, permutation);
        for (uint32_t i = 0; i < length_of(v); i++) {
            uint32_t j = position_in(m, to, image_of(m, items_of(domain)[i], permutation));
            first[j] = image_of(m, items_of(v)[i], permutation);
        }
        push_word(m, to);
    } else {
        for (uint32_t i = 0; i < length_of(v); i++) first[i] = image_of(m, items_of(v)[i], permutation);
    }
    if (same_words(first, items_of(v), (uint32_t)(m->top - first))) {
        m->top = first;
        return v;
    }
    if (form_of(v) == SET) sort_items(m, first, length_of(v));
    m->has_clashed = false; /* the original has its remark */
    return pop_value(m, form_of(v), first);
}

static Value stored_image(Machine *m, Value v, uint32_t permutation)
{
    __auto_type known = &m->images->images[(v * 0x9e3779b1u + (permutation << (32 - IMAGE_BITS))) >> (32 - IMAGE_BITS)];
    if (known->of == v && known->permutation == permutation) return known->image;
    Value image = new_image(m, v, permutation);
    known->of = v;
    known->permutation = permutation;
    return known->image = image;
}

static UNUSED void make_canonical(Machine *m, Value *values, uint32_t count)
{
    if (!m->images) {
        if (!(m->images = calloc(1, sizeof *m->images))) fail_with(m, NO_MEMORY);
        count_own_bytes(m, sizeof *m->images);
    }
    for (Value tied = group.all, *v = values; v < values + count && tied != group.identity; v++) {
        __auto_type known = &m->images->least[mix(*v, tied) >> (64 - LEAST_BITS)];
        if (known->of != *v || known->among != tied) {
            Value least = UINT32_MAX, *first = reserve_words(m, length_of(tied));
            FOR_EACH_ITEM(permutation, tied) {
                Value image = image_of(m, *v, *permutation);
                if (image < least) m->top = first, least = image;
                if (image == least) push_word(m, *permutation);
            }
            known->tied = pop_value(m, SEQUENCE, first);
            known->of = *v;
            known->among = tied;
            known->least = least;
        }
        *v = known->least;
        tied = known->tied;
    }
}

#endif
