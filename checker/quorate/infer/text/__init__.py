"""Lemmas as text: formulas in the style of their spec, names for them, and the edits that add them to its file.

The entry point is `patch.make_patch`.

The prover gets the edited text, so `--write` stores exactly what was proved. A false lemma becomes a comment, so no
text of the user is lost.
"""
