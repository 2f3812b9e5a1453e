/* model.h, with the macros that a generated model begins with. Those that depend on the spec are variables here. */
#ifndef SIZES_H
#define SIZES_H

#ifdef VIEW_AT
#define STATE_BYTES 32
#else
#define STATE_BYTES 24
#endif
#define ACTIONS MAX_ACTIONS
#define FINDINGS 0 /* see `sized_kernel` */
#define BOUNDS 64
#define STILL ALL_TOUCHED
#define LAST_NODES program.last_nodes
#define USED_SORTS sort_count

#include "model.h"

#endif
