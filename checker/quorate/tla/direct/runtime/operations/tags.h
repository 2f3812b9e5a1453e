/* Lets a loop over records pass over those that fail its tag test; encoding/tags.py has the argument.
 *
 * The `detail` of such a loop is the number of its test `element[field] = tag`.
 */
#ifndef TLA_TAGS_H
#define TLA_TAGS_H

#include "order.h"

typedef struct {
    Value field, tag; /* NO_VALUE if the loop has no test, or if this machine has not yet evaluated it */
    Value domain;     /* of the last record */
    uint32_t position;
    bool has_failed; /* in an earlier round */
} TagTest;

HOT TagTest read_tag_test(const Machine *m, const Node *loop)
{
    if (!loop->detail) return (TagTest){0};
    const Node *equal = &program.nodes[loop->detail];
    Value field = m->registers[equal->a->b->reg];
    return (TagTest){.field = field, .tag = field ? m->registers[equal->b->reg] : NO_VALUE};
}

/* Whether an element fails the test without an error or a flag, as an earlier one did. */
HOT bool repeats_failure(TagTest *t, Value element)
{
    if (!t->tag || form_of(element) != FUNCTION) return false;
    const Value *items = items_of(element);
    uint32_t length = length_of(element);
    if (items[length] != t->domain) t->position = find_word(items_of(t->domain = items[length]), length, t->field);
    if (t->position >= length || !are_plainly_different(items[t->position], t->tag)) return false;
    if (t->has_failed) return true;
    t->has_failed = true;
    return false;
}

#endif
