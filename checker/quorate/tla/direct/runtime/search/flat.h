/* Flat values: bytes that depend only on a value, and not on the heap. States have this form on disk.
 *
 * The bytes are a series of numbers, with seven bits in each byte. A value begins with a number that has its tag in the
 * low bits. The items of a stored value follow. Then a function has its domain, or the position of that among the
 * earlier domains of the same variable. No value begins with 0. Checkpoints depend on all this.
 */
#ifndef TLA_FLAT_H
#define TLA_FLAT_H

#include "../machine/machine.h"

enum { BOOLEAN_TAG = LARGE_NUMBER + 1, NUMBER_TAG, DOMAIN_TAG = IMMEDIATE }; /* the other tags are forms */

#define KNOWN_DOMAINS 16

typedef struct {
    uint8_t *at, *end;
    uint32_t domain_count;
    Value domains[KNOWN_DOMAINS];
} Cursor;

HOT void note_domain(Cursor *c, Value domain)
{
    if (c->domain_count < KNOWN_DOMAINS) c->domains[c->domain_count++] = domain;
}

HOT void write_number(Machine *m, Cursor *c, uint32_t number)
{
    do {
        if (c->at == c->end) fail_with(m, NO_ROOM);
        *c->at++ = (uint8_t)((number & 127) | (uint32_t)(number > 127) << 7);
    } while (number >>= 7);
}

HOT uint32_t read_number(Cursor *c)
{
    uint32_t number = *c->at & 127;
    for (int shift = 7; *c->at++ & 128; shift += 7) number |= (uint32_t)(*c->at & 127) << shift;
    return number;
}

HOT uint32_t head_of_immediate(Value v)
{
    if (v < FALSE_VALUE) return v << FORM_BITS | IMMEDIATE;
    if (v < FIRST_NUMBER) return (v - FALSE_VALUE) << FORM_BITS | BOOLEAN_TAG;
    return (v < ZERO ? 2 * (ZERO - v) - 1 : 2 * (v - ZERO)) << FORM_BITS | NUMBER_TAG;
}

static void write_stored(Machine *m, Cursor *c, Value v);

HOT void write_value(Machine *m, Cursor *c, Value v)
{
    if (v < FIRST_STORED)
        write_number(m, c, head_of_immediate(v));
    else
        write_stored(m, c, v);
}

static void write_stored(Machine *m, Cursor *c, Value v)
{
    check_depth(m);
    write_number(m, c, *header_of(v));
    if (form_of(v) >= TEXT)
        FOR_EACH_ITEM(item, v) write_number(m, c, *item);
    else
        FOR_EACH_ITEM(item, v) write_value(m, c, *item);
    if (form_of(v) != FUNCTION) return;
    Value domain = items_of(v)[length_of(v)];
    uint32_t known = find_word(c->domains, c->domain_count, domain);
    if (known < c->domain_count) {
        write_number(m, c, known << FORM_BITS | DOMAIN_TAG);
    } else {
        write_stored(m, c, domain);
        note_domain(c, domain);
    }
}

HOT bool begins_stored(uint32_t head)
{
    return head % (1 << FORM_BITS) >= SET && head % (1 << FORM_BITS) <= LARGE_NUMBER;
}

HOT Value immediate_of_head(uint32_t head)
{
    uint32_t rest = head >> FORM_BITS;
    switch (head % (1 << FORM_BITS)) {
    case BOOLEAN_TAG: return FALSE_VALUE + rest;
    case NUMBER_TAG: return rest % 2 ? ZERO - (rest + 1) / 2 : ZERO + rest / 2;
    default: return rest;
    }
}

static Value read_stored(Machine *m, Cursor *c, uint32_t head);

HOT Value read_value(Machine *m, Cursor *c)
{
    uint32_t head = read_number(c);
    return begins_stored(head) ? read_stored(m, c, head) : immediate_of_head(head);
}

static Value read_stored(Machine *m, Cursor *c, uint32_t head)
{
    Form form = (Form)(head % (1 << FORM_BITS));
    Value *first = reserve_words(m, (head >> FORM_BITS) + 1);
    check_depth(m);
    for (uint32_t i = 0; i < head >> FORM_BITS; i++) push_word(m, form >= TEXT ? read_number(c) : read_value(m, c));
    if (form == FUNCTION) {
        bool is_known = (head = read_number(c)) % (1 << FORM_BITS) == DOMAIN_TAG;
        push_word(m, is_known ? c->domains[head >> FORM_BITS] : read_stored(m, c, head));
        if (!is_known) note_domain(c, m->top[-1]);
    }
    return pop_value(m, form, first);
}

/* Moves past the rest of a value that begins with this number. */
static void skip_value(Machine *m, Cursor *c, uint32_t head)
{
    Form form = (Form)(head % (1 << FORM_BITS));
    check_depth(m);
    for (uint32_t count = (head >> FORM_BITS) + (form == FUNCTION); count--;) {
        uint32_t item = read_number(c);
        if (form < TEXT && begins_stored(item)) skip_value(m, c, item);
    }
}

/* --- recent values of variables, with their bytes ----------------------------------------------------------------- */

#define ENCODING_BITS 14
#define ENCODING_BYTES (1 << 20) /* far more than a state has */

/* A stored value, and the place of its bytes. */
typedef struct {
    Value of;
    uint32_t at, length;
} Encoding;

/* Most steps keep most variables. The tables keep the last encoding for each hash, and are emptied when `bytes` is
 * full. */
typedef struct EncodingCache {
    Encoding by_value[1 << ENCODING_BITS], by_bytes[1 << ENCODING_BITS];
    uint32_t used;
    uint8_t bytes[ENCODING_BYTES];
} EncodingCache;

HOT EncodingCache *encoding_cache_of(Machine *m)
{
    if (m->spellings) return m->spellings;
    if (!(m->spellings = calloc(1, sizeof *m->spellings))) fail_with(m, NO_MEMORY);
    count_own_bytes(m, sizeof *m->spellings);
    return m->spellings;
}

HOT Encoding *slot_of_value(EncodingCache *s, Value v) { return &s->by_value[mix(v, 0) >> (64 - ENCODING_BITS)]; }

HOT Encoding *slot_of_bytes(EncodingCache *s, const uint8_t *bytes, uint32_t length)
{
    uint64_t hash = length, word;
    for (; length >= sizeof word; length -= sizeof word, bytes += sizeof word) {
        memcpy(&word, bytes, sizeof word);
        hash = mix(hash, word);
    }
    for (word = 0; length--;) word = word << 8 | *bytes++;
    return &s->by_bytes[mix(hash, word) >> (64 - ENCODING_BITS)];
}

static void cache_encoding(EncodingCache *s, Value v, const uint8_t *bytes, uint32_t length)
{
    if (s->used + length > ENCODING_BYTES) memset(s, 0, offsetof(EncodingCache, bytes));
    memcpy(s->bytes + s->used, bytes, length);
    *slot_of_value(s, v) = *slot_of_bytes(s, bytes, length) = (Encoding){v, s->used, length};
    s->used += length;
}

HOT void write_variable(Machine *m, Cursor *c, Value v)
{
    if (v < FIRST_STORED) {
        write_value(m, c, v);
        return;
    }
    EncodingCache *s = encoding_cache_of(m);
    const Encoding *known = slot_of_value(s, v);
    uint8_t *first = c->at;
    if (known->of == v) {
        if (known->length > (size_t)(c->end - first)) fail_with(m, NO_ROOM);
        memcpy(first, s->bytes + known->at, known->length);
        c->at += known->length;
        return;
    }
    c->domain_count = 0;
    write_stored(m, c, v);
    cache_encoding(s, v, first, (uint32_t)(c->at - first));
}

HOT Value read_variable(Machine *m, Cursor *c)
{
    uint8_t *first = c->at;
    uint32_t head = read_number(c);
    if (!begins_stored(head)) return immediate_of_head(head);
    uint8_t *items = c->at;
    skip_value(m, c, head);
    uint32_t length = (uint32_t)(c->at - first);
    EncodingCache *s = encoding_cache_of(m);
    const Encoding *known = slot_of_bytes(s, first, length);
    if (known->length == length && !memcmp(s->bytes + known->at, first, length)) {
        *slot_of_value(s, known->of) = *known;
        return known->of;
    }
    c->at = items;
    c->domain_count = 0;
    Value v = read_stored(m, c, head);
    cache_encoding(s, v, first, length);
    return v;
}

/* --- states ------------------------------------------------------------------------------------------------------- */

/* Writes some values in flat form, and returns the number of bytes. */
static UNUSED size_t write_flat(Machine *m, const Value *values, uint32_t count, void *bytes, size_t room)
{
    Cursor c = {.at = bytes, .end = (uint8_t *)bytes + room};
    for (uint32_t i = 0; i < count; i++) write_variable(m, &c, values[i]);
    return (size_t)(c.at - (uint8_t *)bytes);
}

/* The last bytes of a state have the number of its twins, unless the very last one is 0. A group with blocks needs the
 * wide form, whose last byte is WIDE_TWINS. */
#define TWIN_BYTES 2
#define WIDE_TWIN_BYTES 8
#define WIDE_TWINS 127

HOT void write_twins(uint8_t *flat, size_t room, uint64_t twins, bool is_wide)
{
    for (uint32_t i = 2; i <= (is_wide ? WIDE_TWIN_BYTES : TWIN_BYTES); i++, twins >>= 8)
        flat[room - i] = (uint8_t)twins;
    flat[room - 1] = is_wide ? WIDE_TWINS : (uint8_t)(1 + twins);
}

HOT uint64_t read_twins(const uint8_t *flat, size_t room)
{
    if (flat[room - 1] != WIDE_TWINS) return flat[room - 1] ? (flat[room - 1] - 1u) << 8 | flat[room - 2] : 0;
    uint64_t twins = 0;
    for (uint32_t i = WIDE_TWIN_BYTES; i > 1; i--) twins = twins << 8 | flat[room - i];
    return twins;
}

static UNUSED void read_flat(Machine *m, const void *bytes, Value *values, uint32_t count)
{
    Cursor c = {.at = (uint8_t *)bytes};
    for (uint32_t i = 0; i < count; i++) values[i] = read_variable(m, &c);
}

#endif
