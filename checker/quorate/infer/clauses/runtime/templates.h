/* Templates, and the test of cubes in the sampled states.
 *
 * A template is a list of variables. Its atoms are the families with a variable in each hole. Literal 2a says that atom
 * a is defined and false, and 2a + 1 that it is defined and true. A cube is a conjunction of literals. If no sampled
 * state satisfies it for any choice of the variables, it is empty, and its negation is a candidate clause.
 */
#ifndef TEMPLATES_H
#define TEMPLATES_H

#include "circuit.h"

#define MOST_VARIABLES 8
#define MOST_HOLES 8
#define MOST_LITERALS 8 /* of a cube */
#define MOST_ATOMS 2048 /* of a template */
#define ROW_WORDS (2 * MOST_ATOMS / 64)
#define KNOWN_ROWS 1024 /* more refute more cubes without the samples, but make each test slower */
#define KNOWN_WORDS (KNOWN_ROWS / 64)
#define ATOM_WORK 24                /* an estimate of the fixed work to evaluate an atom in a block */
#define MEMO_SLOTS (1 << 19)        /* of a cache for the truth of atoms, which all templates share */
#define KNOWN_EMPTY_SLOTS (1 << 16) /* of a cache; a cube that it has lost is tested again */

/* See `Twins` in atoms.py. */
enum { UNLIKE, ORDERED, SYMMETRIC };

/* An atom with holes. Index 0 of `literal` and `cost` is for the false atom, and 1 for the true one. */
typedef struct {
    int32_t guard, gate, literal[2]; /* gates; those of the literals include the guard */
    int32_t cost[2], twins;
    int32_t compared; /* a bit for each hole that is by itself a side of a comparison */
    int32_t holes, domain[MOST_HOLES];
} Family;

/* A variable that is only compared once says nothing. So an atom `needs` those that it `uses` in another way, or
 * twice. */
typedef struct {
    int32_t family;
    uint8_t variable[MOST_HOLES], uses, needs;
} Atom;

typedef struct {
    int32_t count;
    int32_t literal[MOST_LITERALS];
} Cube;

/* A row has a bit for each literal: its truth in one state for one choice of the variables. The template keeps the rows
 * that have refuted cubes, and the same bits by columns. */
typedef struct {
    int32_t variables, domain[MOST_VARIABLES];
    int32_t listed, atom_count; /* rows have only the first `atom_count` of the atoms, as long as these are enough */
    Atom *atoms;
    size_t words, refutations;
    uint64_t *rows, *columns; /* word w of the column of literal l is `columns[w * 2 * atom_count + l]` */
} Template;

/* A cube that is empty in the first `blocks` blocks. */
typedef struct {
    uint64_t hash;
    int32_t blocks;
} KnownEmpty;

/* The result of `atom_lanes` for one block, family and choice of its holes. */
typedef struct {
    uint64_t hash;
    Lanes lanes[2];
} Memo;

/* The sampled states, with the caches for tests in them. */
typedef struct {
    const Circuit *circuit;
    const Family *families;
    Block *const *blocks;
    int32_t family_count, block_count; /* the search reads only these blocks; `refuting_block` can read more */
    uint64_t work;                     /* grows by about 1 for each 10 ns */
    int32_t failed;                    /* there was no memory */
    int32_t last_refuting;             /* the block that last had a witness */
    int32_t numbered;                  /* the blocks that have a `number` */
    KnownEmpty *known_empty;
    Memo *memo;
} Samples;

static void *resized(Samples *s, void *old, size_t bytes)
{
    void *made = realloc(old, bytes + 1);
    if (!made) s->failed = true;
    return made ? made : old;
}

static void charge(Samples *s, Evaluation *e)
{
    s->work += 1 + e->work / 3;
    e->work = 0;
}

/* --- atoms -------------------------------------------------------------------------------------------------------- */

static int32_t least_cost(const Family *f) { return f->cost[0] < f->cost[1] ? f->cost[0] : f->cost[1]; }

static void add_atoms(Template *t, const Family *family, Atom atom, int32_t hole)
{
    if (hole < family->holes) {
        for (int32_t v = 0; v < t->variables; v++) {
            if (t->domain[v] != family->domain[hole]) continue;
            Atom filled = atom;
            filled.variable[hole] = (uint8_t)v;
            filled.needs |= (uint8_t)(family->compared >> hole & 1 ? atom.uses & 1 << v : 1 << v);
            filled.uses |= (uint8_t)(1 << v);
            add_atoms(t, family, filled, hole + 1);
        }
        return;
    }
    int order = memcmp(atom.variable, atom.variable + hole / 2, (size_t)hole / 2);
    if ((family->twins == ORDERED && !order) || (family->twins == SYMMETRIC && order >= 0)) return;
    if (t->listed < MOST_ATOMS) t->atoms[t->listed++] = atom;
}

/* Families are in ascending order of cost, so atoms are, too. */
static bool has_atoms(Samples *s, Template *t)
{
    if (t->atoms) return true;
    if (!(t->atoms = resized(s, NULL, MOST_ATOMS * sizeof *t->atoms))) return false;
    for (int32_t f = 0; f < s->family_count && t->listed < MOST_ATOMS; f++)
        add_atoms(t, &s->families[f], (Atom){.family = f}, 0);
    t->atoms = resized(s, t->atoms, (size_t)t->listed * sizeof *t->atoms);
    s->work += (uint64_t)s->family_count;
    return true;
}

/* Make rows long enough for some atoms. This forgets the known rows, so it leaves room for more. */
static void widen(Template *t, int32_t atoms)
{
    if (atoms <= t->atom_count) return;
    t->atom_count = 2 * atoms < t->listed ? 2 * atoms : t->listed;
    t->words = (2 * (size_t)t->atom_count + 63) / 64;
    t->refutations = 0;
}

static const Family *bind(const Samples *s, Evaluation *e, const Atom *atom, const int32_t *choice)
{
    const Family *family = &s->families[atom->family];
    for (int32_t h = 0; h < family->holes; h++)
        e->registers[h] = e->block->low[family->domain[h]] + choice[atom->variable[h]];
    return family;
}

/* The states of a block in which an atom is false, and those in which it is true. The next call may overwrite them. */
static const Lanes *atom_lanes(Samples *s, Evaluation *e, const Atom *atom, const int32_t *choice)
{
    const Family *family = &s->families[atom->family];
    uint64_t holes = 0;
    for (int32_t h = 0; h < family->holes; h++) holes = holes << 8 | (uint64_t)choice[atom->variable[h]];
    uint64_t hash = mix(mix(1, (uint64_t)e->block->number), holes) + (uint64_t)atom->family;
    Memo *memo = &s->memo[hash % MEMO_SLOTS];
    s->work++;
    if (memo->hash == hash) return memo->lanes;
    bind(s, e, atom, choice);
    Lanes defined = where_true(e, family->guard), truth = where_true(e, family->gate);
    for (int w = 0; w < LANE_WORDS; w++) {
        memo->lanes[0].word[w] = defined.word[w] & ~truth.word[w];
        memo->lanes[1].word[w] = defined.word[w] & truth.word[w];
    }
    memo->hash = hash;
    e->work += ATOM_WORK;
    charge(s, e);
    return memo->lanes;
}

static void fill_row(Samples *s, const Template *t, Evaluation *e, const int32_t *choice, uint64_t *row)
{
    int32_t word = e->lane / 64, bit = e->lane % 64;
    for (int32_t a = 0; a < t->atom_count; a++) {
        const Lanes *lanes = atom_lanes(s, e, &t->atoms[a], choice);
        row[a / 32] |= ((lanes[0].word[word] >> bit & 1) | (lanes[1].word[word] >> bit & 1) << 1) << a % 32 * 2;
    }
}

/* --- witnesses of cubes ------------------------------------------------------------------------------------------- */

/* The search for a state of one block, and a choice of the variables, that satisfy a cube. */
typedef struct {
    Samples *samples;
    const Template *template;
    const Cube *cube;
    Evaluation e;
    int32_t order[MOST_VARIABLES], variables; /* those that the cube uses */
    int32_t due[MOST_LITERALS];               /* the number of variables after which a literal can be evaluated */
    int32_t choice[MOST_VARIABLES];
    Lanes *all; /* NULL, or it collects the states of all witnesses */
} Witness;

static Witness witness_of(Samples *s, const Template *t, const Cube *cube)
{
    Witness w = {.samples = s, .template = t, .cube = cube, .e.circuit = s->circuit};
    for (uint32_t chosen = 0, done = 0; done + 1 < 1u << cube->count;) {
        int32_t next = 0, fewest = MOST_VARIABLES + 1;
        for (int32_t l = 0; l < cube->count; l++) {
            int32_t more = __builtin_popcount(t->atoms[cube->literal[l] / 2].uses & ~chosen);
            if (!(done >> l & 1) && more < fewest) next = l, fewest = more;
        }
        FOR_EACH_BIT(v, t->atoms[cube->literal[next] / 2].uses & ~chosen) w.order[w.variables++] = (int32_t)v;
        chosen |= t->atoms[cube->literal[next] / 2].uses;
        done |= 1u << next;
        w.due[next] = w.variables;
    }
    return w;
}

static bool complete(Witness *w, int32_t chosen, Lanes lanes)
{
    for (int32_t l = 0; l < w->cube->count; l++) {
        if (w->due[l] != chosen) continue;
        int32_t literal = w->cube->literal[l];
        Lanes own = atom_lanes(w->samples, &w->e, &w->template->atoms[literal / 2], w->choice)[literal % 2];
        uint64_t any = 0;
        for (int i = 0; i < LANE_WORDS; i++) any |= lanes.word[i] &= own.word[i];
        if (!any) return false;
    }
    if (chosen == w->variables && w->all) {
        for (int i = 0; i < LANE_WORDS; i++) w->all->word[i] |= lanes.word[i];
        return false;
    }
    if (chosen == w->variables) {
        int i = 0;
        while (!lanes.word[i]) i++;
        w->e.lane = 64 * i + __builtin_ctzll(lanes.word[i]);
        return true;
    }
    int32_t v = w->order[chosen];
    for (w->choice[v] = 0; w->choice[v] < w->e.block->size[w->template->domain[v]]; w->choice[v]++)
        if (complete(w, chosen + 1, lanes)) return true;
    return false;
}

static bool is_in_block(Witness *w, Block *block)
{
    if (!block->number) block->number = ++w->samples->numbered;
    w->e.block = block;
    memset(w->choice, 0, sizeof w->choice);
    return complete(w, 0, all_lanes(block));
}

/* --- known rows --------------------------------------------------------------------------------------------------- */

static size_t known_words(const Template *t)
{
    return t->refutations < KNOWN_ROWS ? (t->refutations + 63) / 64 : KNOWN_WORDS;
}

HOT uint64_t column(const Template *t, size_t word, int32_t literal)
{
    return t->columns[word * 2 * (size_t)t->atom_count + (size_t)literal];
}

/* The known rows that satisfy a cube. The result is whether there are any. */
static bool known_witnesses(const Template *t, const Cube *cube, uint64_t *rows)
{
    uint64_t any = 0;
    for (size_t w = 0; w < known_words(t); w++) {
        size_t rest = t->refutations - 64 * w;
        rows[w] = rest >= 64 ? UINT64_MAX : (UINT64_C(1) << rest) - 1;
        for (int32_t l = 0; l < cube->count; l++) rows[w] &= column(t, w, cube->literal[l]);
        any |= rows[w];
    }
    return any;
}

/* Keep the row of a witness, in place of the oldest if there is no room. */
static void learn(Samples *s, Template *t, Witness *w)
{
    size_t place = t->refutations % KNOWN_ROWS, literals = 2 * (size_t)t->atom_count;
    if (t->refutations < KNOWN_ROWS && place % 64 == 0) {
        t->rows = resized(s, t->rows, (place + 64) * t->words * 8);
        t->columns = resized(s, t->columns, (place / 64 + 1) * literals * 8);
        if (s->failed) return;
        memset(t->columns + place / 64 * literals, 0, literals * 8);
    }
    uint64_t *row = memset(t->rows + place * t->words, 0, t->words * 8), *columns = t->columns + place / 64 * literals;
    fill_row(s, t, &w->e, w->choice, row);
    for (size_t l = 0; l < literals; l++)
        columns[l] = (columns[l] & ~(UINT64_C(1) << place % 64)) | (row[l / 64] >> l % 64 & 1) << place % 64;
    t->refutations++;
}

/* A hash that is the same in each template that has the variables of the cube. */
static uint64_t cube_hash(const Samples *s, const Template *t, const Cube *cube)
{
    uint32_t used = 0;
    uint64_t sum = 0;
    for (int32_t l = 0; l < cube->count; l++) used |= t->atoms[cube->literal[l] / 2].uses;
    for (int32_t l = 0; l < cube->count; l++) {
        const Atom *atom = &t->atoms[cube->literal[l] / 2];
        uint64_t places = 0;
        for (int32_t h = 0; h < s->families[atom->family].holes; h++)
            places = places << 8 | (uint64_t)__builtin_popcount(used & ((1u << atom->variable[h]) - 1));
        sum += mix(mix((uint64_t)atom->family, (uint64_t)cube->literal[l] % 2), places);
    }
    return sum;
}

/* Whether no sampled state satisfies a cube. Otherwise, a known row does so afterwards. */
static bool is_empty(Samples *s, Template *t, const Cube *cube)
{
    uint64_t rows[KNOWN_WORDS], hash = cube_hash(s, t, cube);
    if (s->failed || known_witnesses(t, cube, rows)) return false;
    KnownEmpty *known = &s->known_empty[hash % KNOWN_EMPTY_SLOTS];
    int32_t first = known->hash == hash ? known->blocks : 0, count = s->block_count - first;
    Witness w = witness_of(s, t, cube);
    for (int32_t i = 0; i < count; i++) {
        int32_t block = first + (s->last_refuting + i) % count;
        if (!is_in_block(&w, s->blocks[block])) continue;
        s->last_refuting = block;
        learn(s, t, &w);
        return false;
    }
    *known = (KnownEmpty){hash, s->block_count};
    return true;
}

/* The first of the blocks from `first` to before `end` in which a state satisfies a cube, or else `end`. */
int32_t refuting_block(Samples *s, const Template *t, const Cube *cube, int32_t first, int32_t end)
{
    Witness w = witness_of(s, t, cube);
    while (first < end && !is_in_block(&w, s->blocks[first])) first++;
    return first;
}

/* For each block, add to `found` the states that satisfy a cube. */
void satisfying(Samples *s, const Template *t, const Cube *cube, Block *const *blocks, int32_t count, Lanes *found)
{
    Witness w = witness_of(s, t, cube);
    for (int32_t i = 0; i < count; i++) w.all = &found[i], is_in_block(&w, blocks[i]);
}

bool open_samples(Samples *s)
{
    s->known_empty = calloc(KNOWN_EMPTY_SLOTS, sizeof *s->known_empty);
    s->memo = calloc(MEMO_SLOTS, sizeof *s->memo);
    return s->known_empty && s->memo;
}

void close_samples(Samples *s) { free(s->known_empty), free(s->memo); }
void close_template(Template *t) { free(t->atoms), free(t->rows), free(t->columns); }

#endif
