"""The Python interface of the evaluator in C, and its speed-up by generated code.

**Values are freed without moving** (`runtime/search/collector.h`), so stored states keep their hashes. A collection
runs while the workers rest between two states, once the heap has grown by 64 MB or memory is short. Nothing is freed
within one evaluation. Python may hold a word only if it is older than the search, or if the search holds it too.

**A heap has 2^31 units, of 8 bytes at first.** A search that fills them is repeated with larger ones (`widening.py`).

**A long search gets generated code** (`acceleration.py`). `compiler/` writes C for the busy nodes of the loaded
program, and its functions replace those of nodes while the search runs. It handles only common cases: the evaluator
does the rest, and sets each flag. The code has no variables of its own, so it serves each kernel and outlives a heap.
A complete search compares its steps with the evaluator's. A change to a loop or a statement in `runtime/` needs the
same change in `compiler/`.
"""
