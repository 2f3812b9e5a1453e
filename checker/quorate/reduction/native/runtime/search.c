/* The search over nodes and inboxes as one translation unit. interface.h has its functions.
 *
 * Each part has a header, which says what it offers, and a `.c` file. The parts are listed from the bottom up: each
 * uses only earlier ones, and the types of data.h and worker.h. Each also compiles alone. They are compiled together so
 * that the compiler starts once and can inline across them, and so that the library exports no names such as `send`.
 */
#define INTERNAL static

#include "containers/memory.c"
#include "containers/table.c"
#include "containers/queue.c"
#include "model_calls.c"
#include "nodes.c"
#include "counters.c"
#include "components.c"
#include "symmetry.c"
#include "store.c"
#include "summaries.c"
#include "goals.c"
#include "expansion.c"
#include "classes.c"
#include "alone.c"
#include "runs.c"
#include "coverage.c"
#include "rounds.c"
