"""Passes from `code_tree` to `code_tree`, one in each module. `program` applies them."""
