#include "table.h"

#include "memory.h"

HOT bool has_key(const Table *table, const Entry *entry, const void *key, size_t size)
{
    if (entry->size != size) return false;
    for (size_t at = 0; at < size; at += 8)
        if (memcmp((const char *)entry + table->key_at + at, (const char *)key + at, 8)) return false;
    return true;
}

HOT void *probe(const Table *table, uint32_t hash, const void *key, size_t size)
{
    const Slots *slots = GET(table->slots[hash % SHARDS]);
    if (!slots) return NULL;
    for (size_t i = hash / SHARDS;; i++) {
        Entry *entry = GET(slots->at[i & slots->mask]);
        if (!entry || (entry->hash == hash && has_key(table, entry, key, size))) return entry;
    }
}

inline void *lookup(const Worker *w, TableName name, const void *key, size_t size)
{
    return probe(&w->search->tables[name], hash_of(key, size), key, size);
}

static void place_entry(Slots *slots, Entry *entry)
{
    size_t i = entry->hash / SHARDS;
    while (GET(slots->at[i & slots->mask])) i++;
    SET(slots->at[i & slots->mask], entry);
}

static Slots *larger_slots(Worker *w, const Table *table, const Slots *old)
{
    size_t capacity = old ? 2 * (old->mask + 1) : 16;
    Slots *slots = allocate(w, table->lifetime, sizeof(Slots) + capacity * sizeof(Entry *));
    slots->mask = capacity - 1;
    for (size_t i = 0; old && i <= old->mask; i++)
        if (GET(old->at[i])) place_entry(slots, GET(old->at[i]));
    return slots;
}

void *insert(Worker *w, TableName name, const void *key, size_t size, const void *head, bool *is_new)
{
    Table *table = &w->search->tables[name];
    uint32_t hash = hash_of(key, size), shard = hash % SHARDS;
    lock(w, &table->shards[shard].lock);
    Entry *entry = probe(table, hash, key, size);
    if (is_new) *is_new = !entry;
    if (!entry) {
        if (GET(table->count) > INT32_MAX) leave(w, STOPPED_MEMORY);
        Slots *slots = GET(table->slots[shard]);
        if (!slots || 2 * table->shards[shard].count > slots->mask)
            SET(table->slots[shard], slots = larger_slots(w, table, slots));
        entry = copied(w, table->lifetime, head, head ? table->key_at : 0, table->key_at + size);
        *entry = (Entry){hash, table->count++, (uint32_t)size};
        if (size) memcpy((char *)entry + table->key_at, key, size);
        table->shards[shard].count++;
        place_entry(slots, entry);
    }
    unlock(w);
    return entry;
}

inline void *intern(Worker *w, TableName name, const void *key, size_t size)
{
    void *entry = lookup(w, name, key, size);
    return entry ? entry : insert(w, name, key, size, NULL, NULL);
}

void **entries_of(Worker *w, TableName name)
{
    const Table *table = &w->search->tables[name];
    void **entries = allocate(w, ROUND, GET(table->count) * sizeof *entries);
    for (int shard = 0; shard < SHARDS; shard++) {
        const Slots *slots = GET(table->slots[shard]);
        for (size_t i = 0; slots && i <= slots->mask; i++) {
            Entry *entry = GET(slots->at[i]);
            if (entry) entries[entry->number] = entry;
        }
    }
    return entries;
}

void clear_table(Table *table)
{
    for (int shard = 0; shard < SHARDS; shard++) {
        SET(table->slots[shard], NULL);
        table->shards[shard].count = 0;
    }
    SET(table->count, 0);
}
