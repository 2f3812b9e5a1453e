/* The cheapest empty cubes that a given state satisfies, as minimal hitting sets.
 *
 * Such a cube is a subset of a row of that state, and has a literal that is false in each row of the samples. The search
 * branches on the literals that are false in the nearest known row that satisfies the cube so far. If no known row does,
 * the samples are searched for one. So only few of their rows are ever computed.
 */
#ifndef HITTING_SETS_H
#define HITTING_SETS_H

#include "templates.h"

#define MOST_PRICE 160
#define MOST_OTHERS 8
#define MOST_CHOICES 1024 /* of the variables in another state; with more, every cube counts as satisfied in it */
#define OTHER_WORDS (MOST_OTHERS * MOST_CHOICES / 64)

typedef struct {
    Cube cube;
    int32_t cost, family[MOST_LITERALS];
    uint8_t variable[MOST_LITERALS][MOST_HOLES];
} Result;

/* The cost of a cube is the sum of the prices and surcharges of its literals, and a penalty for each of the other states
 * that does not satisfy it. */
typedef struct {
    const Block *state, *others[MOST_OTHERS];
    const uint8_t *surcharges; /* of each family */
    Result *results;
    uint64_t most_work;
    int32_t other_count, penalty, most_literals, result_count, result_room;
} Query;

/* What is known about one template for one query. It is kept from one budget to the next. */
typedef struct {
    uint64_t *rows;    /* of the state, for the first `filled` atoms */
    int32_t *choices;  /* of the variables, for each row */
    int32_t *places;   /* for each literal: 0, or 1 + its place in `truths` */
    uint64_t *truths;  /* for some literals: a bit for each choice of the variables in each of the other states */
    int32_t row_count, filled, truth_count;
    int32_t cut;       /* the last search left out a cube because of its cost */
} Progress;

typedef struct {
    Samples *samples;
    Template *template;
    Query *query;
    Progress *progress;
    Cube cube;
    int32_t budget, cheapest;
    size_t first_word[MOST_OTHERS + 1]; /* of each other state in a truth */
    int32_t prices[2 * MOST_ATOMS];
    size_t words_within[MOST_PRICE + 1];
    uint64_t within[MOST_PRICE + 1][ROW_WORDS]; /* the literals up to each price */
} Search;

static bool is_over(const Search *s)
{
    return s->samples->failed || s->samples->work >= s->query->most_work || s->query->result_count == s->query->result_room;
}

/* --- other states -------------------------------------------------------------------------------------------------- */

static size_t choices_in(const Template *t, const Block *block)
{
    size_t count = 1;
    for (int32_t v = 0; v < t->variables && count <= MOST_CHOICES; v++) count *= (size_t)block->size[t->domain[v]];
    return count;
}

static void fill_truth(Search *s, int32_t literal, const Block *other, uint64_t *truth)
{
    const Template *t = s->template;
    const Atom *atom = &t->atoms[literal / 2];
    Evaluation e = {.circuit = s->samples->circuit, .block = other};
    int32_t choice[MOST_VARIABLES] = {0}, weight[MOST_VARIABLES], own = 1, place = 0;
    for (int32_t v = 0; v < t->variables; v++) {
        weight[v] = atom->uses >> v & 1 ? own : 0;
        if (weight[v]) own *= other->size[t->domain[v]];
    }
    int8_t known[MOST_CHOICES];
    memset(known, -1, (size_t)own);
    size_t count = choices_in(t, other);
    for (size_t k = 0; k < count; k++) {
        if (known[place] < 0) known[place] = (int8_t)value_in_lane(&e, bind(s->samples, &e, atom, choice)->literal[literal % 2]);
        truth[k / 64] |= (uint64_t)known[place] << k % 64;
        for (int32_t v = 0; v < t->variables; v++) {
            place += weight[v];
            if (++choice[v] < other->size[t->domain[v]]) break;
            place -= weight[v] * choice[v];
            choice[v] = 0;
        }
    }
    e.work += count;
    charge(s->samples, &e);
}

static const uint64_t *truth_of(Search *s, int32_t literal)
{
    Progress *p = s->progress;
    size_t words = s->first_word[s->query->other_count];
    if (!p->places[literal]) {
        if (p->truth_count % 64 == 0) p->truths = resized(s->samples, p->truths, (size_t)(p->truth_count + 64) * words * 8);
        if (s->samples->failed) return NULL;
        uint64_t *truth = memset(p->truths + (size_t)p->truth_count * words, 0, words * 8);
        for (int32_t o = 0; o < s->query->other_count; o++)
            if (s->first_word[o] < s->first_word[o + 1]) fill_truth(s, literal, s->query->others[o], truth + s->first_word[o]);
        p->places[literal] = ++p->truth_count;
    }
    return p->truths + (size_t)(p->places[literal] - 1) * words;
}

/* The cost of one more literal. `before` and `after` are the choices in the other states that satisfy the cube. */
static int32_t added_cost(Search *s, int32_t literal, const uint64_t *before, uint64_t *after)
{
    int32_t cost = s->prices[literal];
    const uint64_t *truth = s->first_word[s->query->other_count] ? truth_of(s, literal) : NULL;
    for (int32_t o = 0; truth && o < s->query->other_count; o++) {
        uint64_t was = 0, is = 0;
        for (size_t w = s->first_word[o]; w < s->first_word[o + 1]; w++) was |= before[w], is |= after[w] = before[w] & truth[w];
        if (was && !is) cost += s->query->penalty;
    }
    s->samples->work += 1 + s->first_word[s->query->other_count] / 8;
    return cost;
}

/* --- the search ---------------------------------------------------------------------------------------------------- */

static void report_if_minimal(Search *s, int32_t cost)
{
    const Cube *cube = &s->cube;
    Result result = {.cube = *cube, .cost = cost};
    for (int32_t l = 0; l < cube->count; l++) {
        Cube fewer = *cube;
        fewer.literal[l] = fewer.literal[--fewer.count];
        if (fewer.count && is_empty(s->samples, s->template, &fewer)) return;
        const Atom *atom = &s->template->atoms[cube->literal[l] / 2];
        result.family[l] = atom->family;
        memcpy(result.variable[l], atom->variable, MOST_HOLES);
    }
    if (!is_over(s)) s->query->results[s->query->result_count++] = result;
}

/* The literals of `allowed` that are false in the nearest of some known rows. */
static void nearest_difference(Search *s, const uint64_t *witnesses, const uint64_t *allowed, size_t words, int32_t rivals, uint64_t *difference)
{
    const Template *t = s->template;
    const uint64_t *nearest = NULL;
    int32_t least = INT32_MAX;
    for (size_t w = known_words(t); w-- && rivals > 0 && least;)
        FOR_EACH_BIT(r, witnesses[w]) {
            const uint64_t *row = t->rows + (64 * w + r) * t->words;
            int32_t distance = 0;
            for (size_t i = 0; i < words; i++) distance += __builtin_popcountll(allowed[i] & ~row[i]);
            if (distance < least) least = distance, nearest = row;
            s->samples->work += 1 + words / 16;
            if (!--rivals) break;
        }
    for (size_t i = 0; i < words; i++) difference[i] = allowed[i] & ~nearest[i];
}

static bool is_refuted(const Template *t, const uint64_t *witnesses, size_t words, int32_t literal)
{
    for (size_t w = 0; w < words; w++)
        if (witnesses[w] & column(t, w, literal)) return true;
    return false;
}

/* Report the empty cubes that extend the current one by literals of `permitted`, for at most `left`. */
static void extend(Search *s, int32_t left, uint32_t used, uint32_t needless, const uint64_t *permitted, const uint64_t *in_others)
{
    Template *t = s->template;
    Cube *cube = &s->cube;
    uint64_t witnesses[KNOWN_WORDS], allowed[ROW_WORDS], branches[ROW_WORDS], after[OTHER_WORDS];
    if (!known_witnesses(t, cube, witnesses) && (is_empty(s->samples, t, cube) || !known_witnesses(t, cube, witnesses))) return;
    size_t words = s->words_within[left], known = known_words(t);
    for (size_t i = 0; i < words; i++) allowed[i] = permitted[i] & s->within[left][i];
    bool deeper = cube->count + 1 < s->query->most_literals;
    nearest_difference(s, witnesses, allowed, words, !deeper || left < 18 ? 4 : left < 27 ? 48 : KNOWN_ROWS, branches);
    s->samples->work += 8;
    int32_t here = cube->count++;
    for (int pass = 0; pass < 1 + deeper; pass++) /* literals that complete the cube come first, to keep them out of the others */
        for (size_t i = 0; i < words; i++)
            FOR_EACH_BIT(bit, branches[i] & allowed[i]) {
                int32_t literal = cube->literal[here] = (int32_t)(64 * i + bit);
                const Atom *atom = &t->atoms[literal / 2];
                uint32_t rest = needless & ~(atom->needs | (atom->uses & used));
                bool last = !deeper || s->prices[literal] + s->cheapest > left;
                s->samples->work++;
                if (last && deeper) s->progress->cut = true;
                if (is_over(s) || (pass ? last : (last && rest) || is_refuted(t, witnesses, known, literal))) continue;
                int32_t cost = added_cost(s, literal, in_others, after);
                if (cost + (pass ? s->cheapest : 0) > left) s->progress->cut = true;
                else if (pass) extend(s, left - cost, used | atom->uses, rest, allowed, after);
                else if (!is_empty(s->samples, t, cube)) continue;
                else if (!rest) report_if_minimal(s, s->budget - left + cost);
                allowed[i] &= ~(UINT64_C(1) << bit);
            }
    cube->count--;
}

/* List the choices in which the variables of each domain ascend. Others give the same cubes, or those of fewer variables. */
static void list_choices(Search *s, int32_t *choice, int32_t v)
{
    const Template *t = s->template;
    Progress *p = s->progress;
    if (v < t->variables) {
        choice[v] = v && t->domain[v - 1] == t->domain[v] ? choice[v - 1] + 1 : 0;
        for (; choice[v] < s->query->state->size[t->domain[v]]; choice[v]++) list_choices(s, choice, v + 1);
        return;
    }
    if (p->row_count % 16 == 0) p->choices = resized(s->samples, p->choices, (size_t)(p->row_count + 16) * MOST_VARIABLES * sizeof *choice);
    if (!s->samples->failed) memcpy(p->choices + MOST_VARIABLES * p->row_count++, choice, MOST_VARIABLES * sizeof *choice);
}

static bool has_rows(Search *s)
{
    Progress *p = s->progress;
    int32_t choice[MOST_VARIABLES] = {0};
    if (p->rows) return true;
    list_choices(s, choice, 0);
    if (!p->row_count || !has_atoms(s->samples, s->template)) return false;
    p->rows = calloc((size_t)p->row_count * ((size_t)s->template->listed / 32 + 1), 8);
    p->places = calloc(2 * (size_t)s->template->listed + 1, sizeof *p->places);
    s->samples->failed |= !p->rows || !p->places;
    return !s->samples->failed;
}

/* Sort the literals by price. The result is the number of atoms that the budget can pay for. */
static int32_t price_literals(Search *s)
{
    const Template *t = s->template;
    int32_t atoms = 0;
    memset(s->within, 0, (size_t)(s->budget + 1) * sizeof *s->within);
    memset(s->words_within, 0, sizeof s->words_within);
    s->cheapest = MOST_PRICE;
    for (int32_t l = 0; l < 2 * t->listed; l++) {
        int32_t family = t->atoms[l / 2].family;
        int32_t price = s->prices[l] = s->samples->families[family].price[l % 2] + s->query->surcharges[family];
        if (price < s->cheapest) s->cheapest = price;
        if (price > s->budget) {
            s->progress->cut |= price < MOST_PRICE;
            continue;
        }
        s->within[price][l / 64] |= UINT64_C(1) << l % 64;
        s->words_within[price] = (size_t)l / 64 + 1;
        atoms = l / 2 + 1;
    }
    for (int32_t price = 1; price <= s->budget; price++) {
        if (s->words_within[price] < s->words_within[price - 1]) s->words_within[price] = s->words_within[price - 1];
        for (size_t i = 0; i < s->words_within[price - 1]; i++) s->within[price][i] |= s->within[price - 1][i];
    }
    s->samples->work += (uint64_t)t->listed / 2;
    return atoms;
}

/* Add to the results the minimal empty cubes that the state satisfies, that need all variables of the template, and cost at
 * most `budget`, which is less than MOST_PRICE. */
void search(Samples *samples, Template *t, Query *query, Progress *p, int32_t budget)
{
    Search *s = resized(samples, NULL, sizeof *s);
    if (!s) return;
    s->samples = samples, s->template = t, s->query = query, s->progress = p, s->cube.count = 0, s->first_word[0] = 0;
    p->cut = false;
    for (int32_t o = 0; o < query->other_count; o++) {
        size_t count = choices_in(t, query->others[o]);
        if (!count) budget -= query->penalty;
        s->first_word[o + 1] = s->first_word[o] + (count <= MOST_CHOICES ? (count + 63) / 64 : 0);
    }
    s->budget = budget;
    if (budget <= 0) p->cut = true;
    else if (has_rows(s) && t->listed) {
        int32_t atoms = price_literals(s), earlier = query->result_count;
        widen(t, atoms);
        uint64_t everywhere[OTHER_WORDS];
        memset(everywhere, 0xff, sizeof everywhere);
        Evaluation e = {.circuit = samples->circuit, .block = query->state};
        for (int32_t r = 0; r < p->row_count && atoms && !is_over(s); r++) {
            uint64_t *row = p->rows + (size_t)r * ((size_t)t->listed / 32 + 1);
            if (atoms > p->filled) fill_row(samples, t, &e, p->choices + MOST_VARIABLES * r, p->filled, atoms, row);
            extend(s, budget, 0, (1u << t->variables) - 1, row, everywhere);
        }
        if (atoms > p->filled && !is_over(s)) p->filled = atoms;
        for (int32_t o = 0; o < query->other_count; o++)
            for (int32_t r = earlier; r < query->result_count && !choices_in(t, query->others[o]); r++)
                query->results[r].cost += query->penalty;
    }
    free(s);
}

void close_progress(Progress *p) { free(p->rows), free(p->choices), free(p->places), free(p->truths); }

#endif
