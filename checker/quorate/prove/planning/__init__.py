"""The proof obligations of a spec, with the facts that each may assume. Start at `obligations`."""
