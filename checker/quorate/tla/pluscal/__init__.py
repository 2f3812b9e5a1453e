"""Translates an algorithm of PlusCal to TLA+, and compares it with the translation that its module has.

The entry points are `loading`, for a check, and `updating`, for the file. `finding` gives the algorithm's
`embedding`. The `parser` reads `tokens` into the `syntax` tree. Then `macros` are expanded, `labels` added and
ambiguous `names` changed. The `translator` writes the definitions, with one of the `actions` for each of the `steps`.
Its `layout` keeps the `origins` of all tokens, so reports show the algorithm.

**An expression is a run of tokens,** which is not parsed here. Translation only replaces names and keeps the alignment
of bulleted lists, and the parser of modules reads the result. The PlusCal rules of tree-sitter-tlaplus reject 24 of 260
published algorithms, and recover from an error without saying what they expected.

**The translation has the states of `pcal`'s,** and its names, since properties mention them. This includes its odd
cases: a tail call leaves the caller's parameters as they are, and `self` is not defined in a single process.

**A translation in the file gets checked,** as in TLC, and so does its algorithm if the two differ. The `comparison` is
one of syntax trees. A checksum would miss the many files without one, and needs the internal form of `pcal`.

**An algorithm is translated to text, before its module is parsed.** So no later stage knows it, and the text is the one
that `quorate pluscal` writes. An algorithm without a translation is translated only if the model lacks one of its names
(`tla/resolve/algorithms.py`), so a comment changes no complete model.
"""
