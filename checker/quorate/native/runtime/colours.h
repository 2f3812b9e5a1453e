/* The refinement of colours, with which specs and modules order the elements that a symmetry renames.
 *
 * The elements are listed in an order `at`. A *cell* has those with one colour, which is the position of its first
 * element. A cell is split by keys that no renaming changes, so the cells of an image are the images of the cells.
 */
#ifndef COLOURS_H
#define COLOURS_H

#include <stdbool.h>
#include <stdint.h>

static inline bool all_differ(const uint8_t *colour, const uint8_t *at, uint32_t size)
{
    for (uint32_t i = 0; i < size; i++)
        if (colour[at[i]] != i) return false;
    return true;
}

/* The position after the cell that begins at `first`. */
static inline uint32_t end_of_cell(const uint8_t *colour, const uint8_t *at, uint32_t size, uint32_t first)
{
    uint32_t end = first + 1;
    while (end < size && colour[at[end]] == first) end++;
    return end;
}

/* Split each cell by the keys of its elements, in their order. Returns the new number of cells. */
static inline uint32_t split_cells(uint8_t *colour, uint8_t *at, uint32_t size, const uint64_t *keys)
{
    for (uint32_t i = 1; i < size; i++) {
        uint8_t e = at[i];
        uint32_t j = i;
        for (; j > 0; j--) {
            uint8_t f = at[j - 1];
            if (colour[f] < colour[e] || (colour[f] == colour[e] && keys[f] <= keys[e])) break;
            at[j] = f;
        }
        at[j] = e;
    }
    uint32_t cells = 0;
    for (uint32_t i = 0; i < size; i++) {
        bool is_first = colour[at[i]] == i || keys[at[i]] != keys[at[i - 1]];
        colour[at[i]] = is_first ? (uint8_t)i : colour[at[i - 1]];
        cells += is_first;
    }
    return cells;
}

#endif
