/* The loaded program, and the machine on which one thread evaluates its nodes.
 *
 * A machine has a register for each variable, each primed variable, each bound name and each constant. A node whose
 * register has a value needs no call. A failure leaves the evaluation with `longjmp`.
 */
#ifndef TLA_MACHINE_H
#define TLA_MACHINE_H

#include "heap.h"
#include "model_thread.h"

#ifdef WALKS
#include "walker.h"
#else
#include "search.h"
#endif

#define STACK_WORDS (1 << 27) /* of all lists that are being built */
#define STACK_MARGIN 65536    /* for the operands of nodes between two calls of `reserve_words` */
#define MAX_CALL_BYTES (STACK_BYTES / 2)
#define OPERANDS 3
#define REVIEW_EVERY (1 << 18) /* units of work */

/* As in ties.py, and the outcomes as `Asymmetry` in image.py. */
typedef enum { UNWATCHED, EQUAL_STEPS, EQUAL_ORBITS, ADD_STEPS } TieRule;
enum { LEADS_TO_TIE = 1, HAS_TIES = 2, REDUCES = 4, SUMS = 8 };
enum { OPEN_TIE = 16, ADDED_STEP = 32 };

static struct {
    Node *nodes;
    const Node **parts;
    uint32_t node_count, memo_count, register_count;
    uint32_t width;          /* registers of variables. They begin at 1, and those of primed ones follow */
    uint32_t variables;      /* the first of these, which a state has */
    uint32_t changing;       /* registers that are not constants */
    Node operands[OPERANDS]; /* their registers follow all others; see `operate` */
    bool met_incomparable;
    bool has_read_text;    /* an operation has looked at the characters of a string */
    bool depends_on_order; /* in a way that leaves no flag */
    uint64_t work;         /* of all machines, up to their last reviews */
    bool merges_orbits;    /* see `module_merge_orbits` */
    bool obeys_exit;       /* see `operation_exit` */
    bool has_exited;
    bool is_too_large; /* a search has failed at a limit of the evaluator, and not at an error of the module */
    struct {
        TieRule rule;
        const uint8_t *roles;       /* of each node, or NULL */
        const uint32_t *generators; /* numbers of rows, or with blocks a whole row for each */
        uint32_t generator_count;
        uint8_t outcomes;
    } ties; /* see ties.h */
} program;

/* The atoms that a search with orbits moves, while it runs; see reordering.h. */
static struct {
    bool is_on;
    const uint8_t *is_moved; /* for each word below `width` */
    Value width;
} reordering;

/* What can end an evaluation from outside. */
static struct {
#ifndef WALKS
    Search *search;
    uint64_t due_in_heap, due_in_all; /* the bytes in use from which a collection is due; see collector.h */
#endif
    uint64_t bytes;
    uint64_t work_of_job; /* or 0 */
    bool is_stopped;
} limits;

HOT Value *state_registers(Machine *m) { return m->registers + 1; }
HOT Value *primed_registers(Machine *m) { return m->registers + 1 + program.width; }

static void count_own_bytes(Machine *m, int64_t bytes)
{
    m->bytes += bytes;
    count_bytes(bytes);
}

static __attribute__((noreturn, noinline, cold)) void fail_with(Machine *m, Failure failure)
{
    m->failure = failure;
    _longjmp(*m->catcher, 1);
}

HOT void require(Machine *m, bool condition)
{
    if (__builtin_expect(!condition, 0)) fail_with(m, UNDEFINED);
}

#ifndef WALKS
HOT uint64_t bytes_in_use(void)
{
    uint64_t spare = __atomic_load_n(&heap.spare_bytes, __ATOMIC_RELAXED),
             all = __atomic_load_n(&heap.bytes, __ATOMIC_RELAXED);
    return all > spare ? all - spare : 0;
}

static bool is_collection_due(void)
{
    uint64_t of_states = limits.search ? __atomic_load_n(&limits.search->bytes, __ATOMIC_RELAXED) : 0;
    return bytes_in_use() >= limits.due_in_heap
           || __atomic_load_n(&heap.bytes, __ATOMIC_RELAXED) + of_states >= limits.due_in_all;
}
#endif

static __attribute__((noinline)) void review_limits(Machine *m)
{
    uint64_t bytes = __atomic_load_n(&heap.bytes, __ATOMIC_RELAXED);
    if (m->next_review) __atomic_add_fetch(&program.work, m->work + REVIEW_EVERY - m->next_review, __ATOMIC_RELAXED);
    m->next_review = m->work + REVIEW_EVERY;
#ifndef WALKS
    if (limits.search) {
        poll_limits(limits.search);
        if (limits.search->at_rest && is_collection_due())
            __atomic_store_n(&limits.search->needs_rest, 1, __ATOMIC_RELAXED);
        if (__atomic_load_n(&limits.search->stopped, __ATOMIC_RELAXED)) fail_with(m, STOPPED);
        bytes += __atomic_load_n(&limits.search->bytes, __ATOMIC_RELAXED);
    }
#endif
    if (__atomic_load_n(&limits.is_stopped, __ATOMIC_RELAXED)) fail_with(m, STOPPED);
    if (bytes > limits.bytes) fail_with(m, NO_MEMORY);
    if (limits.work_of_job && m->work - m->work_before_job > limits.work_of_job) fail_with(m, TOO_DEEP);
}

HOT void spend(Machine *m, uint64_t work)
{
    if (__builtin_expect((m->work += work) > m->next_review, 0)) review_limits(m);
}

HOT void check_depth(Machine *m)
{
    if ((uintptr_t)__builtin_frame_address(0) < m->deepest) fail_with(m, TOO_DEEP);
}

HOT void remark(const Node *n, uint8_t what)
{
    __atomic_or_fetch(&program.nodes[n->number].remarks, what, __ATOMIC_RELAXED);
}

static inline void note_order_dependence(void) { __atomic_store_n(&program.depends_on_order, true, __ATOMIC_RELAXED); }

HOT bool has_flag(const Node *n, uint8_t what) { return __atomic_load_n(&n->remarks, __ATOMIC_RELAXED) & what; }

HOT bool has_role(const Node *n, uint8_t role) { return program.ties.roles && program.ties.roles[n->number] & role; }
HOT bool has_tie_outcome(uint8_t what) { return __atomic_load_n(&program.ties.outcomes, __ATOMIC_RELAXED) & what; }

static inline void note_tie_outcome(uint8_t what)
{
    if ((__atomic_load_n(&program.ties.outcomes, __ATOMIC_RELAXED) & what) != what)
        __atomic_or_fetch(&program.ties.outcomes, what, __ATOMIC_RELAXED);
}

static inline void leave_tie_open(void) { note_tie_outcome(OPEN_TIE); }

/* --- evaluation --------------------------------------------------------------------------------------------------- */

#define OPERATION(name) Value operation_##name(Machine *m UNUSED, const Node *n UNUSED)

HOT Value evaluate(Machine *m, const Node *n)
{
    Value v = m->registers[n->reg];
    return v ? v : __atomic_load_n(&n->evaluate, __ATOMIC_ACQUIRE)(m, n);
}

HOT bool test(Machine *m, const Node *n)
{
    Value v = evaluate(m, n) - FALSE_VALUE;
    require(m, v <= 1);
    return v;
}

HOT Value with_form(Machine *m, Value v, Form form)
{
    require(m, form_of(v) == form);
    return v;
}

HOT Value evaluate_set(Machine *m, const Node *n) { return with_form(m, evaluate(m, n), SET); }
HOT const Node *last_part(const Node *n) { return n->parts[n->count - 1]; }

/* --- lists that are being built ----------------------------------------------------------------------------------- */

/* Fails if so many more bytes would exceed the limit on memory. */
static void require_memory(Machine *m, int64_t bytes)
{
    uint64_t used = __atomic_load_n(&heap.bytes, __ATOMIC_RELAXED);
#ifndef WALKS
    if (limits.search) used += __atomic_load_n(&limits.search->bytes, __ATOMIC_RELAXED);
#endif
    if (used + (uint64_t)bytes > limits.bytes) fail_with(m, NO_MEMORY);
}

/* Counts more words of the stack as memory, or fails. Its first words count as part of its thread. */
static __attribute__((noinline, cold)) void extend_stack(Machine *m, uint64_t words)
{
    if (words > STACK_WORDS - STACK_MARGIN) fail_with(m, TOO_LARGE);
    if (words > m->stack_words - STACK_MARGIN) fail_with(m, NO_MEMORY);
    int64_t bytes = (int64_t)((words - m->counted_words) * sizeof(Value));
    require_memory(m, bytes);
    count_own_bytes(m, bytes);
    m->counted_words = words;
}

/* The top of the stack, with space for this many words. */
HOT Value *reserve_words(Machine *m, uint64_t count)
{
    uint64_t words = count + (uint64_t)(m->top - m->stack);
    if (__builtin_expect(words > m->counted_words, 0)) extend_stack(m, words);
    return m->top;
}

HOT void push_word(Machine *m, Value v) { *m->top++ = v; }

HOT void push_words(Machine *m, const Value *words, uint32_t count)
{
    memcpy(reserve_words(m, count), words, count * sizeof *words);
    m->top += count;
}

HOT Value store_value(Machine *m, Form form, const Value *words, uint32_t count)
{
    Value v = intern(&m->chunk, form, words, count);
    if (!v) fail_with(m, NO_MEMORY);
    spend(m, 8 + count / 4);
    return v;
}

/* Takes the words from `first` on off the stack, and returns the value that they form. */
static Value pop_value(Machine *m, Form form, Value *first)
{
    if (m->top - first > STACK_MARGIN) require_memory(m, (m->top - first) * (int64_t)sizeof(Value));
    Value v = store_value(m, form, first, (uint32_t)(m->top - first));
    m->top = first;
    return v;
}

HOT Value *push_parts(Machine *m, const Node *n, uint32_t from)
{
    Value *first = reserve_words(m, n->count);
    for (uint32_t i = from; i < n->count; i++) push_word(m, evaluate(m, n->parts[i]));
    return first;
}

/* Runs an operation that TLC would not have begun. Returns its result, or NO_VALUE for a failure up to the `worst`
 * one. */
static __attribute__((noinline)) Value attempt_up_to(Machine *m, Operation *operation, const Node *n, Failure worst)
{
    jmp_buf here, *outer = m->catcher;
    Value *saved = m->top;
    uint32_t unassigned = m->unassigned;
    volatile Value v = NO_VALUE;
    push_words(m, m->registers, program.changing);
    m->catcher = &here;
    if (!_setjmp(here)) v = operation(m, n);
    m->catcher = outer;
    m->top = saved;
    if (v) return v;
    if (m->failure > worst) fail_with(m, m->failure);
    if (m->failure != UNDEFINED) note_order_dependence(); /* another order can meet an undefined element first */
    memcpy(m->registers, saved, program.changing * sizeof *saved);
    m->unassigned = unassigned;
    m->has_found_step = m->met_incomparable = false;
    return NO_VALUE;
}

static Value evaluate_part(Machine *m, const Node *n) { return evaluate(m, n); }

/* Catches failures up to TOO_LARGE. If it caught TOO_DEEP within a recursion, each level would start that again. */
static inline Value attempt(Machine *m, Operation *operation, const Node *n)
{
    return attempt_up_to(m, operation, n, TOO_LARGE);
}

#endif
