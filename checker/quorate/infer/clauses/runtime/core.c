/* The search for clauses. It does not depend on a model, so it is compiled once. core.py declares its functions. */
#include "changes.h"
#include "hitting_sets.h"
#include "walks.h"
