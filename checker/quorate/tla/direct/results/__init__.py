"""Confirms what a search has found with the reference evaluator, and adds it to the verdict."""
