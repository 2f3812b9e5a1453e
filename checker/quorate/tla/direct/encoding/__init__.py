"""Programs and values in the form that the evaluator in C reads."""
