"""What must be proved: the obligations of a spec, with the facts that each may assume. Start at `obligations`."""
