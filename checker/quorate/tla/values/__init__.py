"""The values of TLA+, which the evaluators and the translation share: their `forms`, and the cases that TLC refuses."""
