/* Results that are remembered: constants, and for each costly node a table from the registers that it reads.
 *
 * Each machine has its own tables. One grows while it saves work, and rests for longer and longer if it does not.
 * Each computation spends work, so that the limits also end an evaluation that has no loop.
 */
#ifndef TLA_MEMOS_H
#define TLA_MEMOS_H

#include "machine.h"

#define FIRST_ROWS 64
#define MAX_ROWS 65536
#define MAX_KEY_WORDS (24 * MAX_ROWS) /* of all rows of a table that has grown */
#define MISSES_PER_REVIEW 512
#define MAX_TIED_ROWS 65536
#define FIRST_PAUSE 16384 /* calls */

static Value evaluate_constant(Machine *m, const Node *n)
{
    Value *shared = &program.nodes[n - program.nodes].constant, v = __atomic_load_n(shared, __ATOMIC_ACQUIRE);
    if (!v) __atomic_store_n(shared, v = n->compute(m, n), __ATOMIC_RELEASE);
    return m->registers[n->reg] = v;
}

/* The row for the current registers. It has the result, or NO_VALUE, and then the key. */
HOT Value *row_of(const Machine *m, const Node *n, const Results *results, uint32_t count)
{
    uint64_t hash = 0;
    for (uint32_t i = 0; i < count; i++) hash += m->registers[n->keys[i]] * key_factor(i);
    return row_with_hash(results, hash, count);
}

static void resize_memo(Machine *m, const Node *n, Results *results, uint32_t rows)
{
    int64_t row_bytes = (int64_t)((n->key_count + 1) * sizeof(Value));
    Value *table = calloc(rows, (size_t)row_bytes);
    if (!table) fail_with(m, NO_MEMORY);
    count_own_bytes(m, row_bytes * (rows - (results->table ? results->mask + 1 : 0)));
    free(results->table);
    results->table = table;
    results->mask = rows - 1;
    results->filled = 0;
}

static void tune_memo(Machine *m, const Node *n, Results *results)
{
    uint64_t each = results->work / results->misses + (uint64_t)n->cost, hits = results->calls - results->misses;
    uint64_t overhead = (uint64_t)results->calls * (2 + n->key_count / 2) + 4 * (uint64_t)results->misses;
    bool is_full = (results->filled += results->misses) > results->mask;
    uint64_t rows = results->mask + 1;
    bool may_grow = is_full && rows < MAX_ROWS && 4 * rows * n->key_count <= MAX_KEY_WORDS
                    && each * results->misses > 2 * (uint64_t)results->calls;
    if (may_grow && (hits * each > overhead || results->mask < 1024)) {
        resize_memo(m, n, results, 4 * (results->mask + 1));
    } else if (hits * each < overhead) {
        results->pause = FIRST_PAUSE << results->patience;
        results->patience += results->patience < 8;
    }
    results->calls = results->misses = 0;
    results->work = 0;
}

HOT void count_miss(Machine *m, const Node *n, Results *results, uint64_t work)
{
    results->work += work;
    results->calls++;
    if (++results->misses == MISSES_PER_REVIEW) tune_memo(m, n, results);
    spend(m, 1);
}

/* A result that may rest on a tie lasts only until `take_tie`, because a hit does not show the tie again. */
typedef struct TiedRow {
    uint32_t node, offset;
} TiedRow;

static __attribute__((noinline)) void list_tied_row(Machine *m, const Node *n, Value *row)
{
    if (!m->tied_rows && (m->tied_rows = malloc(MAX_TIED_ROWS * sizeof(TiedRow))))
        count_own_bytes(m, MAX_TIED_ROWS * sizeof(TiedRow));
    if (m->tied_rows && m->tied_row_count < MAX_TIED_ROWS)
        m->tied_rows[m->tied_row_count++] = (TiedRow){n->number, (uint32_t)(row - m->memos[n->memo].table)};
    else
        m->tied_row_count = UINT32_MAX;
}

HOT void note_stored_row(Machine *m, const Node *n, Value *row)
{
    if (m->has_tie && has_role(n, LEADS_TO_TIE)) list_tied_row(m, n, row);
}

static __attribute__((noinline)) void forget_tied_rows(Machine *m)
{
    bool are_listed = m->tied_row_count <= MAX_TIED_ROWS;
    for (uint32_t i = 0; are_listed && i < m->tied_row_count; i++) /* a table never shrinks */
        m->memos[program.nodes[m->tied_rows[i].node].memo].table[m->tied_rows[i].offset] = NO_VALUE;
    for (const Node *n = program.nodes; !are_listed && n < program.nodes + program.node_count; n++)
        if (n->compute && n->key_count && has_role(n, LEADS_TO_TIE) && m->memos[n->memo].table)
            memset(m->memos[n->memo].table, 0, (m->memos[n->memo].mask + 1) * (n->key_count + 1) * sizeof(Value));
    m->tied_row_count = 0;
    m->has_tie = false;
}

/* Whether a watched node has had a tie since the last call. No memo may be computing its result. */
HOT bool take_tie(Machine *m)
{
    if (!m->has_tie) return false;
    forget_tied_rows(m);
    return true;
}

static __attribute__((noinline)) Value store_result(Machine *m, const Node *n, Results *results, Value v,
                                                    uint64_t before)
{
    if (!results->table) resize_memo(m, n, results, FIRST_ROWS);
    Value *row = row_of(m, n, results, n->key_count);
    row[0] = v;
    for (uint32_t i = 0; i < n->key_count; i++) row[i + 1] = m->registers[n->keys[i]];
    note_stored_row(m, n, row);
    count_miss(m, n, results, m->work - before);
    return v;
}

/* Computes and stores a result. Each level of a recursion has this frame on the stack, so the rest is in
 * `store_result`. */
static __attribute__((noinline)) Value remember_result(Machine *m, const Node *n, Results *results)
{
    uint64_t before = m->work;
    Value v = n->compute(m, n);
    return store_result(m, n, results, v, before);
}

HOT Value recall_result(Machine *m, const Node *n, uint32_t count)
{
    Results *results = &m->memos[n->memo];
    if (results->pause) {
        results->pause--;
        spend(m, 1);
        return n->compute(m, n);
    }
    if (results->table) {
        const Value *row = row_of(m, n, results, count);
        Value difference = !row[0];
        for (uint32_t i = 0; i < count; i++) difference |= row[i + 1] ^ m->registers[n->keys[i]];
        if (!difference) {
            count_hit(results);
            return row[0];
        }
    }
    return remember_result(m, n, results);
}

static Value recall_by_one(Machine *m, const Node *n) { return recall_result(m, n, 1); }
static Value recall_by_two(Machine *m, const Node *n) { return recall_result(m, n, 2); }
static Value recall_by_three(Machine *m, const Node *n) { return recall_result(m, n, 3); }
static Value recall_by_many(Machine *m, const Node *n) { return recall_result(m, n, n->key_count); }

static Operation *recalling_operation(uint32_t key_count)
{
    return key_count == 1   ? recall_by_one
           : key_count == 2 ? recall_by_two
           : key_count == 3 ? recall_by_three
                            : recall_by_many;
}

#endif
