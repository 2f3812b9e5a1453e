/* A kernel that reads states, and prints what the model reports for each: a line for each step, then an empty line. */
#include <stdio.h>

struct Worker {
    const State *current;
    uint32_t action;
};

static void emit(Worker *w, uint32_t action, uint64_t touched, const State *next)
{
    printf("%u ", action);
    for (int i = 0; i < STATE_BYTES; i++) printf("%02x", ((const uint8_t *)next->w)[i]);
    puts("");
}

HOT void emit_still(Worker *w, uint32_t action) { emit(w, action, 0, w->current); }

static inline void undefined(Worker *w, uint32_t finding, uint32_t action) { printf("%u undefined\n", action); }

static inline void cut(Worker *w, uint32_t bound) { printf("%u cut\n", w->action); }

static inline void overflow(Worker *w) { printf("%u overflow\n", w->action); }

static inline void emit_initial(Worker *w, const State *state) {}
static inline void found(Worker *w, uint32_t finding, const State *s) {}
static inline void found_step(Worker *w, uint32_t finding, const State *s, uint32_t action, const State *next) {}

static inline bool wanted(const Worker *w, uint32_t finding) { return true; }

static inline void offer(Worker *w, uint64_t key, uint64_t party, bool costly) {}

HOT bool admits(const Worker *w, uint64_t node) { return true; }

HOT bool accepts(const Worker *w) { return true; }

HOT void begin_step(Worker *w) {}

int main(void)
{
    State state = {{0}};
    Worker worker = {&state};
    while (fread(state.w, STATE_BYTES, 1, stdin)) {
        for (worker.action = 0; worker.action < ACTIONS; worker.action++) expand_action(&worker, worker.action, &state);
        puts("");
    }
}
