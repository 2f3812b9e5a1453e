/* The functions of model.h for symmetry: the image of a state under a renaming, and the key of an element. */
#if defined SORTS && !defined RENAMING_H
#define RENAMING_H

#include "program.h"
#include "types.h"

static uint32_t sort_count;
static uint8_t sort_sizes[SORTS], sort_fixed[SORTS];
static Group sort_groups[SORTS];

/* What a result in the cache is. */
enum { IMAGE, SIGNATURE };

/* A number for a renaming or a colouring, as a key of the cache. */
static Value number_of_names(const Renaming *names)
{
    Value all[SORTS * MAX_ELEMENTS];
    int32_t count = 0;
    for (uint32_t sort = 0; sort < sort_count; sort++)
        for (uint32_t e = 0; e < sort_sizes[sort]; e++) all[count++] = names->of[sort][e];
    return count ? list_of(all, count) : 0;
}

static Value image(const Type *type, Value value, const Renaming *to, Value names);

static Value new_image(const Type *type, Value value, const Renaming *to, Value names)
{
    if (type->kind == QUORUM) {
        TRY(members, image(type_at(type->parts[0]), items_of(type->a)[value], to, names));
        return position_in(type->a, members);
    }
    Value *first = heap.top;
    add_all(value);
    if (heap.top - first < length_of(value)) return finish(first, AS_LIST);
    for (int32_t i = 0; i < length_of(value); i++) {
        Value item = image(item_type(type, value, i), items_of(value)[i], to, names);
        Value key = type->kind == MAP ? image(type_at(type->parts[1]), items_of(type->a)[i], to, names) : 0;
        if (is_failure(item) || is_failure(key)) return discard(first, UNDEFINED);
        first[type->kind == MAP ? position_in(type->a, key) : i] = item;
    }
    return finish(first, type->kind == SORTED ? AS_BAG : AS_LIST);
}

static Value image(const Type *type, Value value, const Renaming *to, Value names)
{
    work++;
    if (!type->is_renamed || value == NONE_VALUE) return value;
    if (type->kind == ELEMENT) return to->of[type->a][value];
    Value key[] = {position_of(type), IMAGE, value, names};
    Result *result = result_for(key, 4);
    return same_values(result->key, key, 4) ? result->value
                                            : remember(result, key, 4, new_image(type, value, to, names));
}

/* Without memory for the image, the value stays as it is. The search then ends. */
static Value image_if_possible(int32_t type, Value value, const Renaming *to, Value names)
{
    Value renamed_value = image(type_at(type), value, to, names);
    return is_failure(renamed_value) ? value : renamed_value;
}

/* A hash of a value that depends on its elements only by their colours. */
static uint32_t signature(const Type *type, Value value, const Colours *colours, Value names)
{
    work++;
    if (!type->is_renamed || value == NONE_VALUE) return (uint32_t)value;
    if (type->kind == ELEMENT) return colours->of[type->a][value];
    if (type->kind == QUORUM) return signature(type_at(type->parts[0]), items_of(type->a)[value], colours, names);
    Value key[] = {position_of(type), SIGNATURE, value, names};
    Result *result = result_for(key, 4);
    if (same_values(result->key, key, 4)) return (uint32_t)result->value;
    uint64_t sum = 0;
    for (int32_t i = 0; i < length_of(value); i++) {
        uint32_t place = type->kind == SORTED ? 0 : (uint32_t)i;
        if (type->kind == MAP) place = signature(type_at(type->parts[1]), items_of(type->a)[i], colours, names);
        sum += mix(mix(place, 0), signature(item_type(type, value, i), items_of(value)[i], colours, names));
    }
    return (uint32_t)remember(result, key, 4, (Value)(sum >> 16 & INT32_MAX));
}

#ifdef VIEW_AT
#define FOR_EACH_RENAMED(i) for (int i = BUNDLES; i <= BUNDLES; i++)
#define TYPE_OF_BUNDLE(i) program.view_type
#else
#define FOR_EACH_RENAMED(i) for (int i = 0; i < BUNDLES; i++)
#define TYPE_OF_BUNDLE(i) program.bundle_types[i]
#endif

static void permute(const State *s, const Renaming *to, State *out)
{
    *out = *s;
    if (!sort_count) return;
    Value names = number_of_names(to);
    FOR_EACH_RENAMED(i) bundles_of(out)[i] = image_if_possible(TYPE_OF_BUNDLE(i), bundles_of(s)[i], to, names);
}

/* The element gets a colour of its own. Fixed elements have the least keys, and so keep their names. */
static uint64_t element_key(const State *s, const Colours *colours, uint32_t sort, uint32_t e)
{
    if (e < sort_fixed[sort]) return e;
    Colours marked = *colours;
    marked.of[sort][e] = MAX_ELEMENTS;
    Value names = number_of_names(&marked);
    uint64_t key = 0;
    FOR_EACH_RENAMED(i) key = mix(key, signature(type_at(TYPE_OF_BUNDLE(i)), bundles_of(s)[i], &marked, names));
    return key | UINT64_C(1) << 63;
}

static UNUSED uint64_t permute_group(uint32_t action, uint64_t group, const Renaming *to)
{
    return (uint64_t)image_if_possible(program.actions[action].group_type, (Value)group, to, number_of_names(to));
}

/* Permute one more sort. `rows` are its allowed permutations, or NULL for all. */
void evaluator_add_sort(uint8_t size, uint8_t fixed, const uint8_t *rows, uint32_t count)
{
    sort_sizes[sort_count] = size;
    sort_fixed[sort_count] = fixed;
    sort_groups[sort_count++] = (Group){rows, count};
}

#endif
