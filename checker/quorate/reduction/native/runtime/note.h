/* What a model of this search calls in addition to the functions of model.h. It is put before the model. */
#include <stdint.h>

struct Worker;

static inline void note(struct Worker *w, uint64_t word); /* the next word of a summary */
