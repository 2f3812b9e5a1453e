/* Why a search ends, for all engines. library.py has the same numbers. */
#ifndef ENDING_H
#define ENDING_H

typedef enum {
    COMPLETE,            /* every reachable state was expanded */
    STOPPED_FOUND,       /* a finding of `stop_on` was made; a search by levels has completed its level */
    STOPPED_DEPTH,       /* `max_depth` levels were expanded, and there are more */
    STOPPED_TIME,        /* `max_seconds` have passed */
    STOPPED_MEMORY,      /* `max_bytes` are not enough, or the system has no more memory */
    STOPPED_INTERRUPTED, /* its caller has stopped it */
    STOPPED_CAPACITY,    /* a list of a state was full: generate the model with longer lists */
    STOPPED_STATES,      /* more than `max_states` states are stored */
    STOPPED_STEPS,       /* a walk has taken all its steps, or a search has come to its break */
    STOPPED_CAREFUL,     /* a reduced search must begin again, with `Task.careful` */
    RUNNING,             /* it has not ended */
} Ending;

/* Whether a finding ends the search. */
typedef enum {
    STOP_NEVER,
    STOP_ALONE,    /* as soon as it is found */
    STOP_TOGETHER, /* when all findings of this kind are found */
    STOP_TARGET,   /* as STOP_ALONE, and several states of its level that show it are kept; for at most one finding */
    STOP_IGNORED,  /* it is not looked for, and `search_finding` has no meaning for it */
} Stop;

#endif
