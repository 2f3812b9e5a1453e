"""Proofs of liveness properties by rankings. Start at `obligations`."""
