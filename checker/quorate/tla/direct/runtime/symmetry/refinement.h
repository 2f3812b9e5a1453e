/* The canonical image of a list of values, under a group whose permutations need not be listed.
 *
 * A *colouring* stands for all permutations that take each atom into the cell of its colour (colours.h). The rows of a
 * group with blocks are colourings. Three steps narrow one down to a single permutation, which is a *leaf*:
 *
 * - Cells are split by keys that hash the places of each atom in the values. A *column* is a function that gives atoms
 *   plain words. These are exact keys, so it needs no further look.
 * - If each permutation of a cell keeps the values, its atoms get different colours in any order.
 * - Otherwise each atom of the first cell is singled out in turn, and the least image is taken.
 *
 * No step depends on the names of atoms, so all images of the values have the same leaves up to their names, and the
 * same least one. Hashes only guide the search. Whether a permutation keeps the values, and which image is the least,
 * is decided on the values themselves. So a collision costs time, and changes no count.
 *
 * Two leaves with one image differ by a permutation that keeps the values. If they lie below two atoms that were
 * singled out in one cell, it maps one branch onto the other, so the second needs no search. The number of the branches
 * with the least image is the factor by which the permutations that keep the values become fewer in this step. That
 * gives the size of the orbit.
 */
#ifndef TLA_REFINEMENT_H
#define TLA_REFINEMENT_H

#include "colours.h"
#include "permutations.h"

#define MAX_ORBIT (UINT64_C(1) << 48) /* it stands for all greater sizes too */

typedef struct {
    Value permutation; /* that gives the canonical image */
    uint64_t orbit;    /* the number of different images */
} Canonical;

typedef struct {
    const Value *values;
    uint32_t count;
} ValueList;

typedef struct {
    uint8_t colour[MAX_MOVED], at[MAX_MOVED];
} Colouring;

/* The result for the permutations of a colouring, and the leaf that was reached first. */
typedef struct {
    Canonical least;
    Value first_leaf;
} Branch;

/* The size of an orbit, times a fraction that is at least 1. The result must be an integer. */
HOT uint64_t scale_orbit(uint64_t orbit, uint64_t times, uint32_t divisor)
{
    if (orbit == MAX_ORBIT || times == MAX_ORBIT || __builtin_mul_overflow(orbit, times, &orbit)) return MAX_ORBIT;
    if (divisor > 1) orbit /= divisor;
    return orbit < MAX_ORBIT ? orbit : MAX_ORBIT;
}

/* The sequence with the first atom of each atom's cell. If all colours differ, this is a permutation. */
HOT Value store_colours(Machine *m, const uint8_t *colour)
{
    Value words[MAX_MOVED];
    for (uint32_t e = 0; e < group.size; e++) words[e] = group.atoms[colour[e]];
    return store_value(m, SEQUENCE, words, group.size);
}

/* --- keys --------------------------------------------------------------------------------------------------------- */

static const uint32_t *summary_of(Machine *m, Value v, Value colours);

/* Adds the keys that the atoms have within an item, at a place with this hash. Returns the hash of the item there. */
HOT uint32_t add_keys_of_item(Machine *m, uint32_t *restrict keys, Value item, Value colours, uint32_t place)
{
    if (item < FIRST_STORED) {
        uint32_t hash = (uint32_t)mix(mix(place, 0), renamed_word(item, colours));
        if (number_of_atom(item) < group.size) keys[number_of_atom(item)] += hash;
        return hash;
    }
    const uint32_t *summary = summary_of(m, item, colours), size = group.size;
    uint32_t hash = (uint32_t)mix(mix(place, 0), summary[size]);
    for (uint32_t e = 0; e < size; e++) keys[e] += summary[e] * (hash | 1);
    return hash;
}

/* A hash of the places that an atom has within a value. */
HOT uint32_t key_within(Machine *m, Value atom, Value v, Value colours)
{
    return v < FIRST_STORED ? v == atom : summary_of(m, v, colours)[number_of_atom(atom)];
}

static __attribute__((noinline)) void compute_summary(Machine *m, Value v, Value colours, uint32_t *summary)
{
    uint32_t size = group.size, keys[size], sum = *header_of(v);
    memset(keys, 0, sizeof keys);
    check_depth(m);
    spend(m, length_of(v));
    const Value *items = items_of(v), *domain = form_of(v) == FUNCTION ? items_of(domain_of(m, v)) : NULL;
    if (kind_of(v) < SET_KIND) sum = (uint32_t)hash_of_words(sum, items, length_of(v));
    for (uint32_t i = 0; kind_of(v) >= SET_KIND && i < length_of(v); i++) {
        uint32_t place = form_of(v) == SEQUENCE ? i + 1 : 0;
        if (domain)
            place =
                domain[i] < FIRST_STORED ? renamed_word(domain[i], colours) : summary_of(m, domain[i], colours)[size];
        uint32_t hash = add_keys_of_item(m, keys, items[i], colours, place);
        if (domain && number_of_atom(domain[i]) < size)
            keys[number_of_atom(domain[i])] += (uint32_t)mix(hash, key_within(m, domain[i], items[i], colours));
        else if (domain && domain[i] >= FIRST_STORED)
            add_keys_of_item(m, keys, domain[i], colours, hash);
        sum += hash;
    }
    for (uint32_t e = 0; e < size; e++) summary[e] = keys[e] ^ keys[e] >> 15;
    summary[size] = sum;
}

/* A key for each moved atom, and then a hash of a stored value. They depend on atoms only by their colours, and are
 * the same in each heap. The next call may overwrite them. */
static inline const uint32_t *summary_of(Machine *m, Value v, Value colours)
{
    uint32_t stride = group.size + 3, slots = SUMMARY_WORDS >> (32 - __builtin_clz(stride - 1));
    uint32_t *known = m->images->summaries + (mix(v, colours) >> 32 & (slots - 1)) * stride;
    if (known[0] != v || known[1] != colours) {
        compute_summary(m, v, colours, known + 2);
        known[0] = v;
        known[1] = colours;
    }
    return known + 2;
}

/* Splits the cells by keys, and multiplies `orbit` by the number of ways to distribute their atoms to the new cells.
 * Returns whether there are new cells. */
static bool split_colouring(Colouring *c, const uint64_t *keys, uint64_t *orbit)
{
    uint64_t ways = 1;
    uint8_t old[MAX_MOVED];
    memcpy(old, c->colour, group.size);
    split_cells(c->colour, c->at, group.size, keys);
    for (uint32_t i = 0; i < group.size; i++)
        if (old[c->at[i]] != c->colour[c->at[i]])
            ways = scale_orbit(ways, i + 1 - old[c->at[i]], i + 1 - c->colour[c->at[i]]);
    *orbit = scale_orbit(*orbit, ways, 1);
    return ways > 1;
}

static bool split_by_places(Machine *m, ValueList list, Colouring *c, uint64_t *orbit)
{
    uint32_t sums[group.size];
    uint64_t keys[group.size];
    Value colours = store_colours(m, c->colour);
    memset(sums, 0, sizeof sums);
    for (uint32_t i = 0; i < list.count; i++) add_keys_of_item(m, sums, list.values[i], colours, i);
    for (uint32_t e = 0; e < group.size; e++) keys[e] = sums[e];
    return split_colouring(c, keys, orbit);
}

/* Whether a value is a function without stored parts, and with moved atoms only as its keys. If so, this writes the
 * entry of each atom. */
HOT bool read_column(Value v, uint64_t *entries)
{
    if (form_of(v) != FUNCTION) return false;
    const Value *items = items_of(v), *keys = items_of(items[length_of(v)]);
    memset(entries, 0, group.size * sizeof *entries);
    for (uint32_t i = 0; i < length_of(v); i++) {
        if (keys[i] >= FIRST_STORED || items[i] >= FIRST_STORED || number_of_atom(items[i]) < MAX_MOVED) return false;
        if (number_of_atom(keys[i]) < MAX_MOVED) entries[number_of_atom(keys[i])] = items[i];
    }
    return true;
}

/* Splits the cells by the columns among some values, and pushes the others. Each permutation within the new cells
 * keeps the columns. */
static ValueList split_by_columns(Machine *m, ValueList list, Colouring *c, uint64_t *orbit)
{
    uint64_t entries[MAX_MOVED];
    Value *others = reserve_words(m, list.count);
    for (const Value *v = list.values; v < list.values + list.count; v++)
        if (read_column(*v, entries))
            split_colouring(c, entries, orbit);
        else
            push_word(m, *v);
    return (ValueList){others, (uint32_t)(m->top - others)};
}

/* --- interchangeable atoms ---------------------------------------------------------------------------------------- */

/* Whether the values stay as they are if each of some atoms is renamed to the next one, and the last to the first. */
static bool is_kept_by_cycle(Machine *m, ValueList list, const uint8_t *atoms, uint32_t length)
{
    uint8_t to[MAX_MOVED];
    if (!list.count) return true;
    for (uint32_t e = 0; e < group.size; e++) to[e] = (uint8_t)e;
    for (uint32_t i = 0; i < length; i++) to[atoms[i]] = atoms[i + 1 < length ? i + 1 : 0];
    Value cycle = store_colours(m, to);
    for (const Value *v = list.values; v < list.values + list.count; v++)
        if (image_of(m, *v, cycle) != *v) return false;
    return true;
}

/* Gives different colours to the atoms of each cell whose permutations all keep the values. A swap and a cycle generate
 * these. That tells no other atoms apart. */
static void order_interchangeable(Machine *m, ValueList list, Colouring *c)
{
    for (uint32_t first = 0, end; first < group.size; first = end) {
        end = end_of_cell(c->colour, c->at, group.size, first);
        uint32_t length = end - first;
        if (length < 2 || !is_kept_by_cycle(m, list, c->at + first, 2)) continue;
        if (length > 2 && !is_kept_by_cycle(m, list, c->at + first, length)) continue;
        for (uint32_t i = first; i < end; i++) c->colour[c->at[i]] = (uint8_t)i;
    }
}

/* --- the search --------------------------------------------------------------------------------------------------- */

/* An order of all values that is the same in each heap. */
static int compare_forms(Value a, Value b)
{
    while (a != b && a >= FIRST_STORED && b >= FIRST_STORED) {
        if (*header_of(a) != *header_of(b)) return *header_of(a) < *header_of(b) ? -1 : 1;
        uint32_t at = first_difference(items_of(a), items_of(b), length_of(a) + (form_of(a) == FUNCTION));
        bool has_values = kind_of(a) >= SET_KIND;
        a = items_of(a)[at];
        b = items_of(b)[at];
        if (!has_values) break;
    }
    return (a > b) - (a < b);
}

static int compare_images(Machine *m, ValueList list, Value p, Value q)
{
    int order = 0;
    for (const Value *v = list.values; v < list.values + list.count && !order; v++)
        order = compare_forms(image_of(m, *v, p), image_of(m, *v, q));
    return order;
}

/* Keeps the result with the lesser image. `equals` counts the results that have it, and is 0 before the first. */
HOT void keep_lesser_image(Machine *m, ValueList list, Canonical other, Canonical *least, uint32_t *equals)
{
    int order = *equals ? compare_images(m, list, other.permutation, least->permutation) : -1;
    if (order < 0) *least = other, *equals = 0;
    *equals += order <= 0;
}

static Branch search_leaves(Machine *m, ValueList list, Colouring *c, bool takes_first);

/* Searches the colouring in which the atom at a position comes before the others of its cell. */
static Branch single_out(Machine *m, ValueList list, const Colouring *c, uint32_t position, bool takes_first)
{
    Colouring finer = *c;
    uint32_t first = c->colour[c->at[position]], end = end_of_cell(c->colour, c->at, group.size, first);
    finer.at[first] = c->at[position];
    finer.at[position] = c->at[first];
    for (uint32_t i = first + 1; i < end; i++) finer.colour[finer.at[i]]++;
    return search_leaves(m, list, &finer, takes_first);
}

static Branch search_cell(Machine *m, ValueList list, const Colouring *c, uint32_t first)
{
    uint32_t length = end_of_cell(c->colour, c->at, group.size, first) - first, searched = 0, equals = 0;
    Branch branches[length];
    Canonical least = {0};
    for (uint32_t i = first; i < first + length; i++) {
        Value leaf = searched ? single_out(m, list, c, i, true).first_leaf : NO_VALUE;
        uint32_t alike = 0;
        while (alike < searched && compare_images(m, list, leaf, branches[alike].first_leaf)) alike++;
        if (alike == searched) branches[searched++] = single_out(m, list, c, i, false);
        keep_lesser_image(m, list, branches[alike].least, &least, &equals);
    }
    least.orbit = scale_orbit(least.orbit, length, equals);
    return (Branch){least, branches[0].first_leaf};
}

/* Refines a colouring, and finds its least leaf. If it `takes_first`, the result has only the first leaf. */
static Branch search_leaves(Machine *m, ValueList list, Colouring *c, bool takes_first)
{
    uint64_t orbit = 1;
    uint32_t first = 0;
    check_depth(m);
    for (bool is_finer = true; is_finer && !all_differ(c->colour, c->at, group.size);) {
        is_finer = list.count && split_by_places(m, list, c, &orbit);
        order_interchangeable(m, list, c);
    }
    while (first < group.size && end_of_cell(c->colour, c->at, group.size, first) == first + 1) first++;
    if (first == group.size) {
        Value leaf = store_colours(m, c->colour);
        return (Branch){{leaf, orbit}, leaf};
    }
    Branch branch = takes_first ? single_out(m, list, c, first, true) : search_cell(m, list, c, first);
    branch.least.orbit = scale_orbit(branch.least.orbit, orbit, 1);
    return branch;
}

static __attribute__((noinline)) Canonical refine_rows(Machine *m, ValueList list, Value rows)
{
    Canonical least = {0};
    uint32_t equals = 0;
    FOR_EACH_ITEM(row, rows) {
        Colouring c;
        uint8_t filled[group.size];
        memset(filled, 0, sizeof filled);
        for (uint32_t e = 0; e < group.size; e++) {
            uint8_t colour = c.colour[e] = (uint8_t)number_of_atom(renamed_word(group.atoms[e], *row));
            c.at[colour + filled[colour]++] = (uint8_t)e;
        }
        uint64_t orbit = 1;
        ValueList others = split_by_columns(m, list, &c, &orbit);
        Canonical found = search_leaves(m, others, &c, false).least;
        m->top -= others.count;
        found.orbit = scale_orbit(found.orbit, orbit, 1);
        keep_lesser_image(m, list, found, &least, &equals);
    }
    least.orbit = scale_orbit(least.orbit, length_of(group.all), equals);
    return least;
}

HOT Canonical find_canonical(Machine *m, const Value *values, uint32_t count)
{
    Value rows = least_rows(m, values, count);
    if (group.size) return refine_rows(m, (ValueList){values, count}, rows);
    return (Canonical){items_of(rows)[0], length_of(group.all) / length_of(rows)};
}

/* Replaces some values by their canonical image. */
static UNUSED Canonical make_canonical(Machine *m, Value *values, uint32_t count)
{
    Canonical canonical = find_canonical(m, values, count);
    permute_values(m, values, count, canonical.permutation);
    return canonical;
}

#endif
