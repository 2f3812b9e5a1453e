"""Elaboration of the `proof`s of invariants, lemmas and step properties. The entry point is `proof_items.Proofs`."""
