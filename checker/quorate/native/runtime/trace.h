/* Traces: reconstructs a run from a finding back to an initial state, with the links of entries.
 *
 * Part of runtime.c. Runs after the search, in one thread.
 */
#ifndef TRACE_H
#define TRACE_H

#include "store.h"

/* The entry of a stored state, or of a stored hash if `state` is NULL; NO_INDEX if it is not stored. */
static uint64_t find_entry(const Search *search, uint64_t hash, const uint64_t *state)
{
    uint64_t stored[search->kernel.state_words];
    for (uint64_t at = hash & search->mask, slot; (slot = search->slots[at]); at = (at + 1) & search->mask) {
        const char *entry = entry_at(search, index_in(slot));
        if (tag_of(slot) != tag_of(hash) || search->kernel.hash_entry(search, entry) != hash) continue;
        if (state) search->kernel.load_entry(search, entry, stored);
        if (!state || memcmp(stored, state, sizeof stored) == 0) return index_in(slot);
    }
    return NO_INDEX;
}

/* The next entry in [from, end) that can be the state before: the link contains these bits of its hash. */
static uint64_t next_candidate(const Search *search, uint64_t from, uint64_t end, uint64_t bits)
{
    for (; from < end; from++)
        if (search->kernel.parent_bits(search->kernel.hash_entry(search, entry_at(search, from))) == bits) return from;
    return NO_INDEX;
}

/* The bits of the previous state's hash in the link of an entry. */
static uint64_t link_parent(const Search *search, uint64_t index)
{
    uint64_t link = 0;
    memcpy(&link, entry_at(search, index), search->kernel.link_bytes);
    return link & search->kernel.parent_bits(UINT64_MAX);
}

/* Find the least state of the level before that matches the link of `state` and has a step to it. */
static bool step_back(Search *search, Worker *w, uint32_t depth, const uint64_t *state, uint64_t *before)
{
    uint64_t hash = search->kernel.hash_state(state), index = find_entry(search, hash, state),
             end = search->levels[depth];
    uint64_t other[search->kernel.state_words], reached[search->kernel.state_words];
    Pursuit pursuit = {.hash = hash, .target = state, .best = reached};
    bool any = false;
    if (index == NO_INDEX) return false;
    uint64_t bits = link_parent(search, index);
    for (uint64_t at = search->levels[depth - 1]; (at = next_candidate(search, at, end, bits)) != NO_INDEX; at++) {
        search->kernel.load_entry(search, entry_at(search, at), other);
        pursuit.hit = false;
        run_pursuit(&search->kernel, w, other, &pursuit);
        if (!pursuit.hit || (any && compare_words(other, before, search->kernel.state_words) >= 0)) continue;
        memcpy(before, other, sizeof other);
        any = true;
    }
    return any;
}

/* Write the states depth-1, ..., 0. The state with number `depth` must be there already. */
static bool walk_back(Search *search, Worker *w, uint32_t depth, uint64_t *states)
{
    for (uint32_t k = depth; k > 0; k--) {
        uint64_t *state = states + (size_t)k * search->kernel.state_words;
        if (!step_back(search, w, k, state, state - search->kernel.state_words)) return false;
        if (search->at_rest) search->at_rest();
    }
    return true;
}

/* With HASH_COMPACT: get the hashes of all earlier states from the links, then find the states by taking steps. */
static bool walk_hashes(Search *search, Worker *w, uint32_t depth, uint64_t *states, uint64_t *hashes)
{
    bool whole = true;
    hashes[depth] = search->kernel.hash_state(states + (size_t)depth * search->kernel.state_words);
    for (uint32_t k = depth; whole && k > 0; k--) {
        uint64_t index = find_entry(search, hashes[k], NULL);
        if (index != NO_INDEX)
            index = next_candidate(search, search->levels[k - 1], search->levels[k], link_parent(search, index));
        whole = index != NO_INDEX;
        if (whole) hashes[k - 1] = search->kernel.hash_entry(search, entry_at(search, index));
    }
    for (uint32_t k = 0; whole && k < depth; k++) {
        uint64_t *state = states + (size_t)k * search->kernel.state_words;
        Pursuit pursuit = {.hash = hashes[k], .best = state};
        run_pursuit(&search->kernel, w, k ? state - search->kernel.state_words : NULL, &pursuit);
        whole = pursuit.hit;
    }
    return whole;
}

#endif
