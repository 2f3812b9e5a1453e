/* Renamings as values that can be stored and composed, and the group that some of them generate. */
#if defined SORTS && !defined RENAMINGS_H
#define RENAMINGS_H

#include "model.h"

/* A packed renaming: four bits for the new name of each element. */
typedef struct {
    uint64_t of[SORTS];
} Names;

_Static_assert(MAX_ELEMENTS <= 16, "a name has four bits");

#define NAME_OF(names, sort, e) ((names).of[sort] >> 4 * (e) & 15)
#define FOR_EACH_ELEMENT(sort, e) \
    for (uint32_t sort = 0; sort < SORTS; sort++) \
        for (uint64_t e = 0; e < sort_sizes[sort]; e++)

static Names same_names(void)
{
    Names names = {{0}};
    FOR_EACH_ELEMENT(sort, e) names.of[sort] |= e << 4 * e;
    return names;
}

/* The renaming that undoes another one. */
static Names names_before(const Renaming *to)
{
    Names names = {{0}};
    FOR_EACH_ELEMENT(sort, e) names.of[sort] |= e << 4 * to->of[sort][e];
    return names;
}

static void unpack_names(Names names, Renaming *to)
{
    FOR_EACH_ELEMENT(sort, e) to->of[sort][e] = (uint8_t)NAME_OF(names, sort, e);
}

static Names inverse(Names names)
{
    Renaming to;
    unpack_names(names, &to);
    return names_before(&to);
}

static Names composed(Names first, Names second)
{
    Names names = {{0}};
    FOR_EACH_ELEMENT(sort, e) names.of[sort] |= NAME_OF(second, sort, NAME_OF(first, sort, e)) << 4 * e;
    return names;
}

/* Generators of a group of renamings. Sims's filter keeps at most one for each first element that moves and its new
 * name. `at` has the place of this generator, from 1. */
typedef struct {
    uint16_t count, at[SORTS][MAX_ELEMENTS][MAX_ELEMENTS];
    Names all[SORTS * MAX_ELEMENTS * MAX_ELEMENTS / 2];
} Generators;

static void add_generator(Generators *known, Names names)
{
    FOR_EACH_ELEMENT(sort, e) {
        if (NAME_OF(names, sort, e) == e) continue;
        uint16_t *at = &known->at[sort][e][NAME_OF(names, sort, e)];
        if (!*at) {
            known->all[known->count++] = inverse(names);
            *at = known->count;
            return;
        }
        names = composed(names, known->all[*at - 1]);
    }
}

#endif
