/* Hash consing for several threads. A lookup takes no lock, and keys are compared in full.
 *
 * A table that grows leaves its old slots in place. A thread that still reads them may miss a value, and then finds it
 * when it tries to add it.
 *
 * Each value is stored once, so equal values have equal addresses. A value begins with an `Entry` and ends with its
 * key, whose size must be a multiple of 8 bytes. A table has SHARDS parts with linear probing, each with a lock for
 * insertions. Values are never removed singly. A *slot* in this file is a place of a table, not the number of a
 * message.
 */
#ifndef TABLE_H
#define TABLE_H

#include "../worker.h"

/* A value that is only a key. */
typedef struct {
    Entry entry;
    uint64_t words[];
} Plain;

/* A key is a number of words. */
HOT uint32_t hash_of(const void *key, size_t size)
{
    uint64_t hash = size, word;
    for (size_t at = 0; at < size; at += 8) {
        memcpy(&word, (const char *)key + at, 8);
        hash = mix(hash, word);
    }
    return (uint32_t)(hash ^ hash >> 32);
}

/* The value with this key, or NULL. */
INTERNAL void *lookup(const Worker *w, TableName name, const void *key, size_t size);

/* The value with this key. If it is new, the fields before its key are those of `head`, or zero; and `is_new` is
 * set. */
INTERNAL void *insert(Worker *w, TableName name, const void *key, size_t size, const void *head, bool *is_new);

/* The value with this key, which is added if it is new. */
INTERNAL void *intern(Worker *w, TableName name, const void *key, size_t size);

/* All values of a table by their numbers. No other thread may change the table. */
INTERNAL void **entries_of(Worker *w, TableName name);

HOT uint32_t count_of(const Search *search, TableName name) { return GET(search->tables[name].count); }

/* Forget all values. Their memory stays until its arena is freed. */
INTERNAL void clear_table(Table *table);

#endif
