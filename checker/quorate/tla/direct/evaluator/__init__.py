"""The Python interface of the evaluator in C, and its speed-up by generated code."""
