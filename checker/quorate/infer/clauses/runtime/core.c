/* The search for clauses. It does not depend on a model, so it is compiled once. core.py declares its functions. */
#include "hitting_sets.h"
#include "unpack.h"
#include "walks.h"
