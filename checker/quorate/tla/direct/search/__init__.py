"""Searches of all states in memory, for safety and for fair runs, with symmetry and coverage."""
