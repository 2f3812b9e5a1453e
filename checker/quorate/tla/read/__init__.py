"""Reads the files of a model: its `modules` as syntax trees, and its `configuration`.

`lexical` separates code from comments, `nesting` tests the limits, and `parsing` runs tree-sitter. `precedence` and
`long_forms` correct what that parser guesses. `toolbox` and `java_overrides` say which text TLC would use, and
`word_order` in which order it would meet the strings.
"""
