/* Rows of bits: operations on parts of states, and on values that do not fit into a word.
 *
 * A row starts at bit `at` of an array of 64-bit words. Bit 0 is the lowest bit of word 0. Widths are constants after
 * inlining, so most operations become a shift and a mask.
 */
#ifndef VALUES_H
#define VALUES_H

#include "model.h"

#define SHARED static inline UNUSED /* too long to be compiled again for each call */

HOT uint64_t low_mask(unsigned width) { return width >= 64 ? ~UINT64_C(0) : (UINT64_C(1) << width) - 1; }

/* Division that rounds down, unlike that of C. The divisor is positive. */
HOT int64_t quotient(int64_t a, int64_t b) { return a / b - (a % b < 0); }

HOT int64_t modulo(int64_t a, int64_t b) { return a % b + (a % b < 0 ? b : 0); }

/* Read up to 64 bits. */
HOT uint64_t load(const uint64_t *w, unsigned at, unsigned width)
{
    if (width == 0) return 0;
    unsigned word = at / 64, shift = at % 64;
    uint64_t value = w[word] >> shift;
    if (shift + width > 64) value |= w[word + 1] << (64 - shift);
    return value & low_mask(width);
}

HOT void store(uint64_t *w, unsigned at, unsigned width, uint64_t value)
{
    if (width == 0) return;
    unsigned word = at / 64, shift = at % 64;
    uint64_t mask = low_mask(width);
    w[word] = (w[word] & ~(mask << shift)) | value << shift;
    if (shift + width > 64) w[word + 1] = (w[word + 1] & ~(mask >> (64 - shift))) | value >> (64 - shift);
}

/* Like `store`, if the word is known. A write to a computed address delays later reads of the state. */
HOT void store_in_word(uint64_t *word, unsigned at, unsigned width, uint64_t value)
{
    *word = (*word & ~(low_mask(width) << at % 64)) | value << at % 64;
}

HOT bool has_bit(const uint64_t *w, unsigned at) { return w[at / 64] >> (at % 64) & 1; }

HOT void put_bit(uint64_t *w, unsigned at) { w[at / 64] |= UINT64_C(1) << (at % 64); }

/* for (each piece of at most 64 bits of a row): its offset and its width */
#define FOR_EACH_PIECE(offset, piece, width) \
    for (unsigned offset = 0, piece; offset < (width) && (piece = (width) - offset < 64 ? (width) - offset : 64, 1); \
         offset += 64)

/* for (each bit i set in a row) */
#define FOR_EACH_BIT_IN_ROW(i, w, at, width) \
    FOR_EACH_PIECE(i##_offset, i##_piece, width) \
        for (uint64_t i##_rest = load(w, (at) + i##_offset, i##_piece), i; \
             i##_rest && (i = i##_offset + (uint64_t)__builtin_ctzll(i##_rest), 1); i##_rest &= i##_rest - 1)

SHARED void copy_long_row(uint64_t *to, unsigned at, const uint64_t *from, unsigned start, unsigned width)
{
    unsigned i = -at % 64; /* up to the first whole word */
    store(to, at, i, load(from, start, i));
    uint64_t *out = to + (at + i) / 64;
    const uint64_t *in = from + (start + i) / 64;
    size_t words = (width - i) / 64, shift = (start + i) % 64;
    if (shift == 0)
        memmove(out, in, 8 * words);
    else
        for (size_t k = 0; k < words; k++) out[k] = in[k] >> shift | in[k + 1] << (64 - shift);
    i += 64 * (unsigned)words;
    store(to, at + i, width - i, load(from, start + i, width - i));
}

/* The rows may overlap if the copy begins before the original. */
HOT void copy_row(uint64_t *to, unsigned at, const uint64_t *from, unsigned start, unsigned width)
{
    if (width > 64)
        copy_long_row(to, at, from, start, width);
    else
        store(to, at, width, load(from, start, width));
}

HOT void clear_row(uint64_t *w, unsigned at, unsigned width)
{
    FOR_EACH_PIECE(i, n, width) store(w, at + i, n, 0);
}

HOT bool same_row(const uint64_t *a, unsigned at, const uint64_t *b, unsigned start, unsigned width)
{
    FOR_EACH_PIECE(i, n, width)
        if (load(a, at + i, n) != load(b, start + i, n)) return false;
    return true;
}

HOT bool any_bit(const uint64_t *w, unsigned at, unsigned width)
{
    FOR_EACH_PIECE(i, n, width)
        if (load(w, at + i, n)) return true;
    return false;
}

HOT unsigned count_bits(const uint64_t *w, unsigned at, unsigned width)
{
    unsigned count = 0;
    FOR_EACH_PIECE(i, n, width) count += (unsigned)__builtin_popcountll(load(w, at + i, n));
    return count;
}

SHARED uint64_t hash_row(const uint64_t *w, unsigned at, unsigned width)
{
    uint64_t hash = 0;
    FOR_EACH_PIECE(i, n, width) hash = mix(hash, load(w, at + i, n));
    return hash;
}

/* Operations on bit sets: whether a is a subset of b, then union, intersection and difference of `to` and a. */
HOT bool inside_row(const uint64_t *a, unsigned at, const uint64_t *b, unsigned start, unsigned width)
{
    FOR_EACH_PIECE(i, n, width)
        if (load(a, at + i, n) & ~load(b, start + i, n)) return false;
    return true;
}

HOT void join_row(uint64_t *to, unsigned at, const uint64_t *a, unsigned start, unsigned width)
{
    FOR_EACH_PIECE(i, n, width) store(to, at + i, n, load(to, at + i, n) | load(a, start + i, n));
}

HOT void meet_row(uint64_t *to, unsigned at, const uint64_t *a, unsigned start, unsigned width)
{
    FOR_EACH_PIECE(i, n, width) store(to, at + i, n, load(to, at + i, n) & load(a, start + i, n));
}

HOT void less_row(uint64_t *to, unsigned at, const uint64_t *a, unsigned start, unsigned width)
{
    FOR_EACH_PIECE(i, n, width) store(to, at + i, n, load(to, at + i, n) & ~load(a, start + i, n));
}

/* Compare two rows as numbers. The result is negative, zero or positive. */
HOT int compare_rows(const uint64_t *a, unsigned at, const uint64_t *b, unsigned start, unsigned width)
{
    for (unsigned end = (width + 63) / 64 * 64; end; end -= 64) {
        unsigned i = end - 64, n = width - i < 64 ? width - i : 64;
        uint64_t x = load(a, at + i, n), y = load(b, start + i, n);
        if (x != y) return x < y ? -1 : 1;
    }
    return 0;
}

/* --- lists: the length in `head` bits, then items of `width` bits each; unused bits are zero ---------------------- */

SHARED unsigned word_seek(const uint64_t *w, unsigned at, unsigned head, unsigned width, uint64_t item)
{
    unsigned low = 0, high = (unsigned)load(w, at, head);
    while (low < high) {
        unsigned middle = (low + high) / 2;
        if (load(w, at + head + middle * width, width) < item)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

SHARED unsigned row_seek(const uint64_t *w, unsigned at, unsigned head, unsigned width, const uint64_t *item,
                         unsigned start)
{
    unsigned low = 0, high = (unsigned)load(w, at, head);
    while (low < high) {
        unsigned middle = (low + high) / 2;
        if (compare_rows(w, at + head + middle * width, item, start, width) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/* The first position in a sorted list whose item is not less than the given one. */
HOT unsigned list_seek(const uint64_t *w, unsigned at, unsigned head, unsigned width, const uint64_t *item,
                       unsigned start)
{
    return width <= 64 ? word_seek(w, at, head, width, load(item, start, width))
                       : row_seek(w, at, head, width, item, start);
}

HOT bool list_at(const uint64_t *w, unsigned at, unsigned head, unsigned width, unsigned position, const uint64_t *item,
                 unsigned start)
{
    return position < load(w, at, head) && same_row(w, at + head + position * width, item, start, width);
}

SHARED bool list_has(const uint64_t *w, unsigned at, unsigned head, unsigned width, const uint64_t *item,
                     unsigned start)
{
    return list_at(w, at, head, width, list_seek(w, at, head, width, item, start), item, start);
}

/* Insert an item before a position; false if the list is full. */
SHARED bool list_insert(uint64_t *w, unsigned at, unsigned head, unsigned width, unsigned capacity, unsigned position,
                        const uint64_t *item, unsigned start)
{
    unsigned count = (unsigned)load(w, at, head), first = at + head;
    if (count >= capacity) return false;
    for (unsigned gap = first + position * width, end = first + count * width, n; end > gap; end -= n) {
        n = end - gap < 64 ? end - gap : 64;
        store(w, end - n + width, n, load(w, end - n, n));
    }
    copy_row(w, first + position * width, item, start, width);
    store(w, at, head, count + 1);
    return true;
}

SHARED void list_remove(uint64_t *w, unsigned at, unsigned head, unsigned width, unsigned position)
{
    unsigned count = (unsigned)load(w, at, head), first = at + head;
    copy_row(w, first + position * width, w, first + (position + 1) * width, (count - position - 1) * width);
    clear_row(w, first + (count - 1) * width, width);
    store(w, at, head, count - 1);
}

/* `set_put` for items of one word, whose comparison needs no loop. */
SHARED bool word_put(uint64_t *w, unsigned at, unsigned head, unsigned width, unsigned capacity, uint64_t item)
{
    unsigned count = (unsigned)load(w, at, head), end = at + head + count * width;
    if (count < capacity && (count == 0 || load(w, end - width, width) < item)) {
        store(w, end, width, item);
        store(w, at, head, count + 1);
        return true;
    }
    unsigned position = word_seek(w, at, head, width, item);
    return (position < count && load(w, at + head + position * width, width) == item)
           || list_insert(w, at, head, width, capacity, position, (const uint64_t[]){item}, 0);
}

SHARED bool row_put(uint64_t *w, unsigned at, unsigned head, unsigned width, unsigned capacity, const uint64_t *item,
                    unsigned start)
{
    unsigned position = (unsigned)load(w, at, head);
    if (position > 0 && compare_rows(w, at + head + (position - 1) * width, item, start, width) >= 0) {
        position = row_seek(w, at, head, width, item, start);
        if (list_at(w, at, head, width, position, item, start)) return true;
    }
    return list_insert(w, at, head, width, capacity, position, item, start);
}

/* Add an item to a set (unless it is there), to a bag, or to the end of a queue; false if the list is full.
 * Most sets are built in order, so their end is tried first. */
HOT bool set_put(uint64_t *w, unsigned at, unsigned head, unsigned width, unsigned capacity, const uint64_t *item,
                 unsigned start)
{
    return width <= 64 ? word_put(w, at, head, width, capacity, load(item, start, width))
                       : row_put(w, at, head, width, capacity, item, start);
}

HOT bool bag_put(uint64_t *w, unsigned at, unsigned head, unsigned width, unsigned capacity, const uint64_t *item,
                 unsigned start)
{
    return list_insert(w, at, head, width, capacity, list_seek(w, at, head, width, item, start), item, start);
}

HOT bool queue_put(uint64_t *w, unsigned at, unsigned head, unsigned width, unsigned capacity, const uint64_t *item,
                   unsigned start)
{
    return list_insert(w, at, head, width, capacity, (unsigned)load(w, at, head), item, start);
}

/* Remove one occurrence of an item, if there is one. */
SHARED void list_drop(uint64_t *w, unsigned at, unsigned head, unsigned width, const uint64_t *item, unsigned start)
{
    unsigned position = list_seek(w, at, head, width, item, start);
    if (list_at(w, at, head, width, position, item, start)) list_remove(w, at, head, width, position);
}

#endif
