/* model.h, with the macros that a generated model begins with. A state has a size for each kernel, whatever its
 * variables are. */
#ifndef TLA_SIZES_H
#define TLA_SIZES_H

#ifdef WALKS
#define STATE_BYTES 512 /* with the words of outlines.h */
#elif defined FLAT && defined VIEW_AT
#define STATE_BYTES (2 * FLAT)
#elif defined FLAT
#define STATE_BYTES FLAT
#else
#define STATE_BYTES 32
#endif
#ifdef VIEW_AT
#define BUNDLES (2 * VIEW_AT)
#else
#define BUNDLES 8
#endif
#if !(defined VIEW_AT && defined FLAT) && !defined WALKS
#define TWINS 1
#endif
#define ACTIONS MAX_ACTIONS
#define FINDINGS FIRST_GOAL /* see `module_set_roots` */
#define BOUNDS 64
#define STILL 0

#include "model.h"

#endif
