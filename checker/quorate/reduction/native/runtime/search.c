/* The search over nodes and inboxes as one translation unit. interface.h has its functions.
 *
 * Each part has a header, which says what it offers, and a `.c` file. The parts are listed from the bottom up: each
 * uses only earlier ones, and the types of data.h and worker.h. Each also compiles alone. They are compiled together so
 * that the compiler starts once and can inline across them, and so that the library exports no names such as `send`.
 *
 * note.h and adaptor.c are not parts: they are compiled with each model.
 */
#define INTERNAL static

/* Memory, hash tables and the queue of states. */
#include "containers/memory.c"
#include "containers/table.c"
#include "containers/queue.c"

/* The steps of single nodes, and which messages are equivalent for them. */
#include "nodes/model_calls.c"
#include "nodes/nodes.c"
#include "nodes/classes.c"

/* The states of the whole system: their parts, their symmetry, and the set of visited ones. */
#include "states/counters.c"
#include "states/components.c"
#include "states/symmetry.c"
#include "states/store.c"

/* The properties and successors of a state, and a guess of the steps that later states have. */
#include "exploration/summaries.c"
#include "exploration/goals.c"
#include "exploration/expansion.c"
#include "exploration/alone.c"

/* What follows a search: the run to a finding, or a test that no state was missed. */
#include "results/runs.c"
#include "results/coverage.c"

/* The main loop and its threads. */
#include "rounds.c"
