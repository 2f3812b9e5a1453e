"""Operators that exported modules define where TLA+ has none. A `CASE` without a true condition is undefined in TLA+.

So TLC reports an error where an operation of the spec is undefined.
"""

import re

HELPERS = {
    "Some": ("Some(x) == CASE x # None -> x", "The value in an option."),
    "OnlyElement": ("OnlyElement(S) == CHOOSE x \\in S : S = {x}", "The element of a set that has just one."),
    "SomeElement": ("SomeElement(x) == CASE x # -1 -> x", "The value in an optional element of an order."),
    "Less": (
        "Less(x, y) == IF y = None THEN FALSE ELSE IF x = None THEN TRUE ELSE x < y",
        "The order of optional numbers: None is the least.",
    ),
    "Greatest": (
        "Greatest(S, Key(_)) == CHOOSE x \\in S : \\A y \\in S \\ {x} : Key(x) > Key(y)",
        "The element with the greatest key. No other one may have the same key.",
    ),
    "Least": (
        "Least(S, Key(_)) == CHOOSE x \\in S : \\A y \\in S \\ {x} : Key(x) < Key(y)",
        "The element with the least key. No other one may have the same key.",
    ),
    "FirstBy": (
        "FirstBy(S, Before(_, _)) == CHOOSE x \\in S : \\A y \\in S \\ {x} : Before(x, y)",
        "The first element in a total order.",
    ),
    "ListedBefore": (
        "ListedBefore(list, x, y) == \\E i, j \\in DOMAIN list : i < j /\\ list[i] = x /\\ list[j] = y",
        "The order of the items of a sequence.",
    ),
    "Following": ("Following(x, last) == CASE x < last -> x + 1", "The next element of an order."),
    "Preceding": ("Preceding(x) == CASE x > 0 -> x - 1", "The previous element of an order."),
    "Replaced": (
        "Replaced(f, x, y) == CASE x \\in DOMAIN f -> [f EXCEPT ![x] = y]",
        "A function or sequence with one value replaced.",
    ),
    "Sequences": (
        "Sequences(S, most) ==\n"
        "    LET RECURSIVE Between(_, _)\n"
        "        Between(low, high) == IF low = high THEN [1 .. low -> S]\n"
        "            ELSE LET half == (low + high) \\div 2 IN Between(low, half) \\union Between(half + 1, high)\n"
        "    IN Between(0, most)",
        "The sequences of at most this length. TLC tests membership in this union without listing it.",
    ),
    "NoLonger": ("NoLonger(s, most) == CASE Len(s) <= most -> s", "A sequence of at most this length."),
    "Prefix": ("Prefix(s, end) == CASE end \\in 0 .. Len(s) -> SubSeq(s, 1, end)", "The first items of a sequence."),
    "Suffix": (
        "Suffix(s, start) == CASE start \\in 1 .. Len(s) + 1 -> SubSeq(s, start, Len(s))",
        "The last items of a sequence.",
    ),
    "Positive": ("Positive(x) == CASE x > 0 -> x", "A divisor."),
    "Repeated": (
        "Repeated(S, start, Pick(_), Step(_, _)) ==\n"
        "    LET RECURSIVE After(_, _)\n"
        "        After(count, at) ==\n"
        "            IF count = 1 THEN LET x == Pick(at.rest) IN [rest |-> at.rest \\ {x}, a |-> Step(at.a, x)]\n"
        "            ELSE CHOOSE end \\in {After(count - count \\div 2, half)\n"
        "                                 : half \\in {After(count \\div 2, at)}} : TRUE\n"
        "    IN IF S = {} THEN start ELSE After(Cardinality(S), [rest |-> S, a |-> start]).a",
        "One step for each element of a set. They are taken by halves, so that the stack of TLC stays small.",
    ),
    "Fold": (
        "Fold(S, start, Step(_, _)) ==\n"
        "    Repeated(S, start, LAMBDA T : CHOOSE y \\in T : \\A z \\in T : y <= z, Step)",
        "The result of one step for each number of a set, in ascending order.",
    ),
    "FoldInAnyOrder": (
        "FoldInAnyOrder(S, start, Step(_, _)) == Repeated(S, start, LAMBDA T : CHOOSE y \\in T : TRUE, Step)",
        "The result of one step for each element of a set. It must not depend on their order.",
    ),
    "Closure": (
        "Closure(S, Successors(_)) ==\n"
        "    LET RECURSIVE From(_)\n"
        "        From(T) == LET new == (UNION {Successors(x) : x \\in T}) \\ T\n"
        "                   IN IF new = {} THEN T ELSE From(T \\union new)\n"
        "    IN From(S)",
        "The elements that can be reached from a set.",
    ),
    "Decreases": ("Decreases(old, new) == 0 <= new /\\ new < old", "The condition for a recursive call."),
    "Heads": (
        "Heads(channels, kind, to) ==\n"
        "    LET from == {x \\in DOMAIN channels : channels[x][to] # <<>> /\\ Head(channels[x][to]).kind = kind}\n"
        "    IN {Head(channels[x][to]).message : x \\in from}",
        "The messages of one kind that can be received: the first ones of each queue.",
    ),
    "InTransit": (
        "InTransit(channels) ==\n"
        "    Cardinality(UNION {UNION {{<<x, y, i>> : i \\in DOMAIN channels[x][y]}\n"
        "        : y \\in DOMAIN channels[x]} : x \\in DOMAIN channels})",
        "The number of messages in all queues.",
    ),
    "InQueues": (
        "InQueues(channels, kind) ==\n"
        "    LET places == UNION {UNION {{<<channels[x][y][i], i>> : i \\in DOMAIN channels[x][y]}\n"
        "            : y \\in DOMAIN channels[x]} : x \\in DOMAIN channels}\n"
        "        these == {x \\in places : x[1].kind = kind}\n"
        "    IN [m \\in {x[1].message : x \\in these} |-> Cardinality({x \\in these : x[1].message = m})]",
        "The bag of the messages of one kind in all queues.",
    ),
    "IndexesInQueue": (
        "IndexesInQueue(queue, kind, bag) ==\n"
        "    {i \\in DOMAIN queue : queue[i].kind = kind /\\ queue[i].message \\in DOMAIN bag}",
        "The indexes at which a queue has the messages of a bag, which are of one kind.",
    ),
    "AheadInQueues": (
        "AheadInQueues(channels, kind1, bag1, kind2, bag2) ==\n"
        "    \\E x \\in DOMAIN channels : \\E y \\in DOMAIN channels[x] :\n"
        "        \\E i \\in IndexesInQueue(channels[x][y], kind1, bag1) :\n"
        "            \\E j \\in IndexesInQueue(channels[x][y], kind2, bag2) : i < j",
        "Whether some queue has a message of the first bag before one of the second.",
    ),
    "PositionsInQueues": (
        "PositionsInQueues(channels, kind, bag) ==\n"
        "    UNION {UNION {{Cardinality({j \\in 1..i : channels[x][y][j].kind = kind})\n"
        "        : i \\in IndexesInQueue(channels[x][y], kind, bag)}\n"
        "        : y \\in DOMAIN channels[x]} : x \\in DOMAIN channels}",
        "The positions of the messages of a bag among those of their kind in their queues.",
    ),
    "Only": ("Only(bag, S) == [m \\in S |-> bag[m]]", "The part of a bag with these messages."),
    "ItemsOfBags": (
        "ItemsOfBags(bags) == UNION {DOMAIN bags[x] : x \\in DOMAIN bags}",
        "The set of the messages in the bags of all nodes.",
    ),
    "InBags": (
        "InBags(bags) ==\n"
        "    Cardinality(UNION {UNION {{<<x, m, i>> : i \\in 1..bags[x][m]}\n"
        "        : m \\in DOMAIN bags[x]} : x \\in DOMAIN bags})",
        "The number of messages in the bags of all nodes.",
    ),
}
"""The definition of each operator, and a comment. An operator can use earlier ones."""


def helper_definitions(text: str) -> list[str]:
    """The definitions of the operators that a text uses, as lines."""
    lines: list[str] = []
    for name, (definition, comment) in reversed(HELPERS.items()):
        if re.search(rf"\b{name}\(", text):
            lines[:0] = ["", f"\\* {comment}", *definition.split("\n")]
            text += definition
    return lines
