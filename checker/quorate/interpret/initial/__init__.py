"""The initial states of an instance: the solutions of its `initially` clauses."""
