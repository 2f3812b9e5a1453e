/* The machines of each thread. The kernel checks states while steps are being taken, so a thread has two. */
#ifndef TLA_THREADS_H
#define TLA_THREADS_H

#include "../operations/services.h"

#include <unistd.h>

/* A pair of machines. It belongs to a thread until this ends. The next one then gets it, with its memos. */
typedef struct Machines {
    Machine stepper __attribute__((aligned(OWN))), checker;
    bool is_taken;
    struct Machines *next;
} Machines;

static struct {
    pthread_mutex_t mutex;
    pthread_key_t key;
    bool has_key;
    Machines *first;
} pool = {.mutex = PTHREAD_MUTEX_INITIALIZER};

static void return_machines(void *own)
{
    pthread_mutex_lock(&pool.mutex);
    ((Machines *)own)->is_taken = false;
    pthread_mutex_unlock(&pool.mutex);
}

static bool open_pool(void) { return pool.has_key = pool.has_key || !pthread_key_create(&pool.key, return_machines); }

static Machines *take_machines(void)
{
    pthread_mutex_lock(&pool.mutex);
    Machines **own = &pool.first;
    while (*own && (*own)->is_taken) own = &(*own)->next;
    Machines *taken = *own = *own ? *own : own_memory(sizeof **own);
    if (taken && !(taken->is_taken = !pthread_setspecific(pool.key, taken))) taken = NULL;
    pthread_mutex_unlock(&pool.mutex);
    return taken;
}

/* Reserves a stack. If the system limits addresses, the machines of each core and of two more threads divide their
 * share. */
static void reserve_stack(Machine *m)
{
    uint64_t words =
        address_limit() / THREADS_SHARE / (2 * ((uint64_t)sysconf(_SC_NPROCESSORS_ONLN) + 2)) / sizeof(Value);
    m->stack_words = words > STACK_WORDS ? STACK_WORDS : words < 4 * STACK_MARGIN ? 4 * STACK_MARGIN : words;
    m->counted_words = STACK_MARGIN;
    m->stack = reserve_addresses(m->stack_words * sizeof(Value));
}

static bool prepare_machine(Machine *m)
{
    if (!m->stack) reserve_stack(m);
    m->memos = m->memos ? m->memos : own_memory(program.memo_count * sizeof *m->memos);
    if (m->stack && m->memos) m->registers = own_memory((program.register_count + 1 + OPERANDS) * sizeof(Value));
    m->words = heap.words;
    m->nodes = program.nodes;
    m->is_reordering = &reordering.is_on;
    m->services = &services;
    return m->registers;
}

/* A machine of this thread for the loaded program, or NULL if there is no memory. */
HOT Machine *own_machine(bool is_stepper)
{
    Machines *own = pthread_getspecific(pool.key);
    if (!own && !(own = take_machines())) return NULL;
    Machine *m = is_stepper ? &own->stepper : &own->checker;
    return m->registers || prepare_machine(m) ? m : NULL;
}

/* Frees the tables of a machine. Each table with words of the heap belongs to one, also those of generated code. */
static void clear_machine(Machine *m)
{
    for (uint32_t i = 0; m->memos && i < program.memo_count; i++) free(m->memos[i].table);
    if (m->stack) munmap(m->stack, m->stack_words * sizeof(Value));
    free(m->memos);
    free(m->registers);
    free(m->outcomes);
    free(m->images);
    free(m->tied_rows);
    free(m->spellings);
    count_bytes(-m->bytes);
    memset(m, 0, sizeof *m);
}

/* Clears all machines. Call this before the program changes, while no machine runs. */
static void clear_machines(void)
{
    pthread_mutex_lock(&pool.mutex);
    for (Machines *each = pool.first; each; each = each->next) {
        clear_machine(&each->stepper);
        clear_machine(&each->checker);
    }
    pthread_mutex_unlock(&pool.mutex);
}

/* Runs a job on a machine, and returns why it has failed. */
static Failure run_job(bool is_stepper, void (*job)(Machine *, void *), void *task)
{
    Machine *volatile m = own_machine(is_stepper);
    jmp_buf here;
    if (!m) return NO_MEMORY;
    m->catcher = &here;
    m->deepest = (uintptr_t)__builtin_frame_address(0) - MAX_CALL_BYTES / (1 + !is_stepper);
    m->top = m->stack;
    m->work_before_job = m->work;
    m->has_found_step = m->is_describing = m->met_incomparable = false;
    if (_setjmp(here)) return m->failure;
    job(m, task);
    return NO_FAILURE;
}

#endif
