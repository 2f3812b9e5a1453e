"""The standard format of specs: spacing, indentation and aligned columns.

`formatter.format_source` is the interface. It changes only blanks and empty lines.
"""
