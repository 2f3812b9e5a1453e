/* The operations on sets, bags and queues of messages. Channels are a map of maps of queues. */
#ifndef MESSAGES_H
#define MESSAGES_H

#include "operations.h"

HOT Value kind_of(Value queued) { return items_of(queued)[0]; }
HOT Value message_of(Value queued) { return items_of(queued)[1]; }

#define FOR_EACH_QUEUE(queue, channels) \
    FOR_EACH_ITEM(row, channels) \
        FOR_EACH_ITEM(queue, *row)

/* The messages in the last operand whose fields at the positions in the list `a` are the other operands.
 * With `b`, only whether there is one. */
OPERATION(matching)
{
    int32_t fields = n->count - 1;
    Value values[n->count], *first = heap.top;
    for (int32_t i = 0; i < n->count; i++)
        if (is_failure(values[i] = OPERAND(i))) return values[i];
    FOR_EACH_ITEM(message, values[fields]) {
        int32_t same = 0;
        while (same < fields && items_of(*message)[items_of(n->a)[same]] == values[same]) same++;
        work++;
        if (same < fields) continue;
        if (n->b) return true;
        add(*message);
    }
    return n->b ? false : finish(first, AS_LIST);
}

BINARY(without_one)
{
    Value *first = heap.top;
    int32_t place = position_in(x, y);
    for (int32_t i = 0; i < length_of(x); i++)
        if (i != place) add(items_of(x)[i]);
    return finish(first, AS_LIST);
}

UNARY(dequeue) { return length_of(x) ? list_of(items_of(x) + 1, length_of(x) - 1) : x; }

static Value count_messages(Value store, int32_t maps)
{
    if (!maps) return length_of(store);
    Value count = 0;
    work += (uint32_t)length_of(store);
    FOR_EACH_ITEM(item, store) count += count_messages(*item, maps - 1);
    return count;
}

UNARY(count_messages) { return count_messages(x, n->a); } /* a: the number of maps around the queues */

/* The bag of the messages of kind `a` in channels. */
UNARY(queued)
{
    Value *first = heap.top;
    FOR_EACH_QUEUE(queue, x)
        FOR_EACH_ITEM(item, *queue)
            if (kind_of(*item) == n->a) add(message_of(*item));
    return finish(first, AS_BAG);
}

/* The messages of kind `a` at the heads of the queues to a receiver. b: the first receiver. */
BINARY(heads)
{
    Value *first = heap.top;
    FOR_EACH_ITEM(row, x) {
        if (!has_key(*row, y, n->b)) return discard(first, UNDEFINED);
        Value queue = items_of(*row)[y - n->b];
        if (length_of(queue) && kind_of(*items_of(queue)) == n->a) add(message_of(*items_of(queue)));
    }
    return finish(first, AS_SET);
}

/* The positions of the messages of a bag among those of their kind `a` in channels. */
BINARY(positions)
{
    Value *first = heap.top;
    FOR_EACH_QUEUE(queue, y) {
        Value position = 0;
        FOR_EACH_ITEM(item, *queue) {
            position += kind_of(*item) == n->a;
            if (kind_of(*item) == n->a && contains(x, message_of(*item))) add(position);
        }
    }
    return finish(first, AS_SET);
}

/* Whether a queue has a message of one bag, of kind `a`, before a message of another, of kind `b`. */
OPERATION(ahead)
{
    TRY(early, OPERAND(0));
    TRY(late, OPERAND(1));
    TRY(channels, OPERAND(2));
    FOR_EACH_QUEUE(queue, channels) {
        bool has_early = false;
        FOR_EACH_ITEM(item, *queue) {
            if (has_early && kind_of(*item) == n->b && contains(late, message_of(*item))) return true;
            has_early |= kind_of(*item) == n->a && contains(early, message_of(*item));
        }
    }
    return false;
}

#endif
