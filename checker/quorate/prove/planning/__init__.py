"""The proof obligations of a spec, with the facts that each may assume. Start at `obligations`.

**A proof assumes a constraint only if that hides no run** (`constraints.py`). With any other constraint, a bug just
beyond the bound would pass in CI.

**A proof keeps the declared network only if the spec reads the messages in transit.** Otherwise no hypothesis is about
them, and the simpler set of sent messages proves as much. Bags and queues are values of the logic
(`prove/logic/queues.py`), and not a rewriting with numbered messages. So lemmas and counterexamples have no hidden
state.

**A failed range gets a second plan** (`prove/open_ranges.py`), which neither assumes nor demands its ends. Assuming the
range would be simpler, but would prove `x <= 5` from the declaration `0..5` of a counter that grows without limit.
"""
