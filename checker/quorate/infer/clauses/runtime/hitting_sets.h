/* The cheapest empty cubes that a given state satisfies, as minimal hitting sets.
 *
 * Such a cube is a subset of a row of that state, and has a literal that is false in each row of the samples. The
 * search branches on the literals that are false in the nearest known row that satisfies the cube so far. If no known
 * row does, the samples are searched for one. So only few of their rows are ever computed.
 *
 * This is an implicit hitting set problem (Moreno-Centeno and Karp, 2013). The branching follows MMCS (Murakami and
 * Uno, 2014), but a bound on the cost prunes it, and a cube is tested for minimality only when it is complete.
 * templates.h defines rows, cubes and empty cubes.
 */
#ifndef HITTING_SETS_H
#define HITTING_SETS_H

#include "templates.h"

#define MOST_COST 160     /* of a cube; it must fit into a byte */
#define MOST_OTHERS 4     /* states that guide one search */
#define MOST_CHOICES 1024 /* of the variables in another state; with more, every cube counts as satisfied in it */
#define MOST_FACTS 4096   /* of one family; more are not kept */
#define OTHER_WORDS (MOST_OTHERS * MOST_CHOICES / 64)

/* The number of known rows among which the nearest is chosen, by the cost that is left for more literals. A nearer row
 * gives fewer branches. That is worth a longer comparison only if each branch can still have many literals. */
#define SHALLOW_BELOW 18
#define SHALLOW_ROWS 4
#define MEDIUM_BELOW 27
#define MEDIUM_ROWS 48

/* Estimates of the fixed work for a cube and for a row, in the units of `Samples.work`. */
#define CUBE_WORK 8
#define ROW_WORK 30

typedef struct {
    Cube cube;
    int32_t cost, family[MOST_LITERALS];
    uint8_t variable[MOST_LITERALS][MOST_HOLES];
} Result;

/* Whether an atom is true, and the cost of saying so. The cost is 0 while it is unknown. */
typedef struct {
    uint8_t cost, sign;
} Fact;

/* The first lane of `state` is the state to exclude, and up to 63 others are its variants. A literal costs its cost,
 * the extra cost of its family, and `unstable` for each variant in which it is false for the same choice of the
 * variables. A cube costs the sum of these, and `penalty` for each of the `others` that does not satisfy it for any
 * choice. */
typedef struct {
    const Block *state, *others[MOST_OTHERS];
    const uint8_t *extra_costs;
    Fact **facts; /* for each family: NULL, or one for each choice of its holes */
    Result *results;
    uint64_t most_work; /* the value of `Samples.work` at which the search ends */
    int32_t other_count, penalty, unstable, max_literal_cost, result_count, result_capacity;
} Query;

/* What is known about one template for one query. It is kept from one bound to the next. */
typedef struct {
    int32_t *places;  /* for each literal: 0, or 1 + its place in `truths` */
    uint64_t *truths; /* for some literals: a bit for each choice of the variables in each of the other states */
    int32_t truth_count;
    int32_t cut; /* the last search left out a cube because of its cost */
} Progress;

typedef struct {
    Samples *samples;
    Template *template;
    Query *query;
    Progress *progress;
    Cube cube;
    int32_t bound, cheapest;
    size_t first_word[MOST_OTHERS + 1]; /* of each other state in a truth */
    int32_t costs[2 * MOST_ATOMS];
    size_t words_within[MOST_COST + 1];
    uint64_t within[MOST_COST + 1][ROW_WORDS]; /* the literals up to each cost */
} Search;

static bool is_over(const Search *s)
{
    return s->samples->failed || s->samples->work >= s->query->most_work
           || s->query->result_count == s->query->result_capacity;
}

/* --- other states ------------------------------------------------------------------------------------------------- */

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
        if (known[place] < 0)
            known[place] = (int8_t)value_in_lane(&e, bind(s->samples, &e, atom, choice)->literal[literal % 2]);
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
    if (!p->places && !(p->places = calloc(2 * (size_t)s->template->listed, sizeof *p->places)))
        s->samples->failed = true;
    if (s->samples->failed) return NULL;
    if (!p->places[literal]) {
        if (p->truth_count % 64 == 0)
            p->truths = resized(s->samples, p->truths, (size_t)(p->truth_count + 64) * words * 8);
        if (s->samples->failed) return NULL;
        uint64_t *truth = memset(p->truths + (size_t)p->truth_count * words, 0, words * 8);
        for (int32_t o = 0; o < s->query->other_count; o++)
            if (s->first_word[o] < s->first_word[o + 1])
                fill_truth(s, literal, s->query->others[o], truth + s->first_word[o]);
        p->places[literal] = ++p->truth_count;
    }
    return p->truths + (size_t)(p->places[literal] - 1) * words;
}

/* The cost of one more literal. `before` and `after` are the choices in the other states that satisfy the cube. */
static int32_t added_cost(Search *s, int32_t literal, const uint64_t *before, uint64_t *after)
{
    int32_t cost = s->costs[literal];
    const uint64_t *truth = s->first_word[s->query->other_count] ? truth_of(s, literal) : NULL;
    for (int32_t o = 0; truth && o < s->query->other_count; o++) {
        uint64_t was = 0, is = 0;
        for (size_t w = s->first_word[o]; w < s->first_word[o + 1]; w++)
            was |= before[w], is |= after[w] = before[w] & truth[w];
        if (was && !is) cost += s->query->penalty;
    }
    s->samples->work += 1 + s->first_word[s->query->other_count] / 8;
    return cost;
}

/* --- the search --------------------------------------------------------------------------------------------------- */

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
static void nearest_difference(Search *s, const uint64_t *witnesses, const uint64_t *allowed, size_t words,
                               int32_t most_rows, uint64_t *difference)
{
    const Template *t = s->template;
    const uint64_t *nearest = NULL;
    int32_t least = INT32_MAX;
    for (size_t w = known_words(t); w-- && most_rows > 0 && least;)
        FOR_EACH_BIT(r, witnesses[w]) {
            const uint64_t *row = t->rows + (64 * w + r) * t->words;
            int32_t distance = 0;
            for (size_t i = 0; i < words; i++) distance += __builtin_popcountll(allowed[i] & ~row[i]);
            if (distance < least) least = distance, nearest = row;
            s->samples->work += 1 + words / 16;
            if (!--most_rows) break;
        }
    for (size_t i = 0; i < words; i++) difference[i] = allowed[i] & ~nearest[i];
}

static bool is_refuted(const Template *t, const uint64_t *witnesses, size_t words, int32_t literal)
{
    for (size_t w = 0; w < words; w++)
        if (witnesses[w] & column(t, w, literal)) return true;
    return false;
}

/* Report the empty cubes that extend the current one by literals of `permitted`, for a cost of at most `left`.
 * `used` has a bit for each variable in the cube, and `needless` for each that it does not need yet (see `Atom`).
 * `in_others` has the choices in the other states that satisfy the cube. */
static void extend(Search *s, int32_t left, uint32_t used, uint32_t needless, const uint64_t *permitted,
                   const uint64_t *in_others)
{
    Template *t = s->template;
    Cube *cube = &s->cube;
    uint64_t witnesses[KNOWN_WORDS], allowed[ROW_WORDS], branches[ROW_WORDS], after[OTHER_WORDS];
    if (!known_witnesses(t, cube, witnesses) && (is_empty(s->samples, t, cube) || !known_witnesses(t, cube, witnesses)))
        return;
    size_t words = s->words_within[left], known = known_words(t);
    for (size_t i = 0; i < words; i++) allowed[i] = permitted[i] & s->within[left][i];
    bool deeper = cube->count + 1 < MOST_LITERALS;
    nearest_difference(s, witnesses, allowed, words,
                       !deeper || left < SHALLOW_BELOW ? SHALLOW_ROWS
                       : left < MEDIUM_BELOW           ? MEDIUM_ROWS
                                                       : KNOWN_ROWS,
                       branches);
    s->samples->work += CUBE_WORK;
    int32_t here = cube->count++;
    /* literals that complete the cube come first, to keep them out of the others */
    for (int pass = 0; pass < 1 + deeper; pass++)
        for (size_t i = 0; i < words; i++)
            FOR_EACH_BIT(bit, branches[i] & allowed[i]) {
                int32_t literal = cube->literal[here] = (int32_t)(64 * i + bit);
                const Atom *atom = &t->atoms[literal / 2];
                uint32_t rest = needless & ~(atom->needs | (atom->uses & used));
                bool last = !deeper || s->costs[literal] + s->cheapest > left;
                s->samples->work++;
                if (last && deeper) s->progress->cut = true;
                if (is_over(s) || (pass ? last : (last && rest) || is_refuted(t, witnesses, known, literal))) continue;
                int32_t cost = added_cost(s, literal, in_others, after);
                if (cost + (pass ? s->cheapest : 0) > left)
                    s->progress->cut = true;
                else if (pass)
                    extend(s, left - cost, used | atom->uses, rest, allowed, after);
                else if (!is_empty(s->samples, t, cube))
                    continue;
                else if (!rest)
                    report_if_minimal(s, s->bound - left + cost);
                allowed[i] &= ~(UINT64_C(1) << bit);
            }
    cube->count--;
}

/* The literal of an atom that the state satisfies, for one choice of the variables. */
static Fact fact_of(Search *s, const Atom *atom, const int32_t *choice)
{
    Query *q = s->query;
    const Family *family = &s->samples->families[atom->family];
    size_t place = 0, count = 1;
    for (int32_t h = 0; h < family->holes; h++) {
        size_t size = (size_t)q->state->size[family->domain[h]];
        place = place * size + (size_t)choice[atom->variable[h]], count *= size;
    }
    if (!q->facts[atom->family] && count <= MOST_FACTS) q->facts[atom->family] = calloc(count, sizeof(Fact));
    Fact spare = {0}, *fact = q->facts[atom->family] ? &q->facts[atom->family][place] : &spare;
    if (fact->cost) return *fact;
    Evaluation e = {.circuit = s->samples->circuit, .block = q->state};
    bind(s->samples, &e, atom, choice);
    *fact = (Fact){MOST_COST, 0};
    if (value_in_lane(&e, family->guard)) {
        fact->sign = (uint8_t)value_in_lane(&e, family->gate);
        int32_t cost = family->cost[fact->sign] + q->extra_costs[atom->family];
        if (cost < MOST_COST && q->state->count > 1) {
            uint64_t lost = ~where_true(&e, family->literal[fact->sign]).word[0] & all_lanes(q->state).word[0];
            cost += q->unstable * __builtin_popcountll(lost);
        }
        fact->cost = (uint8_t)(cost < MOST_COST ? cost : MOST_COST);
    }
    charge(s->samples, &e);
    return *fact;
}

/* Sort the literals of one row by cost. The result is the number of atoms up to the last that the bound can pay for. */
static int32_t sort_literals(Search *s, const int32_t *choice)
{
    const Template *t = s->template;
    int32_t atoms = 0, a = 0, most = s->bound < s->query->max_literal_cost ? s->bound : s->query->max_literal_cost;
    for (int32_t cost = 0; cost <= s->bound; cost++) memset(s->within[cost], 0, ((size_t)t->listed + 31) / 32 * 8);
    memset(s->words_within, 0, sizeof s->words_within);
    s->cheapest = MOST_COST;
    for (; a < t->listed && least_cost(&s->samples->families[t->atoms[a].family]) <= most; a++) {
        int32_t rest = t->atoms[a].needs + 1 == 1 << t->variables ? 0 : least_cost(s->samples->families);
        if (least_cost(&s->samples->families[t->atoms[a].family]) + rest > s->bound) {
            s->progress->cut = true;
            continue;
        }
        Fact fact = fact_of(s, &t->atoms[a], choice);
        int32_t literal = 2 * a + fact.sign, cost = s->costs[literal] = fact.cost;
        if (cost < s->cheapest) s->cheapest = cost;
        s->progress->cut |= cost > most && cost < s->query->max_literal_cost;
        if (cost > most) continue;
        s->within[cost][literal / 64] |= UINT64_C(1) << literal % 64;
        s->words_within[cost] = (size_t)literal / 64 + 1;
        atoms = a + 1;
    }
    s->progress->cut |= a < t->listed && most < s->query->max_literal_cost;
    for (int32_t cost = 1; cost <= s->bound; cost++) {
        if (s->words_within[cost] < s->words_within[cost - 1]) s->words_within[cost] = s->words_within[cost - 1];
        for (size_t i = 0; i < s->words_within[cost - 1]; i++) s->within[cost][i] |= s->within[cost - 1][i];
    }
    s->samples->work += ROW_WORK + (uint64_t)a;
    return atoms;
}

/* Search the rows in which the variables of each domain ascend. Others give the same cubes, or those of fewer
 * variables. */
static void search_rows(Search *s, int32_t *choice, int32_t v)
{
    Template *t = s->template;
    if (v < t->variables) {
        choice[v] = v && t->domain[v - 1] == t->domain[v] ? choice[v - 1] + 1 : 0;
        for (; choice[v] < s->query->state->filled[t->domain[v]] && !is_over(s); choice[v]++)
            search_rows(s, choice, v + 1);
        return;
    }
    if (!has_atoms(s->samples, t)) return;
    int32_t atoms = sort_literals(s, choice);
    if (!atoms) return;
    uint64_t everywhere[OTHER_WORDS];
    memset(everywhere, 0xff, sizeof everywhere);
    widen(t, atoms);
    extend(s, s->bound, 0, (1u << t->variables) - 1, s->within[s->bound], everywhere);
}

/* Add to the results the minimal empty cubes that the state satisfies, that need all variables of the template, and
 * cost at most `bound`, which is less than MOST_COST. */
void search(Samples *samples, Template *t, Query *query, Progress *p, int32_t bound)
{
    Search *s = resized(samples, NULL, sizeof *s);
    if (!s) return;
    s->samples = samples, s->template = t, s->query = query, s->progress = p, s->bound = bound;
    s->cube.count = 0, s->first_word[0] = 0, p->cut = false;
    for (int32_t o = 0; o < query->other_count; o++) {
        size_t count = choices_in(t, query->others[o]);
        s->first_word[o + 1] = s->first_word[o] + (count <= MOST_CHOICES ? (count + 63) / 64 : 0);
    }
    search_rows(s, (int32_t[MOST_VARIABLES]){0}, 0);
    free(s);
}

/* Like `search`, for the subsets of one cube. Each family is a true literal of it, and `holes` has its variables. */
void search_subsets(Samples *samples, Template *t, Query *query, const uint8_t *holes, int32_t bound)
{
    Progress progress = {0};
    Search *s = calloc(1, sizeof *s);
    if (!t->atoms) t->atoms = calloc((size_t)samples->family_count, sizeof *t->atoms);
    if (!s || !t->atoms) {
        samples->failed = true;
        free(s);
        return;
    }
    s->samples = samples, s->template = t, s->query = query, s->progress = &progress, s->bound = bound;
    s->cheapest = samples->families[0].cost[1];
    t->listed = samples->family_count < MOST_ATOMS ? samples->family_count : MOST_ATOMS;
    for (int32_t a = 0; a < t->listed; a++) {
        Atom *atom = &t->atoms[a];
        atom->family = a;
        for (int32_t h = 0; h < samples->families[a].holes; h++)
            atom->uses |= (uint8_t)(1 << (atom->variable[h] = holes[a * MOST_HOLES + h]));
        for (int32_t cost = s->costs[2 * a + 1] = samples->families[a].cost[1]; cost <= bound; cost++)
            s->within[cost][a / 32] |= UINT64_C(2) << a % 32 * 2, s->words_within[cost] = (size_t)a / 32 + 1;
    }
    uint64_t everywhere[OTHER_WORDS] = {0};
    widen(t, t->listed);
    extend(s, bound, 0, 0, s->within[bound], everywhere);
    free(s);
}

void close_query(const Samples *samples, Query *query)
{
    for (int32_t f = 0; f < samples->family_count; f++) free(query->facts[f]);
}

void close_progress(Progress *p) { free(p->places), free(p->truths); }

#endif
