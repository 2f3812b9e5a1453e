"""The parts of a specification: its initial states, its actions, its fairness and its properties."""
