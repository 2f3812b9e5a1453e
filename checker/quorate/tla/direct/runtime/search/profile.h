/* Counts the calls of nodes for some moments of a search, so that the compiler can choose the busy ones.
 *
 * A counting function takes the place of a node's own function or of its generated code, so it costs nothing at other
 * times. Threads can overwrite each other's counts, which are only estimates.
 */
#ifndef TLA_PROFILE_H
#define TLA_PROFILE_H

#include "../operations/services.h"

HOT void count_call(uint32_t *count)
{
    __atomic_store_n(count, __atomic_load_n(count, __ATOMIC_RELAXED) + 1, __ATOMIC_RELAXED);
}

static Value evaluate_and_count(Machine *m, const Node *n)
{
    uint64_t before = m->work;
    Value v = serve_interpret(m, n->number);
    count_call(&program.nodes[n->number].calls);
    if (m->work != before) count_call(&program.nodes[n->number].misses); /* a hit in a memo spends no work */
    return v;
}

static void execute_and_count(Machine *m, const Node *n, const Rest *rest)
{
    count_call(&program.nodes[n->number].calls);
    n->interpret(m, n, rest);
}

/* Gives some nodes the counting functions, or else their own, also while a search runs. None may be a constant. */
void module_count_calls(const uint32_t *numbers, uint32_t count, bool is_on)
{
    for (uint32_t i = 0; i < count; i++) {
        Node *n = &program.nodes[numbers[i]];
        Operation *own = n->key_count ? recalling_operation(n->key_count) : n->compute;
        if (n->interpret)
            __atomic_store_n(&n->execute, is_on ? execute_and_count : n->interpret, __ATOMIC_RELEASE);
        else
            __atomic_store_n(&n->evaluate, is_on ? evaluate_and_count : own, __ATOMIC_RELEASE);
    }
}

/* Adds the counts of each node to two lists, and sets them to zero. */
void module_take_counts(uint32_t *calls, uint32_t *misses)
{
    for (uint32_t i = 0; i < program.node_count; i++) {
        calls[i] += __atomic_exchange_n(&program.nodes[i].calls, 0, __ATOMIC_RELAXED);
        misses[i] += __atomic_exchange_n(&program.nodes[i].misses, 0, __ATOMIC_RELAXED);
    }
}

#endif
