/* Short runs into a fair component and, without symmetry, around it, as in fair_runs.py. */
#ifndef FAIR_PATHS_H
#define FAIR_PATHS_H

#include "fair_graph.h"
#include "renamings.h"

#include <stdlib.h>

/* The including file defines this: a total order of the states, as for `qsort`, that threads do not affect. */
static int compare_contents(const FairGraph *g, uint32_t s, uint32_t t);

static _Thread_local const FairGraph *sorting;

/* Compare states by content, so that the reported run does not depend on the order in which threads stored them. */
static int compare_numbers(const void *a, const void *b)
{
    uint32_t s = *(const uint32_t *)a, t = *(const uint32_t *)b;
    int order = compare_contents(sorting, s / 2, t / 2);
    return order ? order : (s > t) - (s < t);
}

static void sort_level(const FairGraph *g, uint32_t *from, uint32_t count)
{
    sorting = g;
    qsort(from, count, sizeof *from, compare_numbers);
}

static bool put(FairGraph *g, uint32_t s)
{
    if (g->path_length == g->path_capacity) {
        uint32_t capacity = g->path_capacity ? g->path_capacity * 2 : 256;
        uint32_t *path = realloc(g->path, capacity * sizeof *path);
        if (!path) fail(g, FAIR_MEMORY);
        if (!path) return false;
        g->path = path;
#ifdef SORTS
        Names *names = realloc(g->path_names, capacity * sizeof *names);
        if (!names) fail(g, FAIR_MEMORY);
        if (!names) return false;
        g->path_names = names;
#endif
        g->path_capacity = capacity;
    }
    g->path[g->path_length++] = s;
    return true;
}

/* Adds the path to a node to `path`, with `skip` without its first node. A node is a state times 2, plus one if the run
 * has begun. */
static void put_path(FairGraph *g, const uint32_t *before, uint32_t node, bool skip)
{
    uint32_t start = g->path_length;
    for (uint32_t n = node;; n = before[n]) {
        if (!(skip && before[n] == n)) put(g, n / 2);
        if (before[n] == n) break;
    }
    for (uint32_t i = start, j = g->path_length; i + 1 < j; i++) {
        uint32_t s = g->path[i];
        g->path[i] = g->path[--j];
        g->path[j] = s;
    }
}

/* Begins a breadth-first search of the nodes. Returns the size of the queue. */
static uint32_t queue_initial(const FairGraph *g, const FairQuestion *q, uint32_t *before, uint32_t *queue)
{
    uint32_t size = 0;
    memset(before, 0xff, 2 * (size_t)g->states * sizeof *before);
    for (uint32_t s = 0; s < g->initial; s++) {
        uint32_t node = 2 * s + begins(g, q, s);
        before[node] = node;
        queue[size++] = node;
    }
    return size;
}

/* Adds the new successors of a node to a queue of this size. Returns the new size. */
static uint32_t queue_successors(const FairGraph *g, const FairQuestion *q, uint32_t *before, uint32_t *queue,
                                 uint32_t size, uint32_t from)
{
    for (uint64_t e = g->first[from / 2]; e < g->first[from / 2 + 1]; e++) {
        uint32_t t = g->edges[e].target;
        if (t == NONE) continue;
        uint32_t node = 2 * t + ((from & 1 && during(g, q, t)) || begins(g, q, t));
        if (before[node] != NONE) continue;
        before[node] = from;
        queue[size++] = node;
    }
    return size;
}

/* A shortest path from an initial state to a fair state, on which the run begins. */
static void put_stem(FairGraph *g, const FairQuestion *q, uint32_t *before, uint32_t *queue)
{
    uint32_t size = queue_initial(g, q, before, queue), from = 0;
    while (from < size) {
        uint32_t end = size;
        if (!q->hidden) sort_level(g, queue + from, end - from);
        for (uint32_t i = from; i < end; i++)
            if (queue[i] & 1 && g->mark[queue[i] / 2] & FAIR) {
                put_path(g, before, queue[i], false);
                return;
            }
        for (; from < end; from++) size = queue_successors(g, q, before, queue, size, queue[from]);
    }
    fail(g, FAIR_UNSUPPORTED);
}

#ifndef SORTS
/* Whether a step serves a group that is not served yet: it takes it, or leads to a state in which it is disabled. */
static bool serves(const FairGraph *g, const FairQuestion *q, const Tally *t, uint32_t weak, Edge edge)
{
    uint32_t enabled = 0, s = edge.target;
    if (t->unserved[group_of(edge)]) return true;
    if (!weak) return false;
    for (uint64_t e = g->first[s]; e < g->first[s + 1]; e++) {
        bool again = false;
        if (!counts(q, g->edges[e]) || t->unserved[group_of(g->edges[e])] != 1) continue;
        for (uint64_t f = g->first[s]; f < e && !again; f++)
            again = counts(q, g->edges[f]) && group_of(g->edges[f]) == group_of(g->edges[e]);
        enabled += !again;
    }
    return enabled < weak;
}

/* Adds a shortest path inside the component whose last step serves a group, or else returns to the start. */
static void put_next(FairGraph *g, const FairQuestion *q, const Tally *t, bool back, uint32_t *before, uint32_t *queue)
{
    uint32_t here = g->path[g->path_length - 1], start = g->path[g->loop_from], size = 0, from = 0, weak = 0;
    uint32_t component = g->component[here];
    for (uint32_t i = 0; i < t->count; i++) weak += t->unserved[t->groups[i]] == 1;
    memset(before, 0xff, 2 * (size_t)g->states * sizeof *before);
    before[2 * here] = 2 * here;
    queue[size++] = 2 * here;
    while (from < size) {
        uint32_t end = size, best = NONE;
        sort_level(g, queue + from, end - from);
        for (; from < end; from++) {
            uint32_t s = queue[from] / 2;
            for (uint64_t e = g->first[s]; e < g->first[s + 1]; e++) {
                Edge edge = g->edges[e];
                uint32_t node = 2 * edge.target;
                if (!inside(g, q, component, edge)) continue;
                if ((back ? edge.target == start : serves(g, q, t, weak, edge))
                    && (best == NONE || compare_numbers(&node, &best) < 0))
                    best = node;
                if (before[node] != NONE) continue;
                before[node] = queue[from];
                queue[size++] = node;
            }
            if (best != NONE) {
                before[best + 1] = queue[from]; /* an odd node, because the last step may lead to a state on the path */
                put_path(g, before, best + 1, true);
                return;
            }
        }
    }
    fail(g, FAIR_UNSUPPORTED);
}

static void put_loop(FairGraph *g, const FairQuestion *q, uint32_t *before, uint32_t *queue)
{
    Tally *t = &g->tally;
    uint32_t start = g->path[g->loop_from];
    while (going(g)) {
        uint32_t places = g->path_length - g->loop_from;
        clear_tally(t);
        for (uint32_t i = 0; i < places; i++) tally_enabled(g, q, t, g->path[g->loop_from + i], i);
        for (uint32_t i = 0; i + 1 < places; i++) {
            uint32_t s = g->path[g->loop_from + i];
            for (uint64_t e = g->first[s]; e < g->first[s + 1]; e++)
                if (g->edges[e].target == g->path[g->loop_from + i + 1] && !q->excluded[action_of_edge(g->edges[e])])
                    t->taken[group_of(g->edges[e])] = group_of(g->edges[e]) != 0;
        }
        bool back = !find_unserved(g, t, places);
        if (back && places > 1 && g->path[g->path_length - 1] == start) break;
        put_next(g, q, t, back, before, queue);
    }
    clear_tally(t);
}
#endif

#endif
