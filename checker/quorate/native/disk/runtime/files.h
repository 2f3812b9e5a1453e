/* Files of sorted states. Part of disk.c.
 *
 * A row is a packed state, followed by one word with its link (low half) and its depth (high half), and one word with
 * 32 bits of its hash. Rows are sorted by the bytes of their states, and stored in blocks of ROWS rows, in two files:
 *
 *     quorate-NAME.index    a Head for each block. All heads have the same size.
 *     quorate-NAME.states   the rows of each block without their hashes, each as its difference to the row before
 *
 * A difference has one byte for each 8 words, with a bit for each word that has changed. For each such word, a byte has
 * the position and the length of the bytes that have changed. The exclusive or of these bytes follows.
 *
 * Nothing is used before its checksum is verified. A checksum also covers the name of the file and the number of the
 * block. Files are open only during one read or write, so the limit on open files does not matter.
 */
#ifndef FILES_H
#define FILES_H

#include "search.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define ROWS 256
#define READ_BYTES 16384
#define WRITE_BYTES 131072

enum { DAMAGED = -1, CANCELLED = -2, OVER_QUOTA = -3, LISTS_TOO_SHORT = -4 }; /* other failures are values of errno */

/* What all threads of a shard share. */
typedef struct {
    int64_t space;     /* bytes that may still be written */
    uint64_t expanded; /* states, for the progress line */
    uint32_t stop;
    int32_t directory; /* a file descriptor */
} Control;

/* One call from Python. After the first failure, nothing more is read or written, and all results are void. */
typedef struct {
    const Kernel *kernel;
    Control *control;
    uint64_t culprit; /* the name of the file that caused the failure */
    int32_t failure;
} Job;

typedef struct {
    uint64_t name, rows;
} File;

typedef struct {
    uint64_t checksum;                     /* of the rest of the head */
    uint64_t offset, bytes, rows_checksum; /* of the block in the other file */
    uint32_t hashes[ROWS];
    uint64_t ends[]; /* the first and the last state */
} Head;

typedef struct {
    uint8_t *data;
    uint64_t offset, bytes, capacity; /* `data` has `bytes` bytes of a file, from `offset` on */
} Buffer;

static bool fail(Job *job, int failure, uint64_t culprit)
{
    if (!job->failure) job->failure = failure, job->culprit = culprit;
    return false;
}

static void *allocate(Job *job, size_t count, size_t size)
{
    void *memory = calloc(count + 1, size);
    if (!memory) fail(job, ENOMEM, 0);
    return memory;
}

static bool make_room(Job *job, Buffer *buffer, uint64_t bytes)
{
    if (bytes <= buffer->capacity) return true;
    uint8_t *data = realloc(buffer->data, bytes);
    if (!data) return fail(job, ENOMEM, 0);
    buffer->data = data;
    buffer->capacity = bytes;
    return true;
}

static int open_file(const Job *job, uint64_t name, const char *suffix, int flags)
{
    char path[48];
    snprintf(path, sizeof path, "quorate-%016llx.%s", (unsigned long long)name, suffix);
    return openat(job->control->directory, path, flags | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0666);
}

/* --- rows --------------------------------------------------------------------------------------------------------- */

static inline size_t state_size(const Job *job) { return 8 * (size_t)job->kernel->state_words; }

static inline size_t row_size(const Job *job) { return state_size(job) + 16; }

static inline size_t head_size(const Job *job) { return sizeof(Head) + 2 * state_size(job); }

/* An upper bound on the bytes that are accessed for one difference. */
static inline size_t difference_size(const Job *job) { return 2 * row_size(job); }

/* The bits of the hash that a row contains. They begin with those of `parent_bits_of` in visited.h. */
static inline uint32_t short_hash(const Job *job, const uint64_t *state)
{
    return (uint32_t)(job->kernel->hash_state(state) >> 24);
}

/* The words from `first` to before `end`, by which states are sorted and told apart: all, or those of the view. */
typedef struct {
    uint32_t first, end;
} Key;

static inline Key key_of(const Job *job) { return (Key){job->kernel->view_at, job->kernel->state_words}; }

/* The order of memcmp. */
static inline int compare(const uint64_t *a, const uint64_t *b, Key key)
{
    for (uint32_t i = key.first; i < key.end; i++)
        if (a[i] != b[i]) return __builtin_bswap64(a[i]) < __builtin_bswap64(b[i]) ? -1 : 1;
    return 0;
}

/* Write the difference between two rows, and change `before` to `row`. Returns the end of the output. */
static inline uint8_t *encode(uint8_t *out, uint64_t *before, const uint64_t *row, uint32_t words)
{
    for (uint32_t group = 0; group < words; group += 8) {
        unsigned changed = 0;
        for (uint32_t i = group; i < group + 8 && i < words; i++) changed |= (unsigned)(before[i] != row[i]) << i % 8;
        for (*out++ = (uint8_t)changed; changed; changed &= changed - 1) {
            uint32_t i = group + (uint32_t)__builtin_ctz(changed);
            uint64_t bits = before[i] ^ row[i];
            int first = __builtin_ctzll(bits) / 8, further = 7 - __builtin_clzll(bits) / 8 - first;
            bits >>= 8 * first;
            *out = (uint8_t)(first << 3 | further);
            memcpy(out + 1, &bits, 8);
            out += 2 + further;
            before[i] = row[i];
        }
    }
    return out;
}

/* Apply a difference to a row. Returns the end of the input. */
static inline const uint8_t *decode(const uint8_t *in, uint64_t *row, uint32_t words)
{
    for (uint32_t group = 0; group < words; group += 8) {
        unsigned valid = words - group < 8 ? (1u << (words - group)) - 1 : 255;
        for (unsigned changed = *in++ & valid; changed; changed &= changed - 1) {
            uint64_t bits;
            unsigned further = *in & 7, shift = *in & 56;
            memcpy(&bits, in + 1, 8);
            row[group + (uint32_t)__builtin_ctz(changed)] ^= (bits & UINT64_MAX >> (56 - 8 * further)) << shift;
            in += 2 + further;
        }
    }
    return in;
}

/* A bijection in each argument, so a change of a single word always changes a checksum. */
static inline uint64_t stir(uint64_t sum, uint64_t word)
{
    sum = (sum ^ word) * UINT64_C(0x9e3779b97f4a7c15);
    return (sum ^ sum >> 29) * UINT64_C(0xd1b54a32d192ed03);
}

/* `bytes` is a multiple of 8. Four sums are faster than one, because the processor computes them in parallel. */
static uint64_t checksum(uint64_t name, uint64_t block, const void *data, uint64_t bytes)
{
    const uint64_t *word = data, *end = word + bytes / 8;
    uint64_t a = stir(1, name), b = stir(2, block), c = stir(3, bytes), d = 4;
    for (; end - word >= 4; word += 4)
        a = stir(a, word[0]), b = stir(b, word[1]), c = stir(c, word[2]), d = stir(d, word[3]);
    for (; word < end; word++) a = stir(a, *word);
    return stir(stir(stir(stir(0, a), b), c), d);
}

/* --- writing ------------------------------------------------------------------------------------------------------ */

typedef struct {
    Job *job;
    File *file;
    Buffer heads, blocks;
    Head *head;
    uint64_t *before;
} Writer;

/* The files are created only if there are rows. */
static Writer new_writer(Job *job, File *file)
{
    return (Writer){job, file, .head = allocate(job, head_size(job), 1), .before = allocate(job, row_size(job), 1)};
}

static bool claim(Job *job, uint64_t bytes)
{
    return __atomic_sub_fetch(&job->control->space, (int64_t)bytes, __ATOMIC_RELAXED) >= 0 || fail(job, OVER_QUOTA, 0);
}

static void drain(Writer *w, Buffer *buffer, const char *suffix)
{
    Job *job = w->job;
    if (job->failure || !buffer->bytes || !claim(job, buffer->bytes)) return;
    int fd = open_file(job, w->file->name, suffix, buffer->offset ? O_WRONLY : O_WRONLY | O_CREAT | O_EXCL);
    if (fd < 0) fail(job, errno, w->file->name);
    for (uint64_t done = 0; !job->failure && done < buffer->bytes;) {
        ssize_t count = pwrite(fd, buffer->data + done, buffer->bytes - done, (off_t)(buffer->offset + done));
        if (count > 0)
            done += (uint64_t)count;
        else if (count == 0 || errno != EINTR)
            fail(job, count ? errno : ENOSPC, w->file->name);
    }
    if (fd >= 0 && close(fd) != 0) fail(job, errno, w->file->name);
    buffer->offset += buffer->bytes;
    buffer->bytes = 0;
}

static void end_block(Writer *w)
{
    Job *job = w->job;
    Head *head = w->head;
    uint64_t block = (w->file->rows - 1) / ROWS, start = head->offset - w->blocks.offset;
    while (w->blocks.bytes % 8) w->blocks.data[w->blocks.bytes++] = 0;
    head->bytes = w->blocks.bytes - start;
    head->rows_checksum = checksum(w->file->name, block, w->blocks.data + start, head->bytes);
    memcpy(head->ends + job->kernel->state_words, w->before, state_size(job));
    head->checksum = checksum(w->file->name, block, &head->offset, head_size(job) - 8);
    if (!make_room(job, &w->heads, WRITE_BYTES + head_size(job))) return;
    memcpy(w->heads.data + w->heads.bytes, head, head_size(job));
    w->heads.bytes += head_size(job);
    if (w->heads.bytes >= WRITE_BYTES) drain(w, &w->heads, "index");
    if (w->blocks.bytes >= WRITE_BYTES) drain(w, &w->blocks, "states");
}

static void write_row(Writer *w, const uint64_t *row)
{
    Job *job = w->job;
    uint32_t words = job->kernel->state_words;
    if (job->failure) return;
    if (w->file->rows % ROWS == 0) {
        if (!make_room(job, &w->blocks, WRITE_BYTES + ROWS * difference_size(job))) return;
        w->head->offset = w->blocks.offset + w->blocks.bytes;
        memcpy(w->head->ends, row, state_size(job));
        memset(w->before, 0, row_size(job));
    }
    w->head->hashes[w->file->rows % ROWS] = (uint32_t)row[words + 1];
    w->blocks.bytes = (uint64_t)(encode(w->blocks.data + w->blocks.bytes, w->before, row, words + 1) - w->blocks.data);
    if (++w->file->rows % ROWS == 0) end_block(w);
}

static void close_writer(Writer *w)
{
    if (!w->job->failure && w->file->rows % ROWS) end_block(w);
    drain(w, &w->heads, "index");
    drain(w, &w->blocks, "states");
    free(w->heads.data);
    free(w->blocks.data);
    free(w->head);
    free(w->before);
}

/* --- reading ------------------------------------------------------------------------------------------------------ */

typedef struct {
    Job *job;
    File file;
    Buffer heads, blocks;
    const Head *head; /* of `block`, or NULL */
    uint64_t block;
    const uint8_t *in, *end; /* the differences of `block` that are not applied yet, or NULL */
    uint64_t next;           /* the position after that of `row` */
    uint64_t *row;
} Reader;

static Reader new_reader(Job *job, File file) { return (Reader){job, file, .row = allocate(job, row_size(job), 1)}; }

static void close_reader(Reader *r)
{
    free(r->heads.data);
    free(r->blocks.data);
    free(r->row);
}

static inline uint64_t blocks_of(File file) { return (file.rows + ROWS - 1) / ROWS; }

static inline uint64_t rows_in(File file, uint64_t block)
{
    return file.rows - block * ROWS < ROWS ? file.rows - block * ROWS : ROWS;
}

/* Some bytes of a file, or NULL after a failure. */
static const void *fetch(Reader *r, Buffer *buffer, const char *suffix, uint64_t offset, uint64_t bytes)
{
    Job *job = r->job;
    if (job->failure) return NULL;
    if (offset >= buffer->offset && offset + bytes <= buffer->offset + buffer->bytes)
        return buffer->data + (offset - buffer->offset);
    uint64_t wanted = bytes > READ_BYTES ? bytes : READ_BYTES;
    if (!make_room(job, buffer, wanted + difference_size(job))) return NULL;
    int fd = open_file(job, r->file.name, suffix, O_RDONLY);
    if (fd < 0) fail(job, errno == ENOENT || errno == ELOOP ? DAMAGED : errno, r->file.name);
    for (buffer->offset = offset, buffer->bytes = 0; !job->failure && buffer->bytes < bytes;) {
        ssize_t count =
            pread(fd, buffer->data + buffer->bytes, wanted - buffer->bytes, (off_t)(offset + buffer->bytes));
        if (count > 0)
            buffer->bytes += (uint64_t)count;
        else if (count == 0 || errno != EINTR)
            fail(job, DAMAGED, r->file.name);
    }
    if (fd >= 0) close(fd);
    return job->failure ? NULL : buffer->data;
}

static bool read_head(Reader *r, uint64_t block)
{
    if (r->head && r->block == block) return !r->job->failure;
    size_t size = head_size(r->job);
    const Head *head = r->head = fetch(r, &r->heads, "index", block * size, size);
    r->block = block;
    r->in = NULL;
    return (head && head->checksum == checksum(r->file.name, block, &head->offset, size - 8))
           || fail(r->job, DAMAGED, r->file.name);
}

static bool read_block(Reader *r, uint64_t block)
{
    if (!read_head(r, block)) return false;
    const Head *head = r->head;
    bool possible = head->bytes <= ROWS * difference_size(r->job) && head->offset <= INT64_MAX && head->offset % 8 == 0;
    const uint8_t *in = possible ? fetch(r, &r->blocks, "states", head->offset, head->bytes) : NULL;
    if (!in || head->rows_checksum != checksum(r->file.name, block, in, head->bytes))
        return fail(r->job, DAMAGED, r->file.name);
    r->in = in;
    r->end = in + head->bytes;
    r->next = block * ROWS;
    memset(r->row, 0, row_size(r->job));
    return true;
}

/* Read into `r->row`. Returns false after the last row or a failure. Ascending positions are fastest. */
static inline bool read_row(Reader *r, uint64_t position)
{
    uint32_t words = r->job->kernel->state_words;
    if (position >= r->file.rows) return false;
    if ((!r->in || r->block != position / ROWS || r->next > position + 1) && !read_block(r, position / ROWS))
        return false;
    for (; r->next <= position; r->next++) {
        if (r->in >= r->end) return fail(r->job, DAMAGED, r->file.name);
        r->in = decode(r->in, r->row, words + 1);
    }
    r->row[words + 1] = r->head->hashes[position % ROWS];
    return true;
}

static bool ends_before(Reader *r, uint64_t block, const uint64_t *state)
{
    uint32_t words = r->job->kernel->state_words;
    return block < blocks_of(r->file) && read_head(r, block)
           && compare(r->head->ends + words, state, key_of(r->job)) < 0;
}

/* The first block from `low` on that does not end before a state, by exponential search. */
static uint64_t seek(Reader *r, uint64_t low, const uint64_t *state)
{
    uint64_t high = low;
    for (uint64_t step = 1; ends_before(r, high, state); step *= 2) low = high + 1, high += step;
    while (low < high) {
        uint64_t middle = low + (high - low) / 2;
        if (ends_before(r, middle, state))
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

#endif
