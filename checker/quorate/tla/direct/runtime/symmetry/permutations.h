/* A group of permutations of atoms, and the images of values. Each machine remembers recent results.
 *
 * A small group has a *row* for each permutation. A large one has *blocks*, whose atoms can be permuted freely. A row
 * then stands for all permutations that take each atom into a certain block, and names the first atom of that block.
 * refinement.h chooses among these. A permutation is the number of a row, or a sequence with the images of `atoms`.
 *
 * Each value keeps only the rows that give its image the least hash, for the values after it. So only the chosen image
 * is built. If two hashes collide in a group without blocks, two symmetric states may both be stored.
 */
#ifndef TLA_PERMUTATIONS_H
#define TLA_PERMUTATIONS_H

#include "../operations/order.h"

#define IMAGE_CACHE_BITS 16
#define FEW_ITEMS 5

#define MAX_MOVED 255 /* as in permutations.py */
#define SUMMARY_WORDS (1 << 19)

static struct {
    const Value *rows; /* each has the image of each word below `width`. The first one includes the identity */
    Value width;
    Value all;              /* the list of their numbers */
    bool is_found;          /* nobody has declared it, so it renames states, and not only their views */
    uint32_t size;          /* of `atoms`; 0 without blocks */
    Value atoms[MAX_MOVED]; /* all that are moved, block after block */
    uint8_t *numbers;       /* for each word below `width`: its position there, or MAX_MOVED */
} group;

typedef struct {
    Value of, with; /* a value, and a permutation or a list of them */
    uint64_t result;
} Known;

struct Images {
    Known hashes[2 << IMAGE_CACHE_BITS], images[1 << IMAGE_CACHE_BITS], ties[1 << IMAGE_CACHE_BITS];
    uint32_t summaries[]; /* only with blocks; see `summary_of` */
};

static void clear_group(void)
{
    free(group.numbers);
    memset(&group, 0, sizeof group);
}

/* Lists the moved atoms, if the group has blocks. Returns false if there is no memory. */
static bool number_atoms(void)
{
    const Value *first = group.rows, width = group.width;
    bool has_blocks = false;
    for (Value v = 0; v < width; v++) has_blocks |= first[v] != v && first[first[v]] == first[v];
    if (!has_blocks) return true;
    if (!(group.numbers = malloc(width))) return false;
    memset(group.numbers, MAX_MOVED, width);
    for (size_t i = 0; i < (size_t)length_of(group.all) * width; i++)
        if (group.rows[i] != i % width) group.numbers[group.rows[i]] = 0;
    for (Value block = 0; block < width; block++) {
        if (first[block] != block || group.numbers[block] == MAX_MOVED) continue;
        group.atoms[group.numbers[block] = (uint8_t)group.size++] = block;
        for (Value v = 0; v < width; v++)
            if (first[v] == block && v != block) group.atoms[group.numbers[v] = (uint8_t)group.size++] = v;
    }
    return true;
}

/* In a group with blocks: the position of a word among the moved atoms, or MAX_MOVED. */
HOT uint32_t number_of_atom(Value v) { return v < group.width ? group.numbers[v] : MAX_MOVED; }

/* The result of a function, from a table of such a size if it is there. */
HOT uint64_t cached_result(Machine *m, Known *table, uint32_t size, Value of, Value with,
                           uint64_t (*compute)(Machine *, Value, Value))
{
    Known *known = &table[((of * UINT64_C(0x9e3779b97f4a7c15) >> 40) + with) & (size - 1)];
    if (known->of != of || known->with != with) *known = (Known){of, with, compute(m, of, with)};
    return known->result;
}

HOT Value renamed_word(Value v, uint32_t permutation)
{
    if (v >= group.width) return v;
    if (permutation < FIRST_STORED) return group.rows[(size_t)permutation * group.width + v];
    return group.numbers[v] < MAX_MOVED ? items_of(permutation)[group.numbers[v]] : v;
}

static uint64_t compute_image_hash(Machine *m, Value v, uint32_t permutation);
static uint64_t build_permuted_value(Machine *m, Value v, uint32_t permutation);

HOT uint64_t hash_of_image(Machine *m, Value v, uint32_t permutation)
{
    if (v < FIRST_STORED) return renamed_word(v, permutation);
    return cached_result(m, m->images->hashes, 2 << IMAGE_CACHE_BITS, v, permutation, compute_image_hash);
}

HOT Value image_of(Machine *m, Value v, uint32_t permutation)
{
    if (v < FIRST_STORED) return renamed_word(v, permutation);
    return (Value)cached_result(m, m->images->images, 1 << IMAGE_CACHE_BITS, v, permutation, build_permuted_value);
}

/* Hashes the image of a value without building it. A sum does not depend on the order of the items. */
static uint64_t compute_image_hash(Machine *m, Value v, uint32_t permutation)
{
    uint64_t sum = *header_of(v);
    /* the same in each heap */
    if (kind_of(v) < SET_KIND) return hash_of_words(*header_of(v), items_of(v), length_of(v));
    check_depth(m);
    const Value *keys = form_of(v) == FUNCTION ? items_of(domain_of(m, v)) : NULL;
    for (uint32_t i = 0; i < length_of(v); i++) {
        uint64_t key = keys ? hash_of_image(m, keys[i], permutation) : form_of(v) == SEQUENCE ? i : 0;
        sum += mix(mix(key, 0), hash_of_image(m, items_of(v)[i], permutation));
    }
    return mix(sum, 1);
}

static uint64_t build_permuted_value(Machine *m, Value v, uint32_t permutation)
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
    if (m->met_incomparable) note_order_dependence();
    m->met_incomparable = m->has_compared_moved = false; /* only a node can have a flag */
    return pop_value(m, form_of(v), first);
}

/* Those of the rows that give the image of a value the least hash. */
static uint64_t least_permutations(Machine *m, Value v, Value among)
{
    Value *first = reserve_words(m, length_of(among));
    uint64_t least = UINT64_MAX;
    FOR_EACH_ITEM(permutation, among) {
        uint64_t hash = hash_of_image(m, v, *permutation);
        if (hash < least) m->top = first, least = hash;
        if (hash == least) push_word(m, *permutation);
    }
    /* a collision would spoil the counts */
    for (const Value *tied = first + 1; reordering.is_on && !group.size && tied < m->top; tied++)
        if (image_of(m, v, *tied) != image_of(m, v, *first)) note_order_dependence();
    return pop_value(m, SEQUENCE, first);
}

HOT void prepare_images(Machine *m)
{
    if (m->images) return;
    size_t bytes = sizeof *m->images + (group.size ? SUMMARY_WORDS * sizeof(uint32_t) : 0);
    if (!(m->images = calloc(1, bytes))) fail_with(m, NO_MEMORY);
    count_own_bytes(m, (int64_t)bytes);
}

/* The rows that can give some values their canonical image. Without blocks, as many permutations keep the values. */
HOT Value least_rows(Machine *m, const Value *values, uint32_t count)
{
    Value tied = group.all;
    prepare_images(m);
    for (uint32_t late = 0; late < 2; late++) /* large values cost most, and often find only one permutation left */
        for (const Value *v = values; v < values + count && length_of(tied) > 1; v++)
            if ((*v >= FIRST_STORED && (form_of(*v) == SET || length_of(*v) > FEW_ITEMS)) == late)
                tied = (Value)cached_result(m, m->images->ties, 1 << IMAGE_CACHE_BITS, *v, tied, least_permutations);
    return tied;
}

HOT void permute_values(Machine *m, Value *values, uint32_t count, uint32_t permutation)
{
    for (Value *v = values; permutation && v < values + count; v++) *v = image_of(m, *v, permutation);
}

#endif
