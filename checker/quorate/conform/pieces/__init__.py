"""Long traces in pieces, each with a small instance. The entry point is `piece_check`.

The orders of a piece are *folded*: one element represents a whole range of numbers that the piece does not mention. A
static analysis allows this only if no step can distinguish these numbers. Values that differ within a range, or that
were forgotten, can be copied, but any other use makes the event undecided. Only one state passes to the next piece. If
there were others, a later rejection is inconclusive. So pieces can make an answer inconclusive, but cannot reverse it.
"""
