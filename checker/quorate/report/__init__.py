"""Verdicts for people and programs. Each output is a function of a `results.Report` or of a verdict."""
