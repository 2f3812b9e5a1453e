"""The operations of TLA+ on typed terms: sets, functions, numbers, comparisons and folds."""
