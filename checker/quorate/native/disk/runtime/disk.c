/* The operations of a search on disk, for operations.py. Each runs in one thread, and several can run at once.
 *
 * This library is compiled once for all specs. It uses a kernel through its descriptor (search.h), and a Search of that
 * kernel as a table for new states. All numbers in arguments and results have 64 bits.
 */
#define _GNU_SOURCE
#include "merge.h"
#include "sort.h"

#define MOST_AT_ONCE 256 /* states that are expanded between two looks at the limits */

uint64_t disk_view_at(Job *job) { return job->kernel->view_at; }

/* --- a search in memory ------------------------------------------------------------------------------------------- */

/* Copy the findings of complete levels, or those of the first worker in the current level. */
void disk_records(Job *job, const Search *search, uint64_t complete, char *out)
{
    char *records = complete ? search->records : search->workers->records;
    memcpy(out, records, job->kernel->shape.findings * record_bytes(job->kernel->state_words));
}

/* Prepare the levels up to `depth` for `disk_write_level`. */
void disk_dismantle(Job *job, Search *search, uint64_t depth) { rank_segments(job, search, search->levels[depth + 1]); }

void disk_write_level(Job *job, Search *search, uint64_t depth, File *file)
{
    write_entries(job, search, search->levels[depth], search->levels[depth + 1], depth, file, 1);
}

/* --- steps, with a new search of one thread as the table ---------------------------------------------------------- */

/* Do not look for a finding, because an earlier level has it. */
void disk_ignore(Job *job, Search *search, uint64_t finding)
{
    record_at(search->records, (uint32_t)finding, job->kernel->state_words)->found = 1;
    stop_seeking(search, (uint32_t)finding);
}

void disk_begin(Job *job, Search *search)
{
    search->active = 1;
    job->kernel->begin(search->workers);
    job->kernel->flush(search->workers);
    if (search->stopped) fail(job, search->outcome == STOPPED_CAPACITY ? LISTS_TOO_SHORT : ENOMEM, 0);
}

/* Add states that another search has found. They get the link of an initial state, which says nothing about a
 * parent. */
void disk_adopt(Job *job, Search *search, const uint8_t *states, uint64_t count)
{
    search->options.starts = states;
    search->options.start_count = (uint32_t)count;
    disk_begin(job, search);
}

/* Expand the rows [first, end). If the table becomes full, their steps are not counted, and they must be expanded
 * again. Their successors and findings can stay: these are sets and minima. */
static bool expand_rows(Reader *r, Worker *w, uint64_t first, uint64_t end)
{
    const Kernel *code = r->job->kernel;
    uint64_t taken[code->shape.actions], bounds[code->shape.bounds + 1];
    memcpy(taken, w->taken, sizeof taken);
    memcpy(bounds, w->bounds, code->shape.bounds * sizeof *bounds);
    for (; first < end && !w->search->stopped && read_row(r, first); first++) code->expand_one(w, r->row);
    code->flush(w);
    if (first == end && !w->search->stopped) return true;
    memcpy(w->taken, taken, sizeof taken);
    memcpy(w->bounds, bounds, code->shape.bounds * sizeof *bounds);
    return false;
}

/* Expand rows from `first` on, until `end`, until the table is full, or for `duration` milliseconds. Returns the
 * position of the first row that is not expanded, which is after `first`. */
uint64_t disk_expand(Job *job, Search *search, const File *file, uint64_t first, uint64_t end, uint64_t duration)
{
    Reader reader = new_reader(job, *file);
    uint64_t at = first;
    double until = now() + 1e-3 * (double)duration;
    search->active = 1;
    for (uint64_t count = 1; at < end; count = count < MOST_AT_ONCE ? 2 * count : count) {
        if (count > end - at) count = end - at;
        if (!expand_rows(&reader, search->workers, at, at + count)) break;
        at += count;
        __atomic_add_fetch(&job->control->expanded, count, __ATOMIC_RELAXED);
        if (__atomic_load_n(&job->control->stop, __ATOMIC_RELAXED) || now() > until) break;
    }
    close_reader(&reader);
    if (search->outcome == STOPPED_CAPACITY) fail(job, LISTS_TOO_SHORT, 0);
    if (at == first) fail(job, ENOMEM, 0);
    return at;
}

/* Write all states of the table, to one file for each part. */
void disk_spill(Job *job, Search *search, uint64_t depth, File *files, uint64_t parts)
{
    uint64_t entries = search->workers->next - (search->workers->spare != NO_INDEX);
    rank_segments(job, search, entries);
    write_entries(job, search, 0, entries, depth, files, parts);
}

/* Whether there is a step between two states. */
uint64_t disk_leads_to(Job *job, Search *search, const uint64_t *before, const uint64_t *after)
{
    uint64_t reached[job->kernel->state_words];
    Pursuit pursuit = {.hash = job->kernel->hash_state(after), .target = after, .best = reached};
    run_pursuit(job->kernel, search->workers, before, &pursuit);
    return pursuit.hit;
}

/* Look for a row of a level that has a step to a state, among the rows [*at, end). Returns whether `*at` is such a row
 * now. Otherwise it is the row to continue with, which is before `end` if the evaluator's memory is full. */
uint64_t disk_find_parent(Job *job, Search *search, const File *file, uint64_t *at, uint64_t end, uint64_t depth,
                          const uint64_t *after)
{
    Reader reader = new_reader(job, *file);
    uint64_t first = *at, hit = false;
    for (; *at < end && read_row(&reader, *at); ++*at) {
        hit = reader.row[job->kernel->state_words] >> 32 == depth && disk_leads_to(job, search, reader.row, after);
        if (hit || search->stopped) break;
    }
    close_reader(&reader);
    if (!hit && search->outcome == STOPPED_INTERRUPTED) fail(job, CANCELLED, 0);
    if (!hit && *at == first) fail(job, ENOMEM, 0);
    return hit;
}

/* Whether a link is that of `disk_adopt`. */
uint64_t disk_lacks_parent(Job *job, uint64_t link)
{
    return (link >> parent_width(job)) - 1 == job->kernel->shape.actions;
}

/* --- files -------------------------------------------------------------------------------------------------------- */

/* Write the states in [low, high) that are in some of the `files`, but in none of the `old` ones. Count them for the
 * actions of their links, with their twins, and after these counts all twins. `high` may be NULL. */
void disk_merge(Job *job, const File *files, uint64_t count, const File *old, uint64_t old_count, const uint64_t *low,
                const uint64_t *high, File *out, uint64_t *discovered)
{
    Reader *readers = allocate(job, count, sizeof *readers);
    Heap heap = {allocate(job, count, sizeof(Reader *)), 0, key_of(job)};
    Writer writer = new_writer(job, out);
    for (size_t i = 0; readers && i < count; i++) readers[i] = new_reader(job, files[i]);
    if (!job->failure) fill_heap(&heap, readers, count, low);
    merge(&heap, high, old, old_count, &writer, discovered);
    close_writer(&writer);
    for (size_t i = 0; readers && i < count; i++) close_reader(&readers[i]);
    free(heap.readers);
    free(readers);
}

void disk_claim(Job *job, uint64_t bytes) { claim(job, bytes); }

void disk_verify(Job *job, const File *file)
{
    Reader reader = new_reader(job, *file);
    for (uint64_t block = 0; block < blocks_of(*file) && read_block(&reader, block); block++)
        if (__atomic_load_n(&job->control->stop, __ATOMIC_RELAXED)) fail(job, CANCELLED, 0);
    close_reader(&reader);
}

void disk_row(Job *job, const File *file, uint64_t position, void *row)
{
    Reader reader = new_reader(job, *file);
    if (read_row(&reader, position))
        memcpy(row, reader.row, row_size(job));
    else
        fail(job, DAMAGED, file->name);
    close_reader(&reader);
}

/* Offer all states of the levels before `end` to a table of samples (`search_samples`). */
void disk_samples(Job *job, const File *file, uint64_t end, uint64_t *samples)
{
    Reader reader = new_reader(job, *file);
    uint32_t words = job->kernel->state_words;
    for (uint64_t at = 0; read_row(&reader, at); at++) {
        uint64_t depth = reader.row[words] >> 32;
        if (depth < end) offer_sample(samples, words, depth, job->kernel->hash_state(reader.row), reader.row);
    }
    close_reader(&reader);
}

/* The link of a state, or 0 if the file does not contain it. */
uint64_t disk_link(Job *job, const File *file, const uint64_t *state)
{
    Reader reader = new_reader(job, *file);
    uint32_t words = job->kernel->state_words, link = 0;
    for (uint64_t at = seek(&reader, 0, state) * ROWS, end = at + ROWS; at < end && read_row(&reader, at); at++)
        if (compare(reader.row, state, key_of(job)) == 0) link = (uint32_t)reader.row[words];
    close_reader(&reader);
    return link;
}

/* The first position from `at` on whose hash matches a link, or the number of rows. */
uint64_t disk_next_parent(Job *job, const File *file, uint64_t at, uint64_t link)
{
    Reader reader = new_reader(job, *file);
    uint64_t bits = link & job->kernel->parent_bits(UINT64_MAX);
    int shift = 32 - parent_width(job);
    while (at < file->rows && read_head(&reader, at / ROWS)) {
        uint64_t end = reader.block * ROWS + rows_in(*file, reader.block);
        while (at < end && reader.head->hashes[at % ROWS] >> shift != bits) at++;
        if (at < end) break;
    }
    close_reader(&reader);
    return at;
}
