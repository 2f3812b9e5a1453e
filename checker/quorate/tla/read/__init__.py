"""Reads the files of a model: its `modules` as syntax trees, and its `configuration`.

`lexical` separates code from comments, `nesting` refuses text that is too deep for the parser, and `parsing` runs
tree-sitter. `precedence` refuses the operators that this parser groups wrongly, and `long_forms` keeps generated chains
and lists cheap. `toolbox` finds the files of the Toolbox's models, `java_overrides` the definitions that TLC replaces
by Java code, and `word_order` the order in which TLC sorts strings and model values.
"""
