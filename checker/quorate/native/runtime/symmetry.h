/* Canonical states: the least image of a state under renamings of the elements of its sorts.
 *
 * It is empty unless a model defines SORTS. model.h describes the functions that the model then provides. Not all
 * renamings are tried. First, the elements are ordered by keys that no renaming changes, as in colours.h.
 * Then only elements with equal keys are permuted. Orders that differ only in interchangeable elements are
 * tried once.
 */
#if defined SORTS && !defined SYMMETRY_H
#define SYMMETRY_H

#include "colours.h"
#include "model.h"
#include "parts.h"

#define MAX_CELLS (SORTS * MAX_ELEMENTS / 2)

/* The elements of one sort in order of their colours. A colour is the position of the first element that has it. */
typedef struct {
    uint8_t at[MAX_ELEMENTS];
} Ordering;

/* Elements with equal keys. They are tried in every order at the positions first, first + 1, ... of their sort.
 * Elements that can be swapped without changing the state have the same label, so only different sequences of labels
 * are tried. */
typedef struct {
    uint8_t sort, first, size;
    uint8_t labels[MAX_ELEMENTS];
    uint8_t members[MAX_ELEMENTS]; /* members[i] has labels[i] */
} Cell;

/* One of the renamings to try, with the data to find the next one. */
typedef struct {
    Renaming to;
    Cell cells[MAX_CELLS]; /* with more than one possible order */
    uint32_t cell_count;
    uint32_t rows[SORTS];               /* for a sort with a listed group: the row in use, */
    uint8_t least[SORTS][MAX_ELEMENTS]; /* and the order of colours that each row to try must produce */
} Arrangement;

/* Split the cells of a sort by the keys of their elements. Returns the new number of cells. */
static inline uint32_t split_by_keys(PartMemo *memo, const State *s, Colours *colours, uint32_t sort, Ordering *order)
{
    uint64_t keys[MAX_ELEMENTS];
    uint32_t size = sort_sizes[sort];
    if (all_differ(colours->of[sort], order->at, size)) return size;
    keys_of(memo, s, colours, sort, keys);
    return split_cells(colours->of[sort], order->at, size, keys);
}

/* Order the elements of all sorts by key. Repeat this as long as new colours distinguish more elements. */
static inline void refine(PartMemo *memo, const State *s, Colours *colours, Ordering orders[SORTS])
{
    uint32_t cells = USED_SORTS, elements = 0;
    for (uint32_t sort = 0; sort < USED_SORTS; sort++) {
        elements += sort_sizes[sort];
        for (uint32_t e = 0; e < sort_sizes[sort]; e++) {
            orders[sort].at[e] = (uint8_t)e;
            colours->of[sort][e] = 0;
        }
    }
    for (uint32_t before = 0; cells > before && cells < elements;) {
        before = cells;
        cells = 0;
        for (uint32_t sort = 0; sort < USED_SORTS; sort++)
            cells += split_by_keys(memo, s, colours, sort, &orders[sort]);
    }
}

static inline void identity(Renaming *to)
{
    for (uint32_t sort = 0; sort < USED_SORTS; sort++)
        for (uint32_t e = 0; e < sort_sizes[sort]; e++) to->of[sort][e] = (uint8_t)e;
}

/* Like `permute`, but quick if no element moves. */
static inline void rename_elements(PartMemo *memo, const State *s, const Renaming *to, State *image)
{
    uint32_t moved = 0;
    for (uint32_t sort = 0; sort < USED_SORTS; sort++)
        for (uint32_t e = 0; e < sort_sizes[sort]; e++) moved |= to->of[sort][e] ^ e;
    if (moved)
        image_of(memo, s, to, image);
    else
        *image = *s;
}

static inline bool interchangeable(PartMemo *memo, const State *s, uint32_t sort, uint8_t e, uint8_t f)
{
    Renaming to;
    State image;
    identity(&to);
    to.of[sort][e] = f;
    to.of[sort][f] = e;
    image_of(memo, s, &to, &image);
    return compare_states(s, &image) == 0;
}

/* Label the elements of a cell by equivalence class, and sort them by label. Returns the number of classes. */
static inline uint32_t label(PartMemo *memo, const State *s, Cell *cell, const uint8_t *elements)
{
    uint8_t class[MAX_ELEMENTS], first[MAX_ELEMENTS];
    uint32_t classes = 0, placed = 0;
    for (uint32_t i = 0; i < cell->size; i++) {
        uint32_t c = 0;
        while (c < classes && !interchangeable(memo, s, cell->sort, first[c], elements[i])) c++;
        if (c == classes) first[classes++] = elements[i];
        class[i] = (uint8_t)c;
    }
    for (uint32_t c = 0; c < classes; c++)
        for (uint32_t i = 0; i < cell->size; i++)
            if (class[i] == c) {
                cell->labels[placed] = (uint8_t)c;
                cell->members[placed++] = elements[i];
            }
    return classes;
}

static inline void place(const Cell *cell, Renaming *to)
{
    for (uint32_t i = 0; i < cell->size; i++) to->of[cell->sort][cell->members[i]] = (uint8_t)(cell->first + i);
}

/* Put the elements of a sort in order, and group them into cells by colour. The sort must allow all permutations. */
static inline void start_cells(PartMemo *memo, const State *s, const Colours *colours, uint32_t sort, const uint8_t *at,
                               Arrangement *a)
{
    const uint8_t *colour = colours->of[sort];
    for (uint32_t i = 0, end; i < sort_sizes[sort]; i = end) {
        end = end_of_cell(colour, at, sort_sizes[sort], i);
        for (uint32_t k = i; k < end; k++) a->to.of[sort][at[k]] = (uint8_t)k;
        if (end == i + 1) continue;
        Cell *cell = &a->cells[a->cell_count];
        *cell = (Cell){.sort = (uint8_t)sort, .first = (uint8_t)i, .size = (uint8_t)(end - i)};
        if (label(memo, s, cell, at + i) == 1) continue;
        place(cell, &a->to);
        a->cell_count++;
    }
}

static inline void swap_members(Cell *cell, uint32_t i, uint32_t j)
{
    uint8_t label = cell->labels[i], member = cell->members[i];
    cell->labels[i] = cell->labels[j];
    cell->members[i] = cell->members[j];
    cell->labels[j] = label;
    cell->members[j] = member;
}

/* Go to the next sequence of labels in lexicographic order. After the last one, return to the first, with result
 * false. */
static inline bool next_sequence(Cell *cell)
{
    const uint8_t *labels = cell->labels;
    uint32_t pivot = cell->size - 1, low, high = cell->size - 1;
    while (pivot > 0 && labels[pivot - 1] >= labels[pivot]) pivot--;
    if (pivot > 0) {
        uint32_t other = cell->size - 1;
        while (labels[other] <= labels[pivot - 1]) other--;
        swap_members(cell, pivot - 1, other);
    }
    for (low = pivot; low < high; low++, high--) swap_members(cell, low, high);
    return pivot > 0;
}

/* Compare the order of colours that a row of a listed group produces with the least one so far. */
static inline int compare_row(const Colours *colours, uint32_t sort, uint32_t row, const Arrangement *a)
{
    const uint8_t *to = sort_groups[sort].rows + row * sort_sizes[sort];
    uint8_t places[MAX_ELEMENTS];
    for (uint32_t e = 0; e < sort_sizes[sort]; e++) places[to[e]] = colours->of[sort][e];
    for (uint32_t i = 0; i < sort_sizes[sort]; i++)
        if (places[i] != a->least[sort][i]) return places[i] - a->least[sort][i];
    return 0;
}

static inline void use_row(uint32_t sort, uint32_t row, Arrangement *a)
{
    a->rows[sort] = row;
    memcpy(a->to.of[sort], sort_groups[sort].rows + row * sort_sizes[sort], sort_sizes[sort]);
}

static inline bool next_row(const Colours *colours, uint32_t sort, uint32_t from, Arrangement *a)
{
    for (uint32_t row = from; row < sort_groups[sort].count; row++)
        if (compare_row(colours, sort, row, a) == 0) {
            use_row(sort, row, a);
            return true;
        }
    return false;
}

static inline void start_rows(const Colours *colours, uint32_t sort, Arrangement *a)
{
    memset(a->least[sort], MAX_ELEMENTS, MAX_ELEMENTS);
    for (uint32_t row = 0; row < sort_groups[sort].count; row++) {
        if (compare_row(colours, sort, row, a) >= 0) continue;
        const uint8_t *to = sort_groups[sort].rows + row * sort_sizes[sort];
        for (uint32_t e = 0; e < sort_sizes[sort]; e++) a->least[sort][to[e]] = colours->of[sort][e];
    }
    next_row(colours, sort, 0, a);
}

static inline bool next_arrangement(const Colours *colours, Arrangement *a)
{
    for (uint32_t i = 0; i < a->cell_count; i++) {
        bool more = next_sequence(&a->cells[i]);
        place(&a->cells[i], &a->to);
        if (more) return true;
    }
    for (uint32_t sort = 0; sort < USED_SORTS; sort++) {
        if (!sort_groups[sort].rows) continue;
        if (next_row(colours, sort, a->rows[sort] + 1, a)) return true;
        next_row(colours, sort, 0, a);
    }
    return false;
}

static __attribute__((noinline)) void least_image(PartMemo *memo, const State *s, State *least, Renaming *used)
{
    Colours colours;
    Ordering orders[SORTS];
    Arrangement a;
    State image;
    refine(memo, s, &colours, orders);
    a.cell_count = 0;
    for (uint32_t sort = 0; sort < USED_SORTS; sort++) {
        if (sort_groups[sort].rows) {
            start_rows(&colours, sort, &a);
        } else {
            start_cells(memo, s, &colours, sort, orders[sort].at, &a);
        }
    }
    rename_elements(memo, s, &a.to, least);
    if (used) *used = a.to;
    while (next_arrangement(&colours, &a)) {
        rename_elements(memo, s, &a.to, &image);
        if (compare_states(&image, least) >= 0) continue;
        *least = image;
        if (used) *used = a.to;
    }
}

/* `used`, unless it is NULL, receives a renaming that leads to the canonical state. */
static inline void canonical_by(const State *s, State *least, Renaming *used) { least_image(NULL, s, least, used); }

/* The renaming that `least_image` uses if the first keys all differ, as they do in most states. False if they do
 * not. */
HOT bool order_at_once(PartMemo *memo, const State *s, Renaming *to)
{
    for (uint32_t sort = 0; sort < USED_SORTS; sort++) {
        if (sort_groups[sort].rows) return false;
        for (uint32_t e = 0; e < sort_sizes[sort]; e++) to->of[sort][e] = 0;
    }
    for (uint32_t sort = 0; sort < USED_SORTS; sort++) {
        uint64_t keys[MAX_ELEMENTS];
        uint32_t size = sort_sizes[sort], ordered = 0;
        keys_of(memo, s, to, sort, keys);
        for (uint32_t e = 0; e < size; e++) {
            uint32_t place = 0;
            for (uint32_t f = 0; f < size; f++) place += keys[f] < keys[e];
            to->of[sort][e] = (uint8_t)place;
            ordered += place;
        }
        if (ordered != size * (size - 1) / 2) return false;
    }
    return true;
}

/* The same state as that of `canonical_by`. The memo can be NULL. */
static __attribute__((noinline, unused)) void canonical(PartMemo *memo, const State *s, State *least)
{
    Renaming to;
    if (memo && order_at_once(memo, s, &to))
        image_of(memo, s, &to, least);
    else
        least_image(memo, s, least, NULL);
}

/* The canonical form of a packed state, for library.py. */
void model_canonical(const State *s, State *least) { canonical_by(s, least, NULL); }

#endif
