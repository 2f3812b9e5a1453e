/* The code that code.py writes: a graph of nodes in one array of integers, and its evaluation.
 *
 * Variables, bound names and constants are in registers, which each operation receives as `r`.
 */
#ifndef NODES_H
#define NODES_H

#include "heap.h"

/* The position of a node in the code, or the complement of the number of a register. */
typedef int32_t Operand;

/* Each operation says what `a`, `b` and its operands mean. */
typedef struct {
    int32_t operation, a, b, count;
    Operand operands[];
} Node;

typedef Value Operation(const Node *n, Value *r);

#define MOST_OPERATIONS 128
#define MOST_STACK_BYTES (2 << 20) /* Python also calls the model from its main thread */

static const int32_t *all_code;
static Operation *operations[MOST_OPERATIONS];
static uintptr_t stack_end;
static uint64_t next_review; /* the work at which `review` is due */

bool review(void); /* in review.h */

HOT const Node *node_at(Operand position) { return (const Node *)(all_code + position); }

HOT Value evaluate(Operand operand, Value *r)
{
    if (operand < 0) return r[~operand];
    work++;
    return operations[node_at(operand)->operation](node_at(operand), r);
}

/* Whatever repeats must test this, so that limits also end the work on one state. */
HOT bool may_continue(void) { return ++work < next_review || review(); }

HOT bool has_stack(void) { return (uintptr_t)__builtin_frame_address(0) > stack_end; }

/* library.py finds an operation by its name. */
#define OPERATION(name) Value operation_##name(const Node *n UNUSED, Value *r UNUSED)

/* Declare a variable with a value. If that is a failure, return it. */
#define TRY(name, value) \
    Value name = (value); \
    if (__builtin_expect(is_failure(name), 0)) return name

#define OPERAND(i) evaluate(n->operands[i], r)

/* --- the cache of results ----------------------------------------------------------------------------------------- */

#define MOST_INPUTS 14 /* as in code.py */
#define RESULTS (1 << 15)

/* The key is a positive number for the computation, then its inputs. A collision of hashes only replaces an entry. */
typedef struct {
    Value key[1 + MOST_INPUTS], value;
} Result;

static Result results[RESULTS] __attribute__((aligned(64)));

HOT Result *result_for(const Value *key, int32_t count)
{
    work += 3;
    return &results[hash_of_values(key, count) % RESULTS];
}

HOT Value remember(Result *result, const Value *key, int32_t count, Value value)
{
    if (trouble) return value;
    for (int32_t i = 0; i < count; i++) result->key[i] = key[i];
    return result->value = value;
}

/* The first operand, which depends only on the registers that are the other operands. */
OPERATION(cached)
{
    Value key[1 + MOST_INPUTS];
    key[0] = n->operands[0];
    for (int32_t i = 1; i < n->count; i++) key[i] = r[~n->operands[i]];
    Result *result = result_for(key, n->count);
    if (same_values(result->key, key, n->count)) return result->value;
    return may_continue() ? remember(result, key, n->count, OPERAND(0)) : UNDEFINED;
}

#endif
