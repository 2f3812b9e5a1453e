"""Proofs for every size, by induction with an SMT solver. The entry point is `prove.prove`."""
