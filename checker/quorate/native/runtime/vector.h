/* Arrays that grow, for one thread.
 *
 * Their memory belongs to an `owner`, such as a worker or a walk. A file that uses them defines
 *     void *enlarged(Owner *owner, void *items, size_t *capacity, size_t needed, size_t size)
 * which returns a copy of the items with space for at least `needed`, and updates `capacity`. If there is no memory, it
 * does not return.
 */
#ifndef VECTOR_H
#define VECTOR_H

#include <stddef.h>
#include <stdint.h>

#define VECTOR(T) \
    struct { \
        T *items; \
        size_t count, capacity; \
    }

#define RESERVE(owner, vector, more) \
    do { \
        size_t needed_ = (vector).count + (more); \
        if (needed_ > (vector).capacity) \
            (vector).items = enlarged(owner, (vector).items, &(vector).capacity, needed_, sizeof *(vector).items); \
    } while (0)

#define PUSH(owner, vector, ...) \
    do { \
        __typeof__(*(vector).items) item_ = __VA_ARGS__; \
        RESERVE(owner, vector, 1); \
        (vector).items[(vector).count++] = item_; \
    } while (0)

#define APPEND(owner, vector, from, how_many) \
    do { \
        size_t count_ = (how_many); \
        RESERVE(owner, vector, count_); \
        for (size_t i_ = 0; i_ < count_; i_++) (vector).items[(vector).count++] = (from)[i_]; \
    } while (0)

/* The vector must not grow in the loop. */
#define FOR_EACH_ITEM(item, vector) \
    for (__typeof__(*(vector).items) *item = (vector).items; item && item < (vector).items + (vector).count; item++)

/* Shell's sort. `key` is an expression in the item `x`. */
#define SORT(vector, key) \
    for (size_t gap_ = (vector).count; gap_ > 1;) { \
        gap_ = gap_ < 12 ? 1 : gap_ * 3 / 8 | 1; \
        for (size_t i_ = gap_, j_; i_ < (vector).count; i_++) { \
            __typeof__(*(vector).items) x = (vector).items[i_], moved_ = x; \
            uint64_t key_ = (key); \
            for (j_ = i_; j_ >= gap_ && (x = (vector).items[j_ - gap_], (uint64_t)(key) > key_); j_ -= gap_) \
                (vector).items[j_] = x; \
            (vector).items[j_] = moved_; \
        } \
    }

/* Sort by a key, and keep one item for each value of the key. */
#define SORT_UNIQUE(vector, key) \
    do { \
        SORT(vector, key) \
        size_t kept_ = 0; \
        for (uint64_t at_ = 0, last_ = 0; at_ < (vector).count; at_++) { \
            __typeof__(*(vector).items) x = (vector).items[at_]; \
            if (!at_ || (uint64_t)(key) != last_) (vector).items[kept_++] = x; \
            last_ = (key); \
        } \
        (vector).count = kept_; \
    } while (0)

#endif
