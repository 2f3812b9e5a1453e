"""Analyses: questions about the typed form, and formulas that are derived from it. None of them changes a spec."""
